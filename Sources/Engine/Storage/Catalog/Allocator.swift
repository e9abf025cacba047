package import GraphModel

/// Chooses the members that hold databases. It is a value without I/O, and the same input gives the same choice.
///
/// What counts, in this order:
///
/// 1. A copy stays where it is, unless ``rebalanced()`` is asked.
/// 2. The primaries of a database are in different zones, and then all its copies.
/// 3. Members have the same number of copies. Sizes and loads are not known here.
/// 4. Members are the first primary, and so the master, of the same number of databases.
package struct Allocator {
    package struct Member: Sendable, Equatable {
        package let id: MemberID
        /// Empty for none.
        package var zone: String = ""
        package var isSlaveOnly: Bool = false
        /// False for one that is drained or not heard. It keeps the copies that it has.
        package var takesCopies: Bool = true

        package init(_ id: MemberID) { self.id = id }
    }

    private let members: [MemberID: Member]
    private var allocations: [DatabaseID: Allocation] = [:]
    private var copyCounts: [MemberID: Int] = [:]
    /// For each place in the order of primaries, how often each member has it.
    private var placeCounts: [Int: [MemberID: Int]] = [:]
    /// Those that run, and so can move.
    private var movable: [DatabaseID] = []

    package init(_ members: [Member], _ catalog: Catalog) {
        self.members = Dictionary(members.map { ($0.id, $0) }) { $1 }
        for entry in catalog.entries where entry.holdsName {
            guard let allocation = entry.allocation else { continue }
            set(allocation, for: entry.id)
            if entry.state == .online { movable.append(entry.id) }
        }
    }

    private mutating func set(_ allocation: Allocation?, for database: DatabaseID) {
        if let former = allocations[database] { count(former, by: -1) }
        if let allocation { count(allocation, by: 1) }
        allocations[database] = allocation
    }

    private mutating func count(_ allocation: Allocation, by step: Int) {
        for member in allocation.members { copyCounts[member, default: 0] += step }
        for (place, member) in allocation.primaries.enumerated() {
            placeCounts[place, default: [:]][member, default: 0] += step
        }
    }

    // MARK: One database

    /// The allocation that comes closest to a topology, with the fewest new copies. It may be incomplete.
    ///
    /// - Parameters:
    ///   - former: where the copies are now. Members that are not in the cluster are left out.
    ///   - leaving: members that are to hold none.
    package mutating func allocate(
        _ database: DatabaseID, _ topology: Allocation.Topology, from former: Allocation?,
        without leaving: Set<MemberID> = []
    ) -> Allocation {
        let formerOrder = allocations[database]?.primaries ?? []
        set(nil, for: database)
        let usable = members.values.filter { !leaving.contains($0.id) }.sorted { $0.id < $1.id }
        let holders = former?.members ?? []
        var next = Allocation(topology)
        next.primaries = choose(
            topology.primaryCount, of: usable.filter { !$0.isSlaveOnly }, keeping: former?.primaries ?? [],
            holders: holders, beside: [])
        next.secondaries = choose(
            topology.secondaryCount, of: usable.filter { !next.primaries.contains($0.id) },
            keeping: former?.secondaries ?? [], holders: holders, beside: next.primaries)
        next.primaries = order(next.primaries, after: formerOrder)
        invariant(Set(next.members).count == next.members.count, "a member has two copies of a database")
        set(next, for: database)
        return next
    }

    /// - Parameters:
    ///   - kept: those that have this role now.
    ///   - holders: those that have a copy, in any role.
    private func choose(
        _ count: Int, of candidates: [Member], keeping kept: [MemberID], holders: [MemberID], beside others: [MemberID]
    ) -> [MemberID] {
        var candidates = candidates.filter { $0.takesCopies || kept.contains($0.id) }
        var chosen: [MemberID] = []
        func cost(_ member: Member) -> [Int] {
            let isNew = kept.contains(member.id) ? 0 : 1
            let isAway = member.takesCopies ? 0 : 1
            let crowding = neighbourCount(of: member.id, among: others + chosen)
            let needsCopy = holders.contains(member.id) ? 0 : 1
            // The others are needed as primaries.
            let isElectable = member.isSlaveOnly ? 0 : 1
            return [isNew, isAway, crowding, needsCopy, isElectable, copyCounts[member.id, default: 0]]
        }
        while chosen.count < count, let best = candidates.min(by: { cost($0).lexicographicallyPrecedes(cost($1)) }) {
            chosen.append(best.id)
            candidates.removeAll { $0.id == best.id }
        }
        return chosen
    }

    /// A first primary that stays keeps its place, so that no mastership moves without need.
    private func order(_ primaries: [MemberID], after former: [MemberID]) -> [MemberID] {
        if Set(primaries) == Set(former) { return former }
        var ordered = Array(former.prefix(1).filter(primaries.contains))
        var rest = primaries.filter { !ordered.contains($0) }.sorted()
        while let best = rest.min(by: { placeCount(of: $0, at: ordered.count) < placeCount(of: $1, at: ordered.count) })
        {
            ordered.append(best)
            rest.removeAll { $0 == best }
        }
        return ordered
    }

    private func placeCount(of member: MemberID, at place: Int) -> Int { placeCounts[place]?[member] ?? 0 }

    /// How many others are in a member's zone.
    private func neighbourCount(of member: MemberID, among others: [MemberID]) -> Int {
        guard let zone = members[member]?.zone, !zone.isEmpty else { return 0 }
        return others.count { $0 != member && members[$0]?.zone == zone }
    }

    // MARK: All databases

    /// The allocations that change when copies are spread over zones and members as evenly as single moves can.
    ///
    /// A move of one copy is made if it lowers the first of these that it changes: the pairs of primaries that share a
    /// zone, the pairs of copies that do, the sum of the squares of the members' counts. So the moves come to an end.
    /// The same holds for the first places afterwards.
    package mutating func rebalanced() -> [DatabaseID: Allocation] {
        let before = allocations
        improve { allocator, allocation in allocator.afterBestMove(allocation) }
        improve { allocator, allocation in allocator.withBetterFirstPrimary(allocation) }
        return allocations.filter { before[$0.key] != $0.value }
    }

    private mutating func improve(by step: (Allocator, Allocation) -> Allocation?) {
        var hasChanged = true
        while hasChanged {
            hasChanged = false
            for database in movable {
                guard let allocation = allocations[database], let better = step(self, allocation) else { continue }
                set(better, for: database)
                hasChanged = true
            }
        }
    }

    private func afterBestMove(_ allocation: Allocation) -> Allocation? {
        let targets = members.values.filter { $0.takesCopies && !allocation.contains($0.id) }.sorted { $0.id < $1.id }
        var best: (change: [Int], source: MemberID, target: MemberID)?
        for source in allocation.members {
            for target in targets where !target.isSlaveOnly || allocation.secondaries.contains(source) {
                let change = change(moving: source, to: target.id, in: allocation)
                if change.lexicographicallyPrecedes(best?.change ?? [0, 0, 0]) { best = (change, source, target.id) }
            }
        }
        guard let (_, source, target) = best else { return nil }
        var moved = allocation
        moved.primaries.replace([source], with: [target])
        moved.secondaries.replace([source], with: [target])
        return moved
    }

    /// What a move adds to the three sums; half of it for the squares.
    private func change(moving source: MemberID, to target: MemberID, in allocation: Allocation) -> [Int] {
        func addedPairs(in group: [MemberID]) -> Int {
            guard group.contains(source) else { return 0 }
            let others = group.filter { $0 != source }
            return neighbourCount(of: target, among: others) - neighbourCount(of: source, among: others)
        }
        let addedSquares = copyCounts[target, default: 0] - copyCounts[source, default: 0] + 1
        return [addedPairs(in: allocation.primaries), addedPairs(in: allocation.members), addedSquares]
    }

    private func withBetterFirstPrimary(_ allocation: Allocation) -> Allocation? {
        let candidates = allocation.primaries.filter { members[$0]?.takesCopies == true }
        guard let first = allocation.primaries.first,
            let best = candidates.min(by: { placeCount(of: $0, at: 0) < placeCount(of: $1, at: 0) }),
            placeCount(of: best, at: 0) + 1 < placeCount(of: first, at: 0)
        else { return nil }
        var reordered = allocation
        reordered.primaries = [best] + allocation.primaries.filter { $0 != best }
        return reordered
    }
}
