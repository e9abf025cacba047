internal import GraphModel

// Queries that are made of others: UNION, NEXT, WHEN and braces. All but UNION become subqueries and projections.
extension Parser {
    var isAtNext: Bool { dialect == .cypher9 && current.keyword == .none && isWord("NEXT") }

    /// Parses a query up to the end, a `}` or a `;`.
    mutating func queryBody(isSubquery: Bool) throws(GraphError) -> QueryBody {
        let offset = current.start
        let outside = exchange(&deepest, with: 0)
        defer { deepest = max(deepest, outside) }
        let first = try union(isSubquery: isSubquery)
        guard isAtNext else { return first }
        var clauses = try linear(first)
        while acceptWord("NEXT") {
            let at = current.start
            if let projection = clauses.returned {
                clauses[clauses.count - 1] = Clause(kind: .with(projection), offset: at)
            } else {
                // A query without a result hands on one row without columns.
                clauses += [Projection([("  rows at \(at)", Expression(.countAll, at: at))]), Projection([])].map {
                    Clause(kind: .with($0), offset: at)
                }
            }
            let next = try union(isSubquery: isSubquery)
            if next.branches.count > 1, let clause = next.branches.joined().first(where: \.needsAllRows) {
                throw fail(
                    "a UNION after NEXT cannot aggregate, sort or limit: do that after another NEXT", at: clause.offset)
            }
            clauses += try linear(next)
        }
        return body([clauses], from: offset)
    }

    private func body(_ branches: [[Clause]], isDistinct: Bool = true, from offset: Int) -> QueryBody {
        QueryBody(
            branches: branches, unionIsDistinct: isDistinct, offset: offset, text: text(from: offset), depth: deepest)
    }

    private mutating func union(isSubquery: Bool) throws(GraphError) -> QueryBody {
        let offset = current.start
        if dialect == .cypher9, isNext(.when) { return body([try conditionalQuery()], from: offset) }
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
        return try linear(inner)
    }

    /// `WHEN … THEN … ELSE …` chooses a branch before any of them runs, and is the union of the guarded branches.
    private mutating func conditionalQuery() throws(GraphError) -> [Clause] {
        let offset = current.start
        func at(_ kind: Expression.Kind) -> Expression { Expression(kind, at: offset) }
        let name = "  branch at \(offset)"
        var (choices, branches, isLast) = ([Expression.Branch](), [[Clause]](), false)
        depth += 2
        defer { depth -= 2 }
        while !isLast, accept(.when) || isNext(.else) {
            isLast = accept(.else)
            let number = at(.literal(.integer(Int64(choices.count))))
            choices.append(.init(condition: isLast ? at(.literal(.boolean(true))) : try expression(), result: number))
            if !isLast { try expect(.then) }
            let (start, clauses) = (current.start, try branch(isSubquery: false))
            branches.append(
                try Clause.filter(at(.compare(.equal, at(.variable(name)), number)))
                    + call(body([clauses], from: start)))
        }
        let choice = try bounded(.conditional(subject: nil, branches: choices, otherwise: nil), at: offset)
        return try [binding(name, to: choice)] + call(body(branches, isDistinct: false, from: offset))
    }

    /// The same query as one list of clauses.
    private func linear(_ body: QueryBody) throws(GraphError) -> [Clause] {
        body.branches.count == 1 ? body.branches[0] : try call(body)
    }

    /// `CALL (*) { body } RETURN columns`. In between the columns have other names, since outer variables may have theirs.
    private func call(_ body: QueryBody) throws(GraphError) -> [Clause] {
        func clause(_ kind: Clause.Kind) -> Clause { Clause(kind: kind, offset: body.offset) }
        func variable(_ name: String) -> Expression { Expression(.variable(name), at: body.offset) }
        func hidden(_ name: String) -> String { "  \(name) at \(body.offset)" }
        let branches = try body.branches.map { clauses throws(GraphError) -> [Clause] in
            guard let old = clauses.returned else { return clauses }
            if old.includesAll {
                throw fail("RETURN * is not possible here: list the columns", at: clauses[clauses.count - 1].offset)
            }
            let isOrdered = !old.order.isEmpty || old.skip != nil || old.limit != nil
            let new = Projection(
                old.items.map { (hidden($0.name), isOrdered ? variable($0.name) : $0.expression) },
                isDistinct: old.isDistinct && !isOrdered)
            return clauses.dropLast() + (isOrdered ? [clause(.with(old))] : []) + [clause(.return(new))]
        }
        let subquery = clause(.subquery(body.with(branches, text: body.text), imports: ["*"]))
        guard let items = body.branches[0].returned?.items else { return [subquery] }
        return [
            subquery,
            clause(
                .return(
                    Projection(
                        items.map { ($0.name, variable(hidden($0.name))) },
                        isDistinct: branches.count > 1 && body.unionIsDistinct))),
        ]
    }

    /// `WITH *, value AS name`
    func binding(_ name: String, to value: Expression) throws(GraphError) -> Clause {
        if let aggregate = value.first(where: \.isAggregate) {
            throw fail("an aggregate stands only in WITH and RETURN", at: aggregate.offset)
        }
        return Clause(kind: .with(Projection([(name, value)], includesAll: true)), offset: value.offset)
    }
}

extension Clause {
    /// `WITH * WHERE condition`
    static func filter(_ condition: Expression) -> [Clause] {
        [Kind.with(.all), .filter(condition)].map { Clause(kind: $0, offset: condition.offset) }
    }

    fileprivate var needsAllRows: Bool {
        switch kind {
        case .with(let projection), .return(let projection):
            projection.isDistinct || !projection.order.isEmpty || projection.skip != nil || projection.limit != nil
                || projection.items.contains(where: \.expression.containsAggregate)
        default: false
        }
    }
}

extension [Clause] {
    /// nil for a query without a result.
    fileprivate var returned: Projection? {
        if case .return(let projection)? = last?.kind, projection.includesAll || !projection.items.isEmpty {
            projection
        } else {
            nil
        }
    }
}
