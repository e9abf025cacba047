package import GraphModel
internal import Replication
package import Storage

/// The changes of allocations that need no command.
package struct AllocationRepair: Sendable {
    let members: [Allocator.Member]
    let heard: Set<MemberID>

    /// The entries whose allocations can come closer to their topologies, and the new ones that need other members.
    func changes(to catalog: Catalog) -> [DatabaseEntry] {
        let all = Set(members.map(\.id))
        let electable = Set(members.filter { !$0.isSlaveOnly }.map(\.id))
        let faulty = catalog.entries.filter { entry in
            guard let allocation = entry.allocation else { return false }
            if entry.state == .creating { return !allocation.hasMajority(among: heard) }
            let hasMembers =
                electable.isSuperset(of: allocation.primaries) && all.isSuperset(of: allocation.secondaries)
            return entry.state == .online && !(allocation.isComplete && hasMembers)
        }
        if faulty.isEmpty { return [] }
        var allocator = Allocator(members, catalog)
        return faulty.compactMap { entry in
            guard let former = entry.allocation else { return nil }
            // A new database has no client's write yet. Any other waits for its members, until they are removed.
            let isNew = entry.state == .creating
            let leaving = isNew ? all.subtracting(heard) : []
            let next = allocator.allocate(entry.id, former.topology, from: former, without: leaving)
            guard next != former, isNew ? next.isComplete : !next.primaries.isEmpty else { return nil }
            var repaired = entry
            repaired.allocation = next
            return repaired
        }
    }
}

extension Allocation {
    /// Whether these members are enough of its primaries to acknowledge a write.
    package func hasMajority(among members: Set<MemberID>) -> Bool {
        primaries.count(where: members.contains) >= Quorum.write(primaries.count)
    }
}
