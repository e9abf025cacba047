internal import Coordination
internal import GraphModel

/// The master's book-keeping of one epoch: what each member has, what is committed, how long the lease holds, and how
/// the sync set changes. Decides nothing that depends on the disk or the network by itself.
struct MasterReplication: Sendable {
    /// A change of the sync set whose outcome is not known yet.
    struct Proposal: Sendable {
        let syncSet: [MemberID]
        let expectedRevision: UInt64
        let since: Instant
        /// Both sets count from the beginning; the register hears of it once the new one has all that is committed.
        var isSent: Bool
        var adjustment = Adjustment.none
        /// Who comes or goes, and why.
        var reason: Reason?
    }

    /// Why the sync set is to change.
    struct Reason: Sendable, CustomStringConvertible {
        enum Cause: Sendable {
            case caughtUp
            case silent(Milliseconds)
            case gone(Milliseconds)
            case standsStill(Milliseconds)
            case slowDisk(Milliseconds)
            case copiesStore(Milliseconds)
            case removed
            case slaveOnly
        }
        let members: [MemberID]
        let cause: Cause

        /// Whether something is wrong with a member.
        var isTrouble: Bool {
            switch cause {
            case .caughtUp, .removed, .slaveOnly: false
            case .silent, .gone, .standsStill, .slowDisk, .copiesStore: true
            }
        }

        var description: String {
            let who =
                (members.count > 1 ? "members " : "member ") + members.map { "\($0.rawValue)" }.joined(separator: ", ")
            return switch cause {
            case .caughtUp: "\(who) in: has caught up"
            case .silent(let time): "\(who) out: silent for \(time)"
            case .gone(let time): "\(who) out: connection refused, silent for \(time)"
            case .standsStill(let time): "\(who) out: has written nothing to its disk for \(time)"
            case .slowDisk(let time): "\(who) out: its slow disk has held up commits for \(time)"
            case .copiesStore(let time): "\(who) out: has copied a store for \(time)"
            case .removed: "\(who) out: an operator takes it out of the cluster"
            case .slaveOnly: "\(who) out: is slave-only now"
            }
        }
    }

    /// What a change of the register is about beside the sync set.
    enum Adjustment: Sendable {
        case none
        case remove(MemberID)
        case clusterVersion(UInt16)
        case commitMode(ClusterRegister.CommitMode)
        case modes(ClusterModes)
    }

    struct Handover: Sendable {
        /// nil: the best one.
        let target: MemberID?
        var deadline: Instant
        /// Whether an operator has asked for it.
        var isChosen = false
        /// Set when this master's disk is the reason. Afterwards it names a successor without that.
        var awaitsOwnDiskUntil: Instant?
        /// Since when this master claims no lease any more: readers hear of it before the register is asked.
        var withdrawnAt: Instant?
        var isProposed = false
    }

    let epoch: Epoch
    let ownID: MemberID
    /// When this mastership began.
    let startedAt: Instant
    /// What the election saw at most: everything that any earlier epoch acknowledged lies before it.
    let startPosition: TransactionID
    /// The entry that began this epoch; nothing is committed before it is.
    var epochStart: TransactionID?
    var peers: [MemberID: Peer] = [:]
    var syncSet: [MemberID]
    var proposal: Proposal?
    var handover: Handover?
    var commitPoint: TransactionID
    var acknowledgedToClients: TransactionID
    var ownDurable: TransactionID
    /// When this master's disk last took something, or had taken all there was.
    var ownMovedAt: Instant
    var nextHeartbeatAt: Instant
    /// When a heartbeat last went to all members.
    var calledAllAt = Instant(nanoseconds: 0)
    /// How long a quorum has waited for this master's slow disk.
    var behindFor: Milliseconds = 0
    /// Since when another member has been much nearer to a quorum than this one.
    var farSince: Instant?
    /// Set while work waits and no commit is acknowledged.
    var stall: (since: Instant, cause: WriteObstacle)?
    /// Whether this mastership has had its lease, and since when it has not.
    var hasHadLease = false
    var leaseLostAt: Instant?
    /// As the register has it: elections go by the same.
    var commitMode = ClusterRegister.CommitMode.quorum
    /// Members that an operator wants out.
    var removals: Set<MemberID> = []
    /// What operators have asked for, until the register has all of it.
    var modeChanges: [ClusterModes.Change] = []
    /// The version of the protocol that the content of the log needs.
    var wantedVersion = MemberCore.usualVersion
    /// Whose clients' transactions the latest ones are: no need to push them there.
    var origins: [TransactionID: MemberID] = [:]
    /// What a test breaks on purpose; only `MemberCore+Rules.swift` looks at it.
    var brokenRules: Set<BrokenRule> = []
    /// Since when clients wait for a push.
    var pushWaitsSince: Instant?
    /// The commit point of a moment ago: who has that much follows closely.
    var lately: (commitPoint: TransactionID, at: Instant)?
    /// Members that are never to be master. Their acknowledgements do not count.
    var slaveOnly: [MemberID] = []
    var placement = Placement()
    /// The member that should rather be master, and since when it has answered without a break.
    var preferred: (member: MemberID, since: Instant)?
    /// When that member gets the mastership, if it goes on like this.
    var failbackAt: Instant?

    /// Whether entries wait to be sent to every slave that could be sent some.
    var holdsEntriesBack: Bool {
        var isAnyHeldBack = false
        for peer in peers.values where peer.sentThrough != nil {
            if peer.entriesDueAt == nil { return false }
            isAnyHeldBack = true
        }
        return isAnyHeldBack
    }

    /// When the next commit point is to leave on its own, or entries that were held back.
    var sendDueAt: Instant? {
        var due: Instant?
        for peer in peers.values where peer.sentThrough != nil {
            for at in [peer.commitPointDueAt, peer.entriesDueAt] { if let at { due = min(due ?? at, at) } }
        }
        return due
    }

    /// Goes by a later revision of the register, of the same epoch.
    mutating func take(_ register: ClusterRegister) {
        // It tells how a proposal ended, whoever wrote it.
        if let proposal, register.revision > proposal.expectedRevision { self.proposal = nil }
        syncSet = register.syncSet
        if handover?.isProposed == true {
            handover?.isProposed = false
            handover?.withdrawnAt = nil
        }
        slaveOnly = register.members.filter(\.isSlaveOnly).map(\.id)
        commitMode = register.commitMode
        for member in peers.keys where register.member(member) == nil { peers[member] = nil }
        // What waited for the quorum of another set may have that of this one; perhaps nobody will say a word more.
        advanceCommitPoint()
    }

    func acknowledged(_ id: MemberID) -> TransactionID {
        id == ownID ? ownDurable : peers[id]?.acknowledged ?? .zero
    }

    /// Moves the commit point. Only an entry of this epoch commits, and with it everything before.
    mutating func advanceCommitPoint() {
        guard let epochStart else { return }
        let reached = commitMode == .optimistic ? ownDurable : limitedByZones(reachedByQuorum)
        if reached >= epochStart { commitPoint = max(commitPoint, reached) }
    }

    /// Whether the first entry of this epoch is committed.
    var hasCommitted: Bool { epochStart.map { commitPoint >= $0 } ?? false }

    /// Until when no quorum answers another candidate; nil before the first round of heartbeats.
    func leaseEnd(now: Instant, leaseTime: Milliseconds) -> Instant? {
        let from =
            sets.map { set in
                Quorum.reached(
                    in: set, { $0 == ownID ? now : peers[$0]?.leaseFrom ?? Instant(nanoseconds: 0) },
                    atLeast: Instant(nanoseconds: 0))
            }.min() ?? Instant(nanoseconds: 0)
        guard from.nanoseconds > 0 else { return nil }
        // A twentieth less than the promise, for clocks that do not run alike.
        return from + Milliseconds(leaseTime.rawValue * 19 / 20)
    }

    func hasLease(now: Instant, leaseTime: Milliseconds) -> Bool {
        leaseEnd(now: now, leaseTime: leaseTime).map { now < $0 } ?? false
    }

    /// What a new sync set must hold before the register names it.
    ///
    /// A narrower set needs no commit of this epoch before: with two members, one of them dead, there would never be
    /// one. What earlier epochs acknowledged lies before the start position; that much the narrower set must hold.
    var neededBySyncSet: TransactionID {
        guard hasCommitted else { return max(commitPoint, startPosition) }
        return commitPoint
    }

    /// Whether a member outside the sync set talks, and had a moment ago all that was committed.
    func followsClosely(_ id: MemberID, now: Instant) -> Bool {
        guard let peer = peers[id], let contact = peer.lastContact, !peer.isCopyingStore else { return false }
        return now.milliseconds(since: contact) < 500 && peer.acknowledged >= (lately?.commitPoint ?? commitPoint)
    }

    mutating func noteCommitPoint(now: Instant) {
        if let lately, now.milliseconds(since: lately.at) < 500 { return }
        lately = (commitPoint, now)
    }
}
