internal import GraphModel
internal import Storage

/// ORDER BY, SKIP and LIMIT of a subquery, for the rows of many outer rows at once.
///
/// Rows come in the order of their outer rows. Whenever it has enough of them, it sorts them by that number and by the keys,
/// and passes on those of all outer rows but the last, of which more may come.
struct SortEachPlan: OperatorPlan {
    let step: Step.SortEach
    /// The slots that are kept of each row.
    let slots: [Slot]
    /// The slots that are passed on.
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { SortEachOperator(frame, next: next, self) }
}

private final class SortEachOperator: BatchingOperator {
    private let plan: SortEachPlan
    private let rows: Batch
    private var keys: SortKeys
    /// How many rows the last sort has left over.
    private var leftCount = 0
    /// Memory of the rows, in bytes, as far as the frame has counted it.
    private var heldByteCount = 0
    private var wantsMore = true

    init(_ frame: Frame, next: Operator, _ plan: SortEachPlan) {
        self.plan = plan
        rows = Batch(slotCount: frame.slotCount)
        keys = SortKeys(plan.step.keys, within: plan.step.row, by: frame.textUnit)
        super.init(frame, next: next, carried: plan.carried, produced: [])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        guard wantsMore else { return false }
        rows.append(all: batch, plan.slots)
        keys.append(batch)
        try frame.hold(addSaturating(heldByteCount, batch.byteCount(plan.slots)), insteadOf: &heldByteCount)
        // Few rows are sorted fastest, and keep the memory near that of a single outer row.
        if rows.rowCount > 2 * leftCount { try sort(isEnd: false) }
        return wantsMore
    }

    private func sort(isEnd: Bool) throws(GraphError) {
        let skipped = if let skip = plan.step.skip { try frame.rowCount(skip.evaluate, "SKIP") } else { 0 }
        let limit = if let limit = plan.step.limit { try frame.rowCount(limit.evaluate, "LIMIT") } else { Int.max }
        let order = keys.order(first: nil, sortedFrom: 0) { frame.control.isOver }
        try frame.checkControl()
        // The numbers are in order already, so sorting leaves them where they are.
        let numbers = rows.columns[plan.step.row.index].ids
        var (start, passed, left) = (0, ContiguousArray<Int>(), ContiguousArray<Int>())
        while start < order.count {
            let end = numbers[start...].firstIndex { $0 != numbers[start] } ?? order.count
            let wanted = order[start..<end].prefix(addSaturating(skipped, limit))
            if end < order.count || isEnd { passed += wanted.dropFirst(skipped) } else { left += wanted.sorted() }
            start = end
        }
        for start in stride(from: 0, to: passed.count, by: frame.batchRowCount) where wantsMore {
            output.append(passed[start...].prefix(frame.batchRowCount), of: rows, carried)
            wantsMore = try flushIfFull()
        }
        rows.keep(left, plan.slots)
        keys.keep(left)
        leftCount = left.count
        try frame.hold(rows.byteCount(plan.slots), insteadOf: &heldByteCount)
    }

    override func finish() throws(GraphError) {
        try sort(isEnd: true)
        try super.finish()
    }

    override func reset() {
        wantsMore = true
        rows.trim()
        keys.removeAll(keepingAtMost: 1 << 12)
        super.reset()
    }
}
