internal import GraphModel

/// Parses Java's notation of regular expressions. `RegularExpressionLayout` makes a program of the result.
struct RegularExpressionParser {
    typealias Node = RegularExpressionNode

    /// The flags that `(?i)` and the like switch on. They hold up to the end of the group around them.
    struct Flags {
        var ignoresCase = false
        var unicodeCase = false
        var dotMatchesAll = false
        var isMultiline = false
        /// Only \n ends a line.
        var isUnix = false
        /// White space is ignored, and # begins a comment.
        var hasComments = false
        /// `\w`, `\d`, `\s`, `\p{Alpha}` and the like include characters beyond ASCII.
        var unicodeClasses = false
    }

    let scalars: [UInt32]
    private let pattern: String
    var index = 0
    var depth = 0
    var flags = Flags()
    /// The number of groups that have begun. Their numbers begin at 1.
    private(set) var groupCount = 0
    private(set) var groupNames: [String: Int] = [:]
    private var references: Set<Int> = []
    private var lookCount = 0
    static let depthMaximum = 100
    private static let lookCountMaximum = 100

    init(_ pattern: String) {
        self.pattern = pattern
        scalars = pattern.unicodeScalars.map(\.value)
    }

    /// - Parameter capturesAll: whether the program records every group.
    mutating func program(capturesAll: Bool = false) throws(GraphError) -> RegularExpression.Program {
        let node = try choice()
        guard index == scalars.count else { throw fail("unmatched )") }
        if let last = references.max(), last > groupCount { throw fail("there is no group \(last) to refer to") }
        if capturesAll { references = Set(1..<groupCount + 1) }
        let parser = self
        var layout = RegularExpressionLayout(references: references) { parser.fail($0) }
        return try layout.layOut(node)
    }

    func fail(_ message: String) -> GraphError {
        GraphError(.syntaxError, "the regular expression \"\(pattern.prefix(100))\": \(message) at index \(index)")
    }

    func isAt(_ character: Unicode.Scalar) -> Bool {
        index < scalars.count && scalars[index] == character.value
    }

    mutating func accept(_ character: Unicode.Scalar) -> Bool {
        guard isAt(character) else { return false }
        index += 1
        return true
    }

    /// Skips white space and comments, if the flag x is set.
    mutating func skipComments() {
        guard flags.hasComments else { return }
        while index < scalars.count {
            if isAt("#") {
                while index < scalars.count, !CharacterSet.isLineEnd(scalars[index]) { index += 1 }
            } else if CharacterSet.space.contains(scalars[index]) {
                index += 1
            } else {
                return
            }
        }
    }

    private mutating func choice() throws(GraphError) -> Node {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMaximum else { throw fail("nested deeper than \(Self.depthMaximum) levels") }
        var branches = [try sequence()]
        while accept("|") { branches.append(try sequence()) }
        return branches.count == 1 ? branches[0] : .choice(branches)
    }

    private mutating func sequence() throws(GraphError) -> Node {
        var parts: [Node] = []
        while true {
            skipComments()
            guard index < scalars.count, !isAt("|"), !isAt(")") else { break }
            if isAt("\\"), index + 1 < scalars.count, scalars[index + 1] == 81 {
                index += 2
                // A repetition applies only to the last character.
                var literals = quoted().map { literal($0) }
                guard let last = literals.popLast() else { continue }
                parts += literals
                parts.append(try quantified(last))
                continue
            }
            let atom = try atom()
            parts.append(try quantified(atom))
        }
        return parts.count == 1 ? parts[0] : .sequence(parts)
    }

    // MARK: Repetition

    private mutating func quantified(_ atom: Node) throws(GraphError) -> Node {
        skipComments()
        let minimum: Int
        var maximum: Int?
        if accept("*") {
            minimum = 0
        } else if accept("+") {
            minimum = 1
        } else if accept("?") {
            (minimum, maximum) = (0, 1)
        } else if accept("{") {
            guard let first = number() else { throw fail("a number is expected in {}") }
            minimum = first
            maximum = accept(",") ? number() : first
            guard accept("}") else { throw fail("} is expected") }
            if let maximum, maximum < minimum { throw fail("the bounds in {} are the wrong way round") }
        } else {
            return atom
        }
        skipComments()
        let isReluctant = accept("?")
        let isPossessive = !isReluctant && accept("+")
        if isAt("*") || isAt("+") || isAt("?") || isAt("{") { throw fail("nothing to repeat") }
        if isPossessive, case .single(let instruction) = atom, let set = CharacterSet(readBy: instruction) {
            return possessive(atom, set, minimum, maximum)
        }
        // Java does not backtrack into an earlier iteration either.
        if isPossessive { return .atomic(.repeat(.atomic(atom), minimum, maximum, isReluctant: false)) }
        return .repeat(atom, minimum, maximum, isReluctant: isReluctant)
    }

    /// A possessive repetition, which takes as many characters as it can and gives none back. So none of them may
    /// follow, unless the maximum is reached. This form needs no backtracking.
    private func possessive(_ atom: Node, _ set: CharacterSet, _ minimum: Int, _ maximum: Int?) -> Node {
        let end = Node.single(.assert(.notBefore(set)))
        guard let maximum else { return .sequence([.repeat(atom, minimum, nil, isReluctant: false), end]) }
        let all = Node.repeat(atom, maximum, maximum, isReluctant: false)
        if maximum == minimum { return all }
        return .choice([all, .sequence([.repeat(atom, minimum, maximum - 1, isReluctant: false), end])])
    }

    private mutating func number() -> Int? {
        var value: Int?
        while index < scalars.count, (48...57).contains(scalars[index]), (value ?? 0) < 100_000 {
            value = (value ?? 0) * 10 + Int(scalars[index] - 48)
            index += 1
        }
        return value
    }

    // MARK: Characters and groups

    private mutating func atom() throws(GraphError) -> Node {
        let character = scalars[index]
        index += 1
        switch Unicode.Scalar(character) {
        case "(": return try group()
        case "[": return .single(.set(try set()))
        case ".":
            if flags.isUnix && !flags.dotMatchesAll { return .single(.set(CharacterSet([10...10]).negated)) }
            return .single(.any(includingNewlines: flags.dotMatchesAll))
        case "^": return .single(.assert(flags.isMultiline ? .lineStart(isUnix: flags.isUnix) : .start))
        case "$":
            return .single(
                .assert(flags.isMultiline ? .lineEnd(isUnix: flags.isUnix) : .lastLineEnd(isUnix: flags.isUnix)))
        case "*", "+", "?":
            index -= 1
            throw fail("nothing to repeat")
        case "\\": return try escape()
        default: return literal(character)
        }
    }

    func literal(_ character: UInt32) -> Node {
        let others = flags.ignoresCase ? CharacterSet.otherCases(character, unicode: flags.unicodeCase) : []
        if others.isEmpty { return .single(.scalar(character)) }
        return .single(.set(CharacterSet(([character] + others).map { $0...$0 })))
    }

    private mutating func group() throws(GraphError) -> Node {
        let outerFlags = flags
        var number: Int?
        var look: (isAhead: Bool, isNegated: Bool)?
        var isAtomic = false
        if !accept("?") {
            number = beginGroup()
        } else if accept("=") {
            look = (true, false)
        } else if accept("!") {
            look = (true, true)
        } else if accept("<") {
            if accept("=") {
                look = (false, false)
            } else if accept("!") {
                look = (false, true)
            } else {
                let name = try groupName()
                number = beginGroup()
                groupNames[name] = number
            }
        } else if accept(">") {
            isAtomic = true
        } else if try acceptFlags() {
            return .empty
        }
        let inner = try choice()
        guard accept(")") else { throw fail("unclosed group") }
        flags = outerFlags
        if let number { return .group(number, inner) }
        guard let look else { return isAtomic ? .atomic(inner) : inner }
        lookCount += 1
        guard lookCount <= Self.lookCountMaximum else {
            throw fail("more than \(Self.lookCountMaximum) look-aheads and look-behinds")
        }
        return .look(lookCount, inner, isAhead: look.isAhead, isNegated: look.isNegated)
    }

    private mutating func beginGroup() -> Int {
        groupCount += 1
        return groupCount
    }

    /// Reads the name of a group and the `>` behind it.
    private mutating func groupName() throws(GraphError) -> String {
        var name = ""
        while index < scalars.count, !isAt(">") {
            if let scalar = Unicode.Scalar(scalars[index]) { name.unicodeScalars.append(scalar) }
            index += 1
        }
        guard accept(">") else { throw fail("> is expected") }
        return name
    }

    /// Reads flags such as `(?i)`, `(?i-s:` or `(?:`. Returns true when they stand alone; then they hold for the rest
    /// of the group around them.
    private mutating func acceptFlags() throws(GraphError) -> Bool {
        var isOn = true
        while index < scalars.count {
            let character = Unicode.Scalar(scalars[index])
            index += 1
            switch character {
            case "i": flags.ignoresCase = isOn
            case "u": flags.unicodeCase = isOn
            case "U": (flags.unicodeCase, flags.unicodeClasses) = (isOn, isOn)
            case "s": flags.dotMatchesAll = isOn
            case "m": flags.isMultiline = isOn
            case "d": flags.isUnix = isOn
            case "x": flags.hasComments = isOn
            case "-": isOn = false
            case ":": return false
            case ")": return true
            default:
                index -= 1
                throw fail("unknown flag")
            }
        }
        throw fail("unclosed group")
    }

    // MARK: Back-references

    /// Reads `\1` and the like, after the `\`. Further digits belong to the number as long as there are that many
    /// groups.
    mutating func numberedReference() -> Node {
        var number = Int(scalars[index] - 48)
        index += 1
        while index < scalars.count, (48...57).contains(scalars[index]) {
            let longer = 10 * number + Int(scalars[index] - 48)
            if longer > groupCount { break }
            number = longer
            index += 1
        }
        return reference(number)
    }

    /// Reads `\k<name>`, after the `\k`.
    mutating func namedReference() throws(GraphError) -> Node {
        guard accept("<") else { throw fail("< is expected after \\k") }
        let name = try groupName()
        guard let number = groupNames[name] else { throw fail("there is no group <\(name)> before it") }
        return reference(number)
    }

    private mutating func reference(_ number: Int) -> Node {
        references.insert(number)
        let rule: RegularExpression.CaseRule =
            flags.ignoresCase ? (flags.unicodeCase ? .ignoring : .ignoringASCII) : .exact
        return .single(.reference(number, rule))
    }
}
