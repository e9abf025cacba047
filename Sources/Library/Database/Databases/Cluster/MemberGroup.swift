package import FileSystem
package import GraphModel
package import Replication
internal import Coordination
internal import Storage
internal import Synchronization

/// One process in a cluster: a ``ClusterMember`` for each of its databases, all on the network of the default one.
///
/// It hands each frame to its database. Once in a heartbeat interval it sends a ``Presence`` to the other processes, passes on
/// what the default database knows of the cluster, and wakes the databases that must not rest any longer.
package final class MemberGroup: Sendable {
    /// What ``MemberDatabases`` has to say.
    struct Progress: Equatable {
        var catalogTransaction: TransactionID = .zero
        /// Those that clients can name here.
        var offered: Set<DatabaseID> = []
        var failed: [DatabaseID] = []
        var hasAllocations: Bool = false
    }

    /// This member's last presence.
    private struct Told {
        var presence: Presence
        var progress: Progress = Progress()
        /// The databases that the catalog had stopped or dropped at this transaction are closed. Opening may take longer.
        var closedThrough: LogPosition?
        var isStopping: Bool = false
        var frame: [UInt8] = []
        var disturbed: [DatabaseID] = []
        var changeCount: UInt64?
        var reportedAt: Instant = .now
    }

    private struct News {
        var presences: [MemberID: (presence: Presence, frame: [UInt8], at: Instant)] = [:]
        /// The members whose connections have broken since their last presence.
        var brokenLinks: Set<MemberID> = []
        /// The databases that the coordinators are asked to retire, and whether they have.
        var retirements: [DatabaseID: Bool] = [:]
        var count: UInt64 = 0
    }

    /// So many databases are woken in a heartbeat interval, beside those that the ``WakeGate`` admits for clients. All at once could
    /// keep this member from answering, and so wake those of the others too.
    private static let wakeCountMaximum: Int = 32
    /// While so many are awake, only a few are woken for work that can wait.
    private static let crowdCount: Int = 32
    private static let wakeCountMinimum: Int = 2
    /// A presence is made anew after so long even if no engine has news, because a scrub may have found damage.
    private static let reportLifetime: Milliseconds = 2000
    /// Each database keeps so much of its log in memory while it is awake.
    private static let logTailByteCount: Int = 1 << 20

    /// The member of the default database.
    package let home: ClusterMember
    /// See ``Presence/relayTicket``. The system's generator is made for secrets.
    package let relayTicket: String = (0..<2).map { _ in String(UInt64.random(in: .min ... .max)) }.joined(
        separator: "-")
    package let accountFeed: AccountFeed
    let shared: SharedConditions
    let registers: RegisterReader
    private let told: Mutex<Told>
    private let network: any FrameNetwork
    private let fileSystem: any FileSystem
    private let makeCopier: @Sendable (DatabaseID) -> any StoreCopier
    private let members: BriefMutex<[DatabaseID: ClusterMember]> = BriefMutex([:])
    private let addresses: Mutex<(http: String, backup: String)?> = Mutex(nil)
    private let news: Monitor<News> = Monitor(News())
    private let beats: PeriodicThread = PeriodicThread(name: "martlet-beat", isUrgent: true)
    private let isBeating: Atomic<Bool> = Atomic(false)

    package init(
        home: ClusterMember, fileSystem: any FileSystem, network: any FrameNetwork,
        makeCopier: @escaping @Sendable (DatabaseID) -> any StoreCopier
    ) {
        self.home = home
        self.fileSystem = fileSystem
        self.network = network
        self.makeCopier = makeCopier
        told = Mutex(Told(presence: Presence(of: home.id)))
        accountFeed = AccountFeed(of: home, network)
        shared = SharedConditions(home.configuration.replication)
        registers = RegisterReader { request, database in home.askCoordinators(request, about: database, network) }
    }

    var options: ReplicationOptions { home.configuration.replication }

    /// Without the default one.
    var all: [DatabaseID: ClusterMember] { members.withLock { $0 } }

    func member(of database: DatabaseID) -> ClusterMember? { members.withLock { $0[database] } }

    // MARK: Opening and closing

    /// Joins the cluster with the default database. The others can start from then on.
    package func start(httpAddress: String, backupAddress: String) throws(GraphError) {
        // First, because the others start as soon as the default database has joined.
        addresses.withLock { $0 = (httpAddress, backupAddress) }
        try home.start(httpAddress: httpAddress, backupAddress: backupAddress)
    }

    /// Opens the store of a database, if there is one. Frames for it wait until ``start(_:)``.
    func open(
        _ database: DatabaseID, in directories: DatabaseDirectories, mayBeginEmpty: Bool,
        note: @escaping @Sendable (NoteLevel, String) -> Void, onFailure: @escaping @Sendable (GraphError) -> Void
    ) throws(GraphError) -> ClusterMember {
        var configuration = home.configuration
        configuration.directory = directories.path(of: database)
        configuration.storeOptions = directories.options(of: database)
        configuration.storeOptions.logTailByteCountMaximum = Self.logTailByteCount
        configuration.replication.serve(database, mayBeginEmpty: mayBeginEmpty)
        try directories.makeParent()
        let member = try ClusterMember(
            configuration, fileSystem: fileSystem, network: network, thread: PlainMemberThread(),
            copier: makeCopier(database), shared: shared, note: note, onFailure: onFailure)
        members.withLock { $0[database] = member }
        return member
    }

    /// Whether the default database has read its register, or has given up waiting for it.
    var mayStartOthers: Bool { home.snapshot.withLock { $0.hasJoined } }

    func start(_ member: ClusterMember) throws(GraphError) {
        guard let addresses = addresses.withLock({ $0 }) else { throw ClusterMember.closed }
        updateConditions()
        try member.start(httpAddress: addresses.http, backupAddress: addresses.backup)
        guard !isBeating.exchange(true, ordering: .relaxed) else { return }
        beats.start { [self] in
            beat()
            return options.heartbeatInterval.rawValue * 1_000_000
        }
    }

    /// Blocks until its store is closed.
    func close(_ database: DatabaseID) {
        members.withLock { $0.removeValue(forKey: database) }?.closeBlocking()
        shared.restWatch.withLock { $0.forget(database) }
        shared.noteChange()
    }

    /// Ends the thread. Call it when the databases are closed.
    func stop() {
        beats.stop()
        accountFeed.stop()
        shared.wakeGate.close()
    }

    // MARK: The network

    /// Takes a frame that has come for this process; false if it is about the default database.
    package func received(_ frame: [UInt8]) -> Bool {
        if Presence.isMarked(frame) {
            takePresence(frame)
            return true
        }
        if AccountFrame.isMarked(frame) {
            accountFeed.receive(frame)
            return true
        }
        if CallFrame.isMarked(frame) {
            guard let call = try? CallFrame(decoding: frame) else { return true }
            (call.database == .default ? home : member(of: call.database))?.calls.receive(call)
            return true
        }
        guard DatabaseFrame.isMarked(frame) else { return false }
        guard let decoded = try? DatabaseFrame(decoding: frame) else { return true }
        if case .registerReply(let reply) = decoded.content {
            registers.receive(reply, about: decoded.database)
            if reply.saysRetired {
                news.change { if $0.retirements[decoded.database] != nil { $0.retirements[decoded.database] = true } }
            }
        }
        member(of: decoded.database)?.receive(decoded.content, byteCount: frame.count)
        return true
    }

    private func takePresence(_ frame: [UInt8]) {
        // Mostly it is the same as the last one.
        let known = news.withLock { $0.presences.values.first { $0.frame == frame }?.presence }
        guard let presence = known ?? (try? Presence(decoding: frame)) else { return }
        let now = Instant.now
        shared.restWatch.withLock { $0.received(presence, now: now) }
        news.change { news in
            if let last = news.presences[presence.sender] {
                shared.wakeGate.note(gap: now.milliseconds(since: last.at))
            }
            news.presences[presence.sender] = (presence, frame, now)
            news.brokenLinks.remove(presence.sender)
            news.count += 1
        }
    }

    package func linkDown(_ address: String) {
        home.linkDown(address)
        if let peer = home.snapshot.withLock({ $0.members.first { $0.address == address } }) {
            shared.restWatch.withLock { $0.linkBroke(to: peer.id, now: .now) }
            news.withLock { _ = $0.brokenLinks.insert(peer.id) }
        }
        for member in awake { member.linkDown(address) }
        for member in [home] + all.values { member.calls.linkDown(address) }
    }

    package func connectionRefused(_ address: String) {
        home.connectionRefused(address)
        for member in awake { member.connectionRefused(address) }
    }

    private var awake: [ClusterMember] {
        let all = all
        return shared.restWatch.withLock { watch in all.filter { watch.position(of: $0.key) == nil }.map(\.value) }
    }

    /// Asks the coordinators to end the register of a destroyed database.
    func retire(_ database: DatabaseID) {
        news.withLock { $0.retirements[database] = $0.retirements[database] ?? false }
        home.askCoordinators(RegisterRequest(id: 0, operation: .retire), about: database, network)
    }

    /// The databases for which they have done so. Forgets those that do not matter any more.
    func retired(where matters: (DatabaseID) -> Bool) -> Set<DatabaseID> {
        news.withLock { news in
            news.retirements = news.retirements.filter { matters($0.key) }
            return Set(news.retirements.filter(\.value).keys)
        }
    }

    // MARK: What the processes tell each other

    /// Of each process that has been heard within a lease, this one too.
    var presences: [MemberID: Presence] {
        let now = Instant.now
        return news.withLock { $0.presences }.compactMapValues { now < $0.at + options.leaseTime ? $0.presence : nil }
    }

    var presencesOfReachableOthers: [MemberID: Presence] {
        let broken = news.withLock { $0.brokenLinks }
        return presences.filter { $0.key != home.id && !broken.contains($0.key) }
    }

    func lastPresence(of member: MemberID) -> (presence: Presence, at: Instant)? {
        news.withLock { $0.presences[member] }.map { ($0.presence, $0.at) }
    }

    var hasAllocations: Bool { told.withLock { $0.progress.hasAllocations } }

    /// Blocks until `outcome` has a value, or the deadline. It is asked after each presence, also this member's own.
    func wait<Outcome>(until deadline: Instant, for outcome: () throws(GraphError) -> Outcome?) throws(GraphError)
        -> Outcome?
    {
        while true {
            let count = news.withLock { $0.count }
            if let outcome = try outcome() { return outcome }
            let now = Instant.now
            if now >= deadline { return nil }
            let limit = min(deadline, now + options.heartbeatInterval)
            _ = news.wait(untilNanoseconds: limit.nanoseconds) { $0.count == count ? nil : true }
        }
    }

    private func beat() {
        updateConditions()
        let disturbed = tell()
        let due = shared.restWatch.withLock { $0.due(now: .now) }
        let awake = awake
        let electingCount = awake.count { member in member.snapshot.withLock { !$0.isMaster && $0.master == nil } }
        let allowance = shared.wakeGate.beat(
            awake: Set(awake.map(\.configuration.replication.database)), electingCount: electingCount, now: .now)
        let urgent = due.slaves.prefix(Self.wakeCountMaximum)
        let awakeCount = awake.count + urgent.count
        let others = (due.masters + disturbed).prefix(max(Self.wakeCountMinimum, Self.crowdCount - awakeCount))
        for database in (urgent + others).prefix(allowance) { member(of: database)?.enqueue { _, _ in } }
    }

    private func updateConditions() {
        let cluster = home.snapshot.withLock { $0 }
        var conditions = ServerConditions()
        for member in cluster.members { conditions.membership.profiles[member.id] = cluster.placement[member.id] }
        conditions.membership.electable = cluster.members.filter { !$0.isSlaveOnly }.map(\.id)
        conditions.membership.removed = cluster.removed
        conditions.clusterVersion = cluster.clusterVersion
        conditions.absent = cluster.silentMembers
        conditions.isReadOnly = cluster.modes.isReadOnly
        conditions.coordinators = cluster.coordinators
        // After a take-over this member may have another history of `system`. So whole positions are compared, and its log
        // must be the master's.
        let followed = told.withLock { $0.closedThrough }
        let hasMastersLog = member(of: .system)?.snapshot.withLock { $0.hasMastersLog } ?? false
        let system = member(of: .system)?.status
        conditions.knowsCatalog = system.map { $0.servingRole != .pending && !$0.isCutOff } ?? false
        let followsCatalog = hasMastersLog && system?.lagTransactions == 0 && followed == system?.applied
        shared.update(to: conditions, followsCatalog: followsCatalog)
    }

    /// Takes this member's progress, and tells the others at once if that is news.
    func announce(_ progress: Progress) {
        guard told.withLock({ exchange(&$0.progress, with: progress) != progress }) else { return }
        shared.noteChange()
        tell()
    }

    func noteClosed(through position: LogPosition) {
        told.withLock { $0.closedThrough = position }
        // A member that has just started must not wait a heartbeat for its lease on the catalog.
        if isBeating.load(ordering: .relaxed), .now >= shared.catalogLeaseEnd { updateConditions() }
    }

    /// Tells the others that this member serves no database any more.
    func announceStop() {
        told.withLock { $0.isStopping = true }
        shared.noteChange()
        tell()
    }

    /// Sends this member's presence. Returns the resting databases that have something to do here.
    @discardableResult
    private func tell() -> [DatabaseID] {
        let peers = home.snapshot.withLock { $0.members }.filter { $0.id != home.id }
        // Under the lock, so that an older one does not overtake it.
        let (presence, disturbed) = told.withLock { told in
            let changeCount = shared.changeCount
            if changeCount != told.changeCount || .now >= told.reportedAt + Self.reportLifetime {
                var progress = told.progress
                if told.isStopping { progress.offered = [] }
                (told.presence, told.disturbed) = report(progress)
                told.frame = told.presence.encode()
                told.changeCount = changeCount
                told.reportedAt = .now
            }
            for peer in peers { network.send(told.frame, to: peer.address) }
            return (told.presence, told.disturbed)
        }
        news.change { news in
            if let last = news.presences[home.id] {
                shared.wakeGate.note(gap: Instant.now.milliseconds(since: last.at))
            }
            news.presences[home.id] = (presence, [], .now)
            news.count += 1
        }
        return disturbed
    }

    private func report(_ progress: Progress) -> (presence: Presence, disturbed: [DatabaseID]) {
        var presence = Presence(of: home.id)
        presence.catalogTransaction = progress.catalogTransaction
        presence.failed = progress.failed
        presence.relayTicket = relayTicket
        presence.isReadOnly = shared.isReadOnly
        let (all, membershipNumber) = (all, shared.membershipNumber)
        let watch = shared.restWatch.withLock { $0 }
        var disturbed: [DatabaseID] = []
        presence.reports.reserveCapacity(all.count)
        for (database, member) in all {
            let isSound = member.openStore.withLock { $0.map { $0.foundDamage == nil } ?? false }
            var report = Presence.Report()
            report.restingAt = watch.position(of: database)
            let adoptedNumber: UInt64? = member.snapshot.withLock { snapshot in
                report.isServing = snapshot.hasJoined && isSound && progress.offered.contains(database)
                report.isFarBehind = snapshot.isFarBehind
                report.isMaster = snapshot.role == .master
                report.isCopying = snapshot.isCopying || !snapshot.hasStore
                report.storeID = snapshot.storeID ?? .none
                report.hasOrders = snapshot.mayCommit && report.restingAt == nil
                return snapshot.startedAt == nil ? nil : snapshot.membershipNumber
            }
            guard let adoptedNumber else { continue }
            presence.reports[database] = report
            if report.restingAt != nil, !isSound || adoptedNumber != membershipNumber { disturbed.append(database) }
        }
        return (presence, disturbed)
    }
}

extension ClusterMember {
    /// Sends a request to all coordinators that this member knows, of which the leader answers.
    fileprivate func askCoordinators(
        _ request: RegisterRequest, about database: DatabaseID, _ network: any FrameNetwork
    ) {
        let address = configuration.replication.member.address
        let frame = DatabaseFrame(.registerRequest(request, from: address), for: database).encode()
        for coordinator in snapshot.withLock({ $0.coordinators }) { network.send(frame, to: coordinator) }
    }
}
