internal import Coordination
internal import FileSystem
internal import GraphModel
internal import Replication
internal import Storage

/// What a member's thread publishes after each round, for status pages that must not wait for it.
struct MemberSnapshot: Sendable {
    var isMaster = false
    var master: MemberID?
    var followed: MemberID?
    var epoch = Epoch.zero
    /// As long as nobody else can have been elected.
    var leaseEnd: Instant?
    var lockSite: MemberEngine.LockSite?
    /// As long as it may say that it is the master.
    var claimEnd: Instant?
    var answersUntil: Instant?
    var commitPoint = TransactionID.zero
    var behindSince: Instant?
    /// When this member last heard a master, or was one.
    var heardMasterAt: Instant?
    var startedAt: Instant?
    var isCopying = false
    var hasStore = false
    /// Whether this process has been master or heard one.
    var hasJoined = false
    /// It has been a member before, and hears nobody since it started.
    var isLeftAlone = false
    var takenAt = Instant.now
    var obstacle: WriteObstacle? = .noStore
    /// Since when there has been one obstacle or another.
    var obstructedSince: Instant?
    /// What its disk makes it refuse writes with.
    var refusal: GraphError?
    var copyFailure: String?
    var isFarBehind = false
    var silentMembers: Set<MemberID> = []
    var modes = ClusterModes()
    /// Only the master knows.
    var modesInForce: ClusterModes?
    /// It is master and hears too few members to take writes.
    var hasLostLease = false
    var diskWait: Milliseconds = 0
    var isHandingOver = false
    var hasFailed = false
    /// A switchover was asked for and is over, without success.
    var handoverEnded = false
    var syncSet: [MemberID] = []
    var placement = Placement()
    var members: [ClusterRegister.Member] = []
    var storeID: StoreID?
    var peers: [MemberID: MemberCore.PeerStatus] = [:]
    var clusterVersion: UInt16 = 1
    /// nil until the member has started.
    var agreedVersion: UInt16?
    var applied = TransactionID.zero
    var acknowledged: LogPosition = .zero
    var receivedLogByteCount: UInt64 = 0
    var graphComparison: GraphComparison?
    /// The role at the end of the round, and since when, in milliseconds of the wall clock.
    var role = DatabaseStatus.Role.pending
    var roleSince: Int64?
    /// When data last came from a master, likewise.
    var lastUpdate: Int64?

    /// Then it is the last one until the database wakes. See ``ClusterMember/current``.
    var isResting: Bool = false
    /// It is a master that has rested, and waits for its lease.
    var isWaking: Bool = false
    /// Whether a client's transaction may still commit under this member's mastership.
    var mayCommit: Bool = false
    /// Whether its copy of the database is needed no more.
    var hasLeft: Bool = false
    /// See ``MemberCore/hasMastersLog``.
    var hasMastersLog: Bool = false
    var awaitedFounders: [MemberID] = []
    var removed: [MemberID] = []
    var coordinators: [String] = []
    /// The ``SharedConditions/membershipNumber`` that it has acted on.
    var membershipNumber: UInt64 = 0

    /// What nobody may learn late.
    struct Gist: Equatable {
        let isMaster: Bool
        let master: MemberID?
        let followed: MemberID?
        let epoch: Epoch
        let revision: UInt64
        let mayAnswer: Bool
        let lockSite: MemberEngine.LockSite?
        let isCopying: Bool
        let hasStore: Bool
        let isHandingOver: Bool
        let hasFailed: Bool
        let isResting: Bool

        init(_ engine: MemberEngine, now: Instant) {
            isMaster = engine.core.isMaster
            master = engine.core.knownMaster(now: now)
            followed = engine.core.followed
            epoch = engine.core.masterEpoch ?? .zero
            revision = engine.core.register?.revision ?? 0
            mayAnswer = engine.core.claimEnd(now: now) != nil
            lockSite = engine.lockSite(now: now)
            isCopying = engine.core.isCopyingStore
            hasStore = engine.store != nil
            isHandingOver = engine.core.isHandingOver
            hasFailed = engine.hasFailed
            isResting = engine.core.isResting
        }
    }

    init() {}

    init(_ engine: MemberEngine, now: Instant) { self.init(engine, engine.core, now: now) }

    private init(_ engine: MemberEngine, _ core: borrowing MemberCore, now: Instant) {
        isMaster = core.isMaster
        master = core.knownMaster(now: now)
        followed = core.followed
        epoch = core.masterEpoch ?? core.register?.epoch ?? .zero
        leaseEnd = core.leaseEnd(now: now)
        claimEnd = core.claimEnd(now: now) ?? core.claimWhileWaking(now: now)
        isResting = core.isResting
        isWaking = core.isWaking(now: now)
        mayCommit = core.isMaster && (!engine.refusesWrites || engine.hasOrders)
        hasLeft = core.hasLeft
        hasMastersLog = core.hasMastersLog
        removed = core.register?.removed ?? []
        coordinators = engine.coordinators
        lockSite = engine.lockSite(now: now)
        answersUntil = core.answersUntil(now: now)
        commitPoint = core.commitPoint
        behindSince = core.behindSince
        heardMasterAt = core.lastHeardMasterAt
        startedAt = core.startedAt
        isCopying = core.isCopyingStore
        hasStore = engine.store != nil
        takenAt = now
        obstacle = core.obstacle(now: now)
        let ofOwnDisk = core.obstacleOfOwnDisk(now: now)
        refusal = (ofOwnDisk ?? (obstacle == .checkpointsFail ? obstacle : nil))?.refusal
        copyFailure = engine.copyFailure?.error.message
        // Readers with a bookmark would wait for its disk too.
        isFarBehind = core.isFarBehind(now: now) || ofOwnDisk != nil
        silentMembers = core.silentMembers(now: now)
        modes = core.modes
        modesInForce = engine.modesInForce(now: now)
        hasLostLease = core.hasLostLease
        diskWait = core.diskWait(now: now)
        isHandingOver = core.isHandingOver
        hasFailed = engine.hasFailed
        handoverEnded = core.isMaster && !core.isHandingOver
        awaitedFounders = core.awaitedFounders(now: now)
        if let register = core.register, register.storeID != .none { syncSet = register.syncSet }
        members = core.register?.members ?? []
        storeID = core.register?.storeID
        peers = core.peerStatus
        placement = core.placement
        clusterVersion = core.clusterVersion
        agreedVersion = core.agreedVersion
        applied = engine.store?.applied.transactionID ?? .zero
        acknowledged = core.hard.acknowledged
        receivedLogByteCount = core.receivedLogByteCount
        graphComparison = engine.graphComparison
        role = role(now: now)
        isLeftAlone =
            hasStore && core.hard.promised > .zero && heardMasterAt == nil
            && now.milliseconds(since: core.startedAt) >= Self.loneReadDelay
    }

    /// How long a member that has started waits for a master before it serves reads of what it has without one.
    static let loneReadDelay: Milliseconds = 5000

    /// Status names a disk from this wait on.
    static let slowDiskWait: Milliseconds = 2000

    /// A master without its lease, and whoever follows nobody, is pending.
    func role(now: Instant) -> DatabaseStatus.Role {
        if isMaster { return claimEnd.map { now < $0 } ?? false ? .master : .pending }
        return followed != nil && hasStore ? .slave : .pending
    }

    /// Whether another member of the sync set has answered this master lately.
    func hearsAnybody(now: Instant, within time: Milliseconds) -> Bool {
        syncSet.contains { id in peers[id]?.lastContact.map { now.milliseconds(since: $0) <= time } ?? false }
    }

    /// Whether it has been without a working master for so long, and hears no other member. A client would then wait in vain.
    func isStranded(for time: Milliseconds) -> Bool {
        guard obstacle == .noMaster || obstacle == .noVoters || obstacle == .noQuorum, let obstructedSince else {
            return false
        }
        let hearsNobody = members.count > 1 && silentMembers.count >= members.count - 1
        return hearsNobody && takenAt >= obstructedSince + time
    }

    /// Whether a presence, or the status of the whole member, may differ for the two.
    func tellsOthersMore(than previous: MemberSnapshot) -> Bool {
        let isSameState =
            isResting == previous.isResting && hasJoined == previous.hasJoined && hasStore == previous.hasStore
            && startedAt == previous.startedAt && membershipNumber == previous.membershipNumber
        let isSameHealth =
            isFarBehind == previous.isFarBehind && mayCommit == previous.mayCommit && obstacle == previous.obstacle
            && syncSet == previous.syncSet && role == previous.role && isCopying == previous.isCopying
        return !isSameState || !isSameHealth
    }

    /// Brings the last snapshot of a resting database up to date. Its partners' confirmations count as heartbeats.
    mutating func advance(by watch: RestWatch, of database: DatabaseID, leaseTime: Milliseconds, now: Instant) {
        let confirmedAt = watch.confirmation(of: database, now: now) ?? takenAt
        takenAt = now
        if isMaster { claimEnd = confirmedAt + leaseTime } else { heardMasterAt = confirmedAt }
        for (member, confirmedAt) in watch.confirmations(of: database) { peers[member]?.hear(at: confirmedAt) }
        guard now >= confirmedAt + leaseTime else { return }
        obstacle = isMaster ? .noQuorum : .noMaster
        if !isMaster { master = nil }
    }

    /// Takes over what outlasts a round.
    mutating func follow(_ previous: MemberSnapshot) {
        hasJoined = previous.hasJoined || isLeftAlone || heardMasterAt != nil || claimEnd != nil
        obstructedSince = obstacle == nil || obstacle == .readOnly ? nil : previous.obstructedSince ?? takenAt
        roleSince = role == previous.role ? previous.roleSince ?? wallClockMilliseconds() : wallClockMilliseconds()
        lastUpdate = applied != previous.applied && followed != nil ? wallClockMilliseconds() : previous.lastUpdate
    }
}
