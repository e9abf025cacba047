internal import Database
internal import GraphModel
internal import QueryEngine

/// Where a request runs. That is the database of its path, unless its transaction begins with USE, or with a command on
/// users or databases.
struct DirectedRequest {
    private(set) var database: Database
    private(set) var options: Database.RequestOptions
    private let session: Database
    private let brought: Bookmark

    /// - Parameter name: what the path calls the database. It may say `system` while that is a name of the default one.
    init(to database: Database, named name: String?, _ options: Database.RequestOptions, _ brought: Bookmark) {
        self.database = database
        session = database
        self.options = options
        self.brought = brought
        if name?.lowercased() == DatabaseName.system { tellStatements(DatabaseName.system) }
    }

    var hasMoved: Bool { database !== session }

    /// Goes to the database of the transaction. Throws `.invalidRequest` if a statement means another one.
    ///
    /// - Parameter chosen: by an earlier request of the transaction; nil lets the first statement choose.
    mutating func follow(_ statements: [StatementInput], to chosen: Database? = nil) throws(GraphError) {
        let databases = session.context.databases
        let first = statements.first
        move(to: chosen ?? first.map { databases.destination(of: $0.text, $0.parameters, in: session) } ?? session)
        for statement in statements {
            try databases.requireDestination(database, of: statement.text, statement.parameters, in: session)
        }
    }

    private mutating func move(to destination: Database) {
        guard destination !== database else { return }
        database = destination
        options.wait(for: brought, in: destination.id)
        tellStatements(destination.name)
    }

    /// The bookmark for the answer.
    func bookmark(after transactionID: TransactionID) -> String {
        database.bookmark(after: transactionID, carrying: brought)
    }

    /// What `X-HA-Tx` says of a commit. Clients send that back to the database of the path.
    func header(for transactionID: TransactionID?) -> TransactionID? { hasMoved ? nil : transactionID }

    private mutating func tellStatements(_ database: String) {
        guard let origin = options.origin else { return }
        options.origin = QueryOrigin(
            connection: origin.connection, clientAddress: origin.clientAddress, user: origin.user, database: database,
            metadata: origin.metadata, access: origin.access, serverAddress: origin.serverAddress)
    }
}
