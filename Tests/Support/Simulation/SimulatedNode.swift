import Coordination
import FileSystem
import GraphModel
import Reconciliation
import Replication
import Storage

/// One machine: a disk, a member, a coordinator or both, and a clock of its own.
final class SimulatedNode: MemberHost {
    let index: Int
    /// nil for an arbiter.
    let memberID: MemberID?
    let memberAddress: String?
    let coordinatorAddress: String?
    var isSlaveOnly: Bool
    /// The node whose configuration this one has a copy of, `ha.server_id` included; nil: it has its own.
    let original: Int?
    /// The operator has taken it away again.
    var isRetired = false
    unowned let cluster: SimulatedCluster
    var disk = CrashableFileSystem()
    var engine: MemberEngine?
    var coordinator: CoordinatorEngine?
    var incarnation = 0
    /// Whether it is in touch with the master of `system`, which is not simulated.
    var knowsCatalog = true
    /// The one that it has open, or would.
    var identity: StoreIdentity
    /// Its part in schedules with a catalog.
    lazy var site = SimulatedSite(at: self)
    var isPaused = false
    /// Its start ends with the coordinator, until a script has the store opened.
    var isSlowToOpen = false
    /// An old program does not come back once the operator has replaced it.
    var isUpgraded = false
    /// Frames that came while it was paused.
    var backlog: [SimulationEvent] = []
    private let mailbox = Mailbox()
    /// Parts per thousand by which the clock runs fast.
    var clockDrift: Int64 = 0
    /// What the wall clock shows at the start of the run; jumps.
    var wallClockOffset: Int64 = 1_800_000_000_000
    private var clockBase: (real: UInt64, shown: UInt64)
    /// When its clocks stand still with it: what they showed when it was stopped.
    var suspendedAt: Instant?
    /// The mastership whose lease it counts by clocks that stood still.
    var epochOfOldLease: Epoch?
    var syncTiming = SyncTiming()
    /// Until when the member's thread waits for its disk. What it says meanwhile leaves afterwards.
    var blockedUntil: UInt64 = 0
    var blockedSince: UInt64 = 0
    var isSyncScheduled = false
    var syncsSince: UInt64 = 0
    /// Whether its watchdog is going to look.
    var isWatched = false
    var stallWatch = StallWatch()
    private(set) var waits = ClientWaits()
    /// Whether the disk fails now and then, so that errors of it are no fault of the protocol.
    var hasFailingDisk = false
    var hasBitRot = false
    private var acknowledgedSyncedAt: UInt64 = 0
    var scheduledTickAt: UInt64?
    /// What other threads are doing, and when they will be done.
    private var offloaded: [(dueAt: UInt64, work: () -> Void)] = []
    /// Until when its network interface sends what is queued.
    var sendsUntil: UInt64 = 0

    init(
        index: Int, memberID: MemberID?, hostsCoordinator: Bool, isSlaveOnly: Bool, copying original: Int? = nil,
        cluster: SimulatedCluster
    ) {
        self.index = index
        self.memberID = memberID
        self.original = original
        memberAddress = memberID.map { original == nil ? "member\($0.rawValue):6001" : "node\(index):6001" }
        coordinatorAddress = hostsCoordinator ? "node\(index):5001" : nil
        self.isSlaveOnly = isSlaveOnly
        self.cluster = cluster
        identity = StoreIdentity(cluster.schedule.database, createdAt: 0)
        // Clocks start anywhere.
        clockBase = (0, 1_000_000_000 + cluster.random.below(1 << 40))
    }

    var database: DatabaseID { identity.id }

    var isUp: Bool { engine != nil || coordinator != nil || site.process != nil }

    var isBlocked: Bool { cluster.now < blockedUntil }

    /// What this machine's monotonic clock shows.
    var now: Instant {
        let passed = Int64(cluster.now - clockBase.real)
        return Instant(nanoseconds: clockBase.shown + UInt64(passed + passed / 1000 * clockDrift))
    }

    /// A virtual machine goes on after it stood still, and its clocks know nothing of that.
    func setClockBack(to instant: Instant) {
        clockBase = (cluster.now, instant.nanoseconds)
        epochOfOldLease = engine?.core.masterEpoch
    }

    func setClockDrift(_ drift: Int64) {
        clockBase = (cluster.now, now.nanoseconds)
        clockDrift = drift
    }

    /// Real time left until the clock shows `instant`.
    func realDelay(until instant: Instant) -> UInt64 {
        let shown = now
        guard instant > shown else { return 0 }
        return (instant.nanoseconds - shown.nanoseconds) * 1000 / UInt64(1000 + clockDrift)
    }

    var storeOptions: Store.Options {
        var options = Store.Options()
        options.usesLogThread = false
        options.isClustered = true
        options.appliesWholeLog = false
        options.preparedByteCountMinimum = cluster.schedule.preparedByteCount
        options.nodeRangeBits = 5
        options.relationshipRangeBits = 6
        options.logRotationByteCount = 8 << 10
        options.logPreallocationByteCount = 2 << 10
        options.logRetention = .bytes(2 << 10)
        if cluster.schedule.writesDeltas {
            options.compaction.storeByteCountMinimum = 0
            options.compaction.rangeByteCountMinimum = 0
        }
        return options
    }

    /// What the names of its present database's files begin with.
    var prefix: String { site.copies[database]?.prefix ?? "" }

    /// Name of the directory that holds the store; copies go to a new one.
    var storeDirectory: String? { storeDirectory(withPrefix: prefix) }

    func storeDirectory(withPrefix prefix: String) -> String? {
        guard let bytes = try? disk.readAll(prefix + "current") else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static let coordinatorPath = "coordinator/state"

    /// Whether this machine's coordinator counts, up or down: it has a state on its disk that has not been lost.
    var hasCountingCoordinator: Bool {
        guard coordinatorAddress != nil, let bytes = try? disk.readAll(Self.coordinatorPath) else { return false }
        return (try? RaftHardState(decoding: bytes).nonce == 0) ?? false
    }

    /// Only while it is down.
    func removeCoordinatorState() { _ = try? disk.remove(Self.coordinatorPath) }

    /// What this member must not forget, as far as its disk says.
    var stateOnDisk: MemberHardState? {
        guard let bytes = try? disk.readAll(prefix + "member") else { return nil }
        return try? MemberHardState(decoding: bytes)
    }

    func start() throws(GraphError) {
        incarnation += 1
        isPaused = false
        isSyncScheduled = false
        blockedUntil = 0
        isWatched = false
        scheduledTickAt = nil
        backlog = []
        offloaded = []
        if let coordinatorAddress {
            var options = RaftCore.Options()
            options.host = isOld ? nil : memberID
            options.countsWithoutState = cluster.schedule.brokenRules.contains(.countsWithoutState)
            options.answersBeforeSync = cluster.schedule.brokenRules.contains(.answersBeforeSync)
            coordinator = try CoordinatorEngine(
                address: coordinatorAddress, coordinators: cluster.coordinatorAddresses, path: Self.coordinatorPath,
                fileSystem: disk, options: options, seed: cluster.random.next(), now: now,
                note: { [unowned self] in cluster.trace("c\(index) \($1)") },
                send: { [unowned self] in cluster.send($0, from: index, to: $1) })
        }
        if isSlowToOpen { return }
        guard cluster.schedule.topology != nil, memberID != nil else { return try openDatabase() }
        site.start()
    }

    /// The process goes on without it.
    func closeDatabase() {
        let process = site.process
        endProcess()
        site.process = process
        isSyncScheduled = false
        isWatched = false
        scheduledTickAt = nil
        offloaded = []
        _ = mailbox.take()
    }

    func openDatabase() throws(GraphError) {
        guard let memberID, let memberAddress else { return }
        let store = try storeDirectory.map { directory throws(GraphError) in
            try Store.open(directory, fileSystem: disk, options: storeOptions)
        }
        var options = ReplicationOptions(
            member: .init(id: memberID, address: memberAddress, isSlaveOnly: isSlaveOnly), clusterName: "simulated")
        options.syncTimeout = cluster.schedule.syncTimeout
        options.foundingDelay = 600
        options.brokenRules = cluster.schedule.brokenRules
        options.profile.zone = cluster.schedule.zones.dropFirst(original ?? index).first ?? ""
        options.profile.priority = cluster.schedule.priorities.dropFirst(original ?? index).first ?? 0
        (options.needsTwoZones, options.failbackDelay) = (!cluster.schedule.zones.isEmpty, 2000)
        configure(&options)
        engine = try MemberEngine(
            options: options, coordinators: cluster.coordinatorAddresses, store: store,
            hardStatePath: prefix + "member",
            fileSystem: disk, seed: cluster.random.next(), now: now, host: self)
        waits = ClientWaits()
        engine?.confirmed = waits.confirmed
        if let store { watch(store) }
        if options.database != .default { cluster.beginBeats(at: self) }
    }

    /// For a request, which ends the rest of a database.
    var awakeEngine: MemberEngine? {
        engine?.wake(now: now)
        return engine
    }

    /// As a client's commit reaches the engine of a real member.
    func commit(
        _ writeSet: [UInt8], lockSession: UInt64 = 0,
        done: @escaping @Sendable (Result<TransactionID, GraphError>) -> Void
    ) {
        guard let wait = waits.beginCommit(done), wait.take() else { return }
        engine?.commit(writeSet, lockSession: lockSession, now: now) { wait.end($0) }
    }

    private func configure(_ options: inout ReplicationOptions) {
        let schedule = cluster.schedule
        options.database = database
        options.mayBeginEmpty = site.process?.open?.entry.mayBeginEmpty ?? true
        options.restDelay = schedule.database == .default ? nil : options.usualRestDelay
        options.commitMode = schedule.commitMode
        options.syncSetMinimum = schedule.syncSetMinimum
        options.announcesCapabilities = schedule.bulkByteCount != nil
        options.bulkByteCount = schedule.bulkByteCount ?? .max
        options.pushFactor = schedule.pushFactor
        options.pushStrategy = schedule.pushStrategy
        options.branchedDataPolicy = schedule.branchedDataPolicy
        options.comparisonInterval = schedule.comparisonInterval
        if (original ?? index) >= schedule.memberCount - schedule.pollingCount {
            options.pullInterval = schedule.pullInterval
        }
        if cluster.now >= schedule.faultyMilliseconds * 500_000 { isUpgraded = true }
        let newest = UInt16(ReplicationMessage.protocolVersion)
        if isOld {
            options.member.protocolVersion = schedule.oldVersion
        } else if schedule.leavesVersionUnset {
            options.member.protocolVersion = Schedule.defaultVersion
            options.foundingVersion = newest
        } else {
            options.member.protocolVersion = newest
        }
    }

    /// Whether it runs a program of the version before.
    var isOld: Bool { (original ?? index) < cluster.schedule.oldVersionCount && !isUpgraded }

    private func watch(_ store: Store) {
        let (put, mailbox) = (resume, mailbox)
        store.onFailure { mailbox.reportFailure($0) }
        store.onGraphComparison { graph in
            guard let checksum = (try? graph.checksum { false }) ?? nil else { return }
            put { engine, now in engine.graphSummed(graph.position, checksum, now: now) }
        }
    }

    func crash() {
        engine = nil
        coordinator = nil
        site.process = nil
        incarnation += 1
        disk = disk.crashClone(using: &cluster.random)
    }

    /// The process ends and the machine goes on: what was written is still in its cache.
    func endProcess() {
        engine = nil
        coordinator = nil
        site.process = nil
        incarnation += 1
        disk.restartProcess()
    }

    func wipe() {
        engine = nil
        coordinator = nil
        site.process = nil
        incarnation += 1
        disk = CrashableFileSystem()
        site = SimulatedSite(at: self)
    }

    // MARK: MemberHost

    func send(_ frame: [UInt8], to address: String) {
        cluster.send(frame, from: index, to: address, notBefore: blockedUntil)
    }

    func waitForDisk(_ work: () throws(FileError) -> Void) throws(FileError) -> Milliseconds {
        try work()
        let start = max(cluster.now, blockedUntil)
        let time = syncTiming.draw(count: SyncTiming.replacementCount, now: start, &cluster.random)
        if !isBlocked { blockedSince = start }
        blockedUntil = start + time
        cluster.wakeWatchdog(of: self, forWaitOf: time)
        return Milliseconds(time / 1_000_000)
    }

    var resume: @Sendable (@escaping Mailbox.Work) -> Void { mailbox.put }

    func offload(_ work: @escaping @Sendable () -> Void) {
        offloaded.append((cluster.now + cluster.random.below(cluster.schedule.offloadMilliseconds * 1_000_000), work))
    }

    /// When the next work on another thread is done, by this machine's clock.
    var offloadDueAt: Instant? {
        offloaded.map(\.dueAt).min().map { Instant(nanoseconds: now.nanoseconds + $0 - min($0, cluster.now)) }
    }

    /// Does what was brought back to the engine since the last time.
    func doResumedWork() {
        while engine != nil, let index = offloaded.firstIndex(where: { $0.dueAt <= cluster.now }) {
            offloaded.remove(at: index).work()
        }
        for work in mailbox.take() { if let engine { work(engine, now) } }
        guard let error = mailbox.takeFailure(), let engine else { return }
        engine.fail(error)
        failed(error)
    }

    func entryTimestamp() -> Int64 { wallClockOffset + Int64(cluster.now / 1_000_000) }

    /// In transcripts: members go by their number.
    var name: String { memberID.map { "\($0.rawValue)" } ?? "register" }

    func note(_ level: NoteLevel, _ line: String) {
        cluster.transcript?.noted(name, line)
        cluster.trace("m\(memberID?.rawValue ?? 0) \(line)")
        // Bit rot must be found by the checksums of its file, before it can make graphs differ.
        if level == .error, !(hasBitRot && line.hasPrefix("DAMAGED")) { cluster.graphsDiffer(line) }
    }

    func impossible(_ what: String) { cluster.impossible("member \(memberID?.rawValue ?? 0): \(what)") }

    func failed(_ error: GraphError) {
        cluster.trace("m\(memberID?.rawValue ?? 0) FAILED \(error)")
        if !site.takes(error) { cluster.nodeFailed(self, error) }
    }

    func createStore(_ id: StoreID) throws(GraphError) -> Store {
        var options = storeOptions
        options.storeID = id
        return try adopt(directory: "\(prefix)store.\(incarnation)", options)
    }

    func adopt(directory: String, _ options: Store.Options) throws(GraphError) -> Store {
        let store = try Store.open(directory, fileSystem: disk, options: options)
        try translatingErrors(of: disk.replace(prefix + "current", with: Array(directory.utf8)))
        watch(store)
        return store
    }

    func startStoreCopy(from member: ClusterRegister.Member, storeID: StoreID, setAside: Bool) {
        cluster.startCopy(to: self, from: member, setAside: setAside)
    }

    /// The store that a copy was to replace, after all.
    func openFormerStore() -> Store? {
        let store = openStore(withPrefix: prefix, storeOptions)
        if let store { watch(store) }
        return store
    }

    /// The store as its own server would find it, alone.
    func openSeparately(withPrefix other: String? = nil) -> Store? {
        var options = storeOptions
        options.appliesWholeLog = true
        return openStore(withPrefix: other ?? prefix, options)
    }

    private func openStore(withPrefix prefix: String, _ options: Store.Options) -> Store? {
        storeDirectory(withPrefix: prefix).flatMap { try? Store.open($0, fileSystem: disk, options: options) }
    }

    /// What the server's own thread does about once a second.
    func syncAcknowledged(_ now: UInt64) {
        guard now >= acknowledgedSyncedAt + 1_000_000_000 else { return }
        acknowledgedSyncedAt = now
        // A disk that has failed has stopped the engine already.
        try? engine?.syncAcknowledged()
    }
}
