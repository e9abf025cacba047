internal import Cypher
internal import GraphModel
internal import ProcedureAPI

/// The result of a statement that only reads, for an export. Its rows stream.
struct ExportedTable {
    let columns: [String]
    private let statement: ComposedStatement
    private let parameters: [String: Value]
    private let context: any ProcedureContext

    init(_ text: String, _ parameters: [String: Value], _ context: any ProcedureContext) throws(GraphError) {
        statement = .written(text)
        columns = try context.columns(of: statement)
        self.parameters = parameters
        self.context = context
    }

    /// What the column `source` says.
    var source: String { "statement: cols(\(columns.count))" }

    /// Lets `write` put each row into the output, and counts the rows there.
    func forEachRow(in output: ExportOutput, _ write: (MapValue) throws(GraphError) -> Void) throws(GraphError) {
        var rowCount = 0
        output.rowCount = 0
        try context.run(statement, parameters, mayWrite: false) { row throws(GraphError) in
            try write(row)
            rowCount += 1
            output.rowCount = rowCount
            try output.endItem()
        }
    }
}
