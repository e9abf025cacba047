internal import Synchronization

/// The memory that all work of a server shares. Holders estimate what they keep, and take it in a ``MemoryReservation``.
///
/// The first half is for everything. Beyond that, operators spill and caches do not grow, so the second half is left for
/// work that has no other way. Beyond the limit that gets a transient error. A quarter is kept for unmerged changes and
/// maintenance, which cannot be refused.
///
/// One database may fill the budget. Another one then still gets an equal share: it overdraws the budget by up to a quarter,
/// and the server's memory guard ends work of the first until that is paid back.
package final class MemoryBudget: Sendable {
    package enum Use: String, CaseIterable, Sendable {
        case requests, queries, transactions, results, caches, maintenance, graphs
        case decodedColumns = "decoded_columns"
        case unmergedChanges = "unmerged_changes"
        case oldSnapshots = "old_snapshots"

        /// Whether it counts as what the clients of one database hold. A request is read before its database is known.
        var isOfShare: Bool { self == .queries || self == .transactions || self == .results || self == .graphs }
    }

    private final class Counter: Sendable {
        let value = Atomic(0)
    }

    private final class Probe: Sendable {
        let isNearLimit: @Sendable (Int) -> Bool

        init(_ isNearLimit: @escaping @Sendable (Int) -> Bool) { self.isNearLimit = isNearLimit }
    }

    /// What the budgets of all databases of a server have in common.
    private final class Pool: Sendable {
        let maximum: Atomic<Int>
        let total: Atomic<Int> = Atomic(0)
        let byUse: [Use: Counter] = Dictionary(uniqueKeysWithValues: Use.allCases.map { ($0, Counter()) })
        let refusals: Atomic<Int> = Atomic(0)
        let exhausted: Atomic<Bool> = Atomic(false)
        let probe: AtomicLazyReference<Probe> = AtomicLazyReference()
        let overdrawn: Atomic<Bool> = Atomic(false)
        let unmergedStores: Atomic<Int> = Atomic(0)
        let shares: MemoryShares = MemoryShares()

        init(limit: Int) { maximum = Atomic(limit) }
    }

    private let pool: Pool
    private let database: DatabaseID
    private let share: MemoryShare

    /// The budget of a server, as its default database uses it.
    package convenience init(limit: Int = .max) { self.init(Pool(limit: limit), for: .default) }

    private init(_ pool: Pool, for database: DatabaseID) {
        self.pool = pool
        self.database = database
        share = pool.shares.share(of: database)
    }

    /// The budget of a process that may have so much memory. The other half is for errors of the estimates and the page cache.
    package static func defaultLimit(under systemLimit: Int) -> Int { systemLimit / 2 }

    /// The same budget, for the work of another database.
    package func used(by database: DatabaseID) -> MemoryBudget {
        database == self.database ? self : MemoryBudget(pool, for: database)
    }

    package var limit: Int {
        get { pool.maximum.load(ordering: .relaxed) }
        set { pool.maximum.store(newValue, ordering: .relaxed) }
    }

    package var byteCount: Int { pool.total.load(ordering: .relaxed) }
    package func byteCount(of use: Use) -> Int { pool.byUse[use]?.value.load(ordering: .relaxed) ?? 0 }
    package var refusalCount: Int { pool.refusals.load(ordering: .relaxed) }
    package var isUnderPressure: Bool { byteCount > limit / 2 || isExhausted || shareByteCount > shareLimit / 2 }

    /// The stores whose unmerged changes take a granule or more.
    package var unmergedStoreCount: Int { pool.unmergedStores.load(ordering: .relaxed) }

    /// The most that all work of clients may hold together.
    package var clientLimit: Int { limit - limit / 4 }

    /// Whether the process is close to its real limit, whatever the estimates say. Then nothing may grow that can be refused.
    package var isExhausted: Bool {
        get { pool.exhausted.load(ordering: .relaxed) }
        set { pool.exhausted.store(newValue, ordering: .relaxed) }
    }

    /// Has each reservation that grows ask whether the process is close to its real limit. Otherwise a query can take tens of
    /// megabytes more before the server's guard sets ``isExhausted``. Only the first call counts.
    ///
    /// - Parameter isNearLimit: gets the bytes that are about to be allocated, as far as they are known.
    package func refuseGrowth(when isNearLimit: @escaping @Sendable (Int) -> Bool) {
        _ = pool.probe.storeIfNil(Probe(isNearLimit))
    }

    fileprivate func isNearLimit(after growth: Int, of use: Use) -> Bool {
        // A request reserves before it allocates, and a buffer that doubles takes a block of twice its growth.
        // Other holders may count what they have already.
        let comingByteCount = use == .requests ? 2 * growth : 0
        return isExhausted || pool.probe.load()?.isNearLimit(comingByteCount) == true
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
            (isAdded, before) = pool.total.compareExchange(
                expected: before, desired: before + count, ordering: .relaxed)
        }
        pool.byUse[use]?.value.add(count, ordering: .relaxed)
        if use.isOfShare { share.held.add(count, ordering: .relaxed) }
        return true
    }

    // MARK: The shares of the databases

    /// What the clients of this database hold.
    package var shareByteCount: Int { share.held.load(ordering: .relaxed) }

    /// The most that they may hold.
    package var shareLimit: Int {
        get { share.limit.load(ordering: .relaxed) }
        set { share.limit.store(newValue, ordering: .relaxed) }
    }

    /// What a database is sure of while so many hold memory.
    private func equalShare(among count: Int) -> Int { clientLimit / max(1, count) }

    /// The databases that hold more than an equal share, and by how much. The largest comes first.
    package var excesses: [(database: DatabaseID, byteCount: Int)] {
        let held = pool.shares.byteCounts
        let equal = equalShare(among: held.count)
        return held.filter { $0.value > equal }.map { ($0.key, $0.value - equal) }.sorted { $0.1 > $1.1 }
    }

    /// What has to be freed because databases have taken their shares from a full budget.
    package func takeOverdraft() -> Int {
        guard pool.overdrawn.exchange(false, ordering: .relaxed), !isExhausted else { return 0 }
        let overdraft = byteCount - clientBound
        if overdraft > 0 { pool.overdrawn.store(true, ordering: .relaxed) }
        return max(0, overdraft)
    }

    fileprivate func fitsShareLimit(_ count: Int, for use: Use) -> Bool {
        !use.isOfShare || count <= shareLimit - shareByteCount
    }

    /// Counts memory beyond the bound, if this database stays within an equal share and another one has more than that.
    ///
    /// Named graphs get none that way, because they stay.
    fileprivate func overdraw(_ count: Int, for use: Use) -> Bool {
        guard use.isOfShare, use != .graphs, !isExhausted else { return false }
        let others = pool.shares.byteCounts.filter { $0.key != database }.values
        let equal = equalShare(among: others.count + 1)
        guard count <= equal - shareByteCount, others.contains(where: { $0 > equal }) else { return false }
        guard add(count, to: use, upTo: addSaturating(clientBound, limit - clientLimit)) else { return false }
        pool.overdrawn.store(true, ordering: .relaxed)
        return true
    }

    fileprivate func refuseBeyondShareLimit(_ count: Int) -> GraphError {
        pool.refusals.add(1, ordering: .relaxed)
        return GraphError(
            .memoryBudget,
            "\(count) more bytes are needed, but \(shareByteCount) of this database's \(shareLimit) are in use (martlet.database.<name>.memory): try again later, do less at once, or raise the limit"
        )
    }

    // MARK: Counts and refusals

    fileprivate func countUnmergedStores(_ change: Int) { pool.unmergedStores.add(change, ordering: .relaxed) }

    fileprivate func refuse(_ count: Int) -> GraphError {
        if isExhausted { return refuseWhileExhausted() }
        pool.refusals.add(1, ordering: .relaxed)
        return GraphError(
            .memoryBudget,
            "\(count) more bytes are needed, but \(byteCount) of the server's \(limit) are in use, and a quarter is kept for checkpoints (martlet.memory.budget): try again later, do less at once, or raise the budget"
        )
    }

    /// Counts a refusal, and returns its error.
    package func refuseWhileExhausted() -> GraphError {
        pool.refusals.add(1, ordering: .relaxed)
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
        let growth = change(to: count)
        guard growth > 0 else { return force(to: count) }
        guard budget.fitsShareLimit(growth, for: use) else { throw budget.refuseBeyondShareLimit(growth) }
        if budget.isNearLimit(after: growth, of: use) { throw budget.refuseWhileExhausted() }
        guard budget.add(growth, to: use, upTo: budget.clientBound) || budget.overdraw(growth, for: use) else {
            throw budget.refuse(count - byteCount)
        }
        note(growth)
    }

    /// For memory that the holder can do without.
    package func resizeIfSpare(to count: Int) -> Bool {
        let growth = change(to: count)
        if growth == 0 { return true }
        guard growth < 0 || budget.fitsShareLimit(growth, for: use) else { return false }
        guard budget.add(growth, to: use, upTo: budget.spareBound) else { return false }
        note(growth)
        return true
    }

    /// For memory that is in use whether or not there is room.
    package func force(to count: Int) {
        let growth = change(to: count)
        if growth == 0 { return }
        budget.add(growth, to: use)
        note(growth)
    }

    /// In whole granules.
    private func change(to count: Int) -> Int { max(0, min(count, 1 << 48)) / Self.granule * Self.granule - byteCount }

    private func note(_ change: Int) {
        let (before, after) = size.add(change, ordering: .relaxed)
        if use == .unmergedChanges { budget.countUnmergedStores(after.signum() - before.signum()) }
    }
}
