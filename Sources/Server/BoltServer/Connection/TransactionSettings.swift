internal import Database
internal import FileSystem
internal import GraphModel
internal import QueryEngine

/// Where a client's transaction runs, and what the client has asked for as far as it shapes the responses.
struct TransactionSettings {
    private(set) var notifications = NotificationFilter()
    private(set) var database: Database
    /// The database of the session, if the transaction runs in another one.
    private var session: Database?
    /// The name of the session's database. Drivers keep what BEGIN and RUN say for the rest of the session.
    private(set) var sessionName: String
    private(set) var bookmark: Bookmark = Bookmark()
    private(set) var isolation: IsolationLevel?
    /// When the client's own timeout expires, on the monotonic clock.
    private var deadline: UInt64?

    init(_ database: Database) {
        self.database = database
        sessionName = database.name
    }

    /// Throws `.invalidRequest` for an unknown isolation level.
    ///
    /// - Parameters:
    ///   - home: the user's home database.
    ///   - session: what the registry gives for the request's database.
    init(_ request: TransactionRequest, home: String?, in session: Database) throws(GraphError) {
        self.init(session)
        if let name = request.database ?? home, name != sessionName {
            // It stands in for a database that is elsewhere, or is called so while there is none of this name.
            if session.id == .system || name.lowercased() == DatabaseName.system { sessionName = name.lowercased() }
        }
        bookmark = request.bookmark
        if let level = request.metadata?["martlet.isolation"] {
            let text = if case .string(let name) = level { name.text } else { level.kindName }
            isolation = try IsolationLevel(parsing: text, from: "martlet.isolation in the transaction's metadata")
        }
        notifications = request.notifications
        deadline = request.timeout.map { monotonicNanoseconds() + $0.rawValue * 1_000_000 }
    }

    /// Where the transaction runs, as responses call it.
    var databaseName: String { session == nil ? sessionName : database.name }

    /// Follows the first statement of the transaction to its database. Returns whether that is another one.
    @discardableResult
    mutating func follow(_ text: String, _ parameters: [String: Value]) -> Bool {
        let destination = database.context.databases.destination(of: text, parameters, in: database)
        guard destination !== database else { return false }
        session = session ?? database
        database = destination
        return true
    }

    /// Throws for a later statement that means another database.
    func requireSameDatabase(_ text: String, _ parameters: [String: Value]) throws(GraphError) {
        guard let session else { return }
        try database.context.databases.requireDestination(database, of: text, parameters, in: session)
    }

    /// The bookmark for an answer.
    func bookmark(after transactionID: TransactionID) -> String {
        database.bookmark(after: transactionID, carrying: bookmark)
    }

    /// The client's timeout has another error code than the server's.
    func attributingTimeout(_ error: GraphError) -> GraphError {
        guard error.code == .executionLimit, let deadline, monotonicNanoseconds() >= deadline else { return error }
        return GraphError(.clientExecutionLimit, error.message)
    }
}
