internal import GraphModel
internal import QueryEngine

/// The ``WorkerPool`` of a server as one of its databases uses it, so that the pool can give each its share.
struct DatabaseWorkers: Sendable {
    let pool: WorkerPool
    let database: DatabaseID

    var idleCoreCount: Int { pool.idleCoreCount }

    /// The most threads that one query may keep busy.
    var threadCount: Int { pool.coreCount(of: database) }

    /// Runs a job on one of the threads and returns what it returns.
    func run<R: Sendable>(
        isUrgent: Bool = false, _ job: @escaping @Sendable () -> Result<R, GraphError>
    ) async throws(GraphError) -> R {
        try await start(isUrgent: isUrgent) { done in done(job()) }
    }

    func start<R: Sendable>(
        isUrgent: Bool = false,
        _ job: @escaping @Sendable (_ done: @escaping @Sendable (Result<R, GraphError>) -> Void) -> Void
    ) async throws(GraphError) -> R {
        try await pool.start(for: database, isUrgent: isUrgent, job)
    }

    func submit(_ job: @escaping @Sendable () -> Void) { pool.submit(for: database, job) }

    func attending<R>(_ control: ExecutionControl, _ body: () throws(GraphError) -> R) throws(GraphError) -> R {
        try pool.attending(control, in: database, body)
    }

    func help(_ work: @escaping @Sendable () -> Bool) { pool.help(database, work) }

    func whileBlocked(_ body: () -> Void) { pool.whileBlocked(in: database, body) }
}
