public import FileSystem
public import GraphModel
public import Replication
public import Storage
internal import Coordination
internal import Synchronization

/// The pipeline of a cluster member: its own thread drives the protocol; commits go to the master, wherever it is.
public final class ClusterMember: CommitPipeline {
    public struct Configuration: Sendable {
        public var replication: ReplicationOptions
        /// Addresses of all coordinators.
        public var coordinators: [String]
        public var directory: String
        public var storeOptions: Store.Options

        public init(
            replication: ReplicationOptions, coordinators: [String], directory: String,
            storeOptions: Store.Options = .init()
        ) {
            self.replication = replication
            self.coordinators = coordinators
            self.directory = directory
            self.storeOptions = storeOptions
        }
    }

    typealias Job = MemberRounds.Job

    /// Somebody who waits for the member's state to change.
    private struct Condition: Sendable {
        let deadline: Instant?
        let holds: @Sendable (MemberSnapshot) -> Bool
        let resume: @Sendable () -> Void
    }

    /// Time between two snapshots of a member that goes on as before.
    static let publishInterval: Milliseconds = 3

    let configuration: Configuration
    private let conditions = Mutex<[Condition]>([])
    private let rounds: MemberRounds
    let snapshot = BriefMutex(MemberSnapshot())
    /// The mode of the snapshot, which every write looks at.
    private let hasReadOnlyMode: Atomic<Bool> = Atomic(false)
    let stepDownWatch: BriefMutex<StepDownWatch?> = BriefMutex(nil)
    /// nil for the default database.
    let shared: SharedConditions?
    /// The engine looks at it before each round.
    let assignment: BriefMutex<Assignment?> = BriefMutex(nil)
    let roles = RoleFeed(.pending)
    /// The store that reads use; nil while there is none or it is being replaced.
    let openStore: BriefMutex<Store?>
    let note: @Sendable (NoteLevel, String) -> Void
    private let summer = GraphSummer()
    let meter = FetchMeter()
    let onFailure: @Sendable (GraphError) -> Void
    public let reserve = IDReserve()
    let sequencer = SharedSequencer()
    let readIndex = ReadIndex()
    let waits: ClientWaits = ClientWaits()
    let findings: WatchdogFindings = WatchdogFindings()
    let calls: MasterCalls
    private let epochs = CommitEpochs()
    let fileSystem: any FileSystem
    private let directory: StoreDirectory
    private let network: any FrameNetwork
    private let copier: any StoreCopier
    let checkpointer = Checkpointer()
    let upkeep: MemberUpkeep = MemberUpkeep()
    private let schemaKeeper = SchemaKeeper()

    /// Opens the member's store, if it has one. ``start(httpAddress:backupAddress:)`` lets it take part.
    ///
    /// - Parameters:
    ///   - note: gets one line per event that an operator should know.
    ///   - onFailure: called once when this process cannot go on: its disk failed or it is not of this cluster.
    public convenience init(
        _ configuration: Configuration, fileSystem: any FileSystem = POSIXFileSystem(), network: any FrameNetwork,
        copier: any StoreCopier, note: @escaping @Sendable (NoteLevel, String) -> Void,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) throws(GraphError) {
        try self.init(
            configuration, fileSystem: fileSystem, network: network, thread: PlainMemberThread(), copier: copier,
            note: note, onFailure: onFailure)
    }

    /// - Parameter thread: for the default database, the one that has the sockets of the network.
    package init(
        _ configuration: Configuration, fileSystem: any FileSystem, network: any FrameNetwork, thread: any MemberThread,
        copier: any StoreCopier, shared: SharedConditions? = nil, note: @escaping @Sendable (NoteLevel, String) -> Void,
        onFailure: @escaping @Sendable (GraphError) -> Void
    ) throws(GraphError) {
        rounds = MemberRounds(on: thread, gate: configuration.replication.restDelay == nil ? nil : shared?.wakeGate)
        var configuration = configuration
        configuration.storeOptions.isClustered = true
        configuration.storeOptions.appliesWholeLog = false
        self.configuration = configuration
        self.shared = shared
        self.note = note
        self.onFailure = onFailure
        self.fileSystem = fileSystem
        self.network = network
        calls = MasterCalls(configuration.replication, network)
        self.copier = copier
        directory = StoreDirectory(path: configuration.directory, fileSystem: fileSystem)
        try directory.requireExchangeable(note: note)
        try directory.recover()
        var store: Store?
        if fileSystem.exists(configuration.directory + "/manifest") {
            // A store from an import or a backup has no cluster yet: all of its log counts. One that has only lost the file
            // of what it promised may end with entries that were never committed.
            var options = configuration.storeOptions
            let hasState = fileSystem.exists(configuration.directory + ".member")
            let wasMember =
                hasState || MemberEngine.hasTraces(hardStatePath: configuration.directory + ".member", fileSystem)
            options.appliesWholeLog = !wasMember
            if wasMember && !hasState {
                note(
                    .warning,
                    "\(configuration.directory).member is gone, but this store was a member's: it applies what it knows to be committed and counts again once a master has brought it up to date"
                )
            }
            do throws(GraphError) {
                store = try Store.open(configuration.directory, fileSystem: fileSystem, options: options)
                if let line = store?.recoveryNote { note(.warning, line) }
            } catch {
                // The others have what is damaged here. Who has no others must decide for himself.
                guard error.code == .corrupt, !options.appliesWholeLog else { throw error }
                let kept = try directory.setDamagedAside()
                note(
                    .error,
                    "DAMAGED: \(error.message). The store is set aside as \(kept) and replaced by a copy of the master's"
                )
            }
        }
        if let store {
            try AppliedPosition.restore(store, hardStatePath: configuration.directory + ".member", fileSystem)
        }
        openStore = BriefMutex(store)
    }

    /// Joins the cluster, telling the others where this member's servers listen.
    public func start(httpAddress: String, backupAddress: String) throws(GraphError) {
        let store = openStore.withLock { $0 }
        var options = configuration.replication
        options.member.httpAddress = httpAddress
        options.member.backupAddress = backupAddress
        let host = ClusterMemberHost(
            directory: directory, storeOptions: configuration.storeOptions, summer: summer, meter: meter,
            upkeep: upkeep, network: network, copier: copier,
            branchedDataPolicy: configuration.replication.branchedDataPolicy, note: note, onFailure: onFailure)
        let engine = try MemberEngine(
            options: options, coordinators: configuration.coordinators, store: store,
            hardStatePath: configuration.directory + ".member", fileSystem: fileSystem, reserve: reserve,
            epochs: epochs, seed: UInt64.random(in: .min ... .max), now: .now, host: host)
        engine.sharedSequencer = sequencer
        engine.readIndex = readIndex
        engine.confirmed = waits.confirmed
        engine.restWatch = shared?.restWatch
        host.enqueue = { [weak self] job in self?.enqueue(job) ?? false }
        host.noteSync = { [weak rounds] in rounds?.noteSync() }
        host.storeChanged = { [weak self] store in self?.openStore.withLock { $0 = store } }
        if let store { host.watch(store) }
        upkeep.start(in: directory, syncState: engine.syncAcknowledged, onFailure: onFailure)
        startRounds(engine, host)
        checkpointer.start(note: { [note] in note(.warning, $0) }) { [weak self] in self?.openStore.withLock { $0 } }
        schemaKeeper.start(
            { [weak self] in self?.openStore.withLock { $0 } },
            mayCommit: { [weak self] in self?.snapshot.withLock { $0.isMaster } ?? false }
        ) { [weak self] request in
            guard let self else { return request.done(.failure(Self.closed)) }
            commit(request)
        }
    }

    private func startRounds(_ engine: MemberEngine, _ host: ClusterMemberHost) {
        var published: (gist: MemberSnapshot.Gist, at: Instant)?
        var adopted = SharedConditions.Numbers()
        rounds.start(engine) { [self] engine in
            engine.noteDiskHang(findings.diskHang)
            guard let shared else { return }
            shared.pass(to: engine, since: &adopted)
            engine.assign(assignment.withLock { $0 })
        } afterRound: { [self] engine, now, isLast in
            defer { if isLast { end(engine, host) } }
            let gist = MemberSnapshot.Gist(engine, now: now)
            if gist.isResting, published?.gist.isResting == true { return }
            // Under load rounds are short, and nobody needs every commit point.
            let isDue = published.map { $0.gist != gist || now.milliseconds(since: $0.at) >= Self.publishInterval }
            if isDue ?? true || isLast || engine.isHeldAwake {
                published = (gist, now)
                publish(engine, membershipNumber: adopted.membership)
            }
        }
    }

    public var id: MemberID { configuration.replication.member.id }

    /// Whether the cluster is in read-only mode.
    var isReadOnly: Bool { shared?.isReadOnly ?? hasReadOnlyMode.load(ordering: .relaxed) }

    /// Whether frames have come that it has not got to.
    var isAskedFor: Bool { rounds.hasWaitingJobs }

    var roundUnderWay: UInt64? { rounds.roundUnderWay }

    /// Their `ha.server`.
    package var addressesOfOthers: [String] {
        snapshot.withLock { $0.members }.filter { $0.id != id }.map(\.address)
    }

    /// Gives a job to the member's thread; false when it has ended.
    @discardableResult
    func enqueue(_ job: @escaping Job) -> Bool { rounds.enqueue(job) }

    private func end(_ engine: MemberEngine, _ host: ClusterMemberHost) {
        engine.close()
        conditions.withLock { conditions in
            for condition in conditions { condition.resume() }
            conditions = []
        }
        Wakeups.release()
        host.bulkWorkers.close()
    }

    private func publish(_ engine: MemberEngine, membershipNumber: UInt64) {
        var next = MemberSnapshot(engine, now: .now)
        let previous = snapshot.withLock { $0 }
        next.follow(previous)
        next.membershipNumber = membershipNumber
        if next.applied != previous.applied || next.acknowledged != previous.acknowledged { upkeep.noteProgress() }
        if next.isLeftAlone && !previous.hasJoined {
            note(.warning, "hears no master: serves reads of what it has, up to \(next.applied)")
        }
        hasReadOnlyMode.store(next.modes.isReadOnly, ordering: .relaxed)
        if next.modes.hasSteppedDown { stepDownWatch.withLock { $0.take() }?.tell() }
        snapshot.withLock { $0 = next }
        if let shared, next.tellsOthersMore(than: previous) { shared.noteChange() }
        roles.publish(next.role)
        conditions.withLock { conditions in
            conditions.removeAll { condition in
                guard condition.holds(next) || condition.deadline.map({ $0 <= .now }) ?? false else { return false }
                condition.resume()
                return true
            }
            engine.isHeldAwake = !conditions.isEmpty
        }
    }

    /// Returns once the member's state meets a condition, at the deadline, or when the member has ended.
    func wait(deadline: Instant? = nil, until holds: @escaping @Sendable (MemberSnapshot) -> Bool) async {
        await withCheckedContinuation { continuation in
            wait(deadline: deadline, until: holds) { continuation.resume() }
        }
    }

    func wait(
        deadline: Instant?, until holds: @escaping @Sendable (MemberSnapshot) -> Bool,
        done: @escaping @Sendable () -> Void
    ) {
        // The thread's next round looks at it.
        let accepted = enqueue { [self] engine, _ in
            engine.isHeldAwake = true
            conditions.withLock { $0.append(Condition(deadline: deadline, holds: holds, resume: done)) }
        }
        if !accepted { done() }
    }

    /// The same for a client, who does not wait for a member that stands still.
    func letClientWait(
        deadline: Instant?, until holds: @escaping @Sendable (MemberSnapshot) -> Bool,
        done: @escaping @Sendable () -> Void
    ) {
        guard let client = waits.begin({ (_: Void) in done() }, inStall: { _ in () }) else { return }
        wait(deadline: deadline, until: holds) { client.end(()) }
    }

    public func waitForMaster(timeout: Milliseconds, done: @escaping @Sendable () -> Void) {
        waitForElection(timeout: timeout, until: { $0.isMaster || $0.master != nil }, done: done)
    }

    /// One request may wait for a master at several of its steps. At a member that is cut off, all these waits end at the same
    /// time, so that they do not add up.
    func waitForElection(
        timeout: Milliseconds, until holds: @escaping @Sendable (MemberSnapshot) -> Bool,
        done: @escaping @Sendable () -> Void
    ) {
        let patience = configuration.replication.writeTimeout
        letClientWait(deadline: .now + timeout, until: { holds($0) || $0.isStranded(for: patience) }, done: done)
    }

    /// Hands over a frame that came for this member.
    public func receive(_ frame: [UInt8]) {
        // A frame that cannot be read comes from another version or from nowhere: it is dropped.
        guard let decoded = try? ClusterFrame(decoding: frame) else { return }
        receive(decoded, byteCount: frame.count)
    }

    func receive(_ frame: ClusterFrame, byteCount: Int) { rounds.receive(frame, byteCount: byteCount) }

    /// A peer's machine refused a connection: no process listens there.
    public func connectionRefused(_ address: String) {
        rounds.notify { engine, now in engine.connectionRefused(address: address, now: now) }
    }

    /// The connection with a peer broke.
    public func linkDown(_ address: String) {
        rounds.notify { engine, now in engine.linkDown(address: address, now: now) }
    }

    // MARK: CommitPipeline

    public func readableStore() throws(GraphError) -> Store {
        guard let store = openStore.withLock({ $0 }), !store.isBelowReadFloor else {
            throw GraphError(.unavailable, "this member has no store to read yet: it is starting or copying one")
        }
        if findings.isFenced {
            let cause = findings.latest.cause ?? "it stands still"
            throw GraphError(.unavailable, "this member serves nothing, because \(cause): use another member")
        }
        if let missed = waits.confirmed.missedCommit(at: store.applied) {
            throw GraphError(
                .unavailable, "this member has confirmed \(missed), and cannot read it yet: use another member")
        }
        return store
    }

    /// Why a client had better go to another member than wait here; nil if there is no such reason.
    var refusal: GraphError? { waits.isStalled ? ClientWaits.refusal : snapshot.withLock { $0.refusal } }

    public func commit(_ request: CommitRequest) { commit([request]) }

    /// Hands several commits to the member's thread as one job.
    func commit(_ requests: [CommitRequest]) {
        let waiting = requests.compactMap { request in waits.beginCommit(request.done).map { (request, $0) } }
        if waiting.isEmpty { return }
        request { engine, now in
            for (request, wait) in waiting where wait.take() {
                if let locks = request.authority as? ClusterLocks {
                    locks.commit(request.writeSet, engine, now) { wait.end($0) }
                } else {
                    engine.commit(request.writeSet, now: now) { wait.end($0) }
                }
            }
        } orRefuse: { refusal in
            for (_, wait) in waiting { wait.end(.failure(refusal)) }
        }
    }

    public func reserveIDs(nodes: Int, relationships: Int, done: @escaping @Sendable (GraphError?) -> Void) {
        guard let wait = waits.begin(done, inStall: { _ in ClientWaits.refusal }) else { return }
        request { engine, now in
            engine.reserveIDs(nodes: nodes, relationships: relationships, now: now) { wait.end($0) }
        } orRefuse: {
            wait.end($0)
        }
    }

    public func waitUntilApplied(
        _ transactionID: TransactionID, timeout: Milliseconds, done: @escaping @Sendable (Bool) -> Void
    ) {
        guard let wait = waits.begin(done, inStall: { _ in false }) else { return }
        let patience = configuration.replication.writeTimeout
        let isInVain = snapshot.withLock { $0.isStranded(for: patience) }
        let accepted = enqueue { engine, now in
            engine.waitUntilApplied(transactionID, deadline: isInVain ? now : now + timeout) { wait.end($0) }
        }
        if !accepted { wait.end(false) }
    }

    public func epoch(of transactionID: TransactionID) -> Epoch? { epochs.epoch(of: transactionID) }

    public func mayAcknowledge() -> Bool {
        let (isMaster, end, hasRested) = snapshot.withLock {
            ($0.isMaster, $0.answersUntil, $0.isResting || $0.isWaking)
        }
        // A master rests only after it has acknowledged everything under its lease.
        return !isMaster || hasRested || end.map { Instant.now < $0 } ?? false
    }

    public func mayAcknowledge(_ transactionID: TransactionID) -> Bool {
        // Clients are told within a round, and the snapshot follows at its end: it may lack the lease that let them be told.
        guard let leaseEnd = epochs.leaseEnd(for: transactionID) else { return true }
        return Instant.now < leaseEnd || mayAcknowledge()
    }

    public func requireLinearizable() throws(GraphError) {
        let snapshot = snapshot.withLock { $0 }
        guard let leaseEnd = snapshot.leaseEnd, Instant.now < leaseEnd else {
            throw GraphError(
                .noMaster,
                "only the master, while it holds its lease, answers linearizable reads\(snapshot.master.map { ": ask member \($0.rawValue)" } ?? "")"
            )
        }
    }

    static let closed = GraphError(.unavailable, "this member is shutting down: nothing was applied")

    /// Leaves the cluster's traffic and closes the store.
    public func close() async { closeBlocking() }

    public func closeBlocking() {
        schemaKeeper.stop()
        checkpointer.stop()
        upkeep.stop()
        summer.stop()
        rounds.close()
        openStore.withLock { $0.take() }?.close()
    }
}
