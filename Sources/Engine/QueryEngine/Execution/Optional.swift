internal import GraphModel

/// Runs a part of the plan for each row. Where it finds nothing, the row is passed on with nulls. The rows keep their
/// order.
struct OptionalPlan: OperatorPlan {
    var isReusable: Bool { inner.allSatisfy(\.isReusable) }
    let inner: [any OperatorPlan]
    /// The slot with the number of each row, by which results find their row.
    let row: Slot
    /// The slots that the inner part reads.
    let inside: [Slot]
    /// The slots that are passed on from the rows themselves.
    let carried: [Slot]
    /// The slots that the inner part adds.
    let nulls: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator {
        let result = OptionalOperator(frame, next: next, self)
        var head: Operator = OptionalSink(frame, result, row)
        for plan in inner.reversed() { head = plan.make(frame, next: head) }
        result.head = head
        return result
    }
}

private final class OptionalOperator: BatchingOperator {
    private let plan: OptionalPlan
    fileprivate var head: Operator?
    private let row: [Slot]
    private let argument: Batch
    /// Copies of the rows, because operators inside may change the batch that they get.
    private let outside: Batch
    private var nextRow = 0
    /// For each row that is about to be passed on, its row outside, and its row inside or -1.
    private var sources: (outside: ContiguousArray<Int>, inside: ContiguousArray<Int>) = ([], [])

    init(_ frame: Frame, next: Operator, _ plan: OptionalPlan) {
        self.plan = plan
        row = [plan.row]
        argument = Batch(slotCount: frame.slotCount)
        outside = Batch(slotCount: frame.slotCount)
        super.init(frame, next: next, carried: plan.carried, produced: plan.nulls)
    }

    override func reset() {
        head?.reset()
        argument.trim()
        outside.trim()
        super.reset()
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        argument.clear(plan.inside)
        argument.clear(row)
        argument.rowCount = 0
        argument.append(all: batch, plan.inside)
        argument.columns[plan.row.index].ids.append(contentsOf: 0..<UInt64(batch.rowCount))
        outside.clear(plan.carried)
        outside.rowCount = 0
        outside.append(all: batch, plan.carried)
        nextRow = 0
        let count = batch.rowCount
        guard let head, try head.push(argument) else { return false }
        try head.finish()
        addGap(before: count)
        return try emit(from: argument)
    }

    /// Takes rows that the inner part has found.
    fileprivate func take(_ batch: Batch, _ row: Slot) throws(GraphError) -> Bool {
        for (index, id) in batch.columns[row.index].ids.prefix(batch.rowCount).enumerated() {
            let number = Int(id)
            if nextRow < number { addGap(before: number) }
            sources.outside.append(number)
            sources.inside.append(index)
            nextRow = number + 1
        }
        return try emit(from: batch)
    }

    /// Notes the rows before `row` that have found nothing.
    private func addGap(before row: Int) {
        guard nextRow < row else { return }
        sources.outside += nextRow..<row
        sources.inside += repeatElement(-1, count: row - nextRow)
        nextRow = row
    }

    /// Passes on the rows that are noted.
    private func emit(from batch: Batch) throws(GraphError) -> Bool {
        defer {
            sources.outside.removeAll(keepingCapacity: true)
            sources.inside.removeAll(keepingCapacity: true)
        }
        var start = 0
        while start < sources.inside.count {
            let part = start..<min(sources.inside.count, start + max(1, frame.batchRowCount - output.rowCount))
            output.append(orNull: sources.inside[part], of: batch, produced)
            output.append(sources.outside[part], of: outside, carried)
            if try !flushIfFull() { return false }
            start = part.upperBound
        }
        return true
    }
}

private final class OptionalSink: Operator {
    private unowned let parent: OptionalOperator
    private let row: Slot

    init(_ frame: Frame, _ parent: OptionalOperator, _ row: Slot) {
        self.parent = parent
        self.row = row
        super.init(frame, next: nil)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool { try parent.take(batch, row) }
}
