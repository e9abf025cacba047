internal import GraphModel
internal import QueryEngine
internal import Replication
internal import Storage

/// Acquires the locks of a statement after it has run, all at once and in the master's lock table. If what they protect
/// has changed since the snapshot, the statement runs again, now with the locks. See decision 0031.
struct DeferredLocking {
    private let database: Database
    private let session: LockSession

    init(_ database: Database, _ session: LockSession) { (self.database, self.session) = (database, session) }

    /// Always worth another try, because the transaction has more locks than before.
    static let staleStatement = GraphError(
        .conflict, "another transaction changed the same data while this one waited for its locks: run it again")

    /// Locks what a transaction has written since a savepoint. Returns whether its snapshot is too old for these writes.
    func lockWrites(of transaction: Transaction, since savepoint: Savepoint) throws(GraphError) -> Bool {
        try acquire(transaction.locksNeeded(since: savepoint)) > transaction.snapshotTransactionID
    }

    /// The same without a wait. Returns true when the transaction has the locks and its snapshot is new enough. Otherwise
    /// ``lockWrites(of:since:)`` will ask for all of them again.
    func lockWritesAtOnce(of transaction: Transaction, since savepoint: Savepoint) -> Bool {
        let missing = session.register(transaction.locksNeeded(since: savepoint))
        if missing.requests.isEmpty { return true }
        if let last = acquireAtOnce(missing), last <= transaction.snapshotTransactionID { return true }
        session.unregister(missing)
        return false
    }

    private func acquireAtOnce(_ batch: LockBatch) -> TransactionID? {
        let cluster = session.authority as? ClusterLocks
        guard cluster == nil || cluster?.site == .here,
            batch.requests.allSatisfy({ session.acquireAtOnce($0.key, $0.mode) })
        else { return nil }
        if let cluster { return cluster.confirmHere(batch) }
        guard let single = database.single else { return nil }
        return single.unlessBusy { single.lastChange(under: batch) }
    }

    /// For a transaction without a write set, which the master would never see. What it has found to be without effect may have
    /// one on the master's data. Throws ``staleStatement`` then.
    func checkWritesWithoutEffect(of transaction: Transaction) throws(GraphError) {
        guard transaction.hasTouchedEntities, session.authority is ClusterLocks else { return }
        // An event loop must not wait for the master.
        if transaction.briefByteCountMaximum != nil { throw Self.staleStatement }
        if try lockWrites(of: transaction, since: .start) { throw Self.staleStatement }
    }

    /// Backward validation (Kung and Robinson 1981): a transaction whose reads are still current at its place in the log
    /// could have run there. The lock keeps that place for it; the claim in its write set proves it to the sequencer.
    func validateSerializable(_ transaction: Transaction) throws(GraphError) -> Transaction {
        _ = try acquire(LockBatch(exclusive: .serializableCommit))
        guard transaction.hasOldSnapshot else { return transaction }
        transaction.finishStatement()
        if let current = try transaction.refreshed(rollingBackTo: transaction.savepoint) { return current }
        throw GraphError(
            .conflict,
            "data that this serializable transaction has read was changed after \(transaction.snapshotTransactionID): run it again"
        )
    }

    /// Returns the last transaction that may have changed what the new locks protect. It is readable here.
    private func acquire(_ batch: LockBatch) throws(GraphError) -> TransactionID {
        if batch.requests.isEmpty { return .zero }
        let missing = session.register(batch)
        if missing.requests.isEmpty { return .zero }
        let waiting = database.onThread(session.waiting)
        let cluster = session.authority as? ClusterLocks
        let site = try cluster?.awaitSite(session.cancellation)
        if let cluster, site == .master { return try cluster.acquire(missing, for: session, isHeldHere: false) }
        for request in missing.requests { try session.acquire(request.key, request.mode, waiting) }
        if let cluster, site == .here { return try cluster.acquire(missing, for: session, isHeldHere: true) }
        let applied = try database.pipeline.readableStore().applied.transactionID
        // A master of an earlier release cannot be asked.
        guard let last = database.single?.lastChange(under: missing) else { return applied }
        if last > applied { waiting.around { try? database.waitUntilAppliedBlocking(last) } }
        return last
    }
}

extension Database {
    /// Shows the transaction of a session in SHOW TRANSACTIONS.
    func list(_ session: LockSession, origin: QueryOrigin?) -> ListedTransaction {
        ListedTransaction(in: engine.running, origin: origin) { [writingTransactions] in
            var activity = ListedTransaction.Activity()
            activity.statement = writingTransactions.statement(of: session) ?? ""
            activity.byteCount = session.changesByteCount
            activity.wait = session.manager.wait(of: session.id) ?? (session.authority as? ClusterLocks)?.wait
            return activity
        }
    }

    /// The same for an auto-commit statement, while it waits for locks.
    func listWaiting(_ session: LockSession) -> ListedTransaction? {
        guard let control = session.cancellation as? ExecutionControl else { return nil }
        let listed = list(session, origin: control.origin)
        listed.control = control
        return listed
    }
}
