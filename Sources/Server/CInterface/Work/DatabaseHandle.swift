internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine
internal import ServerRuntime

/// What a `martlet_database` points to.
///
/// All work passes a gate. ``close()`` shuts it, cancels the statements inside, and closes the store when the last one has
/// left. So no work ever meets a closed store. A closed handle holds none of the store's memory, since a program may keep it
/// for long.
final class DatabaseHandle: Sendable {
    private struct Gate {
        /// nil once the last call has left a gate that is shut.
        var host: EmbeddedHost?
        var isOpen: Bool = true
        var isStoreClosed: Bool = false
        var callCount: Int = 0
        var pipes: [ObjectIdentifier: RowPipe] = [:]
        var transactions: [ObjectIdentifier: DetachedTransaction] = [:]
    }

    private let gate: Monitor<Gate>

    private var host: EmbeddedHost {
        get throws(GraphError) {
            guard let host = gate.withLock({ $0.host }) else { throw .closed }
            return host
        }
    }

    /// The default database.
    var database: Database {
        get throws(GraphError) { try host.database }
    }

    /// - Parameter path: nil for a store in memory.
    init(path: String?, _ settings: [(key: String, value: String)]) throws(GraphError) {
        try ForkGuard.arm()
        let host = try EmbeddedHost(path: path, settings)
        if host.needsPreparation { try Cancellation().block(on: host.prepare) }
        gate = Monitor(Gate(host: host))
    }

    func serve(_ settings: [(key: String, value: String)]) throws(GraphError) -> EmbeddedHost.Ports {
        try admitted { () throws(GraphError) in
            let host = try host
            return try Cancellation().block { () throws(GraphError) in try await host.serve(settings) }
        }
    }

    /// Returns once the store is closed, whoever has begun that.
    func close() {
        let (wasOpen, pipes) = gate.withLock { (exchange(&$0.isOpen, with: false), Array($0.pipes.values)) }
        if wasOpen {
            for pipe in pipes { pipe.cancel(because: .closed) }
            closeStoreWhenIdle()
            returnFreeMemory()
            gate.change { $0.isStoreClosed = true }
        }
        _ = gate.wait { $0.isStoreClosed ? true : nil }
    }

    private func closeStoreWhenIdle() {
        _ = gate.wait { $0.callCount == 0 && $0.pipes.isEmpty ? true : nil }
        let (host, transactions) = gate.withLock { ($0.host.take(), exchange(&$0.transactions, with: [:])) }
        // No step runs any more, so none of these is refused.
        for transaction in transactions.values { try? transaction.rollBack() }
        // The task may outlive this call by a moment, and must not be the last to hold the host.
        let closing = Monitor(host)
        try? Cancellation().block { await closing.withLock { $0.take() }?.close() }
    }

    // MARK: The gate

    /// Runs work on the caller's thread, unless the database is closed.
    func admitted<Outcome>(_ body: () throws(GraphError) -> Outcome) throws(GraphError) -> Outcome {
        try ForkGuard.check()
        try gate.withLock { gate throws(GraphError) in
            guard gate.isOpen else { throw .closed }
            gate.callCount += 1
        }
        defer { gate.change { $0.callCount -= 1 } }
        return try body()
    }

    /// Starts a statement as a task. The caller must be admitted.
    func start(
        _ control: ExecutionControl, in database: Database,
        _ run: @escaping @Sendable (RowPipe) async throws(GraphError) -> ChunkCollector
    ) -> RowPipe {
        let pipe = RowPipe(control, in: database)
        let isOpen = gate.withLock { gate in
            gate.pipes[ObjectIdentifier(pipe)] = pipe
            return gate.isOpen
        }
        if !isOpen { pipe.cancel(because: .closed) }
        Task { [gate] in
            pipe.finish(await Result(awaiting: { () throws(GraphError) in try await run(pipe) }))
            gate.change { $0.pipes[ObjectIdentifier(pipe)] = nil }
        }
        return pipe
    }

    /// Has a transaction rolled back if it is still open at the close.
    func watch(_ transaction: DetachedTransaction) {
        gate.withLock { $0.transactions[ObjectIdentifier(transaction)] = transaction }
    }

    func forget(_ transaction: DetachedTransaction) {
        gate.withLock { $0.transactions[ObjectIdentifier(transaction)] = nil }
    }

    // MARK: Statements

    /// Runs a statement that has no write transaction yet. A brief read with a known plan runs on the caller's thread, and
    /// gives its result at once. The caller must be admitted.
    func begin(_ statement: Statement, _ options: CallOptions) throws(GraphError) -> BegunStatement {
        try begin(statement, options, in: destination(of: statement))
    }

    /// Where a statement runs that begins a transaction: USE and the commands on users and databases name another one.
    func destination(of statement: Statement) throws(GraphError) -> Database {
        let database = try database
        return database.context.databases.destination(of: statement.text, statement.parameters, in: database)
    }

    /// The same in the database of a transaction.
    func begin(_ statement: Statement, _ options: CallOptions, in database: Database) throws(GraphError)
        -> BegunStatement
    {
        let delivery = options.delivery
        switch try database.beginAtOnce(statement, { ChunkCollector(delivery, nil) }) {
        case .answered(let collector): return .answered(collector)
        case .ready(let ready):
            let pipe = start(ready.control, in: database) { pipe throws(GraphError) in
                try await database.query(ready) { ChunkCollector(delivery, pipe) }.consumer
            }
            return .running(pipe)
        }
    }

    func query(_ statement: Statement, _ options: CallOptions) throws(GraphError) -> ResultHandle {
        try admitted { () throws(GraphError) in try begin(statement, options) }.result(options)
    }
}

enum BegunStatement {
    case answered(ChunkCollector)
    case running(RowPipe)

    /// Waits outside of the gate, so that the caller's callback may close the database.
    func result(_ options: CallOptions) throws(GraphError) -> ResultHandle {
        switch self {
        case .answered(let collector): ResultHandle(collector, options)
        case .running(let pipe): try ResultHandle.awaiting(pipe, options)
        }
    }
}
