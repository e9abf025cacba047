internal import Coordination
package import GraphModel

/// Whether a database rests at this member, and how it comes to that.
enum Rest: Sendable {
    case awake
    /// A master has had nothing to do since then, with this last entry.
    case quiet(since: Instant, last: TransactionID)
    case resting
    /// A master waits for its lease. Until then it goes by what its partners confirmed while it rested.
    case waking(claimsUntil: Instant, holdsUntil: Instant)
}

// An idle database rests: its engines send nothing, and need no ticks.
//
// 1. A master has been quiet for a while, and its slaves have applied everything. It tells them, and rests. So do they.
// 2. A ``RestWatch`` at each member makes sure that the others still rest.
// 3. A request, a message or the watch wakes an engine. A slave then wakes its master, and a master its slaves.
// 4. The master lets requests wait for the answers to its first heartbeat.
//
// Rest is only a pause. A master's lease runs out meanwhile, and it orders and answers nothing without a new one. A slave keeps
// its promises, and at most waits longer than they demand. So no rule of the protocol changes.
extension MemberCore {
    package var isResting: Bool {
        if case .resting = rest { return true }
        return false
    }

    /// Whether it is a master that has rested, and is about to have its lease again.
    package func isWaking(now: Instant) -> Bool {
        guard case .waking(_, let holdsUntil) = rest, now < holdsUntil, case .master(let master) = role else {
            return false
        }
        return !mayRule(master, now)
    }

    /// Until when such a master says that it takes writes.
    package func claimWhileWaking(now: Instant) -> Instant? {
        guard isWaking(now: now), case .waking(let claimsUntil, _) = rest, now < claimsUntil else { return nil }
        return claimsUntil
    }

    // MARK: Coming to rest

    /// Lets a master rest if it has been quiet for long enough. Returns what the watch needs to know then.
    ///
    /// - Parameter isIdle: whether the engine has nothing under way.
    mutating func restIfQuiet(
        isIdle: Bool, _ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]
    ) -> RestWatch.Sleeper? {
        guard let restDelay = options.restDelay, !isWaking(now: now) else { return nil }
        guard isIdle, case .master(let master) = role, let partners = restingPartners(of: master, log, now) else {
            rest = .awake
            return nil
        }
        guard case .quiet(let since, log.last.transactionID) = rest else {
            rest = .quiet(since: now, last: log.last.transactionID)
            return nil
        }
        guard now >= since + restDelay, let register else { return nil }
        // Nobody reads the register at rest, so all must have the same one before.
        let unaware = partners.filter { health.vitals[$0]?.revision != register.revision }
        for partner in unaware { actions.append(.send(.register(register), to: partner)) }
        guard unaware.isEmpty else { return nil }
        invariant(master.commitPoint == log.last.transactionID, "a master rests with entries that are not committed")
        rest = .resting
        let position = RestPosition(log.last)
        for partner in partners { actions.append(.send(.rest(position), to: partner)) }
        let heard = partners.map { ($0, master.peers[$0]?.lastContact ?? now) }
        var sleeper = RestWatch.Sleeper(position: position, isMaster: true, partners: heard)
        sleeper.voters = (master.syncSet, isOptimistic ? 0 : Quorum.write(master.syncSet.count) - 1)
        // A member that is preferred, and not fit now, gets another look.
        let isOutranked = partners.contains { partner in
            master.syncSet.contains(partner) && placement.preference(of: partner) > placement.preference(of: id)
        }
        sleeper.failbackAt =
            master.failbackAt ?? (isOutranked && !keepsOperatorsChoice ? now + options.failbackDelay : nil)
        return sleeper
    }

    /// The slaves that can rest with a master; nil while there is anything left to do.
    private func restingPartners(of master: MasterReplication, _ log: any ReplicatedLog, _ now: Instant) -> [MemberID]?
    {
        let last = log.last.transactionID
        let hasPlans =
            master.handover != nil || master.proposal != nil || master.failbackAt.map { now >= $0 } == true
            || !master.removals.isEmpty
            || !master.modeChanges.isEmpty || !dispensableMembers.isEmpty || hasRoleToAnnounce
        guard !hasPlans, refusalOfOrders(now: now) == nil, log.applied.transactionID == last,
            master.acknowledgedToClients == last
        else { return nil }
        var partners: [MemberID] = []
        for (member, peer) in master.peers.sorted(by: { $0.key < $1.key }) {
            let isHeard = peer.lastContact.map { now < $0 + options.leaseTime / 2 } ?? false
            let isInSyncSet = master.syncSet.contains(member)
            if isHeard {
                let hasItsPlace = isInSyncSet != master.slaveOnly.contains(member)
                guard hasItsPlace, peer.acknowledged == last, peer.applied == last else { return nil }
                partners.append(member)
            } else if isInSyncSet, master.syncSet.count > options.syncSetMinimum {
                return nil
            }
        }
        return partners
    }

    /// Lets a slave follow its master to rest. Returns nil if it cannot.
    mutating func rest(
        at position: RestPosition, toldBy sender: MemberID, _ log: any ReplicatedLog, _ now: Instant
    ) -> RestWatch.Sleeper? {
        guard case .slave(let slave) = role, slave.master == sender, slave.epoch == position.epoch, store == .open,
            hard.isComplete, RestPosition(log.last) == position, log.applied == log.last, !hasRoleToAnnounce
        else { return nil }
        rest = .resting
        return RestWatch.Sleeper(position: position, isMaster: false, partners: [(sender, now)])
    }

    // MARK: Waking

    /// Goes on as if each partner had been heard when it last confirmed the rest.
    mutating func wake(from sleeper: RestWatch.Sleeper, _ now: Instant) {
        invariant(isResting, "member \(id.rawValue) wakes, and has not rested")
        rest = .awake
        // A slow write of before says nothing about the disk now, and no other one may come to show that.
        disk = DiskWatch()
        for (member, confirmedAt) in sleeper.partners { health.heardAt[member] = confirmedAt }
        if case .slave(var slave) = role, let confirmedAt = sleeper.partners.first?.confirmedAt {
            slave.lastHeardAt = confirmedAt
            role = .slave(slave)
            lastHeardMasterAt = confirmedAt
            keepSilence(confirmedAt)
            // This member may have stood still itself. The master gets the time to answer.
            electionAt = max(electionAt, now + options.heartbeatInterval)
        }
        withMaster { core, master in
            for (member, confirmedAt) in sleeper.partners {
                master.peers[member]?.lastContact = confirmedAt
                master.peers[member]?.movedAt = now
            }
            // What is left of the old lease could end before the new one begins, and requests would be refused in between.
            for member in master.peers.keys { master.peers[member]?.leaseFrom = nil }
            master.ownMovedAt = now
            master.nextHeartbeatAt = now
            master.hasHadLease = false
            let leaseTime = core.options.leaseTime
            core.rest = .waking(claimsUntil: sleeper.confirmationByQuorum(now) + leaseTime, holdsUntil: now + leaseTime)
        }
    }
}
