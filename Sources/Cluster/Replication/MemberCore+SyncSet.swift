internal import Coordination
internal import GraphModel

// A master changes who has to acknowledge its commits, and what else the register says.
extension MemberCore {
    /// Drops, makes or sends the proposal of another sync set, one step at a time.
    mutating func changeSyncSet(_ now: Instant, _ actions: inout [Action]) {
        guard let register, register.epoch == masterEpoch else { return }
        withMaster { core, master in
            master.noteCommitPoint(now: now)
            core.dropVainProposal(&master, register, now)
            if master.proposal == nil, master.handover == nil {
                let electable = register.members.filter { !$0.isSlaveOnly }.map(\.id)
                let wanted = master.wantedSyncSet(electable: electable, now: now, core.options)
                if let wanted, wanted.set.count > master.syncSet.count || core.mayNarrowSyncSet {
                    master.proposal = .init(
                        syncSet: wanted.set, expectedRevision: register.revision, since: now, isSent: false,
                        reason: wanted.reason)
                } else {
                    core.adjustRegister(&master, register, now)
                }
            }
            if let proposal = master.proposal, !proposal.isSent, master.isSafe(proposal.syncSet) {
                master.awaitRegister()
                core.send(proposal, register, &actions)
            }
        }
    }

    /// As long as the register has not been asked, nobody else knows of a proposal, and it can be dropped.
    private func dropVainProposal(_ master: inout MasterReplication, _ register: ClusterRegister, _ now: Instant) {
        guard let proposal = master.proposal, !proposal.isSent else { return }
        let added = proposal.syncSet.filter { !master.syncSet.contains($0) }
        let lasts = now.milliseconds(since: proposal.since) < options.leaseTime
        if register.revision == proposal.expectedRevision, master.handover == nil, lasts,
            added.allSatisfy({ master.followsClosely($0, now: now) })
        {
            return
        }
        master.proposal = nil
        master.advanceCommitPoint()
    }

    private func send(
        _ proposal: MasterReplication.Proposal, _ register: ClusterRegister, _ actions: inout [Action]
    ) {
        var next = register
        next.syncSet = proposal.syncSet
        if next.syncSet != register.syncSet {
            let reason = proposal.reason.map { ": \($0)" } ?? ""
            actions.append(
                .note(
                    proposal.reason?.isTrouble ?? false ? .warning : .info,
                    "proposes sync set \(proposal.syncSet.map(\.rawValue))\(reason)"))
        }
        switch proposal.adjustment {
        case .none: break
        case .remove(let member):
            next.remove(member)
            actions.append(.note("takes member \(member.rawValue) out of the cluster"))
        case .clusterVersion(let version):
            next.clusterVersion = version
            actions.append(
                .note("every member speaks version \(version) of the protocol: the cluster does from now on"))
        case .commitMode(let mode):
            next.commitMode = mode
            actions.append(.note("commits are \(mode) from now on"))
        case .modes(let modes): next.modes = modes
        }
        actions.append(.compareAndSet(expected: register.revision, next))
    }

    /// What else the register should say; one change at a time.
    private func adjustRegister(_ master: inout MasterReplication, _ register: ClusterRegister, _ now: Instant) {
        func propose(
            _ syncSet: [MemberID], _ adjustment: MasterReplication.Adjustment, _ reason: MasterReplication.Reason? = nil
        ) {
            master.proposal = .init(
                syncSet: syncSet, expectedRevision: register.revision, since: now, isSent: false,
                adjustment: adjustment,
                reason: reason)
        }
        if !master.modeChanges.isEmpty, let modes = wantedModes(master, register) {
            return propose(master.syncSet, .modes(modes))
        }
        master.modeChanges = []
        master.removals.formIntersection(register.members.map(\.id))
        if let member = master.removals.min() {
            let remaining = master.syncSet.filter { $0 != member }
            // Until the others have everything that it may have acknowledged it stays.
            if master.isSafe(remaining) {
                propose(remaining, .remove(member), .init(members: [member], cause: .removed))
            }
        } else if register.clusterVersion < possibleVersion(register, upTo: master.wantedVersion) {
            propose(master.syncSet, .clusterVersion(possibleVersion(register, upTo: master.wantedVersion)))
        } else if register.clusterVersion >= 2 && register.commitMode != options.commitMode {
            propose(master.syncSet, .commitMode(options.commitMode))
        }
    }

    /// Takes a member out for good: its acknowledgements and its vote count no more.
    mutating func removeMember(_ member: MemberID, _ actions: inout [Action]) {
        guard member != id, register?.member(member) != nil else { return }
        withMaster { _, master in master.removals.insert(member) }
    }
}
