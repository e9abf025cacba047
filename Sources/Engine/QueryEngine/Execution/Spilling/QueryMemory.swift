package import GraphModel

/// Where a query gets memory, and where rows go that do not fit.
package struct QueryMemory: Sendable {
    /// Operators estimate their rows. Growing arrays, sorting and the allocator take about as much again.
    static let overheadFactor = 2

    let budget: MemoryBudget
    let spill: SpillDirectory?
    /// Whether it gives up as soon as the budget is under pressure.
    private(set) var takesOnlySpare = false

    package init(budget: MemoryBudget = .process, spill: SpillDirectory? = nil) {
        (self.budget, self.spill) = (budget, spill)
    }

    /// The most that the operators of one query could ever hold.
    var byteCountMaximum: Int { budget.limit == .max ? .max : budget.limit / Self.overheadFactor }

    /// For threads whose work the query can do itself.
    var forHelpers: Self {
        var memory = Self(budget: budget)
        memory.takesOnlySpare = true
        return memory
    }
}
