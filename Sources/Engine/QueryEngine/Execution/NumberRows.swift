internal import GraphModel
internal import Storage

/// Gives each row a number of its own, in ascending order.
struct NumberRowsPlan: OperatorPlan {
    let slot: Slot

    func make(_ frame: Frame, next: Operator) -> Operator { NumberRowsOperator(frame, next: next, slot) }
}

private final class NumberRowsOperator: Operator {
    private let slot: Slot
    private var count: UInt64 = 0

    init(_ frame: Frame, next: Operator, _ slot: Slot) {
        self.slot = slot
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        batch.columns[slot.index].ids.overwrite(count: batch.rowCount) { numbers in
            for row in numbers.indices { numbers[row] = count &+ UInt64(row) }
        }
        count += UInt64(batch.rowCount)
        return try pass(batch)
    }

    override func reset() {
        count = 0
        super.reset()
    }
}

/// Keeps the first of the rows that were made of the same numbered row.
struct FirstOfEachPlan: OperatorPlan {
    let slot: Slot
    /// The slots that are needed afterwards.
    let slots: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { FirstOfEachOperator(frame, next: next, self) }
}

private final class FirstOfEachOperator: Operator {
    private let plan: FirstOfEachPlan
    private var last = noID
    private var selection: ContiguousArray<Int> = []

    init(_ frame: Frame, next: Operator, _ plan: FirstOfEachPlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        selection.removeAll(keepingCapacity: true)
        for (row, number) in batch.columns[plan.slot.index].ids.enumerated()
        where exchange(&last, with: number) != number {
            selection.append(row)
        }
        batch.keep(selection, plan.slots)
        return try pass(batch)
    }

    override func reset() {
        last = noID
        super.reset()
    }
}
