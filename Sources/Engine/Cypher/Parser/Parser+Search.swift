internal import GraphModel

extension ProcedureCall {
    /// The procedures that the parser writes in place of SEARCH. They are not listed.
    package static let vectorSearch = "vector index search"
    package static let fullTextSearch = "full-text index search"
    /// Begins the name of the variable for a hit's id, which `*` leaves out.
    package static let hitPrefix = "  hit at "
}

extension Parser {
    private static let innerSearchCountMaximum = 8

    /// Parses what follows SEARCH: `n IN (VECTOR INDEX name FOR query WHERE filter LIMIT k) SCORE AS s`. With its MATCH it becomes
    ///
    ///     CALL search(name, query, k, isNode, tokens, COLLECT { MATCH pattern WHERE filter RETURN id(n) }) YIELD id, score AS s
    ///     MATCH pattern WHERE id(n) = id AND filter
    ///
    /// A pattern that has only a label or type is passed as `tokens`, since the index mostly implies it.
    mutating func search(in parts: [PatternPart], _ earlierCondition: [Clause], isOptional: Bool, from start: Int)
        throws(GraphError) -> [Clause]
    {
        let offset = current.start
        func at(_ kind: Expression.Kind) -> Expression { Expression(kind, at: offset) }
        let variable = try name("the variable to search")
        let isNode = parts.flatMap(\.nodes).contains { $0.variable == variable }
        guard isNode || parts.flatMap(\.relationships).contains(where: { $0.variable == variable && $0.length == nil })
        else {
            throw fail("SEARCH takes a node or a relationship of its MATCH, not `\(variable)`", at: offset)
        }
        try expect(.in)
        try expect(.openParenthesis)
        let isFullText = accept(.fulltext)
        if !isFullText { try expect(.vector) }
        try expect(.index)
        let index = isNext(.dollar) ? try primary() : at(.literal(.string(try symbolicName("the name of an index"))))
        try expect(.for)
        let (query, inner) = (try expression(), try filter())
        try expect(.limit)
        let limit = try expression()
        try expect(.closeParenthesis)
        var yields = [
            ProcedureCall.Yield(field: "id", variable: ProcedureCall.hitPrefix + String(offset), offset: offset)
        ]
        if acceptWord("SCORE") {
            try expect(.as)
            yields.append(
                .init(
                    field: "score", variable: try name("a variable for the score"), offset: tokens[position - 1].start))
        }
        let outer = try earlierCondition + filter()

        // The pattern and its filter stand twice in the result, so each SEARCH inside them doubles its size.
        guard searchOffsets.reversed().prefix(while: { $0 > start }).count <= Self.innerSearchCountMaximum else {
            throw fail(
                "more than \(Self.innerSearchCountMaximum) SEARCH clauses inside another: pass their hits through WITH",
                at: offset)
        }
        searchOffsets.append(offset)

        let (id, names) = (
            at(.function("id", distinct: false, [at(.variable(variable))])),
            inner.isEmpty ? parts.plainTokens(isNode) : nil
        )
        let selection =
            [Clause(kind: .match(parts, optional: false), offset: start)] + inner + [
                Clause(kind: .return(Projection([("  candidate", id)])), offset: offset)
            ]
        let body = QueryBody(
            branches: [selection], unionIsDistinct: true, offset: offset, text: text(from: start), depth: deepest)
        let arguments = [
            index, query, limit, at(.literal(.boolean(isNode))), at(.literal(.list((names ?? []).map { .string($0) }))),
            names == nil ? try bounded(.subquery(.collect, body), at: offset) : at(.literal(.null)),
        ]
        var condition = at(.compare(.equal, id, at(.variable(yields[0].variable))))
        for case .filter(let more) in (inner + outer).map(\.kind) {
            condition = try bounded(.and(condition, more), at: offset)
        }
        let call = ProcedureCall(
            name: isFullText ? ProcedureCall.fullTextSearch : ProcedureCall.vectorSearch, arguments: arguments,
            yields: yields, offset: offset)
        // With a WHERE outside, a hit may be dropped. The row then stays only once, and only if all are.
        let isOptionalAsWhole = isOptional && !outer.isEmpty
        let clauses = [
            Clause(kind: .call(call), offset: offset, isOptional: isOptional && !isOptionalAsWhole),
            Clause(kind: .match(parts, optional: isOptional && !isOptionalAsWhole), offset: start),
            Clause(kind: .filter(condition), offset: offset),
        ]
        guard isOptionalAsWhole else { return clauses }
        let whole = QueryBody(
            branches: [clauses + [Clause(kind: .return(.all), offset: offset)]], unionIsDistinct: true, offset: start,
            text: text(from: start), depth: deepest)
        return [Clause(kind: .subquery(whole, imports: ["*"]), offset: start, isOptional: true)]
    }
}

extension [PatternPart] {
    /// The label of `(n:Label)`, or the types of `()-[r:A|B]-()`; nil when the pattern asks for more.
    fileprivate func plainTokens(_ isNode: Bool) -> [String]? {
        guard count == 1, let part = first, part.expressions.isEmpty, part.relationships.count == (isNode ? 0 : 1)
        else { return nil }
        if isNode {
            return part.nodes[0].labelExpression == nil && part.nodes[0].labels.count <= 1 ? part.nodes[0].labels : nil
        }
        let hasFreeEnds = part.nodes.allSatisfy { $0.variable == nil && !$0.isDescribed }
        return hasFreeEnds && part.relationships[0].typeExpression == nil ? part.relationships[0].types : nil
    }
}
