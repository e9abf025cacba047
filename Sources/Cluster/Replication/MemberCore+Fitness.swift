internal import Coordination
package import GraphModel

// A master that is alive, but in the way: it hands over, or lets the others elect.
extension MemberCore {
    /// How long this member's log has lately waited for its disk.
    package func diskWait(now: Instant) -> Milliseconds { disk.recentWait(now: now) }

    func vitals(now: Instant) -> Vitals {
        var heard = Set(health.heardAt.keys.filter { hears($0, now) })
        if case .master(let master) = role {
            for (member, peer) in master.peers where isRecent(peer.lastContact, now) { heard.insert(member) }
        }
        return Vitals(
            diskWait: disk.wait(now: now), heard: heard.sorted(), roundTrip: roundTripToQuorum(now),
            obstacle: isMaster ? obstacle(now: now) : disk.conditions.defect, revision: register?.revision ?? 0)
    }

    private func hears(_ member: MemberID, _ now: Instant) -> Bool { isRecent(health.heardAt[member], now) }

    private func isRecent(_ moment: Instant?, _ now: Instant) -> Bool {
        moment.map { now.milliseconds(since: $0) < options.leaseTime / 2 } ?? false
    }

    // MARK: Successors

    /// Whether a member would do as well as master as this one: it reaches a quorum, its disk and its links are not
    /// much slower, and it has room.
    func isFit(_ member: MemberID, _ master: MasterReplication, _ now: Instant) -> Bool {
        guard choosesFitSuccessors, let own = health.vitals[member] else { return true }
        let linkedCount = answering(master, now).count { other in
            guard other != member, let theirs = health.vitals[other] else { return true }
            return own.heard.contains(other) && theirs.heard.contains(member)
        }
        let reachesQuorum = linkedCount + 1 >= Quorum.write(master.syncSet.count)
        // Half of what makes a master leave, so that no member is good enough to get the mastership and too slow to keep it.
        let hasQuickDisk = own.diskWait <= toleratedWait(beside: disk.wait(now: now)) / 2
        let hasQuickLinks = own.roundTrip ?? 0 <= toleratedWait(beside: roundTripToQuorum(now) ?? 0) / 2
        return reachesQuorum && hasQuickDisk && hasQuickLinks && (!hasDefect(member) || disk.conditions.defect != nil)
    }

    private func hasDefect(_ slave: MemberID) -> Bool {
        let told = health.vitals[slave]?.obstacle
        return told == .ownDiskFull || told == .ownCheckpointsFail
    }

    /// How many other members it takes to commit without this master.
    private func neededCount(without master: MasterReplication) -> Int {
        maySplitPair(master) ? 1 : Quorum.write(master.syncSet.count)
    }

    // MARK: A slow disk

    /// Commits wait for the master's disk and links whatever the others do. They may be so much slower than another member's.
    private func toleratedWait(beside wait: Milliseconds) -> Milliseconds {
        let factor: UInt64 = 4
        return wait * factor + options.leaseTime / 2
    }

    /// A slave gets more time than a master, which every commit waits for.
    func toleratedWaitOfSlave(beside wait: Milliseconds) -> Milliseconds {
        toleratedWait(beside: wait) + options.leaseTime / 2
    }

    /// Hands over once a quorum of other members has been waiting for this one's disk for three leases in all, or at once
    /// when that hangs. The count begins anew only when the mean wait is tolerable again, so bursts add up. Where all disks
    /// are slow, none is beyond the tolerance. Called once per heartbeat.
    mutating func leaveIfSlow(_ now: Instant, _ actions: inout [Action]) {
        withMaster { core, master in
            let others = core.answering(master, now)
            let quorum = core.neededCount(without: master)
            let waits = others.compactMap { core.health.vitals[$0]?.diskWait }.sorted()
            let ownWait = core.disk.wait(now: now)
            guard core.leavesWhenSlow, master.handover?.awaitsOwnDiskUntil == nil, waits.count >= quorum,
                ownWait > core.toleratedWait(beside: waits[quorum - 1])
            else { return master.behindFor = 0 }
            let aheadCount = others.count { master.acknowledged($0) > master.ownDurable }
            let tolerated = core.toleratedWait(beside: waits[quorum - 1])
            if aheadCount >= quorum, core.disk.latestWait(now: now) > tolerated {
                master.behindFor = master.behindFor + core.beatInterval(now)
            }
            let hangs = core.disk.conditions.hangs && core.disk.conditions.hangTime > tolerated
            guard master.behindFor >= core.options.leaseTime * 3 || hangs else { return }
            // A switchover that has begun for another reason is waiting for this disk too.
            var handover = master.handover ?? .init(target: nil, deadline: now)
            handover.deadline = now + core.options.handoverTimeout
            handover.awaitsOwnDiskUntil = now + core.options.leaseTime / 2
            master.handover = handover
            actions.append(
                .note(
                    .warning,
                    "begins a switchover: its disk takes \(ownWait) for a write, a quorum of the others \(waits[quorum - 1])"
                ))
        }
    }

    /// Notes which slaves keep entries waiting for their disks, and for how long commits have waited with them.
    mutating func watchSlavesDisks(_ now: Instant) {
        withMaster { core, master in
            let tolerated = core.toleratedWaitOfSlave(beside: core.disk.wait(now: now))
            for (id, peer) in master.peers {
                // The entries may also be waiting for a slow link.
                let blamesDisk = core.health.vitals[id].map { $0.diskWait > tolerated } ?? false || core.hasDefect(id)
                guard blamesDisk, let oldest = peer.oldestInFlight, now.milliseconds(since: oldest.sentAt) > tolerated
                else {
                    if let slowness = peer.slowness, now >= slowness.until { master.peers[id]?.slowness = nil }
                    continue
                }
                let holdsUpCommits = core.maySplitPair(master) && master.commitPoint < master.ownDurable
                let heldUpFor = (peer.slowness?.heldUpFor ?? 0) + (holdsUpCommits ? core.beatInterval(now) : 0)
                master.peers[id]?.slowness = (now + core.options.leaseTime * 2, heldUpFor)
            }
        }
    }

    // MARK: No room

    /// Hands over when its disk is full or its checkpoints fail, unless too many others are no better off.
    mutating func leaveIfFull(_ now: Instant, _ actions: inout [Action]) {
        guard leavesWhenFull, let defect = disk.conditions.defect else { return }
        withMaster { core, master in
            let sound = core.answering(master, now).filter { core.health.vitals[$0] != nil && !core.hasDefect($0) }
            guard master.handover == nil, sound.count >= core.neededCount(without: master),
                let next = core.best(of: sound, master, now), core.isFit(next, master, now)
            else { return }
            var handover = MasterReplication.Handover(target: next, deadline: now + core.options.handoverTimeout)
            // Its log may be waiting for room.
            handover.awaitsOwnDiskUntil = now + core.options.leaseTime / 2
            master.handover = handover
            let reason = defect == .ownDiskFull ? "its disk is full" : "its checkpoints fail"
            actions.append(.note(.warning, "begins a switchover to member \(next.rawValue): \(reason)"))
        }
    }

    /// Whether too few slaves have room for a quorum. They would fill their reserves, and then stand still.
    var slavesLackSpace: Bool {
        guard case .master(let master) = role, master.syncSet.count > 2 else { return false }
        let fullCount = master.syncSet.count { $0 != id && health.vitals[$0]?.obstacle == .ownDiskFull }
        return master.syncSet.count - fullCount < Quorum.write(master.syncSet.count)
    }

    // MARK: Slow links

    /// What the network would add to each commit of this member as master; nil while too few answer its pings.
    private func roundTripToQuorum(_ now: Instant) -> Milliseconds? {
        let syncSet = register?.syncSet ?? []
        let times = syncSet.compactMap { member -> Milliseconds? in
            if member == id { return 0 }
            return health.roundTrips[member].flatMap { now < $0.at + options.leaseTime * 2 ? $0.time : nil }
        }
        return times.sorted().dropFirst(Quorum.write(syncSet.count) - 1).first
    }

    /// Hands over once another member has been much nearer to a quorum for three leases. The others would never elect: late
    /// heartbeats keep them silent, even when their answers come too late for a lease. Called once per heartbeat.
    mutating func leaveIfFar(_ now: Instant, _ actions: inout [Action]) {
        withMaster { core, master in
            guard let own = core.roundTripToQuorum(now), let nearer = core.member(nearerThan: own, master, now) else {
                return master.farSince = nil
            }
            let since = master.farSince ?? now
            master.farSince = since
            guard master.handover == nil, now >= since + core.options.leaseTime * 3 else { return }
            master.farSince = nil
            master.handover = .init(target: nearer, deadline: now + core.options.handoverTimeout + own * 2)
            let line = "begins a switchover to member \(nearer.rawValue): its links take \(own) to a quorum and back"
            actions.append(.note(.warning, line))
        }
    }

    private func member(nearerThan own: Milliseconds, _ master: MasterReplication, _ now: Instant) -> MemberID? {
        guard leavesWhenFar, own > toleratedWait(beside: 0) else { return nil }
        // Pings wait behind entries, unless these travel in chunks. A link that the log fills would be as full at any other master.
        let isSendingMuch = master.syncSet.contains { member in
            guard case .streaming(let stream)? = master.peers[member]?.progress else { return false }
            return stream.inFlightByteCount > Self.shipByteCountMaximum / 8
        }
        if isSendingMuch { return nil }
        let nearer = answering(master, now).filter { member in
            guard let theirs = health.vitals[member]?.roundTrip else { return false }
            return own > toleratedWait(beside: theirs) && !placement[member].isDrained && isFit(member, master, now)
        }
        return best(of: nearer, master, now)
    }

    // MARK: No quorum

    /// So long a member counts as following this master after its last answer. The others must have elected another one
    /// before this one drops them from the sync set, so it is well below `syncTimeout`.
    private var followingTime: Milliseconds { options.leaseTime * 2 }

    /// Long enough for two other members to fail in the same way, and for the last of them to fall silent.
    private var standingBackTime: Milliseconds { options.leaseTime * 8 }

    /// Whether this is a master that no quorum answers, or has lately been one. It takes no part in elections: it might have
    /// the longest log, and would win again. Where its vote is needed, it is part of a quorum, which will answer it.
    func abstains(_ now: Instant) -> Bool {
        if case .master(let master) = role { return isWithoutQuorum(master, now) }
        guard let until = patience.standsBackUntil, now < until, takeOverUntil == nil else { return false }
        return roundTripToQuorum(now) == nil
    }

    /// With an even number of voters an election needs fewer answers than a commit. So two members that reach no write
    /// quorum could depose each other in turns, each before it falls silent.
    mutating func standBack(after master: MasterReplication, _ now: Instant) {
        guard standsBackAfterFailing, !master.hasCommitted, !isOptimistic else { return }
        patience.standsBackUntil = now + standingBackTime
    }

    private func isWithoutQuorum(_ master: MasterReplication, _ now: Instant) -> Bool {
        guard fallsSilentWithoutQuorum, !isOptimistic, now >= master.startedAt + followingTime else { return false }
        let followerCount = master.syncSet.count { member in
            master.peers[member]?.lastContact.map { now < $0 + followingTime } ?? false
        }
        return followerCount + 1 < Quorum.write(master.syncSet.count)
    }

    /// Who gets the heartbeat that is due.
    ///
    /// Each heartbeat keeps its receiver from electing for a lease. So a master that no quorum answers, but that others still
    /// hear, would stop the cluster for good. It does not step down, because the coordinators may be away and a later election
    /// impossible. It leaves gaps of more than a lease instead, and ends them for whoever turns up again.
    func heartbeatReceivers(_ master: inout MasterReplication, _ now: Instant) -> [MemberID] {
        let all = master.peers.keys.sorted()
        let probeInterval = options.leaseTime * 5
        guard isWithoutQuorum(master, now), now < master.calledAllAt + probeInterval else {
            master.calledAllAt = now
            return all
        }
        let gap = options.leaseTime * 3 / 2
        return all.filter { member in
            let hasJustAnswered = master.peers[member]?.lastContact.map { now < $0 + gap } ?? false
            return hears(member, now) && !hasJustAnswered
        }
    }
}
