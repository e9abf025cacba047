internal import Coordination
internal import FileSystem
internal import GraphModel
internal import Replication
internal import Storage

/// The commits that the keeper of a cluster makes by itself. Each falls to a master, so mostly one member tries it. Each checks
/// the state that it finds, so two that try do no harm, and the next master goes on after a crash.
///
/// | the master of | commits | when |
/// | --- | --- | --- |
/// | `system` | its first transaction | it is replicated |
/// | the default database | that it has handed over | the members that are heard offer `system` |
/// | a new database | `online` | it is replicated |
/// | `system` | other holders | one has left the cluster, or a member has come that an allocation lacks |
/// | `system` | other holders of a new database | too few of its primaries are heard to create it |
/// | `system` | `destroyed` | the time of a dropped database is over |
/// | `system` | that the catalog forgets one | the coordinators have retired its register |
struct CatalogSteward {
    /// So long a member that is heard is waited for.
    private static let patience: Milliseconds = 5000

    let group: MemberGroup
    let founding: SystemFounding
    let system: ClusterMember
    let hosting: DatabaseHosting

    /// The steps of ``SystemFounding``.
    func moveAdministration(isSystemOffered: Bool) throws(GraphError) {
        guard let store = try? group.home.readableStore() else { return }
        let role = Catalog(of: store).role
        let isDefaultMaster = Self.commitsNow(group.home)
        if isSystemOffered {
            let isOfferedByAll = group.expected.allSatisfy { group.presences[$0]?.reports[.system]?.isServing == true }
            if role != .handedOver, isDefaultMaster, isOfferedByAll || hasWaited(system) {
                try founding.handOver(from: store)
            }
        } else if role == .handingOver, isReplicated(system) {
            try SystemFounding.copy(from: store, to: system)
        } else if role == .handedOver, isDefaultMaster, isNowhere(system) {
            try founding.goOnAlone()
        }
    }

    /// Takes the databases of the catalog to their next states.
    func advance(_ catalog: Catalog, _ hosted: [DatabaseID: HostedDatabases.Hosted]) throws(GraphError) {
        guard system.current.obstacle == nil, !group.shared.isReadOnly else { return }
        let isSystemMaster = Self.commitsNow(system)
        let now = hosting.clock()
        if isSystemMaster, catalog.hasAllocations { try repairAllocations(catalog) }
        for entry in catalog.entries {
            switch entry.state {
            case .creating:
                guard let member = hosted[entry.id]?.member, isReplicated(member) else { continue }
                try member.initialize(as: entry)
                try system.change(entry.id, from: .creating, to: .online)
            case .dropped where isSystemMaster && entry.keptUntil <= now:
                try system.change(entry.id, from: .dropped, to: .destroyed) { $0.keptUntil <= now }
            case .destroyed where isSystemMaster:
                if group.retire(entry.id) { try system.forget(entry.id) }
            case .online, .stopped, .dropped, .destroyed: break
            }
        }
    }

    private func repairAllocations(_ catalog: Catalog) throws(GraphError) {
        let repair = AllocationRepair(members: group.allocationTargets, heard: Set(group.expected))
        // Soon after a start the others are not known to be there.
        guard hasWaited(group.home), !repair.changes(to: catalog).isEmpty else { return }
        try system.commitOwnChange { transaction throws(GraphError) in
            let writer = CatalogWriter(transaction)
            for entry in repair.changes(to: writer.catalog) { try writer.set(entry) }
        }
    }

    private static func commitsNow(_ member: ClusterMember) -> Bool {
        let snapshot = member.current
        return snapshot.isMaster && snapshot.obstacle == nil && !member.isReadOnly
    }

    private func hasWaited(_ member: ClusterMember) -> Bool {
        member.current.startedAt.map { .now >= $0 + Self.patience } ?? false
    }

    /// Whether this member is master of a new database, and its first write would be as safe as one of the default database.
    private func isReplicated(_ member: ClusterMember) -> Bool {
        guard Self.commitsNow(member) else { return false }
        let syncSet = member.current.syncSet
        let conditions = group.shared.conditions
        let primaries = member.assignment.withLock { $0?.allocation.primaries }
        let hasAll = (primaries ?? conditions.membership.electable).allSatisfy {
            syncSet.contains($0) || conditions.absent.contains($0)
        }
        let hasMajority = syncSet.count >= Quorum.write((primaries ?? group.home.current.syncSet).count)
        return hasMajority && (hasAll || hasWaited(member))
    }

    /// Whether all members have told the coordinators that they have no store of a database, and it was never founded.
    private func isNowhere(_ member: ClusterMember) -> Bool {
        let snapshot = member.current
        let empty = snapshot.members.filter { $0.storeID == .none }.map(\.id)
        let members = group.home.current.members.map(\.id)
        return snapshot.storeID == StoreID.none && members.allSatisfy(empty.contains) && hasWaited(member)
    }
}

extension MemberGroup {
    /// The members that a change of the catalog waits for: those that the default database hears.
    var expected: [MemberID] {
        home.snapshot.withLock { cluster in cluster.members.map(\.id).filter { !cluster.silentMembers.contains($0) } }
    }
}
