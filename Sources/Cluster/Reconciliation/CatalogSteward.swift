internal import GraphModel
internal import Replication
internal import Storage

/// Decides on the commits that take databases to their next states. Each falls to a master, so mostly one member tries it.
/// A server that stands alone is the master of everything.
///
/// | the master of | commits | when |
/// | --- | --- | --- |
/// | a new database | `online` | it is replicated |
/// | `system` | other holders | one has left the cluster, or a member has come that an allocation lacks |
/// | `system` | other holders of a new database | too few of its primaries are heard to create it |
/// | `system` | `destroyed` | the time of a dropped database is over; alone also when a creation has failed |
/// | `system` | that the catalog forgets one | its register is retired, and all members have read of its end |
struct CatalogSteward {
    /// So long a member that is heard is waited for.
    private static let patience: Milliseconds = 5000
    /// So many destroyed databases stay in the catalog for members that are away. These keep the files of further ones.
    static let destroyedCountMaximum: Int = 1000

    /// For each destroyed database, a transaction of `system` that has its end.
    private var destroyedBy: [StoreIdentity: TransactionID] = [:]

    // MARK: New databases

    func planCreations(_ state: SiteState, failures: DatabaseFailures, _ plan: inout ReconcilerPlan) {
        for entry in state.entries where entry.state == .creating {
            plan.isWaiting = true
            guard state.mayChangeCatalog else { continue }
            if state.isAlone, let error = failures[entry.id] {
                plan.add(.commit(.abandonCreation(entry.identity, because: error)))
                plan.hasMore = true
            } else if let open = state.open[entry.id], open.identity == entry.identity, isReplicated(open, state) {
                // In a cluster a change of master may come between, and the next one goes on.
                plan.add(.initialize(entry), for: entry.id, isEssential: state.isAlone)
                plan.add(.commit(.finishCreation(entry.identity)), for: entry.id)
                plan.hasMore = true
            }
        }
    }

    /// Whether this server is master of a new database, and its first write would be as safe as one of the default database.
    private func isReplicated(_ open: OpenDatabase, _ state: SiteState) -> Bool {
        guard open.commitsNow else { return false }
        guard let cluster = state.cluster else { return true }
        let primaries = open.assignment?.allocation.primaries
        let expected = primaries ?? cluster.members.filter { !$0.isSlaveOnly }.map(\.id)
        let hasAllThatAreHeard = expected.filter(cluster.heard.contains).allSatisfy(open.syncSet.contains)
        let hasMajority = open.syncSet.count >= Quorum.write(primaries?.count ?? cluster.syncSetCount)
        return hasMajority && (hasAllThatAreHeard || Self.hasWaited(since: open.startedAt, state))
    }

    private static func hasWaited(since start: Instant?, _ state: SiteState) -> Bool {
        start.map { state.now >= $0 + patience } ?? false
    }

    // MARK: What no command waits for

    mutating func planUpkeep(_ state: SiteState, _ plan: inout ReconcilerPlan) {
        guard state.mayChangeCatalog, state.cluster?.isCatalogMaster ?? true else { return destroyedBy = [:] }
        if let cluster = state.cluster, state.catalog.hasAllocations { planRepair(state, cluster, &plan) }
        for entry in state.entries where entry.state == .dropped && entry.keptUntil <= state.wallClock {
            plan.add(.commit(.expire(entry.identity, wallClock: state.wallClock)))
            plan.hasMore = true
        }
        let destroyed = state.entries.filter { $0.state == .destroyed }
        guard let cluster = state.cluster else {
            for entry in destroyed where state.files[entry.id] == nil && !state.usesFiles(of: entry.id) {
                plan.add(.commit(.forget(entry.identity)))
            }
            return
        }
        planEnds(of: destroyed, state, cluster, &plan)
    }

    private func planRepair(_ state: SiteState, _ cluster: ClusterState, _ plan: inout ReconcilerPlan) {
        // Soon after a start the others are not known to be there.
        guard Self.hasWaited(since: cluster.joinedSince, state) else { return plan.isWaiting = true }
        let repair = AllocationRepair(members: cluster.members, heard: cluster.heard)
        if !repair.changes(to: state.catalog).isEmpty { plan.add(.commit(.repairAllocations(repair))) }
    }

    /// The entry is the only record that lets a member remove its files, so it stays until each one has read it.
    private mutating func planEnds(
        of destroyed: [DatabaseEntry], _ state: SiteState, _ cluster: ClusterState, _ plan: inout ReconcilerPlan
    ) {
        let known = destroyedBy
        destroyedBy = [:]
        let positions = cluster.members.map { cluster.presences[$0.id]?.catalogTransaction }
        let areAllHeard = !positions.isEmpty && !positions.contains(nil)
        let readByAll = areAllHeard ? positions.compactMap(\.self).min() : nil
        let excessCount = destroyed.count - Self.destroyedCountMaximum
        for (index, entry) in destroyed.enumerated() {
            let end = known[entry.identity] ?? state.catalogTransaction
            destroyedBy[entry.identity] = end
            if !cluster.retired.contains(entry.id) {
                plan.add(.retire(entry.id))
                plan.isWaiting = true
            } else if readByAll.map({ $0 >= end }) == true || index < excessCount {
                plan.add(.commit(.forget(entry.identity)))
            } else if areAllHeard {
                plan.isWaiting = true
            }
        }
    }
}
