internal import GraphModel

// Queries that are made of others: UNION, NEXT, WHEN and braces.
extension Parser {
    var isAtNext: Bool { dialect == .cypher9 && current.keyword == .none && isWord("NEXT") }

    /// Parses a query up to the end, a `}` or a `;`.
    mutating func queryBody(isSubquery: Bool) throws(GraphError) -> QueryBody {
        let offset = current.start
        let outside = exchange(&deepest, with: 0)
        defer { deepest = max(deepest, outside) }
        let first = try union(isSubquery: isSubquery)
        guard isAtNext else { return first.withoutBraces }
        var clauses = first.asClauses
        while isAtNext {
            clauses.append(Clause(kind: .with(.all), offset: current.start, form: .next))
            position += 1
            clauses += try union(isSubquery: isSubquery).asClauses
        }
        return body([clauses], from: offset)
    }

    private func body(_ branches: [[Clause]], isDistinct: Bool = true, from offset: Int) -> QueryBody {
        QueryBody(
            branches: branches, unionIsDistinct: isDistinct, offset: offset, text: text(from: offset), depth: deepest)
    }

    private mutating func union(isSubquery: Bool) throws(GraphError) -> QueryBody {
        let offset = current.start
        if dialect == .cypher9, isNext(.when) { return body([[try conditionalQuery()]], from: offset) }
        var branches = [try branch(isSubquery: isSubquery)]
        var unionIsDistinct: Bool?
        while isNext(.union) {
            let at = current.start
            position += 1
            let isDistinct = !accept(.all)
            if isDistinct { _ = accept(.distinct) }
            guard unionIsDistinct == nil || unionIsDistinct == isDistinct else {
                throw fail("UNION and UNION ALL cannot be mixed in one query", at: at)
            }
            unionIsDistinct = isDistinct
            branches.append(try branch(isSubquery: isSubquery))
        }
        return body(branches, isDistinct: unionIsDistinct ?? true, from: offset)
    }

    private mutating func branch(isSubquery: Bool) throws(GraphError) -> [Clause] {
        guard dialect == .cypher9, accept(.openBrace) else { return try clauses(isSubquery: isSubquery) }
        let inner = try nested { parser throws(GraphError) in try parser.queryBody(isSubquery: isSubquery) }
        try expect(.closeBrace)
        return inner.asClauses
    }

    /// `WHEN … THEN … ELSE …`
    private mutating func conditionalQuery() throws(GraphError) -> Clause {
        let offset = current.start
        var conditions: [Expression] = []
        var branches: [[Clause]] = []
        // A plan has each branch inside two subqueries.
        depth += 2
        defer { depth -= 2 }
        while accept(.when) {
            conditions.append(try expression())
            try expect(.then)
            branches.append(try branch(isSubquery: false))
        }
        if accept(.else) { branches.append(try branch(isSubquery: false)) }
        let body = body(branches, isDistinct: false, from: offset)
        return Clause(kind: .subquery(body, imports: ["*"]), offset: offset, form: .conditional(conditions))
    }
}

extension QueryBody {
    /// The same query as one list of clauses.
    fileprivate var asClauses: [Clause] {
        branches.count == 1
            ? branches[0] : [Clause(kind: .subquery(self, imports: ["*"]), offset: offset, form: .union)]
    }

    /// Braces around a whole query mean nothing.
    fileprivate var withoutBraces: QueryBody {
        guard branches.count == 1, branches[0].count == 1, let clause = branches[0].first,
            case .union = clause.form, case .subquery(let inner, _) = clause.kind
        else { return self }
        return inner
    }
}
