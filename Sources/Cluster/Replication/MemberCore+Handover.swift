internal import Coordination
internal import GraphModel

// A planned switchover, from the old master's side.
extension MemberCore {
    /// From the withdrawal of the lease to the proposal of another master.
    static let withdrawalTime: Milliseconds = 2

    /// The members of the sync set that may be master and that this one has heard within the lease.
    func answering(_ master: MasterReplication, _ now: Instant) -> [MemberID] {
        master.syncSet.filter { other in
            guard other != id, !master.slaveOnly.contains(other), let peer = master.peers[other],
                peer.contact == .unbroken, let at = peer.lastContact
            else {
                return false
            }
            return now.milliseconds(since: at) < options.leaseTime
        }
    }

    func canHandOver(_ master: MasterReplication, to target: MemberID?, _ now: Instant) -> Bool {
        let others = answering(master, now)
        return target.map(others.contains) ?? !others.isEmpty
    }

    mutating func handOver(to target: MemberID?, isChosen: Bool = false, _ now: Instant, _ actions: inout [Action]) {
        withMaster { core, master in
            guard master.handover == nil else { return }
            guard core.canHandOver(master, to: target, now) else {
                let reason =
                    target.map {
                        "member \($0.rawValue) is not in the sync set, or does not answer, and cannot be master"
                    }
                    ?? "no other member can be master"
                return actions.append(.note(reason))
            }
            master.handover = .init(target: target, deadline: now + core.options.handoverTimeout, isChosen: isChosen)
            actions.append(.note("begins a switchover\(target.map { " to member \($0.rawValue)" } ?? "")"))
        }
    }

    /// A member that was started as slave-only is elected only when nobody else has all that is committed. It lets another one
    /// rule once that has caught up.
    mutating func resignAsSlaveOnly(_ now: Instant, _ actions: inout [Action]) {
        guard standsAsSlaveOnly, case .master(let master) = role, master.handover == nil,
            canHandOver(master, to: nil, now)
        else { return }
        handOver(to: nil, now, &actions)
    }

    /// Of the fit ones, if there are any.
    func best(of members: [MemberID], _ master: MasterReplication, _ now: Instant) -> MemberID? {
        let fit = members.filter { isFit($0, master, now) }
        return (fit.isEmpty ? members : fit).max {
            (placement.preference(of: $0), $0) < (placement.preference(of: $1), $1)
        }
    }

    /// Hands over to a fit member with a higher priority. The delay keeps an unstable one from getting the mastership each time
    /// that it returns, and spaces out the attempts.
    mutating func failBack(_ now: Instant, _ actions: inout [Action]) {
        let target: MemberID?? = withMaster { core, master in
            let own = core.placement[core.id]
            guard master.handover == nil, own.isDrained || !core.keepsOperatorsChoice,
                let best = core.best(of: core.answering(master, now), master, now),
                core.placement.preference(of: best) > core.placement.preference(of: core.id),
                own.isDrained || core.isFit(best, master, now)
            else {
                master.preferred = nil
                master.failbackAt = nil
                return nil
            }
            if master.preferred?.member != best { master.preferred = (best, now) }
            let failedCount = core.failedFailbackCount(to: best, since: master.startedAt)
            let delay = own.isDrained ? core.options.leaseTime : core.failbackDelay(after: failedCount)
            let failbackAt = (master.preferred?.since ?? now) + delay
            master.failbackAt = failbackAt
            guard now >= failbackAt, master.followsClosely(best, now: now) else { return nil }
            if !own.isDrained { core.health.failbacks[best] = (now, failedCount) }
            return best
        }
        if case let target?? = target { handOver(to: target, now, &actions) }
    }

    private func failbackDelay(after failedCount: Int) -> Milliseconds {
        let doublingCountMaximum = 6
        return options.failbackDelay.doubled(failedCount, atMost: doublingCountMaximum)
    }

    /// How many failbacks to a member in a row did not last. One has lasted if this member became master again only after
    /// three times its delay.
    private func failedFailbackCount(to member: MemberID, since masteredAt: Instant) -> Int {
        guard choosesFitSuccessors, let last = health.failbacks[member] else { return 0 }
        let hasLasted = masteredAt.milliseconds(since: last.at) >= failbackDelay(after: last.failedCount) * 3
        return hasLasted ? 0 : last.failedCount + 1
    }

    /// Calls a switchover off that cannot succeed any more. Once proposed it may be in force already: then only the register
    /// ends the wait.
    func endVainHandover(_ master: inout MasterReplication, _ now: Instant, _ actions: inout [Action]) {
        guard let handover = master.handover, !handover.isProposed else { return }
        if now >= handover.deadline {
            master.handover = nil
            actions.append(.note("the switchover took too long and is called off"))
        } else if !canHandOver(master, to: handover.target, now) {
            master.handover = nil
            actions.append(.note("the switchover is called off: nobody is left who could be master"))
        }
    }

    /// Once everything ordered is committed and the target has it all, the register names the new master. This one
    /// orders nothing any more, so nothing can come in between.
    mutating func continueHandover(_ log: any ReplicatedLog, _ now: Instant, _ actions: inout [Action]) {
        guard let register, register.epoch == masterEpoch else { return }
        withMaster { core, master in
            guard var handover = master.handover, !handover.isProposed, master.proposal == nil else { return }
            let last = log.last
            let awaitsOwnDisk = handover.awaitsOwnDiskUntil.map { now < $0 } ?? true
            if awaitsOwnDisk, log.durable < last || core.backlog.appliedThrough != nil { return }
            guard core.mayNameSuccessor(master, log), !core.backlog.isSequencing else { return }
            let ready = core.answering(master, now).filter { core.hasEverything($0, master, last) }
            guard let next = handover.target.map({ ready.contains($0) ? $0 : nil }) ?? core.best(of: ready, master, now)
            else {
                return
            }
            guard let withdrawnAt = handover.withdrawnAt, now.milliseconds(since: withdrawnAt) >= Self.withdrawalTime
            else {
                master.handover?.withdrawnAt = handover.withdrawnAt ?? now
                return
            }
            handover.isProposed = true
            master.handover = handover
            var named = register
            let start = core.startPosition(of: next, master, log)
            named.begin(max(master.epoch, core.hard.promised).next, master: next, at: start)
            if core.leavesPair(master) { named.syncSet = [next] }
            if handover.isChosen, core.placement.isOutranked(next, among: register.members) {
                named.modes.chosenMaster = next
            }
            actions.append(.note("hands over to member \(next.rawValue) at \(last)"))
            actions.append(.compareAndSet(expected: register.revision, named))
        }
    }
}
