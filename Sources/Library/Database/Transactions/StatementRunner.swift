internal import GraphModel
internal import QueryEngine
internal import Storage

/// Runs the statements of an explicit transaction: each with its locks, and on the snapshot that its level asks for.
struct StatementRunner {
    private let database: Database
    private let session: LockSession
    private(set) var transaction: Transaction

    /// Each run holds more locks than the one before, so two are nearly always enough.
    private static let runCountMaximum = 1000
    private static let smallChangeCountMaximum = 64

    init(_ database: Database, _ session: LockSession, _ transaction: Transaction) {
        (self.database, self.session, self.transaction) = (database, session, transaction)
    }

    /// A stale statement that cannot run again keeps its result. The commit then finds the conflict, if there is one.
    ///
    /// - Parameter isRepeatable: whether the client has seen nothing of the statement yet.
    mutating func run<R>(
        isRepeatable: () -> Bool, _ body: (Transaction) throws(GraphError) -> R
    ) throws(GraphError) -> R {
        guard transaction.defersLocks else { return try execute(body) }
        if session.isolation == .readCommitted, transaction.hasOldSnapshot { _ = try refresh() }
        var runCount = 0
        while true {
            let savepoint = transaction.savepoint
            let result = try execute(body)
            runCount += 1
            guard try lockWrites(since: savepoint), runCount < Self.runCountMaximum, isRepeatable(),
                let refreshed = try transaction.refreshed(rollingBackTo: savepoint)
            else {
                transaction.finishStatement()
                return result
            }
            transaction = refreshed
        }
    }

    /// Whether committing or replaying its changes takes about as long as a brief statement.
    var isSmall: Bool {
        transaction.changeCount <= Self.smallChangeCountMaximum
            && transaction.changeByteCount <= ExecutionControl.briefByteCountMaximum
    }

    /// Whether a brief run could be taken back in little time, and needs no newer snapshot.
    var mayRunBriefly: Bool {
        transaction.defersLocks && transaction.failure == nil && isSmall
            && !(session.isolation == .readCommitted && transaction.hasOldSnapshot)
    }

    /// Runs a statement that waits for nothing. Returns nil, and leaves nothing of it but some locks, when it fails, is
    /// stale or would have to wait.
    mutating func runBriefly<R>(_ body: (Transaction) throws(GraphError) -> R) throws(GraphError) -> R? {
        let savepoint = transaction.savepoint
        if let result = try? execute(body),
            DeferredLocking(database, session).lockWritesAtOnce(of: transaction, since: savepoint)
        {
            transaction.finishStatement()
            return result
        }
        transaction = try transaction.rolledBack(to: savepoint)
        return nil
    }

    /// Moves to the newest snapshot with all writes. Returns false when that is impossible.
    mutating func refresh() throws(GraphError) -> Bool {
        guard let refreshed = try transaction.refreshed(rollingBackTo: transaction.savepoint) else { return false }
        transaction = refreshed
        return true
    }

    /// The first statement that writes can give way in a deadlock, because no earlier one depends on its locks.
    private func lockWrites(since savepoint: Savepoint) throws(GraphError) -> Bool {
        var retryCount = savepoint == .start ? 16 : 0
        while true {
            do throws(GraphError) {
                return try DeferredLocking(database, session).lockWrites(of: transaction, since: savepoint)
            } catch {
                guard retryCount > 0, error.code == .deadlock || error.code == .masterChanged else { throw error }
                retryCount -= 1
                session.release()
            }
        }
    }

    func execute<R>(_ body: (Transaction) throws(GraphError) -> R) throws(GraphError) -> R {
        let scope = TransactionScope(database, session, transaction)
        scope.enter()
        defer { scope.leave() }
        do throws(GraphError) { return try body(transaction) } catch {
            // What ended the transaction counts more than what the body made of it.
            if let failure = transaction.failure, failure.isRetryable || error.code == .transactionFailed {
                throw failure
            }
            throw error
        }
    }
}
