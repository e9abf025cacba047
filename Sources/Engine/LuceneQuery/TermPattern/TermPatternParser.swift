internal import GraphModel

/// Parses a ``TermPattern`` by recursive descent. From the loosest: `|`, `&`, sequence, repetition, `~`.
struct TermPatternParser {
    private typealias Expression = PatternTable.Expression
    private typealias Ranges = [ClosedRange<UInt32>]

    private static let depthMaximum = 50
    private static let digits = range("0", "9")
    private static let shorthands: [Unicode.Scalar: Ranges] = [
        "d": [digits],
        "s": [range("\t", "\n"), range("\r", "\r"), range(" ", " ")],
        "w": [digits, range("A", "Z"), range("_", "_"), range("a", "z")],
    ]

    private let source: String
    private var rest: ArraySlice<Unicode.Scalar>
    private var depth = 0
    private(set) var table = PatternTable()

    init(_ source: String) {
        self.source = source
        rest = ArraySlice(source.unicodeScalars)
    }

    mutating func parse() throws(GraphError) -> PatternTable.Expression {
        if rest.isEmpty { return PatternTable.empty }
        let expression = try union()
        guard rest.isEmpty else { throw fail("\")\" closes nothing") }
        return expression
    }

    // MARK: Characters

    private static func range(_ first: Unicode.Scalar, _ last: Unicode.Scalar) -> ClosedRange<UInt32> {
        first.value...last.value
    }

    private func fail(_ problem: String) -> GraphError {
        GraphError(.argumentError, "regular expression /\(source)/, character \(rest.startIndex + 1): \(problem)")
    }

    private mutating func accept(_ scalar: Unicode.Scalar) -> Bool {
        guard rest.first == scalar else { return false }
        rest.removeFirst()
        return true
    }

    private mutating func expect(_ scalar: Unicode.Scalar) throws(GraphError) {
        guard accept(scalar) else { throw fail("\(scalar) is missing") }
    }

    /// One that stands for itself, with or without a backslash.
    private mutating func character() throws(GraphError) -> Unicode.Scalar {
        _ = accept("\\")
        guard let scalar = rest.popFirst() else { throw fail("a character has to follow here") }
        return scalar
    }

    /// Takes `\d`, `\s` or `\w`.
    private mutating func shorthand() -> Ranges? {
        guard rest.first == "\\", let letter = rest.dropFirst().first, let ranges = Self.shorthands[letter] else {
            return nil
        }
        rest.removeFirst(2)
        return ranges
    }

    /// Takes `\D`, `\S` or `\W`.
    private mutating func negatedShorthand() -> Ranges? {
        guard rest.first == "\\", let letter = rest.dropFirst().first, ("A"..."Z").contains(letter),
            let ranges = Self.shorthands[Unicode.Scalar(UInt8(letter.value) | 0x20)]
        else { return nil }
        rest.removeFirst(2)
        let firsts = [0] + ranges.map { $0.upperBound + 1 }
        let lasts = ranges.map { $0.lowerBound - 1 } + [UInt32.max]
        return zip(firsts, lasts).map { $0...$1 }
    }

    /// The digits that stand here, as they are written.
    private mutating func numeral() -> String {
        let digits = rest.prefix { Self.digits.contains($0.value) }
        rest.removeFirst(digits.count)
        return String(String.UnicodeScalarView(digits))
    }

    private func value(of numeral: String) throws(GraphError) -> Int {
        guard let number = Int32(numeral) else { throw fail("a number from 0 to \(Int32.max) has to stand here") }
        return Int(number)
    }

    // MARK: Operators

    private mutating func union() throws(GraphError) -> Expression {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMaximum else { throw PatternTable.tooComplex }
        var parts: [Expression] = []
        repeat { parts.append(try intersection()) } while accept("|")
        return try table.union(parts)
    }

    private mutating func intersection() throws(GraphError) -> Expression {
        var parts: [Expression] = []
        repeat { parts.append(try sequence()) } while accept("&")
        return try table.intersection(parts)
    }

    private mutating func sequence() throws(GraphError) -> Expression {
        var parts: [Expression] = []
        repeat { parts.append(try repetition()) } while !rest.isEmpty && ![")", "|", "&"].contains(rest.first)
        return try table.sequence(parts)
    }

    private mutating func repetition() throws(GraphError) -> Expression {
        var expression = try complement()
        while let (least, most) = try counts() {
            expression = try table.repetition(of: expression, least: least, most: most)
        }
        return expression
    }

    /// Takes `?`, `*`, `+`, `{n}`, `{n,}` or `{n,m}`.
    private mutating func counts() throws(GraphError) -> (least: Int, most: Int?)? {
        if accept("?") { return (0, 1) }
        if accept("*") { return (0, nil) }
        if accept("+") { return (1, nil) }
        guard accept("{") else { return nil }
        let leastNumeral = numeral()
        let mostNumeral = accept(",") ? numeral() : leastNumeral
        let least = try value(of: leastNumeral)
        let most = mostNumeral.isEmpty ? nil : try value(of: mostNumeral)
        if let most, most < least { throw fail("\(most) is less than \(least)") }
        try expect("}")
        return (least, most)
    }

    private mutating func complement() throws(GraphError) -> Expression {
        var isNegated = false
        while accept("~") { isNegated.toggle() }
        let operand = try atom()
        return isNegated ? try table.complement(of: operand) : operand
    }

    // MARK: Operands

    private mutating func atom() throws(GraphError) -> Expression {
        if accept(".") { return try table.characters([], isNegated: true) }
        if accept("#") { return PatternTable.nothing }
        if accept("@") { return PatternTable.anything }
        if accept("[") { return try characterClass() }
        if accept("\"") { return try quoted() }
        if accept("<") { return try interval() }
        if accept("(") {
            if accept(")") { return PatternTable.empty }
            let inner = try union()
            try expect(")")
            return inner
        }
        if let ranges = shorthand() ?? negatedShorthand() { return try table.characters(ranges) }
        let scalar = try character()
        return try table.characters([Self.range(scalar, scalar)])
    }

    private mutating func characterClass() throws(GraphError) -> Expression {
        let isNegated = accept("^")
        var ranges: Ranges = []
        repeat {
            if let more = shorthand() ?? negatedShorthand() {
                ranges += more
                continue
            }
            let first = try character()
            let last = accept("-") ? try character() : first
            guard first <= last else { throw fail("the range \(first)-\(last) is reversed") }
            ranges.append(Self.range(first, last))
        } while !rest.isEmpty && rest.first != "]"
        try expect("]")
        return try table.characters(ranges, isNegated: isNegated)
    }

    private mutating func quoted() throws(GraphError) -> Expression {
        var parts: [Expression] = []
        while let scalar = rest.first, scalar != "\"" {
            rest.removeFirst()
            parts.append(try table.characters([Self.range(scalar, scalar)]))
        }
        try expect("\"")
        return try table.sequence(parts)
    }

    /// Bounds of equal length ask for so many digits. Otherwise a number may have any zeros in front.
    private mutating func interval() throws(GraphError) -> Expression {
        let firstNumeral = numeral()
        try expect("-")
        let lastNumeral = numeral()
        let bounds = [try value(of: firstNumeral), try value(of: lastNumeral)].sorted()
        try expect(">")
        let numbers = bounds[0]...bounds[1]
        if firstNumeral.count == lastNumeral.count { return try numerals(in: numbers, width: firstNumeral.count) }
        var alternatives: [Expression] = []
        for width in 1...String(numbers.upperBound).count {
            alternatives.append(try numerals(in: numbers, width: width))
        }
        let zero = try table.characters([Self.range("0", "0")])
        let zeros = try table.repetition(of: zero, least: 0, most: nil)
        let number = try table.union(alternatives)
        return try table.sequence([zeros, number])
    }

    /// The numbers of a range that can be written with so many digits, padded with zeros.
    private mutating func numerals(in numbers: ClosedRange<Int>, width: Int) throws(GraphError) -> Expression {
        // No bound has more than ten digits. What is wider begins with zeros.
        let variableWidth = min(width, 10)
        let zero = try table.characters([Self.range("0", "0")])
        let padding = try table.repetition(of: zero, least: width - variableWidth, most: width - variableWidth)
        let number = try numerals(from: numbers.lowerBound, through: numbers.upperBound, width: variableWidth)
        return try table.sequence([padding, number])
    }

    /// Decides the first digit, and leaves the others to the same step with both bounds reduced by its value.
    private mutating func numerals(from first: Int, through last: Int, width: Int) throws(GraphError) -> Expression {
        let count = (0..<width).reduce(1) { power, _ in power * 10 }
        if last < 0 || first >= count { return PatternTable.nothing }
        if first <= 0, last >= count - 1 {
            let digit = try table.characters([Self.digits])
            return try table.repetition(of: digit, least: width, most: width)
        }
        var alternatives: [Expression] = []
        for digit in 0...9 {
            let code = Self.digits.lowerBound + UInt32(digit)
            let value = digit * (count / 10)
            let head = try table.characters([code...code])
            let tail = try numerals(from: first - value, through: last - value, width: width - 1)
            alternatives.append(try table.sequence([head, tail]))
        }
        return try table.union(alternatives)
    }
}
