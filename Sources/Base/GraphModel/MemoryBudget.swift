internal import Synchronization

/// The memory that all work of a process shares. Holders estimate what they keep, and take it in a ``MemoryReservation``.
///
/// The first half is for everything. Beyond that, operators spill and caches do not grow, so the second half is left for
/// work that has no other way. Beyond the limit that gets a transient error.
package final class MemoryBudget: Sendable {
    package enum Use: String, CaseIterable, Sendable {
        case queries, transactions, results, caches
        case unmergedChanges = "unmerged_changes"
    }

    private final class Counter: Sendable {
        let value = Atomic(0)
    }

    /// It has no limit until a server sets one.
    package static let process = MemoryBudget(limit: .max)

    private let maximum: Atomic<Int>
    private let total = Atomic(0)
    private let byUse = Dictionary(uniqueKeysWithValues: Use.allCases.map { ($0, Counter()) })
    private let refusals = Atomic(0)

    package init(limit: Int) { maximum = Atomic(limit) }

    package var limit: Int {
        get { maximum.load(ordering: .relaxed) }
        set { maximum.store(newValue, ordering: .relaxed) }
    }

    package var byteCount: Int { total.load(ordering: .relaxed) }
    package func byteCount(of use: Use) -> Int { byUse[use]?.value.load(ordering: .relaxed) ?? 0 }
    package var refusalCount: Int { refusals.load(ordering: .relaxed) }
    package var isUnderPressure: Bool { byteCount > limit / 2 }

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

    fileprivate func refuse(_ count: Int) -> GraphError {
        refusals.add(1, ordering: .relaxed)
        return GraphError(
            .memoryBudget,
            "\(count) more bytes are needed, but \(byteCount) of the server's \(limit) are in use (martlet.memory.budget): try again later, do less at once, or raise the budget"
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

    package init(_ use: MemoryBudget.Use, in budget: MemoryBudget = .process) {
        (self.use, self.budget) = (use, budget)
    }

    deinit { force(to: 0) }

    package var byteCount: Int { size.load(ordering: .relaxed) }

    /// Throws `.memoryBudget` when there is no room.
    package func resize(to count: Int) throws(GraphError) {
        if !resize(to: count, upTo: budget.limit) { throw budget.refuse(count - byteCount) }
    }

    /// For memory that the holder can do without.
    package func resizeIfSpare(to count: Int) -> Bool { resize(to: count, upTo: budget.limit / 2) }

    /// For memory that is in use whether or not there is room.
    package func force(to count: Int) { _ = resize(to: count, upTo: .max) }

    private func resize(to count: Int, upTo bound: Int) -> Bool {
        let rounded = max(0, min(count, 1 << 48)) / Self.granule * Self.granule
        let change = rounded - byteCount
        if change == 0 { return true }
        guard budget.add(change, to: use, upTo: bound) else { return false }
        size.add(change, ordering: .relaxed)
        return true
    }
}

extension MemoryReservation? {
    /// Resizes a reservation in the budget of the process, which is made once it is needed.
    package mutating func resize(to count: Int, for use: MemoryBudget.Use) throws(GraphError) {
        if self == nil, count >= MemoryReservation.granule { self = MemoryReservation(use) }
        try self?.resize(to: count)
    }
}
