package import FileSystem
package import GraphModel
internal import Standby
package import Storage
internal import Synchronization

/// The pipeline of one database of a standby. It serves reads, commits nothing, and takes the primary's entries as they are.
///
/// Its store may be missing, and may be replaced by a copy. Only the thread that follows the primary changes it.
package final class StandbyDatabase: CommitPipeline {
    private struct State {
        var store: Store?
        var isClosed: Bool = false
        /// Why an entry could not be applied. The store takes no further one.
        var failure: GraphError?
    }

    /// The findings of the last round.
    private struct Published {
        var following: FollowerStatus.Database?
        var complete: @Sendable (inout DatabaseStatus) -> Void = { _ in }
    }

    package let reserve: IDReserve = IDReserve()
    let directory: StoreDirectory
    private let options: Store.Options
    private let primary: PrimaryReference
    private let state: Monitor<State>
    private let waits: BookmarkWaits = BookmarkWaits()
    private let checkpointer: Checkpointer = Checkpointer()
    private let schemaKeeper: SchemaKeeper = SchemaKeeper()
    private let published: BriefMutex<Published> = BriefMutex(Published())
    private let mayHaveDiscarded: Atomic<Bool> = Atomic(true)

    /// Opens the store if there is one. A damaged one is set aside, since the primary has a sound one.
    ///
    /// - Parameter note: gets lines for the operator.
    package init(
        at path: String, _ fileSystem: any FileSystem, _ options: Store.Options, of primary: PrimaryReference,
        note: @escaping @Sendable (String) -> Void
    ) throws(GraphError) {
        directory = StoreDirectory(path: path, fileSystem: fileSystem)
        self.options = options
        self.primary = primary
        state = Monitor(State())
        try translatingErrors(of: fileSystem.createDirectory(parentDirectory(path)))
        try directory.requireExchangeable { note($1) }
        try directory.recover()
        do throws(GraphError) {
            if Store.exists(path, fileSystem: fileSystem) { try openStore() }
        } catch  where error.code == .corrupt {
            note("\(error.message). The store is now \(try directory.setDamagedAside()), and is copied again")
        }
        if let line = store?.recoveryNote { note(line) }
        checkpointer.start(note: note) { [weak self] in self?.store }
        // It populates indexes. The steps of constraints come from the primary.
        schemaKeeper.start({ [weak self] in self?.store }, mayCommit: { false }, commit: { _ in })
    }

    var store: Store? { state.withLock { $0.store } }

    private func openStore() throws(GraphError) {
        serve(try Store.open(directory.path, fileSystem: directory.fileSystem, options: options))
    }

    private func serve(_ store: Store) {
        store.onDurable { [weak self, weak store] position in
            if let store { self?.apply(store, upTo: position.transactionID) }
        }
        store.onFailure { [weak self] failure in self?.state.change { $0.failure = failure } }
        state.change { state in
            state.store = store
            state.failure = nil
        }
        waits.end(upTo: store.applied.transactionID)
    }

    // MARK: For clients

    package func readableStore() throws(GraphError) -> Store {
        let (store, isClosed) = state.withLock { ($0.store, $0.isClosed) }
        if let store { return store }
        throw GraphError(
            .unavailable,
            isClosed
                ? "the database is closed" : "this standby is still copying the database from its primary: try again")
    }

    /// Returns once there is a store, or the task is cancelled.
    package func untilReadable() async {
        let patience: Milliseconds = 100
        while state.withLock({ $0.store == nil && !$0.isClosed }), !Task.isCancelled {
            await withCheckedContinuation { waiting in
                waitUntilApplied(.zero, timeout: patience) { _ in waiting.resume() }
            }
        }
    }

    /// What every write is refused with.
    var refusal: GraphError {
        var refusal = GraphError(
            .readOnly, "this server is a standby, and takes no writes: send them to its primary, \(primary.description)"
        )
        // Otherwise drivers would hide the message, and look for another writer for 30 s.
        refusal.isOfReadOnlyAccess = true
        return refusal
    }

    package func commit(_ request: CommitRequest) { request.done(.failure(refusal)) }

    package func reserveIDs(nodes: Int, relationships: Int, done: @escaping @Sendable (GraphError?) -> Void) {
        done(refusal)
    }

    package func mayAcknowledge() -> Bool { true }

    package func requireLinearizable() throws(GraphError) {
        throw GraphError(.noMaster, "a standby has no linearizable reads: ask its primary, \(primary.description)")
    }

    package func waitUntilApplied(
        _ transactionID: TransactionID, timeout: Milliseconds, done: @escaping @Sendable (Bool) -> Void
    ) {
        waits.add(transactionID, timeout: timeout, done)
        // It may have been applied a moment ago.
        if let store { waits.end(upTo: store.applied.transactionID) }
    }

    package var status: DatabaseStatus {
        let (store, failure) = state.withLock { ($0.store, $0.failure) }
        let published = published.withLock { $0 }
        let following = published.following
        var status = DatabaseStatus(mode: .single, role: store == nil ? .pending : .slave)
        status.isStandby = true
        status.isReadOnly = true
        status.obstacle = .standby
        status.isReadable = store != nil && store?.foundDamage == nil
        let isInTouch = following?.state == .following || following?.state == .closed
        status.isCutOff = !isInTouch || following?.problem != nil
        status.storeID = store?.storeID
        status.last = store?.last ?? .zero
        status.applied = store?.applied ?? .zero
        if let following {
            // Readers also lack what waits for the delay.
            status.lagOfLink = following.lag.value(at: .now)
            status.lag = max(status.lagOfLink, following.waitingTime(wallClock: wallClockMilliseconds()))
            status.lagTransactions = following.lagTransactions &+ following.waitingCount
        }
        status.problem = (failure ?? store?.foundDamage)?.message ?? following?.problem ?? checkpointer.problem
        published.complete(&status)
        return status
    }

    package func close() async { closeBlocking() }

    package func closeBlocking() {
        guard !state.withLock({ exchange(&$0.isClosed, with: true) }) else { return }
        schemaKeeper.stop()
        checkpointer.stop()
        closeStore()
        waits.close()
    }

    private func closeStore() { state.withLock { $0.store.take() }?.close() }

    // MARK: For the thread that follows

    func held(as name: String) -> HeldDatabase {
        var held = HeldDatabase(name: name)
        let (store, failure) = state.withLock { ($0.store, $0.failure) }
        guard let store else { return held }
        held.storeID = store.storeID
        held.position = store.applied
        held.orderedAt = store.appliedWallClockMilliseconds
        held.isDamaged = store.foundDamage != nil
        held.isBusy = store.isSaturated
        if store.isSaturated, store.checkpointsFail { held.obstacle = checkpointer.problem }
        if let lackOfSpace = store.space.problem { held.obstacle = lackOfSpace }
        if let failure, !held.isDamaged { held.obstacle = "\(failure.message). Mend that, and restart the standby" }
        return held
    }

    var takesEntries: Bool {
        let held = held(as: "")
        return held.obstacle == nil && !held.isBusy && !held.isDamaged
    }

    /// - Parameter complete: adds the standby's members to a status.
    func publish(_ status: FollowerStatus.Database?, complete: @escaping @Sendable (inout DatabaseStatus) -> Void) {
        published.withLock { $0 = Published(following: status, complete: complete) }
    }

    /// The log's thread writes and applies them. They are committed, so a store that opens applies them too.
    func append(_ records: [LogRecord]) throws(GraphError) { try readableStore().append(records) }

    private func apply(_ store: Store, upTo transactionID: TransactionID) {
        var failure: GraphError?
        // The layers of later entries must not be built on one that did not fit.
        guard state.withLock({ $0.failure == nil }) else { return }
        do throws(GraphError) { try store.apply(upTo: transactionID) } catch { failure = error }
        state.change { $0.failure = $0.failure ?? failure }
        waits.end(upTo: store.applied.transactionID)
    }

    /// Blocks until all that was appended is on the disk and readable, and the space that is left is known.
    func awaitApplied() throws(GraphError) {
        let outcome = state.wait { state -> Result<Void, GraphError>? in
            if let failure = state.failure { return .failure(failure) }
            return state.store.map { $0.applied == $0.last } ?? true ? .success(()) : nil
        }
        try outcome?.get()
        // A standby that catches up fills a disk between two of the regular measurements.
        store?.space.measure()
    }

    /// Where the next copy goes. A part of an earlier one stays, so that it can be resumed.
    func prepareCopy() throws(GraphError) -> String {
        if hasWholeCopy {
            mayHaveDiscarded.store(true, ordering: .relaxed)
            try directory.prepareCopy()
        }
        return directory.copyPath
    }

    private var hasWholeCopy: Bool { Store.exists(directory.copyPath, fileSystem: directory.fileSystem) }

    /// Serves the copy in the place of the present store. Queries that run go on with their snapshots.
    ///
    /// - Returns: where the former store is now, if it is kept.
    func installCopy(keepsFormer: Bool) throws(GraphError) -> String? {
        guard hasWholeCopy else { throw GraphError(.unavailable, "\(directory.copyPath) is gone, and is made again") }
        let aside = keepsFormer ? directory.pathBeforeCopy : nil
        closeStore()
        mayHaveDiscarded.store(true, ordering: .relaxed)
        do throws(GraphError) {
            try directory.install(keepingAs: aside)
            try openStore()
        } catch {
            if let former = directory.openFormer(options) { serve(former) }
            throw error
        }
        return aside
    }

    /// Removes a part of the stores that copies have replaced. What cannot be removed now does no harm meanwhile.
    func removeSomeDiscarded() {
        guard mayHaveDiscarded.load(ordering: .relaxed), (try? directory.removeSome()) == false else { return }
        mayHaveDiscarded.store(false, ordering: .relaxed)
    }
}

/// What a standby calls its primary when it sends a client there.
package final class PrimaryReference: Sendable {
    package let addresses: [String]
    private let boltAddress: Mutex<String> = Mutex("")

    /// - Parameter addresses: those of `ha.standby_of`.
    package init(_ addresses: [String]) { self.addresses = addresses }

    func note(boltAddress: String) { self.boltAddress.withLock { $0 = boltAddress } }

    var description: String {
        let bolt = boltAddress.withLock { $0 }
        return bolt.isEmpty ? "whose backup port is at \(addresses.joined(separator: ", "))" : "at neo4j://\(bolt)"
    }
}
