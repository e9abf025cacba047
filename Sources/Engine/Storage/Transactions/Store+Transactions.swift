internal import FileSystem
public import GraphModel

extension Store {
    /// Begins a read transaction. Its snapshot is the newest applied state.
    public func beginRead() -> Transaction { Transaction(reading: state) }

    /// Begins a write transaction on the newest applied state. It takes ids for new entities from `reserve`.
    ///
    /// - Parameter locks: a session of this store's ``Store/locks``. Without one, writes lock nothing and never wait;
    ///   conflicts then show only at the commit.
    public func beginWrite(
        _ reserve: IDReserve, locks: LockSession? = nil, options: WriteOptions = WriteOptions()
    ) -> Transaction {
        Transaction(writing: state, of: self, reserve: reserve, locks: locks, options: options)
    }
}

/// Limits and settings of a write transaction.
public struct WriteOptions {
    /// The longest write set, in bytes, measured roughly. A longer one ends the transaction with
    /// `.transactionTooLarge`. A transaction takes up to four times this in memory.
    public var writeSetByteCountMaximum = 512 << 20
    /// The request that the transaction carries out. The log keeps it.
    public var requestID: RequestID?
    /// The member that runs the transaction, for captured changes; empty outside a cluster.
    package var serverName = ""
    /// Whether the transaction records what it reads, so that its snapshot can be refreshed.
    package var tracksReads = false
    /// The size at which that record gets coarser. A word takes about 32 bytes, and holds up to 64 neighbouring ids.
    package var readSetWordCountMaximum = 1 << 17
    package var isSerializable = false
    /// Called on the transaction's thread when the reserve is empty. It gets the numbers of ids for nodes and
    /// relationships that are needed, and may block. With nil the transaction ends instead and must be run again; see
    /// ``Transaction/missingIDs``.
    public var refill: ((_ nodes: Int, _ relationships: Int) throws(GraphError) -> Void)?
    public init() {}
}

/// Commits transactions to a store that belongs to no cluster: it orders them, and applies them once they are on the
/// disk. A single database uses it, and so do tests.
public final class LocalCommitter: Sendable {
    public let store: Store
    public let reserve = IDReserve()
    /// The last epoch in the log. A store that comes from a cluster stays in it, because epochs never decrease.
    private let epoch: Epoch
    private let sequencer: BriefMutex<Sequencer>
    private let waiters: BriefMutex<[Waiter]>
    private let failure = BriefMutex<GraphError?>(nil)

    private struct Waiter {
        let transactionID: TransactionID
        let resume: @Sendable (TransactionID, GraphError?) -> Void
    }

    public init(_ store: Store) throws(GraphError) {
        self.store = store
        epoch = store.last.epoch
        sequencer = BriefMutex(try Sequencer(store))
        waiters = BriefMutex([])
        store.onDurable { [weak self] position in self?.durable(position) }
        store.onFailure { [weak self] failure in self?.failed(failure) }
    }

    /// Adds at least this many ids to the reserve.
    public func reserveIDs(nodes: Int, relationships: Int) {
        let (nodeIDs, relationshipIDs) = sequencer.withLock {
            ($0.reserveNodeIDs(UInt64(nodes)), $0.reserveRelationshipIDs(UInt64(relationships)))
        }
        reserve.add(nodes: nodeIDs, relationships: relationshipIDs, epoch: epoch)
    }

    /// See ``Sequencer/lastChange(under:)``.
    package func lastChange(under batch: LockBatch) -> TransactionID {
        sequencer.withLock { $0.lastChange(under: batch) }
    }

    /// Orders a write set and appends it to the log. `done` is called on the log thread once the transaction is durable
    /// and readable, or with the error that prevented it.
    ///
    /// If the log already has the write set's request, nothing is appended. `done` then gets `.requestCommitted`, once
    /// the first transaction is readable.
    public func commit(
        _ writeSet: [UInt8], done: @escaping @Sendable (TransactionID, GraphError?) -> Void
    ) throws(GraphError) {
        _ = try commit(prepare(writeSet), wakesLog: true, done: done)
    }

    /// Does what can be done for a large write set without the sequencer.
    package func prepare(_ writeSet: [UInt8]) -> Submission {
        let submission = Submission(preparing: writeSet, for: store)
        submission.draft?.buildLayers()
        return submission
    }

    /// - Parameter wakesLog: if false, the caller must have the log written, as by ``Store/wakeLog()``.
    package func commit(
        _ writeSet: Submission, wakesLog: Bool, done: @escaping @Sendable (TransactionID, GraphError?) -> Void
    ) throws(GraphError) -> TransactionID {
        if let failure = failure.withLock({ $0 }) { throw failure }
        try store.requireAppendable()
        try store.space.admit(writeSet)
        do throws(GraphError) { return try order(writeSet, wakesLog: wakesLog, done: done) } catch {
            guard let first = error.committedTransaction else { throw error }
            whenApplied(first) { isApplied in
                done(
                    first,
                    isApplied
                        ? error
                        : GraphError(
                            .outcomeUnknown, "\(first), which carries out the request, cannot be read any more"))
            }
            return first
        }
    }

    private func order(
        _ writeSet: Submission, wakesLog: Bool, done: @escaping @Sendable (TransactionID, GraphError?) -> Void
    ) throws(GraphError) -> TransactionID {
        try sequencer.withLock { sequencer throws(GraphError) in
            let record = try sequencer.order(
                writeSet, epoch: epoch, commitPoint: store.durable.transactionID,
                wallClockMilliseconds: wallClockMilliseconds())
            let transactionID = record.position.transactionID
            waiters.withLock { $0.append(Waiter(transactionID: transactionID, resume: done)) }
            do throws(GraphError) { try store.append([record], wakesLog: wakesLog) } catch {
                // The log may have failed a moment ago. Then `failed` has already told every waiter.
                let isStillWaiting = waiters.withLock { waiters in
                    defer { waiters.removeAll { $0.transactionID == transactionID } }
                    return waiters.contains { $0.transactionID == transactionID }
                }
                if isStillWaiting { throw error }
            }
            return transactionID
        }
    }

    /// Calls `done` with true once a transaction is readable. Calls it with false when the transaction is not in the
    /// log or can no longer become durable. If it has to wait, the call comes from the log thread.
    public func whenApplied(_ transactionID: TransactionID, done: @escaping @Sendable (Bool) -> Void) {
        let known = waiters.withLock { waiters -> Bool? in
            // The thread that applies entries, or records a failure, looks for waiters afterwards. So a change that is
            // missed here is reported then.
            if store.applied.transactionID >= transactionID { return true }
            if transactionID > store.last.transactionID || failure.withLock({ $0 }) != nil { return false }
            let index = waiters.firstIndex { $0.transactionID > transactionID } ?? waiters.endIndex
            waiters.insert(Waiter(transactionID: transactionID) { _, failure in done(failure == nil) }, at: index)
            return nil
        }
        if let known { done(known) }
    }

    private func durable(_ position: LogPosition) {
        do throws(GraphError) {
            try store.apply(upTo: position.transactionID)
        } catch {
            return failed(error)
        }
        let ready = waiters.withLock { waiters -> [Waiter] in
            let count = waiters.firstIndex { $0.transactionID > position.transactionID } ?? waiters.count
            defer { waiters.removeFirst(count) }
            // A copy, because a slice would share the array's memory, and the next append would have to copy all of it.
            return waiters[..<count].map { $0 }
        }
        Wakeups.gathering { for waiter in ready { waiter.resume(waiter.transactionID, nil) } }
    }

    private func failed(_ error: GraphError) {
        failure.withLock { $0 = error }
        let all = waiters.withLock { waiters -> [Waiter] in
            defer { waiters = [] }
            return waiters
        }
        for waiter in all { waiter.resume(waiter.transactionID, error) }
    }

    // MARK: Blocking use, for tests and tools

    /// Begins a write transaction after reserving some ids for it.
    public func begin(
        nodes: Int = 64, relationships: Int = 64, locks: LockSession? = nil, options: WriteOptions = WriteOptions()
    ) -> Transaction {
        reserveIDs(nodes: nodes, relationships: relationships)
        return store.beginWrite(reserve, locks: locks, options: options)
    }

    /// Commits a transaction, and waits until it is durable and readable. It blocks, so do not call it on a thread of
    /// Swift's concurrency pool.
    @discardableResult
    public func commitAndWait(_ transaction: Transaction) throws(GraphError) -> TransactionID {
        try commitAndWait(writeSet: try transaction.finish())
    }

    /// The same for an encoded write set.
    @discardableResult
    public func commitAndWait(writeSet: [UInt8]) throws(GraphError) -> TransactionID {
        try commitAndWait(prepare(writeSet))
    }

    @discardableResult
    package func commitAndWait(_ writeSet: Submission) throws(GraphError) -> TransactionID {
        let delay = store.commitDelayNanoseconds
        if delay > 0 { pauseThread(nanoseconds: delay) }
        let outcome = OneResult()
        let transactionID = try commit(writeSet, wakesLog: false) { _, failure in outcome.set(failure) }
        if store.options.usesLogThread { store.writeLogHere() } else { store.flush() }
        if let error = outcome.wait() { throw error }
        return transactionID
    }
}
