internal import Database
internal import FileSystem
internal import GraphModel

/// Where a client's transaction runs, and what the client has asked for as far as it shapes the responses.
struct TransactionSettings {
    private(set) var notifications = NotificationFilter()
    let database: Database
    /// As responses call it.
    private(set) var databaseName: String
    private(set) var bookmark: Bookmark = Bookmark()
    private(set) var isolation: IsolationLevel?
    /// When the client's own timeout expires, on the monotonic clock.
    private var deadline: UInt64?

    init(_ database: Database) {
        self.database = database
        databaseName = database.name
    }

    /// Resolves the database. Throws `.databaseNotFound`, and `.invalidRequest` for an unknown isolation level.
    init(_ request: TransactionRequest, _ databases: DatabaseRegistry) throws(GraphError) {
        self.init(try databases.resolve(request.database))
        if let name = request.database, name != databaseName, name.lowercased() == DatabaseName.system {
            databaseName = DatabaseName.system
        }
        bookmark = request.bookmark
        if let level = request.metadata?["martlet.isolation"] {
            let text = if case .string(let name) = level { name.text } else { level.kindName }
            isolation = try IsolationLevel(parsing: text, from: "martlet.isolation in the transaction's metadata")
        }
        notifications = request.notifications
        deadline = request.timeout.map { monotonicNanoseconds() + $0.rawValue * 1_000_000 }
    }

    /// The client's timeout has another error code than the server's.
    func attributingTimeout(_ error: GraphError) -> GraphError {
        guard error.code == .executionLimit, let deadline, monotonicNanoseconds() >= deadline else { return error }
        return GraphError(.clientExecutionLimit, error.message)
    }
}
