internal import Cypher
internal import GraphModel

/// Replaces the clauses of each `Clause.Form` in a bound query by plain ones.
///
/// | written | lowered |
/// | --- | --- |
/// | `FILTER c` | `WITH * WHERE c` |
/// | `LET a = x, b = y` | `WITH *, x AS a WITH *, y AS b` |
/// | `RETURN … NEXT` | `WITH …` |
/// | `A UNION B` beside NEXT | `CALL (*) { A UNION B } RETURN …`, for each row or once for the table |
/// | `WHEN c THEN A ELSE B` | the number of the branch, and a UNION ALL of the branches that each test it |
///
/// The binder has resolved every name by the rules of the written clause. Symbols are unique, so the scopes of the clauses that
/// are added here cannot change what a variable means.
struct ClauseLowering {
    private let context: PlanContext

    init(_ context: PlanContext) { self.context = context }

    func lower(_ body: QueryBody) throws(GraphError) -> QueryBody { try lower(body, getsManyRows: false) }

    private func lower(_ body: QueryBody, getsManyRows: Bool) throws(GraphError) -> QueryBody {
        let branches = try body.branches.map { clauses throws(GraphError) in
            try lower(clauses, getsManyRows: getsManyRows)
        }
        return body.with(branches, text: body.text)
    }

    /// - Parameter getsManyRows: false where the clauses begin with a single row, as a statement and a subquery do.
    private func lower(_ clauses: [Clause], getsManyRows: Bool) throws(GraphError) -> [Clause] {
        var lowered: [Clause] = []
        for written in clauses {
            try context.checkProgress(at: written.offset)
            let hasManyRows = getsManyRows || !lowered.isEmpty
            let clause = try written.mapping(ExpressionLowering(context: context).lower) { body throws(GraphError) in
                try lower(body, of: written, hasManyRows: hasManyRows)
            }
            let make = ClauseMaker(offset: clause.offset)
            switch (clause.form, clause.kind) {
            case (.filter, .filter(let condition)): lowered += make.filter(condition)
            case (.let, .with(let definitions)):
                lowered += definitions.items.map { make.definition($0.name, $0.expression) }
            case (.ordering, _): lowered.append(make.clause(clause.kind))
            case (.next, _): passResultOn(&lowered, make)
            case (.union, .subquery(let body, let inputs)):
                lowered += union(body, inputs: inputs ?? [], hasManyRows: hasManyRows, make)
            case (.conditional(let conditions), .subquery(let body, _)): lowered += conditional(conditions, body, make)
            default: lowered.append(clause)
            }
        }
        return lowered
    }

    private func lower(_ body: QueryBody, of clause: Clause, hasManyRows: Bool) throws(GraphError) -> QueryBody {
        if case .union = clause.form { return try lower(body, getsManyRows: hasManyRows) }
        let lowered = try lower(body)
        guard clause.importsByLeadingWith else { return lowered }
        // A WITH that was not written imports nothing.
        let branches = zip(body.branches, lowered.branches).map { written, clauses in
            written[0].isPlain ? clauses : [ClauseMaker(offset: clause.offset).clause(.with(Projection([])))] + clauses
        }
        return lowered.with(branches, text: lowered.text)
    }

    /// NEXT. A query without a result passes on one row without columns.
    private func passResultOn(_ clauses: inout [Clause], _ make: ClauseMaker) {
        if let result = clauses.result {
            clauses[clauses.count - 1] = make.clause(.with(result))
            return
        }
        let rowCount = (context.symbols.generateSymbol("rows"), Expression(.countAll, at: make.offset))
        clauses += [make.clause(.with(Projection([rowCount]))), make.clause(.with(Projection([])))]
    }

    /// Each branch gets the whole table. Where all branches take each row on its own and only read, that gives the same rows as a
    /// subquery for each row, which streams. Otherwise the table is collected, and each branch unwinds it.
    private func union(_ body: QueryBody, inputs: [String], hasManyRows: Bool, _ make: ClauseMaker) -> [Clause] {
        guard hasManyRows else { return make.call(body) }
        guard body.branches.joined().contains(where: { $0.needsAllRows || context.writes($0) }) else {
            return make.call(body, removesDuplicates: body.unionIsDistinct)
        }
        let table = context.symbols.generateSymbol("table")
        let row = make.expression(.list(inputs.map(make.variable)))
        let collection = Projection([(table, make.expression(.function("collect", distinct: false, [row])))])
        let branches = body.branches.map { unwinding(table, into: inputs, make) + $0 }
        return [make.clause(.with(collection))] + make.call(body.with(branches, text: body.text))
    }

    /// `UNWIND table AS row WITH row[0] AS a, row[1] AS b`
    private func unwinding(_ table: String, into columns: [String], _ make: ClauseMaker) -> [Clause] {
        let row = context.symbols.generateSymbol("row")
        let fields = columns.enumerated().map { index, column in
            (column, make.expression(.subscripted(make.variable(row), make.integer(index))))
        }
        return [make.clause(.unwind(make.variable(table), variable: row)), make.clause(.with(Projection(fields)))]
    }

    /// The branch is chosen before any runs, since one may change what the conditions read. Each is a subquery of its own, so that
    /// an aggregation in a branch that is not chosen gives no row.
    private func conditional(_ conditions: [Expression], _ body: QueryBody, _ make: ClauseMaker) -> [Clause] {
        let chosen = context.symbols.generateSymbol("branch")
        let numbered = conditions.enumerated().map { Expression.Branch(condition: $1, result: make.integer($0)) }
        let number = make.expression(
            .conditional(subject: nil, branches: numbered, otherwise: make.integer(conditions.count)))
        let guarded = body.branches.enumerated().map { index, clauses in
            make.filter(make.expression(.compare(.equal, make.variable(chosen), make.integer(index))))
                + make.call(body.with([clauses], text: body.text))
        }
        return [make.definition(chosen, number)] + make.call(body.with(guarded, text: body.text))
    }
}

/// Makes plain clauses and expressions at one place of the statement.
private struct ClauseMaker {
    let offset: Int

    func clause(_ kind: Clause.Kind) -> Clause { Clause(kind: kind, offset: offset) }
    func expression(_ kind: Expression.Kind) -> Expression { Expression(kind, at: offset) }
    func variable(_ symbol: String) -> Expression { expression(.variable(symbol)) }
    func integer(_ number: Int) -> Expression { expression(.literal(.integer(Int64(number)))) }

    /// `WITH * WHERE condition`
    func filter(_ condition: Expression) -> [Clause] { [clause(.with(.all)), clause(.filter(condition))] }

    /// `WITH *, value AS symbol`
    func definition(_ symbol: String, _ value: Expression) -> Clause {
        clause(.with(Projection([(symbol, value)], includesAll: true)))
    }

    /// `CALL (*) { body } RETURN columns`
    func call(_ body: QueryBody, removesDuplicates: Bool = false) -> [Clause] {
        let subquery = clause(.subquery(body, imports: ["*"]))
        guard let result = body.branches[0].result else { return [subquery] }
        let columns = result.items.map { ($0.name, variable($0.name)) }
        return [subquery, clause(.return(Projection(columns, isDistinct: removesDuplicates)))]
    }
}

extension Clause {
    fileprivate var importsByLeadingWith: Bool {
        switch kind {
        case .subquery(_, let imports), .inTransactions(_, let imports, _): imports == nil
        default: false
        }
    }

    var needsAllRows: Bool {
        switch kind {
        case .with(let projection), .return(let projection):
            projection.isDistinct || !projection.order.isEmpty || projection.skip != nil || projection.limit != nil
                || projection.items.contains(where: \.expression.containsAggregate)
        default: false
        }
    }
}

extension [Clause] {
    /// The last RETURN; nil for a query without a result.
    fileprivate var result: Projection? {
        guard case .return(let projection)? = last?.kind else { return nil }
        return projection.includesAll || !projection.items.isEmpty ? projection : nil
    }
}
