internal import Cypher
internal import GraphModel
internal import Storage

/// Sorts all rows. With a limit it keeps only those that can still be among the first.
struct SortPlan: OperatorPlan {
    let keys: [Step.SortKey]
    let skip: Evaluator?
    let limit: Evaluator?
    /// The slots that are kept of each row.
    let slots: [Slot]
    /// The slots that are passed on.
    let carried: [Slot]

    /// The projection before a sort with a limit. It runs only for rows whose first key can still be among the first.
    var deferred: Deferred?

    struct Deferred: Sendable {
        let projection: ProjectPlan
        /// The slots that the rows have before it.
        let inputs: [Slot]
        let firstKey: VectorExpression
    }

    func make(_ frame: Frame, next: Operator) -> Operator { SortOperator(frame, next: next, self) }
}

private final class SortOperator: BatchingOperator, Gathering {
    private let projection: Operator?
    /// True for the rows whose first key comes after those of enough other rows.
    private var isTooLate: VectorExpression?
    private var vectors = VectorEvaluator()
    private var selection: ContiguousArray<Int> = []
    private let plan: SortPlan
    private var rows: Batch
    private var keys: SortKeys
    /// The number of sorted rows that are needed, including those that SKIP leaves out; nil for all.
    private var wanted: Int?
    private var isWantedKnown = false
    /// Memory of the rows, in bytes, as far as the frame has counted it.
    private var heldByteCount = 0
    /// Keys keep their memory between executions for at most this many rows.
    private static let keptRowCount = 1 << 14

    init(_ frame: Frame, next: Operator, _ plan: SortPlan) {
        self.plan = plan
        rows = Batch(slotCount: frame.slotCount)
        projection = plan.deferred?.projection.make(frame, next: Operator(frame, next: nil))
        keys = SortKeys(plan.keys, by: frame.textUnit)
        super.init(frame, next: next, carried: plan.carried, produced: [])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        vectors.begin()
        if let truths = vectors.evaluate(isTooLate, frame) {
            truths.select(false, into: &selection)
            if selection.isEmpty { return true }
            batch.keep(selection, plan.deferred?.inputs ?? plan.slots)
        }
        _ = try projection?.push(batch)
        return try take(batch)
    }

    func absorb(_ other: Operator) throws(GraphError) {
        if let other = other as? SortOperator { _ = try take(other.rows) }
    }

    private func take(_ batch: Batch) throws(GraphError) -> Bool {
        if !isWantedKnown {
            if let limit = plan.limit {
                let skipped = if let skip = plan.skip { try frame.rowCount(skip, "SKIP") } else { 0 }
                wanted = try frame.rowCount(limit, "LIMIT").addingReportingOverflow(skipped).partialValue
                if let count = wanted, count < 0 || count > 1 << 40 { wanted = nil }
            }
            isWantedKnown = true
        }
        try frame.checkControl()
        try hold(addSaturating(heldByteCount, byteCount(batch)))
        rows.append(all: batch, plan.slots)
        keys.append(batch)
        if let wanted, plan.keys[0].isIndexOrder, frame.isInIndexOrder, keys.isComplete(first: wanted) { return false }
        if let wanted, rows.rowCount > max(3 * wanted, (plan.keys[0].isIndexOrder ? 16 : 1) * frame.batchRowCount / 4) {
            try keepFirst()
        }
        return true
    }

    /// The numbers of the needed rows, in order. Throws when the query must end.
    private func order() throws(GraphError) -> ContiguousArray<Int> {
        let order = keys.order(first: wanted) { frame.control.isOver }
        try frame.checkControl()
        return order
    }

    /// Roughly the memory of a batch and its keys, in bytes.
    private func byteCount(_ batch: Batch) -> Int {
        addSaturating(
            batch.byteCount(plan.slots), batch.rowCount * plan.keys.count * MemoryLayout<Value>.stride)
    }

    /// Tells the frame that the rows take this many bytes altogether.
    private func hold(_ byteCount: Int) throws(GraphError) {
        if byteCount < heldByteCount {
            frame.release(heldByteCount - byteCount)
        } else {
            try frame.hold(byteCount - heldByteCount)
        }
        heldByteCount = byteCount
    }

    private func keepFirst() throws(GraphError) {
        let first = try order()
        let kept = Batch(slotCount: frame.slotCount)
        for row in first { kept.append(row, of: rows, plan.slots) }
        kept.rowCount = first.count
        rows = kept
        keys.keep(first)
        // With an index the first row that is too late ends the search, so it has to be seen.
        if case let key = plan.keys[0], !key.isIndexOrder, !key.slot.isID,
            let last = rows.columns[key.slot.index].values.last
        {
            isTooLate = .compare(
                key.isDescending ? .less : .greater, plan.deferred?.firstKey ?? .column(key.slot), .literal(last))
        }
        try hold(byteCount(rows))
    }

    override func finish() throws(GraphError) {
        for row in try order() {
            output.append(row, of: rows, carried)
            output.rowCount += 1
            if try !flushIfFull() { break }
        }
        rows.clear(plan.slots)
        rows.rowCount = 0
        keys.removeAll(keepingAtMost: Self.keptRowCount)
        try hold(0)
        try super.finish()
    }

    override func reset() {
        isWantedKnown = false
        wanted = nil
        heldByteCount = 0
        rows.trim()
        isTooLate = nil
        vectors.reset()
        projection?.reset()
        super.reset()
    }
}
