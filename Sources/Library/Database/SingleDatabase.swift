internal import FileSystem
public import GraphModel
public import Storage
internal import Synchronization

/// The pipeline of a database that stands alone: its own master, acknowledged once its own disk has it.
public final class SingleDatabase: CommitPipeline {
    private let store: Store
    private let committer: LocalCommitter
    private let checkpointer: Checkpointer
    private let schemaKeeper = SchemaKeeper()
    private let isClosed = Atomic<Bool>(false)
    /// The large commits that are being validated, or wait for that.
    private let largeCommitCount = Monitor(0)
    /// Builds the layers of the largest commits, one after the other. Their callers need not keep the write sets meanwhile.
    private let preparer = Mutex<WorkerPool?>(nil)

    /// Validating a larger write set takes too long for an event loop to wait for it.
    private static let smallByteCountMaximum = 128 << 10
    private static let closed = GraphError(.unavailable, "the database is closed")

    /// Whether a commit would have to wait for the validation of a large one.
    var isBusy: Bool { largeCommitCount.withLock { $0 > 0 } }

    /// Runs work that needs the sequencer, and keeps large commits out meanwhile. nil when it would have to wait for one.
    func unlessBusy<R>(_ body: () -> R) -> R? { largeCommitCount.withLock { $0 > 0 ? nil : body() } }

    public convenience init(_ store: Store) throws(GraphError) { try self.init(store, note: { _ in }) }

    /// - Parameter note: gets lines for the operator about work in the background.
    package init(_ store: Store, note: @escaping @Sendable (String) -> Void) throws(GraphError) {
        self.store = store
        committer = try LocalCommitter(store)
        checkpointer = Checkpointer()
        // The thread of a chore outlives the close by a moment, and must not keep the store's memory from being returned.
        checkpointer.start(note: note) { [weak store] in store }
        schemaKeeper.start({ store }, mayCommit: { !store.options.isReadOnly }) { [committer] in committer.commit($0) }
    }

    public func readableStore() throws(GraphError) -> Store {
        if isClosed.load(ordering: .relaxed) { throw Self.closed }
        return store
    }

    public var reserve: IDReserve { committer.reserve }

    public func commit(_ request: CommitRequest) {
        if isClosed.load(ordering: .relaxed) { return request.done(.failure(Self.closed)) }
        let submission = Submission(preparing: request.writeSet, for: store)
        guard let draft = submission.draft, submission.byteCount >= Store.greatEntryByteCount, !request.callerWaits
        else {
            // This thread can use the memory that the transaction has left.
            submission.draft?.buildLayers()
            return order(submission, callerWaits: request.callerWaits, request.done)
        }
        let isAccepted = submitToPreparer { [self, done = request.done] in
            if isClosed.load(ordering: .relaxed) { return done(.failure(Self.closed)) }
            draft.buildLayers()
            order(submission, callerWaits: false, done)
        }
        if !isAccepted { request.done(.failure(Self.closed)) }
    }

    /// Returns false when the database is closed. The memory that their commits have reserved bounds the jobs.
    private func submitToPreparer(_ job: @escaping @Sendable () -> Void) -> Bool {
        preparer.withLock { preparer in
            if isClosed.load(ordering: .sequentiallyConsistent) { return false }
            if preparer == nil { preparer = WorkerPool(threadCount: 1, niceness: 5) }
            preparer?.submit(for: .default, job)
            return true
        }
    }

    private func order(
        _ submission: Submission, callerWaits: Bool, _ done: @escaping @Sendable (CommitRequest.Outcome) -> Void
    ) {
        let isLarge = submission.byteCount > Self.smallByteCountMaximum
        if isLarge { largeCommitCount.withLock { $0 += 1 } }
        committer.commit(submission, callerWaits: callerWaits, wakesLog: true, done)
        if isLarge { largeCommitCount.withLock { $0 -= 1 } }
    }

    /// Orders several small commits, and has them written with one sync.
    func commit(_ requests: [CommitRequest]) {
        let isOpen = !isClosed.load(ordering: .relaxed)
        for request in requests {
            if isOpen { committer.commit(request, wakesLog: false) } else { commit(request) }
        }
        store.wakeLog()
    }

    public func reserveIDs(nodes: Int, relationships: Int, done: @escaping @Sendable (GraphError?) -> Void) {
        committer.reserveIDs(nodes: nodes, relationships: relationships)
        done(nil)
    }

    public func waitUntilApplied(
        _ transactionID: TransactionID, timeout: Milliseconds, done: @escaping @Sendable (Bool) -> Void
    ) {
        // A commit is answered once it is readable, so a client's later bookmark is from elsewhere; but who loses a
        // conflict may be waiting for a commit that is on its way to the disk.
        committer.whenApplied(transactionID, done: done)
    }

    func lastChange(under batch: LockBatch) -> TransactionID { committer.lastChange(under: batch) }

    public func mayAcknowledge() -> Bool { true }
    public func requireLinearizable() {}

    public var status: DatabaseStatus {
        var status = DatabaseStatus(mode: .single, role: .master)
        let failure = store.failure ?? store.foundDamage
        status.isReadable = !isClosed.load(ordering: .relaxed) && store.foundDamage == nil
        status.isWritableMaster = status.isReadable && failure == nil && !store.options.isReadOnly
        let lackOfSpace = store.options.isReadOnly ? nil : store.space.problem
        if lackOfSpace != nil { status.obstacle = .diskFull }
        if failure != nil { status.obstacle = .storeFailed }
        status.storeID = store.storeID
        status.last = store.last
        status.applied = store.applied
        status.problem =
            failure?.message ?? lackOfSpace
            ?? (store.options.isReadOnly ? "the store is open read-only (read_only=true)" : checkpointer.problem)
        return status
    }

    public func close() async { closeBlocking() }

    public func closeBlocking() {
        guard !isClosed.exchange(true, ordering: .sequentiallyConsistent) else { return }
        preparer.withLock { $0.take() }?.close()
        schemaKeeper.stop()
        checkpointer.stop()
        store.close()
    }
}

extension LocalCommitter {
    fileprivate func commit(_ request: CommitRequest, wakesLog: Bool = true) {
        commit(.encoded(request.writeSet), callerWaits: request.callerWaits, wakesLog: wakesLog, request.done)
    }

    fileprivate func commit(
        _ submission: Submission, callerWaits: Bool, wakesLog: Bool,
        _ done: @escaping @Sendable (CommitRequest.Outcome) -> Void
    ) {
        do throws(GraphError) {
            if callerWaits { return done(.success(try commitAndWait(submission))) }
            _ = try commit(submission, wakesLog: wakesLog) { id, failure in
                done(failure.map { .failure($0) } ?? .success(id))
            }
        } catch {
            done(.failure(error))
        }
    }
}
