package import GraphModel
package import QueryEngine

/// Frees what databases have overdrawn of a full ``MemoryBudget``, by ending work of those that hold more than an equal
/// share. It does no I/O: a thread shows it the state again and again.
package struct ShareReclaimer {
    /// Work that was told to end has so long to free its memory before more is ended for the same overdraft.
    private static let graceNanoseconds: UInt64 = 100_000_000

    private let memory: MemoryBudget
    /// What the work that was ended lately is expected to free.
    private var expected: (until: UInt64, byteCount: Int) = (0, 0)

    package init(_ memory: MemoryBudget) { self.memory = memory }

    /// - Parameter work: the name of a database, and what its clients run.
    package mutating func look(
        now: UInt64, work: (DatabaseID) -> (name: String, holders: [MemoryHolder])?, note: (String) -> Void
    ) {
        if now >= expected.until { expected.byteCount = 0 }
        var missing = memory.takeOverdraft() - expected.byteCount
        guard missing > 0 else { return }
        for (database, excess) in memory.excesses where missing > 0 {
            guard let (name, holders) = work(database) else { continue }
            let wanted = min(missing, excess)
            let victims = Self.victims(among: holders, toFree: wanted)
            guard let largest = victims.first else { continue }
            for victim in victims { victim.end(Self.reclaimed(from: name)) }
            note(
                "ends \(victims.count) of the database \(name), such as \(largest.name): others need their share of memory"
            )
            missing -= wanted
            expected = (now + Self.graceNanoseconds, expected.byteCount + wanted)
        }
    }

    /// As few as possible. The changes of a query that commits by itself are not known as its own: where the known amounts
    /// do not suffice, the query that has run longest ends too.
    private static func victims(among holders: [MemoryHolder], toFree wanted: Int) -> [MemoryHolder] {
        var victims: [MemoryHolder] = []
        var freed = 0
        let large = holders.filter { $0.byteCount >= MemoryReservation.granule }
        for holder in large.sorted(by: { $0.byteCount > $1.byteCount }) where freed < wanted {
            victims.append(holder)
            freed += holder.byteCount
        }
        guard freed < wanted else { return victims }
        let running = holders.filter {
            $0.byteCount < MemoryReservation.granule && $0.runningNanoseconds >= MemoryGuard.suspectNanoseconds
        }
        return victims + [running.max { $0.runningNanoseconds < $1.runningNanoseconds }].compactMap(\.self)
    }

    private static func reclaimed(from name: String) -> GraphError {
        GraphError(
            .memoryBudget,
            "the database \"\(name)\" holds more than its share of martlet.memory.budget, and another one needs that. This transaction is rolled back: run it again, do less at once, or raise the budget"
        )
    }
}
