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
        if reportsStalls, let stall = master.stall, now >= stall.since + Self.stallTime { return stall.cause }
        guard master.hasCommitted else { return .masterChanges }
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

    /// One report does not count: this member may have stood still for a moment.
    func isUnheard(now: Instant) -> Bool {
        guard case .slave(let slave) = role, let since = slave.unheardSince else { return false }
        return now >= since + options.leaseTime
    }
}
