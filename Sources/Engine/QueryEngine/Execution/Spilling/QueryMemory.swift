package import GraphModel

/// Where a query gets memory, and where rows go that do not fit.
package struct QueryMemory: Sendable {
    /// Operators estimate their rows. Growing arrays, sorting and the allocator take about as much again.
    static let overheadFactor = 2

    let budget: MemoryBudget
    let spill: SpillDirectory?
    /// Whether it gives up as soon as the budget is under pressure.
    private(set) var takesOnlySpare = false

    package init(budget: MemoryBudget = MemoryBudget(), spill: SpillDirectory? = nil) {
        self.budget = budget
        self.spill = spill
    }

    /// The most that the operators of one query could ever hold.
    var byteCountMaximum: Int {
        let available = min(budget.limit == .max ? .max : budget.clientLimit, budget.shareLimit)
        return available == .max ? .max : available / Self.overheadFactor
    }

    /// For threads whose work the query can do itself.
    var forHelpers: Self {
        var memory = Self(budget: budget)
        memory.takesOnlySpare = true
        return memory
    }
}
