public import GraphModel
internal import FileSystem
package import Security

/// A unit of work on one snapshot. Reads see the snapshot and the transaction's own changes, and nothing else.
///
/// - A read transaction only keeps its snapshot in memory. It never waits for a writer, and no writer waits for it.
/// - A write transaction locks what it changes (``LockMode``) and collects its changes as commands. ``finish()``
///   returns them as a write set. The changes take effect when the ``Sequencer`` has ordered that write set and it is
///   applied.
///
/// A transaction is not `Sendable`. It belongs to the thread that began it or took it over. Writing from another thread
/// throws.
public final class Transaction {
    let state: AppliedState
    let view: StoreView
    /// The base of the view. Kept here because it is needed for every row.
    let base: Base
    /// The last transaction that this one sees.
    let at: UInt64
    var writes: Writes?
    /// Whether the transaction cannot write. It never changes, so reading it is cheaper than looking at `writes`, which
    /// matters for every row.
    public let isReadOnly: Bool
    /// Whether the overlays had any changed relationship when the transaction began. If not, the base alone tells about
    /// relationships.
    let hasChangedAdjacency: Bool
    /// The same for nodes.
    let hasChangedNodes: Bool
    /// The types of which the overlays had created or deleted a relationship by then.
    let changedTypes: TypeMask
    var overlayReads = ReaderLoss.Counter()
    /// Whether this transaction has created or deleted a relationship. Until then it expands as fast as one that reads.
    var hasOwnAdjacency = false
    private let reserve: IDReserve?
    /// The session for the locks of writes. nil when the transaction must not wait, as in simulations.
    package let locks: LockSession?
    /// Whether writes take no locks, because the owner acquires them after each statement.
    package let defersLocks: Bool
    /// nil unless the snapshot may advance and earlier reads must still hold then.
    let reads: ReadTracker?
    /// Set while a statement runs on a thread that must not be held up. The write set may grow to this size, and where ids
    /// or locks are not to be had at once, the statement throws.
    package var briefByteCountMaximum: Int?
    /// What the roles of its user allow the write set.
    package var roleByteCountMaximum: Int = .max
    /// Ends the planning of the running statement.
    package var cancellation: (any CancellationToken)?
    /// The store. After waiting for a lock, the transaction looks there for changes of others.
    private(set) weak var store: Store?
    private let options: WriteOptions
    private var ownerThread: UInt
    /// The reason why the transaction can only be rolled back; nil while it can be committed.
    public private(set) var failure: GraphError?
    private(set) var isClosed = false
    /// Whether it got an explicit lock after a commit that its snapshot lacks. The last holder may have made that commit.
    package internal(set) var hasLockedLate = false
    /// The highest privilege that a statement has needed to write in it.
    package var usedPrivilege = Privilege.anybody
    /// What its commands on users, databases and the schema have needed of a restricted user.
    package var usedNeeds: [Need] = []
    /// Set while a statement of a user runs from whom a part of the graph is hidden.
    private(set) var filter: GraphFilter?
    /// The client, for captured changes.
    package var author: (any TransactionAuthor)?
    /// Whether a statement has changed the schema in it although its text does not say so, as procedures can.
    package var hasHiddenSchemaChanges = false
    /// The last batch that a procedure has committed beside it. The client's bookmark must include that.
    package var lastSeparateCommit: TransactionID?
    /// When it began, since 1970; 0 unless its changes are captured.
    private var startMilliseconds: Int64 = 0
    /// What exists only in results.
    var virtual: VirtualEntities?
    var decodedColumns = DecodedColumns()
    var ownSearches: [(rule: SchemaRuleID, search: OwnSearch)] = []
    /// The unique keys of the first so many changes, which have passed the check.
    var checkedClaims: (changeCount: Int, claims: [WriteSet.Claim])?
    /// Reused for the keys of index look-ups.
    private var scratch: [UInt8] = []
    private var reservation: MemoryReservation?
    /// Up to this size the reservation is left as it is.
    private var reservedByteCount = MemoryReservation.granule
    /// What ``finish()`` has reserved for ordering and applying the write set. Whoever commits keeps it until then.
    package private(set) var commitMemory: MemoryReservation?
    /// The budget that work in this transaction draws on.
    package var memory: MemoryBudget { base.memory }

    init(reading state: AppliedState, reads: ReadTracker? = nil) {
        self.state = state
        view = state.view
        base = state.view.base
        at = state.position.transactionID.rawValue
        isReadOnly = true
        hasChangedAdjacency = state.view.hasRelationships
        hasChangedNodes = state.view.hasNodes
        changedTypes = state.view.changedTypes
        reserve = nil
        locks = nil
        defersLocks = false
        self.reads = reads
        options = WriteOptions()
        ownerThread = 0
    }

    init(
        writing state: AppliedState, of store: Store?, reserve: IDReserve?, locks: LockSession?, options: WriteOptions,
        reads: ReadTracker? = nil
    ) {
        defersLocks = locks?.defersLocks ?? false
        self.reads =
            reads ?? (options.tracksReads ? ReadTracker(wordCountMaximum: options.readSetWordCountMaximum) : nil)
        self.state = state
        view = state.view
        base = state.view.base
        at = state.position.transactionID.rawValue
        hasChangedAdjacency = state.view.hasRelationships
        hasChangedNodes = state.view.hasNodes
        changedTypes = state.view.changedTypes
        self.reserve = reserve
        self.locks = locks
        self.store = store
        self.options = options
        ownerThread = currentThreadNumber()
        isReadOnly = false
        writes = Writes()
        if state.capture.isOn { startMilliseconds = wallClockMilliseconds() }
    }

    /// The same transaction on another snapshot, without its writes.
    convenience init(continuing old: Transaction, on state: AppliedState) {
        self.init(
            writing: state, of: old.store, reserve: old.reserve, locks: old.locks, options: old.options,
            reads: old.reads)
        (usedPrivilege, author, virtual) = (old.usedPrivilege, old.author, old.virtual)
        usedNeeds = old.usedNeeds
        hasHiddenSchemaChanges = old.hasHiddenSchemaChanges
        lastSeparateCommit = old.lastSeparateCommit
        if old.startMilliseconds != 0 { startMilliseconds = old.startMilliseconds }
    }

    /// Whether the store has applied a later transaction than this one sees.
    package var hasOldSnapshot: Bool { store.map { $0.applied.transactionID.rawValue > at } ?? false }

    /// The last transaction that this one sees.
    public var snapshotTransactionID: TransactionID { TransactionID(at) }
    /// Throws `.corrupt` when a reader has found damage in the store's files. Reading itself does not throw, but
    /// returns too little then. So call this before you hand results on.
    public func requireIntact() throws(GraphError) { try base.damage.requireNone() }
    public var hasWrites: Bool { changeCount > 0 || !isReadOnly && writes?.declaredNames.isEmpty == false }
    /// The number of its changes so far. While that stays the same, every read gives the same answer.
    package var changeCount: Int { isReadOnly ? 0 : writes?.commands.count ?? 0 }

    /// The size of its changes so far, as its limit counts them.
    package var changeByteCount: Int { writes?.byteCount ?? 0 }

    /// How many ids this transaction needed beyond what the reserve had. The next try needs so many more.
    public internal(set) var missingIDs = (nodes: 0, relationships: 0)

    /// Ends the transaction and returns its write set, which the master, or the single database, must order.
    ///
    /// Throws `.constraintViolation` when a deleted node still has relationships or a constraint is violated, and
    /// `.unavailable` when this member cannot check a constraint yet. Also throws the reason for which the transaction
    /// was marked for rollback.
    public func finish() throws(GraphError) -> [UInt8] {
        guard let writes else { throw GraphError(.readOnly, "a read transaction has nothing to commit") }
        if let failure { throw failure }
        try requireWritable()
        try MigrationFence.requirePassage(of: self)
        // Constraints and the checks of a deletion see the whole store.
        filter = nil
        // Readers of captured changes are told of every assignment.
        let redundant = captureMode == .off ? RedundantAssignments(in: writes, over: state).numbers : []
        try requireIntact()
        for id in writes.deletedNodes where writes.hasRelationships(at: id, over: view, at: at) {
            let count = degree(NodeID(id), .both, types: [])
            if count > 0 {
                throw GraphError(
                    .constraintViolation,
                    "Node \(id) cannot be deleted, it still has \(count) relationship(s): delete them first, or use DETACH DELETE"
                ).with(.nodeHasRelationships)
            }
        }
        var cost = try CommitCost(of: writes, over: state)
        try checkExistence()
        var claims = try untracked(uniquenessClaims)
        if options.isSerializable { claims.append(.serializable) }
        claims += writes.claims
        var writeSet = WriteSet(
            base: state.position, idEpoch: writes.idEpoch, newNames: writes.newNames, claims: claims,
            requestID: options.requestID)
        try lockPredicates(of: claims, writes)
        if captureMode != .off { try capture(writes, in: &writeSet) }
        if let note = writeSet.changeNote { try cost.add(note) }
        commitMemory = cost.meter.reservation
        isClosed = true
        let bytes = writeSet.encode(writes.commands, omitting: redundant)
        // The entry also has a header and the new names.
        guard bytes.count <= LogEntryHeader.maximumByteCount - 1 << 24 else {
            throw GraphError(
                .transactionTooLarge,
                "the changes of this transaction take \(bytes.count) bytes, too many for a log entry: split the work into several transactions"
            )
        }
        return bytes
    }

    /// Adds what readers of changes need. It counts towards the limit of the write set.
    private func capture(_ writes: Writes, in writeSet: inout WriteSet) throws(GraphError) {
        let recorder = try ChangeRecorder(writes, over: state)
        guard recorder.changesEntities else { return }
        let note = recorder.command(
            ChangeOrigin(author, server: options.serverName, startMilliseconds: startMilliseconds))
        // The commit may be tried again.
        let byteCount = writes.byteCount
        try count(note)
        writes.byteCount = byteCount
        writeSet.changeNote = note
        writeSet.namedNodes = recorder.namedNodes
        writeSet.claims += recorder.renamedNodes.map(WriteSet.Claim.init(renaming:))
    }

    // MARK: Restricted users

    package var isFiltered: Bool { filter != nil }

    /// From now on reads show only what these rights do; with nil, everything.
    package func restrict(to rights: Rights?) {
        if rights !== filter?.rights { filter = rights.map { GraphFilter($0, over: self) } }
    }

    /// Runs reads of which the user learns nothing.
    @inline(__always)
    package func unfiltered<R, Failure: Error>(_ body: () throws(Failure) -> R) throws(Failure) -> R {
        let filter = self.filter.take()
        defer { self.filter = filter }
        return try body()
    }

    // MARK: Life

    /// Makes the calling thread the one that may write. The caller must ensure that no other thread uses the
    /// transaction any more.
    package func takeOver() { if !isReadOnly { ownerThread = currentThreadNumber() } }

    /// Rolls the transaction back. Nothing can be written any more, and there will be no write set.
    public func close() { isClosed = true }

    /// Makes the transaction impossible to commit. Its changes can still be read in it, but every further write throws.
    /// If it is called several times, the first reason counts.
    public func markForRollback(_ reason: GraphError) { if failure == nil { failure = reason } }

    /// Throws when the caller may not write: `.readOnly`; `.transactionClosed`; `.transactionFailed` when the
    /// transaction is marked for rollback; `.transactionConfined` on a thread that the transaction does not belong to.
    func requireWritable() throws(GraphError) {
        if case .none = failure, !isClosed, ownerThread == currentThreadNumber() { return }
        if isReadOnly { throw GraphError(.readOnly, "this transaction is read-only: nothing can be changed in it") }
        if isClosed { throw GraphError(.transactionClosed, "this transaction has ended: begin another one") }
        if let failure {
            throw GraphError(
                .transactionFailed,
                "this transaction is marked for rollback and takes no more writes: finish it (the cause: \(failure.message))"
            )
        }
        throw GraphError(
            .transactionConfined,
            "this transaction belongs to the thread that began it and cannot be used by another: begin one there")
    }

    /// Adds a command that changes no entity to the write set. Throws as ``count(_:)`` does.
    func record(_ command: Command) throws(GraphError) {
        try count(command)
        writes?.commands.append(command)
    }

    /// Counts a command before it is added. When the write set becomes too long, the transaction is marked for rollback, and
    /// `.transactionTooLarge` is thrown.
    func count(_ command: Command) throws(GraphError) { try count(byteCount: command.approximateByteCount) }

    /// The same for commands of this ``Command/approximateByteCount``.
    func count(byteCount commandByteCount: Int) throws(GraphError) {
        guard let writes else { return }
        let byteCount = writes.byteCount + commandByteCount
        let limit = min(options.writeSetByteCountMaximum, roleByteCountMaximum, briefByteCountMaximum ?? .max)
        guard byteCount <= limit, commandByteCount < LogEntryHeader.maximumByteCount else {
            let setting =
                limit == roleByteCountMaximum ? "the transaction_limit of a role" : "martlet.transaction.limit"
            let error = GraphError(
                .transactionTooLarge,
                "the changes of this transaction take more than \(min(limit, LogEntryHeader.maximumByteCount)) bytes (\(setting)): split the work into several transactions"
            )
            markForRollback(error)
            throw error
        }
        writes.byteCount = byteCount
        let held = writes.heldByteCount + commandByteCount
        locks?.transactionByteCount.store(held, ordering: .relaxed)
        guard held >= reservedByteCount else { return }
        if reservation == nil { reservation = MemoryReservation(.transactions, in: memory) }
        do throws(GraphError) { try reservation?.resize(to: held) } catch {
            markForRollback(error)
            throw error
        }
        reservedByteCount = held + MemoryReservation.granule
    }

    /// Memory for building a key. The caller returns it by ``giveBack(_:)``.
    func takeScratch() -> [UInt8] {
        var taken: [UInt8] = []
        swap(&taken, &scratch)
        taken.removeAll(keepingCapacity: true)
        return taken
    }

    func giveBack(_ memory: [UInt8]) { if memory.capacity < 1 << 16 { scratch = memory } }

    // MARK: Ids

    func takeNodeID() throws(GraphError) -> UInt64 { try takeIDs(.node, atMost: 1).lowerBound }

    func takeRelationshipID() throws(GraphError) -> UInt64 { try takeIDs(.relationship, atMost: 1).lowerBound }

    /// At least one.
    func takeIDs(_ kind: SchemaRule.EntityKind, atMost count: Int) throws(GraphError) -> Range<UInt64> {
        while true {
            if let (ids, epoch) = reserve?.take(kind, atMost: count, from: view.schema.schema.firstOwnID(kind)) {
                if bind(epoch) { return ids }
            } else if let refill = options.refill, let next = reserve?.nextBlockCounts, briefByteCountMaximum == nil {
                if kind == .node { try refill(next.nodes, 0) } else { try refill(0, next.relationships) }
                continue
            }
            if kind == .node { missingIDs.nodes += 1 } else { missingIDs.relationships += 1 }
            throw Self.idsExhausted
        }
    }

    /// Whether an id of this epoch can be used. All ids of a transaction must come from the same epoch.
    private func bind(_ epoch: Epoch) -> Bool {
        if writes?.hasIDs ?? false { return writes?.idEpoch == epoch }
        if writes == nil { return false }
        writes?.idEpoch = epoch
        writes?.hasIDs = true
        return true
    }

    /// Thrown when the member must fetch more ids and run the transaction again. Clients never see it.
    static let idsExhausted = GraphError(
        .conflict, "this member has no reserved ids left and asks the master for more: run the transaction again")

    // MARK: Names

    /// Changes when the store learns a new name. As long as it stays the same, ``token(_:_:)`` finds the same numbers,
    /// except for names that this transaction introduces. Never 0.
    public var namesVersion: UInt64 { state.tokens.version }

    /// The number of a name. nil when neither the store nor this transaction has used the name.
    public func token(_ kind: TokenKind, _ name: String) -> TokenID? {
        if isReadOnly { return state.tokens.token(kind, name) }
        let token = writes?.knownNumber(kind, name, state.tokens)
        if let reads, (token ?? .max) & Command.provisionalBit != 0 {
            reads.record(.unknownName, TokenID(kind.rawValue), name.stableHash)
        }
        return token
    }

    /// The name for a number that this transaction returned.
    public func name(_ kind: TokenKind, _ token: TokenID) -> String {
        if token & Command.provisionalBit != 0 {
            let index = Int(token & ~Command.provisionalBit)
            if let writes, index < writes.newNames.count { return writes.newNames[index].name }
            if let name = virtual?.name(token) { return name }
        }
        return state.tokens.name(kind, token) ?? "?\(token)"
    }

    /// The number of names of this kind, in the store and introduced by this transaction.
    public func tokenCount(_ kind: TokenKind) -> Int {
        state.tokens.count(kind) + (writes?.newNames.count { $0.kind == kind } ?? 0)
    }

    /// All names of this kind, in the order of their first use.
    public func names(_ kind: TokenKind) -> [String] {
        reads?.recordAll(.unknownName, TokenID(kind.rawValue))
        let tokens = (0..<TokenID(state.tokens.count(kind))).filter { filter?.lists(kind, $0) ?? true }
        let known = tokens.compactMap { state.tokens.name(kind, $0) }
        return known + (writes?.newNames.filter { $0.kind == kind }.map(\.name) ?? [])
    }
}
