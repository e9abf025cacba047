public import FileSystem
public import GraphModel
internal import Synchronization

/// The graph as readers see it at one moment. Immutable; replaced as a whole when transactions are applied.
final class AppliedState: Sendable {
    let view: StoreView
    let position: LogPosition
    let counts: Counts
    let tokens: TokenTable
    let nextNodeID: UInt64
    let nextRelationshipID: UInt64
    /// When the master made the last applied transaction, in ms since 1970. The lag of a slave is worked out from it.
    let wallClockMilliseconds: Int64

    init(
        view: StoreView, position: LogPosition, counts: Counts, tokens: TokenTable, nextNodeID: UInt64,
        nextRelationshipID: UInt64, wallClockMilliseconds: Int64
    ) {
        self.view = view
        self.position = position
        self.counts = counts
        self.tokens = tokens
        self.nextNodeID = nextNodeID
        self.nextRelationshipID = nextRelationshipID
        self.wallClockMilliseconds = wallClockMilliseconds
    }

    /// The graph of a checkpoint.
    convenience init(_ base: Base) {
        let manifest = base.manifest
        self.init(
            view: StoreView(base: base, layers: [Overlay()], schema: SchemaView(base)), position: manifest.position,
            counts: manifest.counts, tokens: manifest.tokens, nextNodeID: manifest.nextNodeID,
            nextRelationshipID: manifest.nextRelationshipID, wallClockMilliseconds: manifest.wallClockMilliseconds)
    }
}

/// An open store directory: the graph of one database and its transaction log.
///
/// A transaction takes three steps:
/// 1. ``append(_:)`` puts its entry into the log, which fixes its place in the order.
/// 2. The log thread writes and syncs all waiting entries together, and reports that through ``onDurable(_:)``.
/// 3. ``apply(upTo:)`` makes its changes readable. It puts them into the overlay, which is in memory.
///
/// The caller decides which entries are committed and may be applied: for a single database those that are durable, in
/// a cluster those that the master reports as committed. Entries that are not applied yet can still be cut off by
/// ``truncate(after:)``.
///
/// Readers work on a snapshot: the segments of the last checkpoint (``Base``), the overlays above them, and the number
/// of the last transaction that they see. No lock is held while they read. From time to time ``checkpoint()`` merges
/// the overlay into new segments. When a store is opened, the log after the last checkpoint is applied again.
///
/// Locks are taken in this order: `checkpointing`, `applying`, `unapplied`.
public final class Store: Sendable {
    public struct Options: Sendable {
        /// The number of node ids in a segment, as a power of two (4 to 15). Fixed when the store is created.
        public var nodeRangeBits: UInt8 = 14
        /// The number of relationship ids in a segment, as a power of two (4 to 30). Fixed when the store is created.
        public var relationshipRangeBits: UInt8 = 17
        /// How many entries a file of an index should have (1 to 65,536). A file is split when it reaches twice as
        /// many. With three quarters of a power of two the hash table in the file is filled best.
        public var indexChunkEntryCount = 49_152
        /// Memory for sorting the entries of an index while it is populated, in bytes.
        public var populationByteCount = 64 << 20
        /// Memory for building one file of a search index; at most a quarter of the memory budget is used.
        package var searchBuildByteCount = 1 << 30
        /// A checkpoint is due when the overlay takes more than this many bytes.
        public var checkpointByteCount = 64 << 20
        /// The longest time between a change and its checkpoint; 0 makes checkpoints only by size.
        package var checkpointInterval: Milliseconds = 900_000
        /// The pause between two passes of the scrubber; 0 is never.
        package var scrubInterval: Milliseconds = 86_400_000
        /// A write set of this size is a ``PreparedCommit``. Smaller ones are not worth a layer of their own.
        package var preparedByteCountMinimum = 4 << 20
        package var compaction = CompactionPolicy()
        /// What ``DiskSpace`` keeps free; nil goes by the size of the disk.
        package var reserveByteCount: Int?
        /// The budget of the server that has the store; nil gives the store one of its own, without a limit.
        package var memory: MemoryBudget?
        /// The longest delay of a single commit, in ms. Commits are delayed when the overlay is larger than twice
        /// ``checkpointByteCount``, at first a little. At four times that size the delay reaches this maximum.
        public var commitDelayMaximum: Milliseconds = 50
        /// The log begins a new file when the current one has this many bytes.
        public var logRotationByteCount: UInt64 = 64 << 20
        /// Log files grow by this many bytes at a time, so that most writes need no new space on the disk.
        public var logPreallocationByteCount: UInt64 = 4 << 20
        /// Whether a commit is acknowledged only once it is on the disk. If not, a crash of the machine loses the
        /// latest commits; a crash of the process does not. Turn it off only to load data that can be loaded again.
        public var syncsLog = true
        /// How much of the log is kept for slaves and incremental backups, beyond what recovery needs.
        public var logRetention = LogRetention.bytes(512 << 20)
        /// What standbys still need of the log.
        package var logHolds: LogHolds?
        /// How much of the log is kept while the store captures changes.
        package var changeRetention = ChangeRetention()
        /// Whether a new store gets node 0, the reference node of Neo4j 1.8's API.
        public var createsReferenceNode = true
        /// Whether a new store only reserves that id.
        package var defersReferenceNode = false
        /// Whether the store belongs to a cluster member. If so, a damaged end of the log is cut off, because the other
        /// members have those entries. A single database refuses to open when the damaged part had been synced.
        public var isClustered = false
        /// Whether all entries in the log count as committed when the store opens. True for a single database and for a
        /// backup.
        public var appliesWholeLog = true
        /// Whether the store only serves reads. It must exist then, and ``Store/append(_:)`` throws.
        public var isReadOnly = false
        /// Whether the log has a thread of its own. Tests on a simulated disk turn it off and call ``flush()`` instead.
        public var usesLogThread = true
        /// The log's thread ends after it has had nothing to write for so long. The next entry starts another one.
        package var logIdleNanoseconds: UInt64 = 2_000_000_000
        /// In a cluster: how many bytes of the latest entries are kept in memory, for slaves that are nearly up to date.
        package var logTailByteCountMaximum: Int = 32 << 20
        /// The id for a new store, or the id that an existing store must have. ``StoreID/none`` draws one at random and
        /// accepts every store.
        public var storeID = StoreID.none
        public init() {}
    }

    public let directory: String
    public let fileSystem: any FileSystem
    public let options: Options
    public let storeID: StoreID
    /// One line for the operator when opening had to cut a torn end off the log.
    public let recoveryNote: String?
    let log: TransactionLog
    /// Keeps other stores out of the directory; nil once this one is closed.
    private let lock: Mutex<(any FileLock)?>
    let current: BriefMutex<AppliedState>
    /// Held while entries are applied, and while a checkpoint changes the overlays or the base.
    let applying = Mutex<Void>(())
    let backPressure: BackPressure
    package let memory: MemoryBudget
    let clusterReadsFormat3 = Atomic(false)
    let mayLackAnalyzerVersions: Atomic<Bool>
    /// Entries that are in the log but not applied yet, in order. ``append(_:)`` takes only this lock, so it does not
    /// wait while other entries are applied.
    let unapplied: BriefMutex<ReleasingQueue<LogRecord>>
    let unappliedSize = Atomic<Int>(0)
    /// The size of those entries. It tells how long ``apply(upTo:)`` may take.
    package var unappliedByteCount: Int { unappliedSize.load(ordering: .relaxed) }
    package let waitingLayers = WaitingLayers()
    package let commitTags = CommitTagWatch()
    /// Held while a checkpoint is made. The value says whether the store is closed and makes no more checkpoints.
    let checkpointing = Mutex(false)
    /// How many checkpoints failed at their last step, so that nobody knows whether their manifest is in force. The
    /// files that such a manifest names must stay. So the names of later files skip one generation for each.
    let uncertainManifests = Atomic<UInt64>(0)
    let ownership = FileOwnership()
    /// The locks that transactions of this process hold.
    public let locks = LockManager()
    let populations = Populations()
    let searchMerges = SearchMerges()
    package let requests: AppliedRequests
    package let schemaWatch = StoreWatch()
    package let checkpointMeter = CheckpointMeter()
    /// Tells of transactions that have become readable.
    package let commitWatch = StoreWatch()
    let hooks: Hooks

    /// Functions that the store calls, set once after it was opened.
    final class Hooks: Sendable {
        // The functions are in a struct, because Swift wraps a function that is itself the state of a mutex anew at
        // every access, and never frees the wrappers.
        private struct Calls {
            var onDurable: (@Sendable (LogPosition) -> Void)?
            var onFailure: (@Sendable (GraphError) -> Void)?
            var onGraphComparison: (@Sendable (MarkedGraph) -> Void)?
        }
        private let calls = BriefMutex(Calls())

        var onDurable: (@Sendable (LogPosition) -> Void)? {
            get { calls.withLock { $0.onDurable } }
            set { calls.withLock { $0.onDurable = newValue } }
        }
        var onFailure: (@Sendable (GraphError) -> Void)? {
            get { calls.withLock { $0.onFailure } }
            set { calls.withLock { $0.onFailure = newValue } }
        }
        var onGraphComparison: (@Sendable (MarkedGraph) -> Void)? {
            get { calls.withLock { $0.onGraphComparison } }
            set { calls.withLock { $0.onGraphComparison = newValue } }
        }
    }

    init(
        directory: String, fileSystem: any FileSystem, options: Options, log: TransactionLog, lock: any FileLock,
        state: AppliedState, unapplied: [LogRecord], recoveryNote: String?, hooks: Hooks, backPressure: BackPressure
    ) {
        self.backPressure = backPressure
        self.directory = directory
        self.fileSystem = fileSystem
        self.options = options
        mayLackAnalyzerVersions = Atomic(options.isClustered)
        self.log = log
        self.lock = Mutex(lock)
        self.recoveryNote = recoveryNote
        self.hooks = hooks
        storeID = state.view.base.manifest.storeID
        damage = state.view.base.damage
        memory = state.view.base.memory
        current = BriefMutex(state)
        requests = AppliedRequests(state.view.base.manifest.requests)
        var queue = ReleasingQueue<LogRecord>()
        for record in unapplied { queue.append(record) }
        self.unapplied = BriefMutex(queue)
        unappliedSize.store(unapplied.reduce(0) { $0 + $1.bytes.count }, ordering: .relaxed)
    }

    /// Sets the function that the log thread calls when everything up to a position is on the disk. Set it before the
    /// first append.
    public func onDurable(_ body: @escaping @Sendable (LogPosition) -> Void) { hooks.onDurable = body }
    /// Sets the function that is called once when the log can no longer be written. From then on the store only serves
    /// reads.
    public func onFailure(_ body: @escaping @Sendable (GraphError) -> Void) { hooks.onFailure = body }
    /// Sets the function that is called when an applied entry asks for the graph's checksum. It runs on the thread that
    /// applies, so it must return quickly.
    public func onGraphComparison(_ body: @escaping @Sendable (MarkedGraph) -> Void) { hooks.onGraphComparison = body }

    /// The damage that readers have found in the files since the store was opened.
    let damage: StoreDamage
    /// The first damage that a reader has found, as an error with file and offset. Once there is one, every read fails
    /// with it.
    public var foundDamage: GraphError? { damage.error }

    /// For a copy: what clients could read in the store that it replaces.
    package let readFloor = ReadFloor()

    /// Whether readers would see less than they have seen before the copy.
    package var isBelowReadFloor: Bool { readFloor.isAbove(applied) }

    /// Makes the store refuse queries, checkpoints and copies, as after damage that it has found itself.
    package func markDamaged(_ error: GraphError) { damage.record(error) }

    var state: AppliedState { current.withLock { $0 } }

    /// The position of the last applied transaction.
    public var applied: LogPosition { state.position }
    /// The position of the last entry in the log, whether it is on the disk or not.
    public var last: LogPosition { log.last }
    /// The position of the last entry that is on the disk.
    public var durable: LogPosition { log.durable }
    /// The position of the last transaction that is in the segments.
    public var checkpointed: LogPosition { state.view.base.manifest.position }
    /// Why the log can no longer be written; nil while it can.
    public var failure: GraphError? { log.failure }
    public var nodeCount: Int { state.counts.nodes }
    public var relationshipCount: Int { state.counts.relationships }
    /// When the master made the last applied transaction, in ms since 1970.
    public var appliedWallClockMilliseconds: Int64 { state.wallClockMilliseconds }
    /// The applied transaction that carried out a request; nil when the request is not among the latest ones, which the
    /// store remembers.
    public func transaction(of request: RequestID) -> TransactionID? { requests[request] }
    /// All requests that the store remembers, for tests.
    package var committedRequests: [RequestID: TransactionID] {
        Dictionary(requests.entries.map { ($0.id, $0.transaction) }, uniquingKeysWith: max)
    }
    /// Memory of the overlays, in bytes: changes that no checkpoint has merged yet.
    public var overlayByteCount: Int { backPressure.byteCount }
    /// The same with the stored values that these changes bring into search indexes.
    package var backlogByteCount: Int { backPressure.backlogByteCount }
    /// Whether writers have to wait for a checkpoint.
    package var isSaturated: Bool { backPressure.isSaturated }
    /// Whether the last checkpoints have failed.
    package var checkpointsFail: Bool { backPressure.checkpointsFail }
    package var space: DiskSpace { backPressure.space }
    /// Whether a small commit need not wait: checkpoints keep up, or one of them is merging what is too much.
    package var admitsSmallCommits: Bool {
        isSaturated ? !backPressure.holdsBackSmallCommits : commitDelayNanoseconds == 0
    }

    /// How long the next commit should wait, in ns, so that checkpoints keep up with the writers. It is 0 until the
    /// overlay has twice the size at which a checkpoint is due. Beyond that it grows with the square of the excess, up
    /// to ``Options/commitDelayMaximum``.
    public var commitDelayNanoseconds: UInt64 {
        let start = 2 * options.checkpointByteCount
        let excess = backlogByteCount - start
        guard excess > 0, start > 0 else { return 0 }
        let part = min(1, Double(excess) / Double(start))
        return UInt64(part * part * Double(options.commitDelayMaximum.rawValue) * 1e6)
    }

    /// Updates ``overlayByteCount``. Only the holder of `applying` may call it, because only that thread may look into
    /// the overlays.
    func measureOverlay() {
        let view = state.view
        backPressure.byteCount = view.layers.reduce(view.schema.manualOverlayByteCount) { $0 + $1.byteCount }
        backPressure.searchBacklogByteCount = view.schema.search.backlogByteCount
    }
    /// How often the log has been synced.
    public var logSyncCount: UInt64 { log.syncCount }
    package var logSyncNanoseconds: UInt64 { log.syncNanoseconds }

    /// Appends entries to the log. They are written and synced soon, and readable once they are applied.
    public func append(_ records: [LogRecord]) throws(GraphError) { try append(records, wakesLog: true) }

    /// Appends entries. With `wakesLog: false` the log thread is not woken, and the caller must call ``writeLogHere()``
    /// or ``wakeLog()`` next.
    package func append(_ records: [LogRecord], wakesLog: Bool) throws(GraphError) {
        try requireAppendable()
        try unapplied.withLock { unapplied throws(GraphError) in
            try log.append(records, wakesThread: wakesLog)
            for record in records {
                unapplied.append(record)
                unappliedSize.add(record.bytes.count, ordering: .relaxed)
            }
        }
    }

    func requireAppendable() throws(GraphError) {
        if options.isReadOnly {
            throw GraphError(.readOnly, "\(directory) is open read-only (read_only=true): nothing can be changed in it")
        }
    }

    /// Lets the log thread write what was appended.
    package func wakeLog() { log.wakeThread() }

    /// Writes and syncs what was appended on the calling thread, unless another thread is writing already.
    func writeLogHere() { log.writeHere() }

    /// Writes and syncs what was appended on the calling thread. Only for stores with `usesLogThread == false`.
    public func flush() { log.flush() }

    /// Cuts all entries after a transaction off the log. Throws when one of them is already applied.
    public func truncate(after transactionID: TransactionID) throws(GraphError) {
        try applying.withLock { _ throws(GraphError) in
            guard transactionID >= state.position.transactionID else {
                throw GraphError(
                    .general, "the log cannot be cut after \(transactionID): \(state.position.transactionID) is applied"
                )
            }
            try unapplied.withLock { unapplied throws(GraphError) in
                try log.truncate(after: transactionID)
                while let record = unapplied.last, record.position.transactionID > transactionID {
                    unapplied.removeLast()
                    unappliedSize.subtract(record.bytes.count, ordering: .relaxed)
                }
            }
        }
    }

    /// The log position of a transaction; nil when its entry is pruned or does not exist yet.
    public func position(of transactionID: TransactionID) throws(GraphError) -> LogPosition? {
        let checkpoint = checkpointed
        if transactionID == checkpoint.transactionID { return checkpoint }
        return try log.position(of: transactionID)
    }

    /// The log entries after a transaction, for slaves and backups. nil when the log no longer reaches back that far.
    public func records(after transactionID: TransactionID, maximumByteCount: Int) throws(GraphError) -> [LogRecord]? {
        try log.records(after: transactionID, maximumByteCount: maximumByteCount)
    }

    /// Whether ``records(after:maximumByteCount:)`` needs no disk.
    package func hasRecordsInMemory(after transactionID: TransactionID) -> Bool {
        log.state.withLock {
            ($0.tail.first?.position.transactionID ?? $0.last.transactionID.next) <= transactionID.next
        }
    }

    /// Frees the memory of the entries that are on the disk. For a store that no slave lags behind.
    package func releaseLogTail() { log.releaseTail() }

    /// The first transaction whose entry the log still has.
    public var firstAvailable: TransactionID { log.firstAvailable }

    /// Writes what is pending and stops the log thread. Waits until a running checkpoint is finished and the population
    /// of indexes has stopped. Snapshots can still be read, but this store no longer changes its directory, and another
    /// one may open it.
    public func close() {
        backPressure.close()
        log.stop()
        populations.stop()
        searchMerges.running.withLock { _ in }
        checkpointing.withLock { $0 = true }
        ownership.end()
        lock.withLock { $0 = nil }
        for watch in [schemaWatch, commitWatch, locks.waitWatch] { watch.wake() }
    }
}
