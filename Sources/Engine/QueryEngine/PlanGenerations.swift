internal import Synchronization

/// Bounds the plan caches of a server's databases together, as one cache bounds itself: once the young plans of all of them
/// fill half of the memory, each cache drops its old plans, and its young ones become old.
final class PlanGenerations: Sendable {
    private struct Member {
        weak var engine: QueryEngine?
    }

    private let members: Mutex<[Member]> = Mutex([])
    private let youngByteCount: Atomic<Int> = Atomic(0)
    private let youngByteCountMaximum: Int

    init(byteCountMaximum: Int) { youngByteCountMaximum = byteCountMaximum / 2 }

    func add(_ engine: QueryEngine) {
        members.withLock { $0 = $0.filter { $0.engine != nil } + [Member(engine: engine)] }
    }

    /// Counts a plan that a cache has added to its young ones.
    func count(byteCount: Int) { youngByteCount.add(byteCount, ordering: .relaxed) }

    /// The caller must not hold the lock of a cache.
    func ageIfFull() {
        guard youngByteCount.load(ordering: .relaxed) > youngByteCountMaximum,
            youngByteCount.exchange(0, ordering: .relaxed) > youngByteCountMaximum
        else { return }
        let engines = members.withLock { $0.compactMap(\.engine) }
        // One cache keeps to the limit by itself.
        if engines.count > 1 { for engine in engines { engine.agePlans() } }
    }
}
