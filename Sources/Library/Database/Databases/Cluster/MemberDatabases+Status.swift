internal import FileSystem
package import GraphModel
internal import Reconciliation
internal import Replication
internal import Storage

// What the status of one database says of the whole member, and the other way round.
extension MemberDatabases {
    package func complete(_ status: inout DatabaseStatus, of id: DatabaseID) {
        guard id != .default else { return report.complete(&status) }
        let cluster = defaultDatabase.pipeline.status
        status.coordinators = cluster.coordinators
        status.isDrained = cluster.isDrained
        if group.shared.isReadOnly {
            status.isReadOnly = true
            status.obstacle = status.obstacle ?? DatabaseStatus.Obstacle(.readOnly, isMaster: status.role == .master)
        }
        let presences = group.presences
        for (index, member) in status.members.enumerated() {
            guard let known = cluster.members.first(where: { $0.id == member.id }) else { continue }
            status.members[index].complete(from: known)
            if member.id == status.serverID {
                if !status.isReadable { status.members[index].boltAddress = "" }
            } else {
                status.members[index].complete(from: presences[member.id], of: id)
            }
        }
    }

    package var masterless: [String] {
        let isSystemAmong = isOpen(.system) && !hearsMaster(of: .system)
        return group.masterless(in: registry.catalog).map(\.name) + (isSystemAmong ? [DatabaseName.system] : [])
    }

    /// Names the databases that do not work here, or do not count on this member. It is not safe to stop another one then.
    func problems(with catalog: Catalog) -> [String] {
        let troubles = catalog.entries.filter { $0.isRunning && $0.state == .online }.compactMap { entry -> String? in
            if isElsewhere(entry) { return nil }
            guard let member = group.member(of: entry.id) else { return "\(entry.name) is not open here" }
            if otherHolders(of: entry) != nil { return "\(entry.name) is still moving to other members" }
            return member.trouble.map { "\(entry.name) \($0)" }
        }
        let ofSystem = group.member(of: .system)?.trouble.map { ["\(DatabaseName.system) \($0)"] } ?? []
        return ofSystem + troubles
    }

    /// Names the databases that this member cannot copy, because they are stopped, and those that lack members.
    func addWarnings(about state: SiteState, to report: inout DatabaseReport) {
        let entries = state.catalog.entries
        let missing = entries.filter { $0.state == .stopped && !isElsewhere($0) && !directories.holdsStore($0.id) }
        report.warn("this member has no copy of these stopped databases", missing.map(\.name))
        let short = entries.filter { $0.holdsName && $0.allocation?.isComplete == false }
        report.warn("there are too few members for the topology of", short.map(\.name))
    }
}

extension ClusterMember {
    /// What is wrong with its database here, to follow its name; nil if nothing is.
    fileprivate var trouble: String? {
        let (isResting, isInSyncSet) = snapshot.withLock { ($0.isResting, $0.syncSet.contains(id)) }
        // One that rests wakes within three leases when anything is wrong.
        if isResting { return nil }
        let snapshot = current
        if !snapshot.hasStore { return "has no store here yet" }
        if snapshot.obstacle != nil { return "takes no writes here" }
        let isSecondary = assignment.withLock { $0?.allocation.secondaries.contains(id) ?? false }
        return isInSyncSet || isSecondary || configuration.replication.member.isSlaveOnly
            ? nil : "has not caught up here"
    }
}

extension DatabaseStatus.Member {
    /// - Parameter known: the same member, as the default database sees it.
    fileprivate mutating func complete(from known: DatabaseStatus.Member) {
        boltAddress = known.boltAddress
        version = known.version
        isDrained = known.isDrained
        isDrainHeld = known.isDrainHeld
        if !isRoleKnown { unreachableSince = known.unreachableSince }
    }

    /// - Parameter presence: nil if the member is not heard.
    fileprivate mutating func complete(from presence: Presence?, of database: DatabaseID) {
        let report = presence?.reports[database]
        if presence != nil { isRoleKnown = true }
        isFarBehind = report?.isFarBehind ?? false
        guard report?.isServing != true else { return }
        boltAddress = ""
        if role != .master { role = .pending }
    }
}
