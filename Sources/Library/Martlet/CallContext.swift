internal import ProcedureAPI

/// The statement that calls a procedure or function. It is valid until the call returns.
public struct CallContext {
    private let context: any ProcedureContext
    private let mayWrite: Bool

    init(_ context: any ProcedureContext, mayWrite: Bool) { (self.context, self.mayWrite) = (context, mayWrite) }

    /// The statement's transaction. Changes made here directly are missing from the statement's counters.
    public var transaction: Transaction { context.transaction }

    /// Runs a query with the caller's privileges and limits, and returns the values of its rows.
    @discardableResult
    public func execute(_ query: CypherQuery) throws(GraphError) -> [[Value]] {
        let statement = try query.statement()
        var (rows, byteCount) = ([[Value]](), 0)
        defer { context.release(byteCount) }
        try context.run(statement.text, statement.parameters, mayWrite: mayWrite) { row throws(GraphError) in
            byteCount += row.byteCount
            try context.hold(row.byteCount)
            rows.append(row.entries.map(\.value))
        }
        return rows
    }

    /// Throws when the statement was terminated or has timed out. Call it in long loops.
    public func checkCancellation() throws(GraphError) { try context.check() }

    func run<R>(_ name: String, _ body: (CallContext) throws -> R) throws(GraphError) -> R {
        let changeCount = transaction.changeCount
        do {
            let result = try body(self)
            if mayWrite || transaction.changeCount == changeCount { return result }
        } catch { throw error as? GraphError ?? GraphError(.procedureCallFailed, "\(name) failed: \(error)") }
        throw GraphError(.accessMode, "\(name) changed the graph: only a procedure with `writes: true` may")
    }
}
