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
    private let largeCommitCount = Atomic(0)

    /// Whether a commit would have to wait for the validation of a large one.
    var isBusy: Bool { largeCommitCount.load(ordering: .relaxed) > 0 }

    public convenience init(_ store: Store) throws(GraphError) { try self.init(store, note: { _ in }) }

    /// - Parameter note: gets lines for the operator about work in the background.
    package init(_ store: Store, note: @escaping @Sendable (String) -> Void) throws(GraphError) {
        self.store = store
        committer = try LocalCommitter(store)
        checkpointer = Checkpointer()
        checkpointer.start(note: note) { store }
        schemaKeeper.start({ store }, mayCommit: { !store.options.isReadOnly }) { [committer] in committer.commit($0) }
    }

    public func readableStore() throws(GraphError) -> Store {
        if isClosed.load(ordering: .relaxed) { throw GraphError(.unavailable, "the database is closed") }
        return store
    }

    public var reserve: IDReserve { committer.reserve }

    public func commit(_ request: CommitRequest) {
        if isClosed.load(ordering: .relaxed) {
            return request.done(.failure(GraphError(.unavailable, "the database is closed")))
        }
        guard request.writeSet.count > 128 << 10 else { return committer.commit(request) }
        largeCommitCount.add(1, ordering: .relaxed)
        committer.commit(request)
        largeCommitCount.subtract(1, ordering: .relaxed)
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
        if failure != nil { status.obstacle = .storeFailed }
        status.storeID = store.storeID
        status.last = store.last
        status.applied = store.applied
        status.problem =
            failure?.message
            ?? (store.options.isReadOnly ? "the store is open read-only (read_only=true)" : checkpointer.problem)
        return status
    }

    public func close() async { closeBlocking() }

    public func closeBlocking() {
        guard !isClosed.exchange(true, ordering: .sequentiallyConsistent) else { return }
        schemaKeeper.stop()
        checkpointer.stop()
        store.close()
    }
}

extension LocalCommitter {
    fileprivate func commit(_ request: CommitRequest) {
        let done = request.done
        do throws(GraphError) {
            if request.callerWaits { return done(.success(try commitAndWait(writeSet: request.writeSet))) }
            try commit(request.writeSet) { id, failure in done(failure.map { .failure($0) } ?? .success(id)) }
        } catch {
            done(.failure(error))
        }
    }
}
