internal import GraphModel

/// Escapes, which begin with `\`, and classes in brackets.
extension RegularExpressionParser {
    /// Reads an escape after its `\`.
    mutating func escape() throws(GraphError) -> Node {
        guard index < scalars.count else { throw fail("\\ at the end") }
        index += 1
        switch Unicode.Scalar(scalars[index - 1]) {
        case "b": return .single(.assert(.wordBoundary(word)))
        case "B": return .single(.assert(.noWordBoundary(word)))
        // `\G` is the end of the match before; there is none.
        case "A", "G": return .single(.assert(.start))
        case "z": return .single(.assert(.end))
        case "Z": return .single(.assert(.lastLineEnd(isUnix: flags.isUnix)))
        case "R":
            return .choice([
                .sequence([.single(.scalar(13)), .single(.scalar(10))]), .single(.set(.verticalSpace)),
            ])
        case "k": return try namedReference()
        default: index -= 1
        }
        if (49...57).contains(scalars[index]) { return numberedReference() }
        if let set = try classEscape() { return .single(.set(set)) }
        return literal(try characterEscape())
    }

    /// The characters of words: those of `\w`, which also decide where `\b` holds.
    private var word: CharacterSet { flags.unicodeClasses ? CharacterSet(of: .word) : .word }

    /// Reads the text up to `\E`, or up to the end.
    mutating func quoted() -> [UInt32] {
        var result: [UInt32] = []
        while index < scalars.count {
            if isAt("\\"), index + 1 < scalars.count, scalars[index + 1] == 69 {
                index += 2
                break
            }
            result.append(scalars[index])
            index += 1
        }
        return result
    }

    /// A class such as `\d`, `\W` or `\p{Lu}`; nil when the escape stands for a single character.
    private mutating func classEscape() throws(GraphError) -> CharacterSet? {
        let isUnicode = flags.unicodeClasses
        let set: CharacterSet
        switch Unicode.Scalar(scalars[index]) {
        case "d", "D": set = isUnicode ? CharacterSet(of: .digit) : .digit
        case "s", "S": set = isUnicode ? CharacterSet(of: .space) : .space
        case "w", "W": set = word
        case "h", "H": set = .horizontalSpace
        case "v", "V": set = .verticalSpace
        case "p", "P":
            let isNegated = scalars[index] == 80
            index += 1
            let named = try namedClass()
            return isNegated ? named.negated : named
        default: return nil
        }
        // A capital letter stands for all other characters.
        let isNegated = scalars[index] < 97
        index += 1
        return isNegated ? set.negated : set
    }

    /// Reads the name of a class after `\p`.
    private mutating func namedClass() throws(GraphError) -> CharacterSet {
        var name = ""
        if accept("{") {
            while index < scalars.count, !isAt("}") {
                if let scalar = Unicode.Scalar(scalars[index]) { name.unicodeScalars.append(scalar) }
                index += 1
            }
            guard accept("}") else { throw fail("} is expected") }
        } else if index < scalars.count, let scalar = Unicode.Scalar(scalars[index]) {
            name.unicodeScalars.append(scalar)
            index += 1
        }
        guard let property = CharacterProperty.named(name, usesUnicode: flags.unicodeClasses) else {
            throw fail("unknown character class \(name)")
        }
        let set = CharacterSet(of: property)
        return flags.ignoresCase ? set.ignoringCase(unicode: true) : set
    }

    private mutating func characterEscape() throws(GraphError) -> UInt32 {
        let character = scalars[index]
        index += 1
        switch Unicode.Scalar(character) {
        case "n": return 10
        case "t": return 9
        case "r": return 13
        case "f": return 12
        case "a": return 7
        case "e": return 27
        case "x":
            guard accept("{") else { return try hexadecimal(2) }
            var count = 0
            while index + count < scalars.count, scalars[index + count] != 125, count < 7 { count += 1 }
            let value = try hexadecimal(max(1, count))
            guard accept("}"), value <= 0x10FFFF else { throw fail("a character up to 10FFFF and } are expected") }
            return value
        case "u": return try utf16()
        case "0": return try octal()
        case "c":
            guard index < scalars.count else { throw fail("a letter is expected after \\c") }
            index += 1
            return scalars[index - 1] ^ 64
        default: break
        }
        switch character {
        case 48...57: throw fail("a class cannot refer to a group")
        case 65...90, 97...122: throw fail("unknown escape")
        default: return character
        }
    }

    private mutating func hexadecimal(_ count: Int) throws(GraphError) -> UInt32 {
        var value: UInt32 = 0
        for _ in 0..<count {
            guard index < scalars.count, let digit = Unicode.Scalar(scalars[index])?.hexadecimalValue else {
                throw fail("\(count) hexadecimal digits are expected")
            }
            value = value << 4 | digit
            index += 1
        }
        return value
    }

    /// Reads four digits. A character from U+10000 on consists of two such escapes.
    private mutating func utf16() throws(GraphError) -> UInt32 {
        let first = try hexadecimal(4)
        guard (0xD800...0xDBFF).contains(first), isAt("\\"), index + 1 < scalars.count, scalars[index + 1] == 117 else {
            return first
        }
        let start = index
        index += 2
        let second = try hexadecimal(4)
        guard (0xDC00...0xDFFF).contains(second) else {
            index = start
            return first
        }
        return 0x10000 + (first - 0xD800) << 10 + (second - 0xDC00)
    }

    /// Reads up to three digits, at most 377.
    private mutating func octal() throws(GraphError) -> UInt32 {
        var value: UInt32 = 0
        var count = 0
        while count < 3, index < scalars.count, (48...55).contains(scalars[index]) {
            let longer = 8 * value + scalars[index] - 48
            if longer > 0xFF { break }
            value = longer
            index += 1
            count += 1
        }
        guard count > 0 else { throw fail("octal digits are expected after \\0") }
        return value
    }

    // MARK: Brackets

    /// Reads a class after its `[`. With `&&` it contains only characters that are in the sets on both sides.
    mutating func set() throws(GraphError) -> CharacterSet {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMaximum else { throw fail("nested deeper than \(Self.depthMaximum) levels") }
        let isNegated = accept("^")
        // The set before the last `&&`.
        var result: CharacterSet?
        var part = CharacterSet()
        var isEmpty = true
        while true {
            skipComments()
            guard index < scalars.count else { throw fail("unclosed character class") }
            // The first character may be a ].
            if !isEmpty || result != nil, accept("]") { break }
            if isAt("&"), index + 1 < scalars.count, scalars[index + 1] == 38 {
                index += 2
                if !isEmpty { result = intersection(result, part) }
                (part, isEmpty) = (CharacterSet(), true)
                continue
            }
            isEmpty = false
            if accept("[") {
                part.insert(try set())
            } else if let set = try setEscape() {
                part.insert(set)
            } else {
                part.insert(try setRange())
            }
        }
        if !isEmpty { result = intersection(result, part) }
        let all = result ?? CharacterSet()
        return isNegated ? all.negated : all
    }

    /// The characters that are in both sets; those of the second one when there is no first.
    private func intersection(_ first: CharacterSet?, _ second: CharacterSet) -> CharacterSet {
        // Case is ignored before anything is negated: `(?i)[^a]` does not contain A.
        let second = flags.ignoresCase ? second.ignoringCase(unicode: flags.unicodeCase) : second
        guard var result = first else { return second }
        result.formIntersection(second)
        return result
    }

    /// An escape that stands for several characters; nil for everything else.
    private mutating func setEscape() throws(GraphError) -> CharacterSet? {
        guard isAt("\\"), index + 1 < scalars.count else { return nil }
        index += 1
        if accept("Q") { return CharacterSet(quoted().map { $0...$0 }) }
        if let named = try classEscape() { return named }
        index -= 1
        return nil
    }

    private mutating func setRange() throws(GraphError) -> ClosedRange<UInt32> {
        let start = try setCharacter()
        // Before `]` and `[` a `-` stands for itself.
        guard isAt("-"), index + 1 < scalars.count, scalars[index + 1] != 93, scalars[index + 1] != 91 else {
            return start...start
        }
        index += 1
        let end = try setCharacter()
        guard start <= end else { throw fail("a range is the wrong way round") }
        return start...end
    }

    private mutating func setCharacter() throws(GraphError) -> UInt32 {
        guard index < scalars.count else { throw fail("unclosed character class") }
        if accept("\\") {
            guard index < scalars.count else { throw fail("\\ at the end") }
            return try characterEscape()
        }
        index += 1
        return scalars[index - 1]
    }
}

extension Unicode.Scalar {
    fileprivate var hexadecimalValue: UInt32? {
        switch value {
        case 48...57: value - 48
        case 65...70: value - 55
        case 97...102: value - 87
        default: nil
        }
    }
}
