internal import Cypher
internal import GraphModel
internal import ProcedureAPI

/// The second statement of `apoc.periodic.iterate`, and how it gets the rows of a batch.
struct BatchAction {
    enum Mode: String, CaseIterable {
        /// The action runs once for a batch, behind an UNWIND of it.
        case batch = "BATCH"
        /// It runs once for a batch, which it finds in `$_batch`.
        case wholeBatch = "BATCH_SINGLE"
        /// It runs once for each row, whose columns are its parameters and variables.
        case row = "SINGLE"
    }

    private let statement: ComposedStatement
    private let runsForEachRow: Bool

    /// The statement overrules the mode where it takes the rows itself: by `$column AS …`, or by `UNWIND $_batch`.
    /// Behind a second UNWIND it would apply each row once for every row of the batch.
    init(_ text: String, _ mode: Mode, columns: [String], _ context: any ProcedureContext) throws(GraphError) {
        let outline = try context.outline(of: text)
        runsForEachRow = mode == .row || columns.contains { outline.aliases[CodeUnitKey($0)] != nil }
        if runsForEachRow {
            let undeclared = columns.filter { outline.aliases[CodeUnitKey($0)]?.contains(CodeUnitKey($0)) != true }
            statement = .written(text, declaring: undeclared)
        } else if mode == .wholeBatch
            || outline.unwoundParameters.contains(CodeUnitKey(ComposedStatement.batchParameter))
        {
            statement = .written(text)
        } else {
            statement = .written(text, forEachRowWith: columns)
        }
    }

    func apply(to rows: [MapValue], _ given: [String: Value], _ context: any ProcedureContext) throws(GraphError) {
        var parameters = given
        parameters[ComposedStatement.batchParameter] = .list(rows.map { .map($0) })
        guard runsForEachRow else { return try context.run(statement, parameters, mayWrite: true) { _ in } }
        for row in rows {
            try context.run(statement, parameters.merging(row.parametersAndVariables) { $1 }, mayWrite: true) { _ in }
        }
    }
}
