public import Coordination
public import GraphModel

/// One data member of a cluster: follows a master, elects one, or is it. The protocol is `docs/internals/replication.md`: a
/// configuration master in the manner of Vertical Paxos II (Lamport, Malkhi, Zhou 2009) and PacificA (Lin et al. 2008),
/// with leases, pre-votes and joint quorums.
///
/// A value without clock, I/O or threads: `step` takes an event, the time and a view of the log, and appends actions,
/// which are carried out in order; `persist` is durable before the next one. Entries become durable later and are
/// reported by an event.
///
/// It cannot be copied, or the compiler would copy all of it for each question that the engine asks.
public struct MemberCore: ~Copyable, Sendable {
    /// Whether this member knows what it promised.
    enum Memory: Sendable {
        case whole
        /// It has no state on disk: it is new, or has lost it. The register has not been read yet.
        case lost
        /// It counts, so it may have promised its vote to a candidate whose compare-and-set is still under way. Such a one
        /// fails once the register has another revision than this.
        case fencing(revision: UInt64)
    }

    enum Role: Sendable {
        case pending
        case slave(SlaveReplication)
        case master(MasterReplication)
    }

    /// What this member has of the cluster's graph.
    enum StoreState: Sendable {
        /// Nothing to work with. The next word of a master starts a copy.
        case missing
        /// A store is being created for a cluster that this member founds.
        case founding
        /// A copy of another member's store is on its way.
        case copying
        /// Entries are appended to its log and applied.
        case open
    }

    static let copyPause: Milliseconds = 1000

    public let options: ReplicationOptions
    var generator: SplitMix
    public internal(set) var hard: MemberHardState
    public internal(set) var register: ClusterRegister?
    var role = Role.pending
    var memory: Memory
    var place = Place.unknown
    package internal(set) var placement = Placement()
    /// Those of ``register``; until that is read, those of before the start.
    package internal(set) var modes = ClusterModes()
    /// The first revision in which this process has seen them.
    var modesRevision: UInt64 = 0
    /// The last process with this member's id that the operator was told of.
    var toldNamesake: String?
    /// An operator has just said that this member counts with what it has.
    let hasOperatorsWord: Bool
    var election: Election?
    var patience = Patience()
    var disk = DiskWatch()
    var health = PeerHealth()
    /// Before this time the member answers no election: it acknowledged a heartbeat, or has just started and may have.
    var silentUntil: Instant
    /// Until when elections do without those who do not answer, because an operator said so.
    var takeOverUntil: Instant?
    /// Since when elections have failed because too few members answer.
    var waitsForVotesSince: Instant?
    /// The operator was told of that, since a master was there.
    var hasToldMissingVotes = false
    /// Elections on an operator's word that somebody was against.
    var contestedCount: UInt64 = 0
    /// When this member may begin an election, if it still hears no master then.
    var electionAt: Instant
    var store: StoreState
    /// The files in the store's place hold entries that the cluster has not: a copy sets them aside.
    var isBranched = false
    /// After a copy that failed, when the next may begin.
    var copyAgainAt: Instant?
    /// The state on disk says that this member has all it acknowledged, and it has not.
    private var overstates = false
    /// It says less of what this member acknowledged than may be so.
    private var understates = false
    var founding: ClusterFounding = ClusterFounding()
    public internal(set) var lastHeardMasterAt: Instant?
    /// Who that was, when it was another.
    var lastHeardMaster: MemberID?
    var announcedRevision: UInt64?
    /// When the register was seen to name the master of a new epoch.
    var newMasterNamedAt: Instant?
    /// Bytes of log entries that masters have sent since the start, those that came twice included.
    public internal(set) var receivedLogByteCount: UInt64 = 0
    /// When this member, if it polls, asks its master for entries next.
    var pullAt: Instant
    public let startedAt: Instant
    /// The highest version of the protocol that a message came in.
    private var heardVersion: UInt16 = 1
    /// The last epoch that this member was master of before it was started.
    var masteredBefore: Epoch
    /// The engine sets it before each event.
    var backlog = Backlog()
    /// For a database beside the default one.
    var server: ServerConditions = ServerConditions()
    var rest: Rest = .awake
    /// nil where every member holds the database.
    var assignment: Assignment?
    /// Whether this member's copy is needed no more, and will never be again.
    package internal(set) var hasLeft: Bool = false
    var dispensableSince: [MemberID: Instant] = [:]
    /// nil is no limit.
    var catalogLeaseEnd: Instant?
    let hasBegunEmpty: Bool

    /// What the engine does on other threads.
    struct Backlog: Sendable {
        /// What is readable while applying takes time; nil when `.apply` is done before the next action.
        var appliedThrough: TransactionID?
        /// Whether a write set is being validated that will extend the log.
        var isSequencing = false
        var shippingTargets: Set<MemberID> = []
        /// Holds nothing. With an existential in it, the compiler treats the core as an address and not as a value. Checking
        /// that so large a value is never copied took more than half of this module's time to compile.
        private let marker: any Sendable = ()

        func readable(of committed: TransactionID) -> TransactionID { min(committed, appliedThrough ?? committed) }
    }

    public init(
        options: ReplicationOptions, hardState: MemberHardState, hasStore: Bool, log: any ReplicatedLog, seed: UInt64,
        now: Instant
    ) {
        self.options = options
        generator = SplitMix(seed: seed)
        hard = hardState
        memory = hardState.promised == .zero ? .lost : .whole
        hasOperatorsWord = hardState.forgone > .zero
        store = hasStore ? .open : .missing
        hasBegunEmpty = !hasStore
        startedAt = now
        masteredBefore = hardState.mastered
        silentUntil = now + options.leaseTime
        electionAt = now + options.leaseTime
        pullAt = now
        (placement.profiles[options.member.id], placement.needsTwoZones) = (options.profile, options.needsTwoZones)
        if !keepsPromisesOfBefore {
            hard.promised = .zero
            silentUntil = now
        }
        // A log that ends before what was once acknowledged has lost entries: it must not speak for them.
        if log.durable < hard.acknowledged { hard.isComplete = false }
        if !hasStore { hard.isComplete = false }
        // A machine that stopped may have forgotten the latest, but what was acknowledged is in the log.
        if hard.isComplete, log.durable > hard.acknowledged {
            hard.acknowledged = log.durable
            understates = true
        }
        hard.isComplete = mayCount(hard.isComplete)
        overstates = hardState.isComplete && !hard.isComplete
    }

    var id: MemberID { options.member.id }

    var isMemoryLost: Bool {
        if case .lost = memory { return true }
        return false
    }

    var isMemoryWhole: Bool {
        if case .whole = memory { return true }
        return false
    }

    /// The member with the log view that stands in while there is no store.
    public mutating func step(_ event: Event, log: (any ReplicatedLog)?, now: Instant, into actions: inout [Action]) {
        let log = log ?? EmptyLog()
        if overstates {
            // The log may grow past what the state remembers before it holds all of it again.
            overstates = false
            actions.append(.persist(hard))
        }
        if understates {
            understates = false
            actions.append(.noteAcknowledged(hard.acknowledged))
        }
        if hard.forgone > .zero {
            actions.append(
                .note(
                    .warning,
                    "counts again by the word of an operator: had acknowledged \(hard.forgone), its log ended at \(hard.acknowledged)"
                ))
            hard.forgone = .zero
            actions.append(.persist(hard))
        }
        switch event {
        case .tick: tick(log, now, &actions)
        case .flush: flush(log, now, &actions)
        case .received(let message, let sender): received(message, sender, log, now, &actions)
        case .registerObserved(let register): observe(register, log, now, &actions)
        case .linkDown(let member): linkDown(member, now)
        case .connectionRefused(let member): connectionRefused(member, now)
        case .transferAdvanced(let member): withMaster { _, master in master.peers[member]?.movedAt = now }
        case .awaited(let transactionID, let member):
            withMaster { _, master in master.peers[member]?.demand(transactionID) }
        case .durable: durable(log, now, &actions)
        case .persisted(let syncTime): allow(forSyncOf: syncTime)
        case .epochStarted(let transactionID):
            let begun: Void? = withMaster { _, master in
                master.epochStart = transactionID
                master.ownDurable = log.durable.transactionID
            }
            if begun == nil { actions.append(.impossible("an epoch begins at \(transactionID) without a master")) }
        case .shipped(let member, let through, let byteCount): shipped(member, through, byteCount, now)
        case .shipImpossible(let member): shipImpossible(member, &actions)
        case .storeCopyFinished:
            isBranched = false
            endCopy(.open)
        case .storeCopyFailed(let isBack):
            // The next word of a master starts another, after a pause: copying costs the source too.
            endCopy(isBack ? .open : .missing)
            copyAgainAt = now + Self.copyPause
        case .storeCreated:
            store = .open
            if let register { takeUp(register, log, now, &actions) }
        case .ordered(let transactionID, let origin): noteOrigin(origin, of: transactionID)
        case .remembered(let position, let member): noteLoss(upTo: position, toldBy: member, log, &actions)
        case .storeDamaged: replaceDamagedStore(now, &actions)
        case .removeMember(let member): removeMember(member, &actions)
        case .takeOver: takeOver(now, &actions)
        case .versionWanted(let version):
            withMaster { _, master in master.wantedVersion = max(master.wantedVersion, version) }
        case .handOver(let target): handOver(to: target, now, &actions)
        case .switchOver(let target): handOver(to: target, isChosen: true, now, &actions)
        }
    }

    private mutating func tick(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        disk.look(durable: log.durable.transactionID, last: log.last.transactionID, now: now)
        switch role {
        case .master: masterTick(log, now, &actions)
        case .slave, .pending:
            watchOwnDisk(log, now)
            if let register = askForNamesake(now, &actions) { notice(register, log, now, &actions) }
            completeWhenRegained(log, &actions)
            announce(log, now, &actions)
            electionTick(log, now, &actions)
            pollMaster(now, &actions)
        }
    }

    private mutating func received(
        _ message: ReplicationMessage, _ sender: MemberID, _ log: any ReplicatedLog, _ now: Instant,
        _ actions: inout [Action]
    ) {
        switch message {
        case .append(let append): accept(append, from: sender, log, now, &actions)
        case .appendReply(let reply): accept(reply, from: sender, log, now, &actions)
        case .storeCopyNeeded(let epoch, let isDiverged):
            storeCopyNeeded(epoch, isDiverged: isDiverged, from: sender, log, &actions)
        case .pull(let id): answerPull(id, from: sender, log, &actions)
        case .preVote(let epoch, let revision):
            health.heardAt[sender] = now
            answerPreVote(epoch, revision, from: sender, log, now, &actions)
        case .preVoteReply(let epoch, let agrees): accept(preVote: agrees, epoch, from: sender, log, now, &actions)
        case .prepare(let epoch, let revision): answerPrepare(epoch, revision, from: sender, log, now, &actions)
        case .prepareReply(let epoch, let outcome): accept(outcome, epoch, from: sender, now, &actions)
        case .register(let register):
            // Who has lost its memory needs a value that was read after that.
            if !isMemoryLost, self.register != nil { observe(register, log, now, &actions) }
            if self.register == nil, sender == followed { adopt(register.modes) }
        case .profile(let profile):
            health.heardAt[sender] = now
            placement.profiles[sender] = profile
            withMaster { core, master in master.placement = core.placement }
        case .vitals(let vitals):
            accept(vitals, from: sender, now)
            tellModes(to: sender, whoKnows: vitals.revision, &actions)
        case .ping(let sentAt): actions.append(.send(.pong(sentAt: sentAt), to: sender))
        case .pong(let sentAt): health.roundTrips[sender] = (now.milliseconds(since: sentAt), now)
        case .takeOver: goOnWithoutTheSilent(now)
        case .namesakeQuestion(let address): if sender == id { answerNamesake(at: address, &actions) }
        case .namesakeAnswer(let address): if sender == id { namesakeAnswered(at: address, &actions) }
        // Requests of clients are the shell's: it holds the write sets and who waits for them.
        case .commit, .commitAgain, .commitReply, .reserve, .reserveReply, .pullReply, .lock, .lockReply, .unlock,
            .lockCheck,
            .graphChecksum, .graphChecksumWanted, .graphChecksumFailed, .lockWaiting, .capabilities, .chunk,
            .chunkReply, .stage, .appendStaged, .unstage, .rest, .watermarks, .drainRequest, .drainReply:
            break
        }
    }

    // MARK: Shared

    /// What the cluster may use: every member speaks it.
    public var clusterVersion: UInt16 { max(register?.clusterVersion ?? 1, heardVersion) }

    /// A member's messages are of no later version than the cluster's. Who has not read the register goes by that: the
    /// coordinators may be away while a master is there.
    mutating func heard(version: UInt8) { heardVersion = max(heardVersion, UInt16(version)) }

    var isOptimistic: Bool { register?.commitMode == .optimistic }

    /// Before an acknowledgement leaves.
    mutating func noteAcknowledged(_ position: LogPosition, _ actions: inout [Action]) {
        guard position > hard.acknowledged else { return }
        hard.acknowledged = position
        actions.append(.noteAcknowledged(position))
    }

    mutating func promise(_ epoch: Epoch, _ actions: inout [Action]) {
        guard epoch > hard.promised else { return }
        hard.promised = epoch
        actions.append(.persist(hard))
    }

    /// A random time of up to `limit`.
    mutating func jitter(_ limit: Milliseconds) -> Milliseconds {
        Milliseconds(generator.next() % (limit.rawValue + 1))
    }

    /// No copy is under way any more; the next append tells how much of the store is the present master's.
    private mutating func endCopy(_ state: StoreState) {
        store = state
        guard case .slave(var slave) = role else { return }
        slave.verified = .zero
        slave.isVerified = false
        role = .slave(slave)
    }

    /// Changes the master's books in place, without a copy. Returns nil when this member is not the master.
    ///
    /// The mastership outlasts every way out of `change`; only ``becomePending(_:_:)`` ends it, afterwards. While `change` runs,
    /// `core` has no role, so questions about the role go to `master`.
    @discardableResult
    mutating func withMaster<Result>(
        _ change: (_ core: inout MemberCore, _ master: inout MasterReplication) -> Result
    ) -> Result? {
        guard case .master(var master) = role else { return nil }
        role = .pending
        defer { role = .master(master) }
        return change(&self, &master)
    }

    /// Leaves whatever role it had.
    mutating func becomePending(_ now: Instant, _ actions: inout [Action]) {
        if case .master(let master) = role {
            let handedOver = master.handover?.isProposed == true ? master.commitPoint : .zero
            actions.append(.steppedDown(master.epoch, handedOver: handedOver))
            standBack(after: master, now)
        }
        role = .pending
        election = nil
        electionAt = now + options.heartbeatInterval + jitter(options.heartbeatInterval)
    }

    private mutating func connectionRefused(_ member: MemberID, _ now: Instant) {
        if case .pending = role, register?.master == member { return awaitMasterNoLonger(now) }
        withMaster { _, master in master.peers[member]?.contact = .gone }
    }

    private mutating func linkDown(_ member: MemberID, _ now: Instant) {
        withMaster { _, master in
            if master.peers[member]?.contact == .unbroken { master.peers[member]?.contact = .cutOff }
        }
        guard case .slave(var slave) = role, slave.master == member else { return }
        slave.isCutOff = true
        role = .slave(slave)
        // Its process may be gone: ask around at once. The lease still has to run out.
        electionAt = min(electionAt, now + jitter(options.heartbeatInterval))
    }
}
