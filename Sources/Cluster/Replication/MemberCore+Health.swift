internal import Coordination
package import GraphModel

// Whether a write that is sent to this member now can commit: what all checks, metrics and status pages go by.
//
// A role does not tell. A master has its lease as long as heartbeats are answered, which needs no disk. So the master also
// watches whether its commits make progress, and tells its slaves what it finds.
extension MemberCore {
    /// A master whose work has waited for so long without a commit takes no writes, in effect.
    package static let stallTime: Milliseconds = 3000

    package func obstacle(now: Instant) -> WriteObstacle? {
        if case .master(let master) = role { return obstacle(of: master, now) }
        guard store == .open else { return .noStore }
        guard case .slave(let slave) = role, knownMaster(now: now) != nil else {
            return lacksVoters ? .noVoters : .noMaster
        }
        if isUnheard(now: now) { return .unheard }
        if isFarBehind(now: now) { return .farBehind }
        // Where the master waits for its slaves, this one is not alone with its disk.
        if slave.report?.obstacle != .slowSlaves, let own = obstacleOfOwnDisk(now: now) { return own }
        if let report = slave.report { return report.obstacle ?? (modes.isReadOnly ? .readOnly : nil) }
        // A master of an earlier release sends no report.
        if now < slave.followsSince + options.leaseTime / 2 { return .masterChanges }
        return modes.isReadOnly ? .readOnly : nil
    }

    private func obstacle(of master: MasterReplication, _ now: Instant) -> WriteObstacle? {
        let isNew = now < master.startedAt + options.leaseTime
        if lacksCatalog(now) { return .noQuorum }
        if claimWhileWaking(now: now) != nil { return modes.isReadOnly ? .readOnly : nil }
        if !mayOrder(master, now) { return isNew ? .masterChanges : .noQuorum }
        if master.lacksZones(now: now, leaseTime: options.leaseTime) { return isNew ? .masterChanges : .noSecondZone }
        if disk.conditions.isStuck { return .checkpointsFail }
        if reportsStalls, let stall = master.stall, now >= stall.since + Self.stallTime { return stall.cause }
        guard master.hasCommitted else { return .masterChanges }
        if disk.conditions.isFull || slavesLackSpace { return .disksFull }
        return modes.isReadOnly ? .readOnly : nil
    }

    /// Whether what this member shows to readers is older than `ha.lag_limit`. Who hears no master cannot know better.
    package func isFarBehind(now: Instant) -> Bool {
        if isMaster { return false }
        let heardAt = lastHeardMasterAt ?? startedAt
        return now.milliseconds(since: min(heardAt, behindSince ?? now)) > options.lagLimit + options.pullInterval
    }

    /// The other members that have not been heard for two leases.
    package func silentMembers(now: Instant) -> Set<MemberID> {
        let others = (register?.members ?? []).map(\.id).filter { $0 != id }
        return Set(others.filter { now >= (health.heardAt[$0] ?? startedAt) + options.leaseTime * 2 })
    }

    // MARK: The master's part

    mutating func watchProgress(_ log: any ReplicatedLog, _ now: Instant) {
        withMaster { core, master in
            guard let cause = core.causeOfWaiting(master, log) else { return master.stall = nil }
            master.stall = (master.stall?.since ?? now, cause)
        }
    }

    /// What the next commit waits for; nil when there is no work.
    private func causeOfWaiting(_ master: MasterReplication, _ log: any ReplicatedLog) -> WriteObstacle? {
        let told = master.acknowledgedToClients
        invariant(told <= log.last.transactionID, "clients were told of \(told), and the log ends at \(log.last)")
        if told < log.last.transactionID {
            if log.durable.transactionID <= told { return .slowMasterDisk }
            return master.commitPoint <= told && backlog.shippingTargets.isEmpty ? .slowSlaves : .largeTransaction
        }
        if backlog.isSequencing { return .largeTransaction }
        return master.handover == nil ? nil : .longSwitchover
    }

    // MARK: A slave's part

    mutating func accept(_ vitals: Vitals, from sender: MemberID, _ now: Instant) {
        health.vitals[sender] = vitals
        guard case .slave(var slave) = role, slave.master == sender else { return }
        slave.report = vitals
        slave.unheardSince = vitals.heard.contains(id) ? nil : slave.unheardSince ?? now
        role = .slave(slave)
    }

    /// nil unless this is a slave whose master tells.
    var mastersDiskWait: Milliseconds? {
        guard case .slave(let slave) = role else { return nil }
        return slave.report?.diskWait
    }

    /// Notes when the cluster commits without this member because of its disk, or when that hangs and the master's does not.
    mutating func watchOwnDisk(_ log: any ReplicatedLog, _ now: Instant) {
        guard let mastersDiskWait else { return }
        let tolerated = toleratedWaitOfSlave(beside: mastersDiskWait)
        let isLeftBehind = commitPoint > log.durable.transactionID && disk.presentWait(now: now) > tolerated
        if isLeftBehind || disk.conditions.hangs && disk.conditions.hangTime > tolerated { countAsSlow(now) }
    }

    mutating func countAsSlow(_ now: Instant) { disk.lagsUntil = now + options.leaseTime * 2 }

    /// Why another member would serve a client better than this slave. Where the master has the same trouble, none would.
    package func obstacleOfOwnDisk(now: Instant) -> WriteObstacle? {
        guard yieldsLocks, case .slave(let slave) = role else { return nil }
        let isShared = slave.report?.obstacle == .disksFull || slave.report?.obstacle == .checkpointsFail
        if !isShared, disk.conditions.isFull || disk.conditions.isStuck { return disk.conditions.defect }
        return disk.lags(now: now) ? .ownDiskSlow : nil
    }

    /// Whether nobody should wait any longer for something to become readable here.
    func isHeldUpByOwnDisk(now: Instant) -> Bool {
        guard obstacleOfOwnDisk(now: now) != nil else { return false }
        // The log of a member that is stuck stalls on purpose, which no sample shows.
        let lagsLong = disk.conditions.isStuck && behindSince.map { now >= $0 + options.leaseTime * 2 } ?? false
        return disk.presentWait(now: now) >= options.leaseTime * 2 || lagsLong
    }

    /// One report does not count: this member may have stood still for a moment.
    func isUnheard(now: Instant) -> Bool {
        guard case .slave(let slave) = role, let since = slave.unheardSince else { return false }
        return now >= since + options.leaseTime
    }
}
