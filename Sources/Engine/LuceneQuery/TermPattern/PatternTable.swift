internal import GraphModel

/// Regular expressions with intersection and complement, each stored once and known by its number.
///
/// The derivative of an expression by a character matches what may follow that character (Brzozowski, 1964). A text matches
/// if the expression that remains after all its characters matches the empty text. Unions and intersections are kept flat,
/// sorted and without repetitions, so an expression has finitely many derivatives (Owens, Reppy and Turon, 2009).
struct PatternTable {
    typealias Expression = Int

    private enum Form: Hashable {
        case characters([ClosedRange<UInt32>], isNegated: Bool)
        case sequence([Expression])
        /// With nil there is no upper limit.
        case repetition(Expression, least: Int, most: Int?)
        case union([Expression])
        case intersection([Expression])
        case complement(Expression)

        var parts: [Expression] {
            switch self {
            case .characters: []
            case .sequence(let parts), .union(let parts), .intersection(let parts): parts
            case .repetition(let part, _, _), .complement(let part): [part]
            }
        }
    }

    private struct Entry {
        let form: Form
        let matchesEmpty: Bool
        let depth: Int
    }

    private struct Transition: Hashable {
        let expression: Expression
        let character: UInt32
    }

    static let nothing: Expression = 0
    static let empty: Expression = 1
    static let anything: Expression = 2
    /// Bounds the recursion of ``derivative(of:by:)``.
    private static let depthMaximum = 200
    /// Bounds memory and time, in entries, their parts, and transitions.
    private static let sizeMaximum = 500_000

    private var entries = [
        Entry(form: .union([]), matchesEmpty: false, depth: 0),
        Entry(form: .sequence([]), matchesEmpty: true, depth: 0),
        Entry(form: .intersection([]), matchesEmpty: true, depth: 0),
    ]
    private var numbers: [Form: Expression] = [.union([]): nothing, .sequence([]): empty, .intersection([]): anything]
    private var transitions: [Transition: Expression] = [:]
    private var size = 0

    func matchesEmpty(_ expression: Expression) -> Bool { entries[expression].matchesEmpty }

    // MARK: Building

    mutating func characters(_ ranges: [ClosedRange<UInt32>], isNegated: Bool = false) throws(GraphError) -> Expression
    {
        try number(of: .characters(ranges, isNegated: isNegated), matchesEmpty: false)
    }

    mutating func sequence(_ given: [Expression]) throws(GraphError) -> Expression {
        let parts = given.flatMap { if case .sequence(let inner) = entries[$0].form { inner } else { [$0] } }
        if parts.contains(Self.nothing) { return Self.nothing }
        if parts.count == 1 { return parts[0] }
        return try number(of: .sequence(parts), matchesEmpty: parts.allSatisfy(matchesEmpty))
    }

    mutating func repetition(of part: Expression, least: Int, most: Int?) throws(GraphError) -> Expression {
        if most == 0 { return Self.empty }
        return try number(
            of: .repetition(part, least: least, most: most), matchesEmpty: least == 0 || matchesEmpty(part))
    }

    mutating func union(_ given: [Expression]) throws(GraphError) -> Expression {
        let parts = Set(given.flatMap { if case .union(let inner) = entries[$0].form { inner } else { [$0] } }).sorted()
        if parts.contains(Self.anything) { return Self.anything }
        if parts.count == 1 { return parts[0] }
        return try number(of: .union(parts), matchesEmpty: parts.contains(where: matchesEmpty))
    }

    mutating func intersection(_ given: [Expression]) throws(GraphError) -> Expression {
        let flat = given.flatMap { if case .intersection(let inner) = entries[$0].form { inner } else { [$0] } }
        let parts = Set(flat).sorted()
        if parts.contains(Self.nothing) { return Self.nothing }
        if parts.count == 1 { return parts[0] }
        return try number(of: .intersection(parts), matchesEmpty: parts.allSatisfy(matchesEmpty))
    }

    mutating func complement(of part: Expression) throws(GraphError) -> Expression {
        if case .complement(let inner) = entries[part].form { return inner }
        if part == Self.nothing { return Self.anything }
        if part == Self.anything { return Self.nothing }
        return try number(of: .complement(part), matchesEmpty: !matchesEmpty(part))
    }

    private mutating func number(of form: Form, matchesEmpty: Bool) throws(GraphError) -> Expression {
        if let known = numbers[form] { return known }
        let depth = 1 + (form.parts.map { entries[$0].depth }.max() ?? 0)
        guard depth <= Self.depthMaximum else { throw Self.tooComplex }
        try grow(by: 1 + form.parts.count)
        numbers[form] = entries.count
        entries.append(Entry(form: form, matchesEmpty: matchesEmpty, depth: depth))
        return entries.count - 1
    }

    private mutating func grow(by count: Int) throws(GraphError) {
        size += count
        guard size <= Self.sizeMaximum else { throw Self.tooComplex }
    }

    static let tooComplex = GraphError(
        .argumentError, "the regular expression is too complex: use fewer repetitions and levels")

    // MARK: Matching

    mutating func derivative(of expression: Expression, by character: UInt32) throws(GraphError) -> Expression {
        let transition = Transition(expression: expression, character: character)
        if let known = transitions[transition] { return known }
        let result = try derive(entries[expression].form, by: character)
        try grow(by: 1)
        transitions[transition] = result
        return result
    }

    private mutating func derive(_ form: Form, by character: UInt32) throws(GraphError) -> Expression {
        switch form {
        case .characters(let ranges, let isNegated):
            return ranges.contains { $0.contains(character) } != isNegated ? Self.empty : Self.nothing
        case .sequence(let parts):
            // The character belongs to the first part, or to a later one if those before it match the empty text.
            var alternatives: [Expression] = []
            for (index, part) in parts.enumerated() {
                let head = try derivative(of: part, by: character)
                if head != Self.nothing { alternatives.append(try sequence([head] + parts[(index + 1)...])) }
                if !matchesEmpty(part) { break }
            }
            return try union(alternatives)
        case .repetition(let part, let least, let most):
            let head = try derivative(of: part, by: character)
            let rest = try repetition(of: part, least: max(0, least - 1), most: most.map { $0 - 1 })
            return try sequence([head, rest])
        case .union(let parts): return try union(derivatives(of: parts, by: character))
        case .intersection(let parts): return try intersection(derivatives(of: parts, by: character))
        case .complement(let part): return try complement(of: derivative(of: part, by: character))
        }
    }

    private mutating func derivatives(of parts: [Expression], by character: UInt32) throws(GraphError) -> [Expression] {
        var results: [Expression] = []
        for part in parts { results.append(try derivative(of: part, by: character)) }
        return results
    }
}
