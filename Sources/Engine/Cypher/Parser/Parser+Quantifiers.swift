internal import GraphModel

// Patterns that are repeated, such as `((a)-->(b)){1,3}` and `-->+`, and selectors such as `SHORTEST 2`.
extension Parser {
    /// Whether a path in parentheses with a quantifier behind it comes next.
    func beginsRepetition() -> Bool {
        guard isNext(.openParenthesis), parenthesisHoldsPath(), let end = endOfParenthesis() else { return false }
        return isQuantifier(at: end + 1)
    }

    func isQuantifier(at index: Int) -> Bool {
        let kind = tokens[index].kind
        return dialect == .cypher9 && (kind == .plus || kind == .star || kind == .openBrace)
    }

    /// Parses a path in parentheses with its quantifier.
    mutating func repetition() throws(GraphError) -> PatternRelationship {
        let offset = current.start
        let part = try parenthesizedPath(nil, offset)
        guard !part.relationships.isEmpty else { throw fail("a repeated pattern needs a relationship", at: offset) }
        guard part.pathVariable == nil else {
            throw fail("a repeated pattern has no name: name the whole path", at: offset)
        }
        guard part.shortest == .none, part.relationships.allSatisfy({ $0.length == nil }) else {
            throw fail("a repeated pattern has a fixed length: no quantifier and no * can stand within it", at: offset)
        }
        return .repeating(part, try pathQuantifier(), at: offset)
    }

    /// Parses the quantifier behind a relationship. Without conditions, `-[r]->{1,3}` is the same as `-[r*1..3]->`.
    mutating func quantified(
        _ single: PatternRelationship, _ conditions: [Expression]
    ) throws(GraphError) -> PatternRelationship {
        let offset = current.start
        guard single.length == nil else { throw fail("a relationship has either * or a quantifier, not both") }
        let length = try pathQuantifier()
        if conditions.isEmpty, single.typeExpression == nil {
            return PatternRelationship(
                variable: single.variable, types: single.types, direction: single.direction, isOptional: false,
                length: length, properties: single.properties, offset: single.offset)
        }
        return .repeating(single, where: conditions, length, at: offset)
    }

    /// `+`, `*`, `{2}`, `{1,3}`, `{1,}` or `{,3}`.
    private mutating func pathQuantifier() throws(GraphError) -> PatternRelationship.VariableLength {
        if accept(.plus) { return .init(minimum: 1, maximum: nil) }
        if accept(.star) { return .init(minimum: 0, maximum: nil) }
        let offset = current.start
        try expect(.openBrace)
        let minimum = try lengthBound()
        guard minimum != nil || isNext(.comma) else { throw expected("the number of repetitions") }
        let maximum = accept(.comma) ? try lengthBound() : minimum
        try expect(.closeBrace)
        if let maximum, case let least = max(1, minimum ?? 0), maximum < least {
            throw fail("the upper bound of this quantifier is \(maximum): it must be \(least) or more", at: offset)
        }
        return .init(minimum: minimum ?? 0, maximum: maximum)
    }

    /// Parses what stands before a path: a selector with a path mode within it, as in `SHORTEST 2 ACYCLIC PATHS`, or one of them.
    ///
    /// - Returns: no selector for nothing and for ALL. ANY may choose any paths, and takes the shortest.
    mutating func pathPrefix() throws(GraphError) -> (selector: PathSelector?, mode: PathMode?) {
        guard dialect == .cypher9, isNext(.word) else { return (nil, nil) }
        let one = Expression(.literal(.integer(1)), at: current.start)
        if accept(.all) {
            let selector = acceptWord("SHORTEST") ? PathSelector(count: one, countsGroups: true) : nil
            return (selector, pathModeAndNoun())
        }
        if accept(.any) {
            let count = acceptWord("SHORTEST") ? nil : try pathCount()
            return (PathSelector(count: count ?? one, countsGroups: false), pathModeAndNoun())
        }
        guard acceptWord("SHORTEST") else { return (nil, isPathModeNext ? pathModeAndNoun() : nil) }
        let count = try pathCount()
        let mode = pathModeAndNoun()
        let countsGroups = acceptWord("GROUPS") || acceptWord("GROUP")
        guard count != nil || countsGroups else { throw expected("the number of paths, as in SHORTEST 1") }
        return (PathSelector(count: count ?? one, countsGroups: countsGroups), mode)
    }

    private var isPathModeNext: Bool { PathMode.allCases.contains { isWord($0.keyword) } }

    private mutating func pathModeAndNoun() -> PathMode? {
        let mode = PathMode.allCases.first { acceptWord($0.keyword) }
        _ = acceptWord("PATHS") || acceptWord("PATH")
        return mode
    }

    private mutating func pathCount() throws(GraphError) -> Expression? {
        guard isNext(.integer) || isNext(.dollar) else { return nil }
        let count = try primary()
        if case .literal(.integer(0)) = count.kind { throw fail("a selector takes 1 or more, not 0", at: count.offset) }
        return count
    }

    /// Parses a pattern for a clause that may create it.
    mutating func creatablePart() throws(GraphError) -> PatternPart {
        let part = try patternPart()
        guard part.conditions.isEmpty, part.selector == nil, part.relationships.allSatisfy({ $0.repeated == nil })
        else {
            throw fail("WHERE, quantifiers and selectors stand only in a pattern that is matched", at: part.offset)
        }
        return part
    }

    mutating func creatableParts() throws(GraphError) -> [PatternPart] {
        try list { parser throws(GraphError) in try parser.creatablePart() }
    }
}

extension PatternNode {
    /// A node that the text leaves out. No other node may have this offset: planners tell unnamed nodes apart by it.
    static func unnamed(at offset: Int) -> PatternNode {
        PatternNode(variable: nil, labels: [], properties: nil, offset: offset)
    }
}

extension PatternRelationship {
    /// One relationship as a repeated pattern.
    ///
    /// - Parameter offset: that of no node or relationship of the pattern.
    static func repeating(_ single: Self, where conditions: [Expression], _ length: VariableLength, at offset: Int)
        -> Self
    {
        var part = PatternPart(
            pathVariable: nil, shortest: .none, nodes: [.unnamed(at: single.offset), .unnamed(at: offset)],
            relationships: [single], offset: single.offset)
        part.conditions = conditions
        return .repeating(part, length, at: offset)
    }

    fileprivate static func repeating(_ part: PatternPart, _ length: VariableLength, at offset: Int) -> Self {
        PatternRelationship(
            variable: nil, types: [], direction: .both, isOptional: false, length: length, properties: nil,
            offset: offset, repeated: part)
    }
}
