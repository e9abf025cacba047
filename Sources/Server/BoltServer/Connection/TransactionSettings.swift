internal import FileSystem
internal import GraphModel

/// What a client has asked for its transaction, as far as it shapes the responses.
struct TransactionSettings {
    private(set) var notifications = NotificationFilter()
    private(set) var database = DatabaseName.standard
    private(set) var isolation: IsolationLevel?
    /// When the client's own timeout expires, on the monotonic clock.
    private var deadline: UInt64?

    init() {}

    /// Throws `.databaseNotFound`, and `.invalidRequest` for an unknown isolation level.
    init(_ request: TransactionRequest) throws(GraphError) {
        if let name = request.database, name != database {
            try DatabaseName.require(name)
            if name.lowercased() == DatabaseName.system { database = DatabaseName.system }
        }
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
