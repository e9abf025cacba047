internal import Coordination
public import GraphModel

// What the shell asks: may it order, may it answer, who is master, when to tick.
extension MemberCore {
    /// Why a write cannot be ordered here now; nil when it can.
    public func refusalOfCommits(now: Instant) -> GraphError? {
        guard case .master(let master) = role else {
            return GraphError(.noMaster, "member \(id.rawValue) is not the master")
        }
        guard master.hasCommitted else {
            return GraphError(.noQuorum, "the new master has no quorum yet: try again")
        }
        guard mayOrder(master, now) else {
            return GraphError(
                .noQuorum,
                "fewer than \(Quorum.write(master.syncSet.count)) of the \(master.syncSet.count) members that must acknowledge a write answer: nothing was applied, try again"
            )
        }
        return nil
    }

    /// Why nothing new may get into the log here now; nil when it may. A master that hands over orders nothing any more: the
    /// next one begins where its log ended.
    func refusalOfOrders(now: Instant) -> GraphError? {
        guard mayOrderNow else {
            return GraphError(.masterChanged, "this master is handing over: nothing was applied, ask the next one")
        }
        if case .master(let master) = role, master.lacksZones(now: now, leaseTime: options.leaseTime) {
            return GraphError(
                .noQuorum, "no member in a second zone answers (ha.commit_zones=2): nothing was applied, try again")
        }
        if isMaster, lacksCatalog(now) {
            return GraphError(
                .noQuorum,
                "the master is out of touch with the database system, and its own may have been dropped: nothing was applied, try again"
            )
        }
        return refusalOfCommits(now: now)
    }

    /// Whether a switchover away from this member is under way.
    public var isHandingOver: Bool {
        if case .master(let master) = role { return master.handover != nil }
        return false
    }

    /// Whether a mastership is about to begin: requests wait a moment for it instead of failing.
    public func expectsMaster(now: Instant) -> Bool {
        switch role {
        case .master(let master):
            if master.handover != nil || isWaking(now: now) { return true }
            // Elected, and the first entry is on its way to a quorum.
            return master.epochStart.map { master.commitPoint < $0 } ?? true
        case .slave: return false
        case .pending:
            // Somebody was named just now, but has not been heard yet.
            guard let newsAt = newMasterNamedAt else { return false }
            return now.milliseconds(since: newsAt) < options.leaseTime
        }
    }

    public var isMaster: Bool {
        if case .master = role { return true }
        return false
    }

    /// Whether this master waits for the register to take another sync set.
    package var hasProposal: Bool {
        if case .master(let master) = role { return master.proposal != nil }
        return false
    }

    /// Whether this is a master that hears too few members to take writes, after it had heard enough.
    public var hasLostLease: Bool {
        if case .master(let master) = role { return master.leaseLostAt != nil }
        return false
    }

    /// Whether it waits until a new sync set has what is committed, and the register can be asked.
    var hasProposalToSend: Bool {
        if case .master(let master) = role { return master.proposal.map { !$0.isSent } ?? false }
        return false
    }

    /// The epoch this member is master of; nil when it is not.
    public var masterEpoch: Epoch? {
        if case .master(let master) = role { return master.epoch }
        return nil
    }

    /// Whether the store is being replaced by a copy.
    public var isCopyingStore: Bool { store == .copying }

    /// Whether entries wait to be sent to those who are to acknowledge them.
    var holdsEntriesBack: Bool {
        guard case .master(let master) = role else { return false }
        return master.holdsEntriesBack
    }

    /// Whether the next sync of this member's log may let it go on. If not, it is a master that needs a slave's answer first,
    /// and reads the position of its own disk then.
    var awaitsOwnDisk: Bool {
        guard case .master(let master) = role, master.commitMode != .optimistic, master.hasCommitted,
            master.handover == nil, master.proposal == nil, Quorum.write(master.syncSet.count) > 1
        else { return true }
        return master.commitPoint > master.ownDurable
            || master.peers.values.contains { $0.acknowledged > master.ownDurable }
    }

    /// What this member knows to be committed.
    public var commitPoint: TransactionID {
        switch role {
        case .master(let master): master.commitPoint
        case .slave(let slave): slave.commitPoint
        case .pending: .zero
        }
    }

    /// What a master knows of another member.
    public struct PeerStatus: Sendable {
        public let acknowledged: TransactionID
        public let applied: TransactionID
        /// By this member's clock.
        public private(set) var lastContact: Instant?
        /// When it last said something, or this mastership began.
        public private(set) var silentSince: Instant

        package mutating func hear(at moment: Instant) {
            lastContact = moment
            silentSince = moment
        }
    }

    /// The other members as the master sees them; empty when this is not the master.
    public var peerStatus: [MemberID: PeerStatus] {
        guard case .master(let master) = role else { return [:] }
        return master.peers.mapValues {
            PeerStatus(
                acknowledged: $0.acknowledged, applied: $0.applied, lastContact: $0.lastContact,
                silentSince: $0.lastContact ?? $0.heardBefore ?? master.startedAt)
        }
    }

    /// Since when this slave has known of the oldest commit that is not readable here; nil when it has all.
    public var behindSince: Instant? {
        if case .slave(let slave) = role { return slave.lag.behindSince }
        return nil
    }

    /// The master this member follows, heard or not.
    public var followed: MemberID? {
        if case .slave(let slave) = role { return slave.master }
        return nil
    }

    /// Whether it is master, or has found that what it has applied is its master's too. A branched log follows until then.
    package var hasMastersLog: Bool {
        if case .slave(let slave) = role { return slave.isVerified }
        return isMaster
    }

    var followedEpoch: Epoch? {
        if case .slave(let slave) = role { return slave.epoch }
        return nil
    }

    /// Who is master as far as this member knows, itself included.
    public func knownMaster(now: Instant) -> MemberID? {
        switch role {
        case .master: id
        case .slave(let slave):
            !slave.isCutOff && now.milliseconds(since: slave.lastHeardAt) <= options.leaseTime ? slave.master : nil
        case .pending: nil
        }
    }

    /// Until when this member may answer as the master; nil when it may not.
    public func leaseEnd(now: Instant) -> Instant? {
        guard case .master(let master) = role, refusalOfCommits(now: now) == nil else { return nil }
        // Readers must see all of earlier epochs. Slaves may have shown that while this disk was still writing it.
        if let start = master.epochStart, backlog.readable(of: master.ownDurable) < start { return nil }
        // Once another is named it may rule already.
        if master.handover?.withdrawnAt != nil { return nil }
        return leaseEnd(master, now)
    }

    /// Until when this member may say of itself that it is the master and takes writes; nil when it may not.
    public func claimEnd(now: Instant) -> Instant? {
        guard case .master(let master) = role, master.commitMode == .optimistic else { return leaseEnd(now: now) }
        return master.handover?.withdrawnAt == nil && refusalOfCommits(now: now) == nil ? now + options.leaseTime : nil
    }

    /// Until when a master may tell clients of what it has committed; nil when it is not master or has no lease.
    public func answersUntil(now: Instant) -> Instant? {
        guard case .master(let master) = role else { return nil }
        if master.commitMode == .optimistic { return now + options.leaseTime }
        return master.leaseEnd(now: now, leaseTime: options.leaseTime)
    }

    /// When `tick` is due at the latest.
    public func nextTickAt(now: Instant) -> Instant {
        let beat = now + beatInterval(now)
        switch role {
        case .master(let master):
            var beat = beat
            if let handover = master.handover, !handover.isProposed, let withdrawnAt = handover.withdrawnAt,
                now.milliseconds(since: withdrawnAt) < Milliseconds(4 * Self.withdrawalTime.rawValue)
            {
                beat = withdrawnAt + Self.withdrawalTime
            }
            return min(master.nextHeartbeatAt, beat, master.sendDueAt ?? beat)
        case .slave, .pending:
            let due = pollsMaster ? min(beat, pullAt) : beat
            return electionAt > now ? min(electionAt, due) : due
        }
    }
}
