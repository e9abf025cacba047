internal import FileSystem
package import GraphModel
package import QueryEngine
internal import Security
package import Storage

/// Commits the parts of one statement, `CALL { … } IN TRANSACTIONS`, on the query thread that runs it.
final class StatementParts: PartialCommits {
    private let database: Database
    private let control: ExecutionControl
    /// What the client needs for the statement.
    private let privilege: Privilege
    private let needs: [Need]
    private let isolation: IsolationLevel?
    private var reading: Transaction?
    /// The last commit; nil when nothing was written.
    private(set) var lastTransactionID: TransactionID?

    init(_ database: Database, _ query: PreparedQuery, _ control: ExecutionControl, _ isolation: IsolationLevel?) {
        privilege = query.privilege
        needs = query.needs
        self.isolation = isolation
        self.database = database
        self.control = control
    }

    deinit { reading?.close() }

    func commit(_ body: (Transaction) throws(GraphError) -> Void) throws(GraphError) {
        let workers = database.workers
        let control = control
        let committed = try database.writeHere(.standingIn { workers.whileBlocked($0) }, requestID: nil, isolation) {
            transaction throws(GraphError) in
            transaction.locks?.cancellation = control
            control.access.limit(transaction)
            defer { transaction.restrict(to: nil) }
            try body(transaction)
            // The user may have lost a role, or been suspended, since the statement began.
            let access = database.access(of: control.access.renewed(from: try database.context.databases.accounts()))
            try access.require(max(privilege, transaction.usedPrivilege), or: needs, at: .commit)
            try access.requireDetails(of: transaction, at: .namesOfPart)
            transaction.hasHiddenSchemaChanges = !SchemaChangeList(of: transaction).descriptions.isEmpty
            transaction.author = control.origin
        }
        guard let transactionID = committed.transactionID else { return }
        lastTransactionID = transactionID
        reading?.close()
        reading = nil
    }

    func latest() throws(GraphError) -> Transaction {
        if let reading { return reading }
        let begun = try beginRead()
        reading = begun
        return begun
    }

    func beginRead() throws(GraphError) -> Transaction { try database.pipeline.readableStore().beginRead() }

    func pause(nanoseconds: UInt64) { database.workers.whileBlocked { pauseThread(nanoseconds: nanoseconds) } }
}

extension Database {
    /// Runs a statement over a snapshot, on a query thread. One that commits parts of its work may do so, unless it reads
    /// what its client has read before.
    ///
    /// - Returns: the consumer, and the last transaction that the statement has committed.
    package func runAlone<Consumer: ResultConsumer>(
        _ query: PreparedQuery, _ statement: Statement, _ control: ExecutionControl, _ consumer: Consumer,
        in transaction: Transaction
    ) throws(GraphError) -> (consumer: Consumer, transactionID: TransactionID?) {
        guard query.commitsParts, statement.request.snapshot == nil, transaction.isReadOnly else {
            return (try run(query, statement, control, consumer, in: transaction), nil)
        }
        if let requestID = statement.request.requestID { throw Self.refusalOfParts(with: requestID) }
        let parts = StatementParts(self, query, control, statement.request.isolation)
        let consumer = try run(query, statement, control, consumer, in: transaction, parts)
        return (consumer, parts.lastTransactionID)
    }

    private static func refusalOfParts(with requestID: RequestID) -> GraphError {
        let name = requestID.isExclusive ? "martlet.request_id" : requestID.text
        return GraphError(
            .invalidRequest,
            "a statement that commits in parts cannot have a request id (\(name)): it is more than one transaction")
    }

    /// Runs a statement of an open transaction. With ``Options/commitsBatchesSeparately``, a procedure commits its
    /// batches beside a client's explicit transaction, unless that has changes: the batches would not see them, and
    /// would wait for their locks.
    func runWithin<Consumer: ResultConsumer>(
        _ query: PreparedQuery, _ statement: Statement, _ control: ExecutionControl, _ consumer: Consumer,
        in transaction: Transaction
    ) throws(GraphError) -> Consumer {
        guard query.commitsParts, !query.needsCommits, options.commitsBatchesSeparately, transaction.defersLocks,
            !transaction.hasWrites
        else { return try run(query, statement, control, consumer, in: transaction) }
        if let id = statement.request.requestID, id.isExclusive { throw Self.refusalOfParts(with: id) }
        let parts = StatementParts(self, query, control, transaction.locks?.isolation)
        defer { transaction.lastSeparateCommit = parts.lastTransactionID ?? transaction.lastSeparateCommit }
        return try run(query, statement, control, consumer, in: transaction, parts)
    }
}
