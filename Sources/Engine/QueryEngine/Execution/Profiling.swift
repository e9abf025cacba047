internal import FileSystem
internal import GraphModel

/// The figures for each operator of a profiled execution, by its number in the plan.
final class Profile {
    struct Entry {
        var rowCount = 0
        /// The number of records read: entities found and properties looked up.
        var hitCount = 0
        var nanoseconds: UInt64 = 0
    }
    var entries: ContiguousArray<Entry>

    init(operatorCount: Int) { entries = ContiguousArray(repeating: Entry(), count: operatorCount) }
}

/// Runs an operator between two others that measure it. The first measures everything that happens in the operator and
/// behind it. The second counts the rows that come out, and subtracts everything that happens behind it.
struct ProfiledPlan: OperatorPlan {
    let plan: any OperatorPlan
    let number: Int
    /// Whether each row that comes out was read from the store.
    let readsRows: Bool
    /// Its counts belong to one execution.
    var isReusable: Bool { false }

    func make(_ frame: Frame, next: Operator) -> Operator {
        let after = ProfileBoundary(frame, next: next, self, isBefore: false)
        return ProfileBoundary(frame, next: plan.make(frame, next: after), self, isBefore: true)
    }
}

private final class ProfileBoundary: Operator {
    private let number: Int
    private let readsRows: Bool
    private let isBefore: Bool

    init(_ frame: Frame, next: Operator, _ plan: ProfiledPlan, isBefore: Bool) {
        number = plan.number
        readsRows = plan.readsRows
        self.isBefore = isBefore
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let rowCount = batch.rowCount
        let (start, hits) = (monotonicNanoseconds(), frame.hitCount)
        let result = try pass(batch)
        account(start, hits, rowCount: rowCount)
        return result
    }

    override func weigh(_ weight: Int) throws(GraphError) {
        let (start, hits) = (monotonicNanoseconds(), frame.hitCount)
        try super.weigh(weight)
        account(start, hits, rowCount: 0)
    }

    override func finish() throws(GraphError) {
        let (start, hits) = (monotonicNanoseconds(), frame.hitCount)
        try super.finish()
        account(start, hits, rowCount: 0)
    }

    private func account(_ start: UInt64, _ hits: Int, rowCount: Int) {
        guard let profile = frame.profile else { return }
        let elapsed = monotonicNanoseconds() - start
        if isBefore {
            profile.entries[number].nanoseconds &+= elapsed
            profile.entries[number].hitCount += frame.hitCount - hits
        } else {
            profile.entries[number].nanoseconds &-= elapsed
            profile.entries[number].hitCount += (readsRows ? rowCount : 0) - (frame.hitCount - hits)
            profile.entries[number].rowCount += rowCount
        }
    }
}
