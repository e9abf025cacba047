internal import Synchronization

/// The memory that all work of a server shares. Holders estimate what they keep, and take it in a ``MemoryReservation``.
///
/// The first half is for everything. Beyond that, operators spill and caches do not grow, so the second half is left for
/// work that has no other way. Beyond the limit that gets a transient error. A quarter is kept for unmerged changes and
/// maintenance, which cannot be refused.
package final class MemoryBudget: Sendable {
    package enum Use: String, CaseIterable, Sendable {
        case requests, queries, transactions, results, caches, maintenance, graphs
        case decodedColumns = "decoded_columns"
        case unmergedChanges = "unmerged_changes"
        case oldSnapshots = "old_snapshots"
    }

    private final class Counter: Sendable {
        let value = Atomic(0)
    }

    private let maximum: Atomic<Int>
    private let total = Atomic(0)
    private let byUse = Dictionary(uniqueKeysWithValues: Use.allCases.map { ($0, Counter()) })
    private let refusals = Atomic(0)
    private let exhausted = Atomic(false)
    private let unmergedStores: Atomic<Int> = Atomic(0)

    package init(limit: Int = .max) { maximum = Atomic(limit) }

    package var limit: Int {
        get { maximum.load(ordering: .relaxed) }
        set { maximum.store(newValue, ordering: .relaxed) }
    }

    package var byteCount: Int { total.load(ordering: .relaxed) }
    package func byteCount(of use: Use) -> Int { byUse[use]?.value.load(ordering: .relaxed) ?? 0 }
    package var refusalCount: Int { refusals.load(ordering: .relaxed) }
    package var isUnderPressure: Bool { byteCount > limit / 2 || isExhausted }

    /// The stores whose unmerged changes take a granule or more.
    package var unmergedStoreCount: Int { unmergedStores.load(ordering: .relaxed) }

    /// The most that all work of clients may hold together.
    package var clientLimit: Int { limit - limit / 4 }

    /// Whether the process is close to its real limit, whatever the estimates say. Then nothing may grow that can be refused.
    package var isExhausted: Bool {
        get { exhausted.load(ordering: .relaxed) }
        set { exhausted.store(newValue, ordering: .relaxed) }
    }

    /// The total up to which work of clients may grow: the limit without the unused part of the share that is kept.
    fileprivate var clientBound: Int {
        if isExhausted { return 0 }
        let keptInUse = byteCount(of: .unmergedChanges) + byteCount(of: .maintenance)
        return min(limit, addSaturating(clientLimit, keptInUse))
    }

    fileprivate var spareBound: Int { isExhausted ? 0 : limit / 2 }

    /// Counts memory, unless the total would rise above `bound`. A negative count returns memory.
    @discardableResult
    package func add(_ count: Int, to use: Use, upTo bound: Int = .max) -> Bool {
        var (isAdded, before) = (false, byteCount)
        while !isAdded {
            guard count <= 0 || count <= bound - before else { return false }
            (isAdded, before) = total.compareExchange(expected: before, desired: before + count, ordering: .relaxed)
        }
        byUse[use]?.value.add(count, ordering: .relaxed)
        return true
    }

    fileprivate func countUnmergedStores(_ change: Int) { unmergedStores.add(change, ordering: .relaxed) }

    fileprivate func refuse(_ count: Int) -> GraphError {
        if isExhausted { return refuseWhileExhausted() }
        refusals.add(1, ordering: .relaxed)
        return GraphError(
            .memoryBudget,
            "\(count) more bytes are needed, but \(byteCount) of the server's \(limit) are in use, and a quarter is kept for checkpoints (martlet.memory.budget): try again later, do less at once, or raise the budget"
        )
    }

    /// Counts a refusal, and returns its error.
    package func refuseWhileExhausted() -> GraphError {
        refusals.add(1, ordering: .relaxed)
        return GraphError(
            .memoryBudget,
            "the server has nearly all the memory that its system allows, with a budget of \(limit) bytes (martlet.memory.budget): try again later, do less at once, or give the server more memory"
        )
    }
}

/// What one holder has of a ``MemoryBudget``, until it is released.
///
/// It counts whole granules. So small work never touches the shared counter, and is never refused.
package final class MemoryReservation: Sendable {
    package static var granule: Int { 256 << 10 }

    package let budget: MemoryBudget
    private let use: MemoryBudget.Use
    private let size = Atomic(0)

    package init(_ use: MemoryBudget.Use, in budget: MemoryBudget) {
        self.use = use
        self.budget = budget
    }

    deinit { force(to: 0) }

    package var byteCount: Int { size.load(ordering: .relaxed) }

    /// Throws `.memoryBudget` when there is no room.
    package func resize(to count: Int) throws(GraphError) {
        if !resize(to: count, upTo: budget.clientBound) { throw budget.refuse(count - byteCount) }
    }

    /// For memory that the holder can do without.
    package func resizeIfSpare(to count: Int) -> Bool { resize(to: count, upTo: budget.spareBound) }

    /// For memory that is in use whether or not there is room.
    package func force(to count: Int) { _ = resize(to: count, upTo: .max) }

    private func resize(to count: Int, upTo bound: @autoclosure () -> Int) -> Bool {
        let rounded = max(0, min(count, 1 << 48)) / Self.granule * Self.granule
        let change = rounded - byteCount
        if change == 0 { return true }
        guard budget.add(change, to: use, upTo: bound()) else { return false }
        let (before, after) = size.add(change, ordering: .relaxed)
        if use == .unmergedChanges { budget.countUnmergedStores(after.signum() - before.signum()) }
        return true
    }
}
