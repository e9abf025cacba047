internal import Coordination
internal import FileSystem
internal import GraphModel
internal import Replication
internal import Storage

// What a member says of itself, from the last snapshot of its thread.
extension ClusterMember {
    public var status: DatabaseStatus {
        let member = current
        let store = openStore.withLock { $0 }
        let now = Instant.now
        let hasLease = member.claimEnd.map { now < $0 } ?? false
        var status = DatabaseStatus(mode: .ha, role: member.role(now: now))
        status.roleSince = member.roleSince
        status.lastUpdate = member.isMaster ? nil : member.lastUpdate
        status.fetched = .init(
            logByteCount: member.receivedLogByteCount, storeCopyByteCount: meter.storeCopyByteCount)
        status.protocolVersion = member.agreedVersion ?? configuration.replication.member.protocolVersion
        status.clusterVersion = member.clusterVersion
        status.graphComparison = member.graphComparison
        // A store that is known to be damaged answers every query with an error.
        let isSound = store?.failure == nil && store?.foundDamage == nil
        status.isWritableMaster = hasLease && isSound
        let isReadable = (try? readableStore()).map { $0.foundDamage == nil } ?? false
        status.isReadable = isReadable && !member.isCopying && member.hasJoined
        status.serverID = configuration.replication.member.id
        status.clusterName = configuration.replication.clusterName
        status.storeID = store?.storeID ?? member.storeID
        status.epoch = member.epoch
        status.masterID = member.isMaster ? configuration.replication.member.id : member.master
        if let store {
            status.last = store.last
            status.applied = store.applied
            let applied = store.applied.transactionID.rawValue
            status.lagTransactions = member.commitPoint.rawValue > applied ? member.commitPoint.rawValue - applied : 0
        }
        // A member that hears no master does not know what it misses: its lag grows with the silence.
        if !member.isMaster {
            let silence = (member.heardMasterAt ?? member.startedAt).map { now.milliseconds(since: $0) } ?? 0
            let quiet = silence > configuration.replication.leaseTime ? silence : 0
            status.lag = max(quiet, member.behindSince.map { now.milliseconds(since: $0) } ?? 0)
        }
        status.syncSet = member.syncSet
        status.isDrained = member.placement[id].isDrained
        status.members = member.members.map { other in
            let peer = member.peers[other.id]
            var entry = DatabaseStatus.Member(
                id: other.id, address: other.address, httpAddress: other.httpAddress,
                backupAddress: other.backupAddress,
                isSlaveOnly: other.isSlaveOnly, isInSyncSet: member.syncSet.contains(other.id),
                role: other.id == status.masterID ? .master : .slave,
                unreachableSince: silence(of: other.id, member, now).map {
                    wallClockMilliseconds() - Int64($0.rawValue)
                },
                acknowledged: peer?.acknowledged,
                silence: peer?.lastContact.map { now.milliseconds(since: $0) },
                protocolVersion: other.protocolVersion)
            let isHeard = entry.silence.map { $0 <= configuration.replication.leaseTime } ?? false
            entry.isRoleKnown = isHeard || other.id == status.masterID || other.id == id
            if other.id == id { entry.role = status.servingRole }
            let profile = member.placement[other.id]
            (entry.zone, entry.priority, entry.isDrained) = (profile.zone, Int(profile.priority), profile.isDrained)
            entry.isDrainHeld = member.modes.heldDrains.contains(other.id)
            entry.isChosen = member.modes.chosenMaster == other.id
            entry.isFarBehind = other.id == id && member.isFarBehind
            return entry
        }
        addHealth(of: member, store, now, to: &status)
        return status
    }

    private func addHealth(of member: MemberSnapshot, _ store: Store?, _ now: Instant, to status: inout DatabaseStatus)
    {
        let leaseTime = configuration.replication.leaseTime
        var obstacle = member.obstacle
        // The lease may have run out since the snapshot.
        if member.isMaster, status.role != .master, obstacle ?? .readOnly == .readOnly { obstacle = .masterChanges }
        let finding = findings.latest
        status.isStalled = waits.isStalled
        status.isFenced = finding.isFenced
        let isStalled = status.isStalled || member.startedAt != nil && now >= member.takenAt + leaseTime * 2
        let storeFailure = store?.failure ?? store?.foundDamage
        status.obstacle =
            if storeFailure != nil { .storeFailed } else if isStalled { .memberStalled } else {
                obstacle.map { DatabaseStatus.Obstacle($0, isMaster: member.isMaster) }
            }
        status.isCutOff = isStalled || obstacle?.isLossOfTouch ?? false
        status.isFarBehind = member.isFarBehind || isStalled
        status.isReadOnly = member.modes.isReadOnly
        status.diskWait = member.diskWait
        if obstacle ?? .readOnly == .readOnly {
            status.warning = member.placement.risk(
                syncSet: member.syncSet, coordinators: configuration.coordinators, silent: member.silentMembers)
        }

        // The gravest problem counts. A change of master is none while it is as quick as usual.
        let hasLasted = member.obstructedSince.map { now >= $0 + leaseTime } ?? false
        let isGrave =
            switch obstacle {
            case nil, .readOnly?: isStalled
            case .masterChanges?: isStalled || hasLasted
            case .noMaster?: hasLasted || status.lag > leaseTime
            default: true
            }
        if storeFailure == nil, !member.awaitedFounders.isEmpty {
            let wait = FoundingWait(for: member.awaitedFounders)
            status.obstacle = DatabaseStatus.Obstacle(wait)
            status.problem = wait.description
        } else if store == nil {
            let failure = member.copyFailure.map { "the copy of a store fails, and is tried again: \($0)" }
            status.problem = failure ?? (member.isCopying ? "copying a store" : "no store yet")
        } else {
            let grave = storeFailure?.message ?? (isGrave ? status.obstacle?.description : nil)
            status.problem = grave.map { detailed($0, store) } ?? troubleOfDisks(store) ?? lesserProblem(of: member)
        }
    }

    /// Adds what this member knows of its disks to the description of an obstacle.
    private func detailed(_ description: String, _ store: Store?) -> String {
        guard let detail = troubleOfDisks(store) ?? checkpointer.problem else { return description }
        return "\(description); \(detail)"
    }

    private func troubleOfDisks(_ store: Store?) -> String? { store?.space.problem ?? findings.latest.cause }

    /// What stops no write, or does so on purpose.
    private func lesserProblem(of member: MemberSnapshot) -> String? {
        if member.isMaster, let comparison = member.graphComparison, !comparison.differing.isEmpty {
            return comparison.summary
        }
        if let problem = checkpointer.problem { return problem }
        if member.diskWait >= MemberSnapshot.slowDiskWait {
            return "this member's disk is slow: its log has waited \(member.diskWait) for the last write"
        }
        if let hang = findings.latest.logProblem { return "lines of its log are held back, and then dropped: \(hang)" }
        return member.modes.isReadOnly ? DatabaseStatus.Obstacle(.readOnly, isMaster: false).description : nil
    }

    /// How long another member has not been heard, when that is longer than a lease: by the master, or of the master.
    private func silence(of other: MemberID, _ member: MemberSnapshot, _ now: Instant) -> Milliseconds? {
        let heardAt =
            member.isMaster ? member.peers[other]?.silentSince : other == member.followed ? member.heardMasterAt : nil
        guard let heardAt else { return nil }
        let silence = now.milliseconds(since: heardAt)
        return silence > configuration.replication.leaseTime ? silence : nil
    }
}
