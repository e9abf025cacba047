import Cypher
import GraphModel

// NEXT, WHEN and LET, by the words of the manual. The engine lowers them to subqueries and projections.
extension ReferenceInterpreter {
    func run(_ first: ArraySlice<Clause>, next second: ArraySlice<Clause>, _ start: [Row], imports: Row) throws
        -> Answer
    {
        let answer = try run(Array(first), start, imports: imports)
        guard answer.skip == 0, answer.limit == .max else {
            throw ReferenceFailure("a cut before NEXT", isExhaustion: true)
        }
        let returnsRows = first.last?.returnsRows ?? false
        let table = answer.rows.map { values in imports.merging(zip(answer.columns, values)) { $1 } }
        return try run(Array(second), returnsRows ? table : [imports], imports: imports)
    }

    /// nil for other clauses than WHEN and UNION.
    func run(composed clause: Clause, _ rows: [Row], imports: Row) throws -> Answer? {
        guard case .subquery(let body, _) = clause.kind else { return nil }
        if case .union = clause.form { return try run(body, table: rows, imports: imports) }
        guard case .conditional(let conditions) = clause.form else { return nil }
        var result = Answer()
        if case .return(let projection)? = body.branches[0].last?.kind { result.columns = projection.items.map(\.name) }
        for row in rows {
            let chosen = try conditions.firstIndex { try holds($0, Environment(row: row)) == true } ?? conditions.count
            guard chosen < body.branches.count else { continue }
            let answer = try run(body.branches[chosen], [row], imports: row)
            for values in Self.cut(answer) {
                let named = Dictionary(uniqueKeysWithValues: zip(answer.columns, values))
                result.rows.append(result.columns.map { named[$0] ?? .null })
            }
        }
        result.groups = result.rows.map { _ in 0 }
        return result
    }

    func define(_ definitions: Projection, in row: Row) throws -> Row {
        try definitions.items.reduce(into: row) { row, item in
            row[item.name] = try evaluate(item.expression, Environment(row: row))
        }
    }
}

extension Clause {
    var isNext: Bool { if case .next = form { true } else { false } }

    fileprivate var returnsRows: Bool {
        switch kind {
        case .return(let projection): projection.includesAll || !projection.items.isEmpty
        case .subquery(let body, _): !isPlain && body.branches[0].last?.returnsRows == true
        default: false
        }
    }
}
