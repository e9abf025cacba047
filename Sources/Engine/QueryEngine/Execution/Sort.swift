internal import Cypher
internal import GraphModel
internal import Storage

/// Sorts all rows. With a limit it keeps only those that can still be among the first, and leaves out those of SKIP.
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
        /// The keys, up to the first that has no form for vectors; at least one.
        let firstKeys: [VectorExpression]
    }

    func make(_ frame: Frame, next: Operator) -> Operator { SortOperator(frame, next: next, self) }
}

private final class SortOperator: BatchingOperator, Gathering {
    private let projection: Operator?
    /// Behind the projection, which may pass on a batch in slices.
    private let projected: TakingSink
    /// True for rows that come after enough other rows: one test by the first key, and one by the first few.
    private var lateTests: [VectorExpression] = []
    private var vectors = VectorEvaluator()
    private var selection: ContiguousArray<Int> = []
    private let plan: SortPlan
    private let rows: Batch
    /// Has all rows once they have not fitted in memory.
    private var external: ExternalSort?
    private var keys: SortKeys
    /// The number of sorted rows that are needed, including those that SKIP leaves out; nil for all.
    private var wanted: Int?
    private var skippedCount = 0
    private var isWantedKnown = false
    /// Set when so many rows have come from an index in their final order, and no others are needed. It saves
    /// the sort where they took several batches, as they do behind a filter.
    private var sortedCount: Int?
    /// Memory of the rows, in bytes, as far as the frame has counted it.
    private var heldByteCount = 0
    /// Keys keep their memory between executions for at most this many rows.
    private static let keptRowCount = 1 << 14

    init(_ frame: Frame, next: Operator, _ plan: SortPlan) {
        self.plan = plan
        rows = Batch(slotCount: frame.slotCount)
        projected = TakingSink(frame, next: nil)
        projection = plan.deferred?.projection.make(frame, next: projected)
        keys = SortKeys(plan.keys, by: frame.textUnit)
        super.init(frame, next: next, carried: plan.carried, produced: [])
        if projection != nil { projected.take = { [unowned self] batch throws(GraphError) in try take(batch) } }
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        for test in lateTests {
            vectors.begin()
            guard let truths = vectors.evaluate(test, frame) else { break }
            truths.select(false, into: &selection)
            if selection.isEmpty { return true }
            batch.keep(selection, plan.deferred?.inputs ?? plan.slots)
        }
        return if let projection { try projection.push(batch) } else { try take(batch) }
    }

    func absorb(_ other: Operator) throws(GraphError) -> Bool {
        if let other = other as? SortOperator { _ = try take(other.rows) }
        return true
    }

    private func take(_ batch: Batch) throws(GraphError) -> Bool {
        try readCounts()
        if let external {
            try external.add(batch)
            return true
        }
        if let wanted, isSorted(batch, first: wanted) {
            batch.keep(skippedCount..<wanted, carried)
            _ = try pass(batch)
            return false
        }
        try frame.checkControl()
        let held = addSaturating(heldByteCount, byteCount(batch))
        rows.append(all: batch, plan.slots)
        keys.append(batch)
        // With a small limit most of the rows are dropped instead.
        if wanted ?? .max >= rows.rowCount / 2,
            let directory = frame.spillDirectory(holding: held, counted: heldByteCount)
        {
            try spill(to: directory)
            return true
        }
        try hold(held)
        if let wanted, plan.keys[0].isIndexOrder, frame.isInIndexOrder,
            keys.isComplete(first: wanted, areTiesInOrder: areTiesInOrder)
        {
            sortedCount = areTiesInOrder ? wanted : nil
            return false
        }
        let isWorthDropping = rows.rowCount > frame.batchRowCount / 4 || held > frame.batchByteCount
        if let wanted, rows.rowCount > 2 * wanted, isWorthDropping { try keepFirst() }
        return true
    }

    private func spill(to directory: SpillDirectory) throws(GraphError) {
        let sorted = keys.order(first: wanted, sortedFrom: 0) { frame.control.isOver }
        try frame.checkControl()
        external = try ExternalSort(frame, in: directory, by: plan.keys, slots: plan.slots)
        try external?.addRun(sorted, of: rows)
        try removeRows()
        rows.trim()
    }

    private func removeRows() throws(GraphError) {
        rows.clear(plan.slots)
        rows.rowCount = 0
        keys.removeAll(keepingAtMost: Self.keptRowCount)
        try hold(0)
    }

    /// Whether rows from an index that have the same first key come in their final order.
    private var areTiesInOrder: Bool { plan.keys.count == 1 || frame.areTiesInIndexOrder }

    /// Evaluates SKIP and LIMIT, once for each execution.
    private func readCounts() throws(GraphError) {
        guard !isWantedKnown, let limit = plan.limit else { return }
        skippedCount = if let skip = plan.skip { try frame.rowCount(skip, "SKIP") } else { 0 }
        if plan.keys[0].isIndexOrder { skippedCount -= min(skippedCount, frame.skippedInIndexCount) }
        let count = addSaturating(try frame.rowCount(limit, "LIMIT"), skippedCount)
        (wanted, isWantedKnown) = (count > 1 << 40 ? nil : count, true)
    }

    /// Whether an index has delivered all wanted rows in its first batch, and in their final order.
    private func isSorted(_ batch: Batch, first count: Int) -> Bool {
        guard areTiesInOrder, plan.keys[0].isIndexOrder, frame.isInIndexOrder, rows.rowCount == 0,
            batch.rowCount >= count
        else { return false }
        let column = plan.keys[0].slot.index
        return (0..<count).allSatisfy { batch.columns[column].values[$0].isOrderedAlikeInIndexes }
    }

    /// The numbers of the needed rows, in order. Throws when the query must end.
    private func order(sorts: Bool = true) throws(GraphError) -> ContiguousArray<Int> {
        let order = keys.order(first: wanted, sortedFrom: sorts ? skippedCount : .max) { frame.control.isOver }
        try frame.checkControl()
        return order
    }

    /// Roughly the memory of a batch and its keys, in bytes.
    private func byteCount(_ batch: Batch) -> Int {
        SortKeys.byteCount(of: batch, plan.slots, keyCount: plan.keys.count)
    }

    /// Tells the frame that the rows take this many bytes altogether.
    private func hold(_ byteCount: Int) throws(GraphError) { try frame.hold(byteCount, insteadOf: &heldByteCount) }

    private func keepFirst() throws(GraphError) {
        let first = try order(sorts: false)
        if let last = first.last { lateTests = tests(after: last) }
        // The rows stay in the order in which they came, which decides between equal ones.
        var isKept = ContiguousArray(repeating: false, count: rows.rowCount)
        for row in first { isKept[row] = true }
        selection.removeAll(keepingCapacity: true)
        for row in isKept.indices where isKept[row] { selection.append(row) }
        rows.keep(selection, plan.slots)
        keys.keep(selection)
        try hold(byteCount(rows))
    }

    private func tests(after last: Int) -> [VectorExpression] {
        let known = zip(plan.keys.prefix(3), plan.deferred?.firstKeys ?? plan.keys.map { .column($0.slot) })
        let parts = known.prefix { !$0.0.slot.isID }.enumerated().map {
            place, part -> (late: VectorExpression, same: VectorExpression) in
            let (key, own) = part
            let value = rows.value(key.slot, last)
            // Of rows that are equal by all keys, the later ones are late.
            let isLast = place == plan.keys.count - 1
            // Null comes last.
            if value.isNull, isLast {
                return (key.isDescending ? .literal(.boolean(true)) : .isNull(own), .isNull(own))
            }
            if value.isNull { return (key.isDescending ? .not(.isNull(own)) : .literal(.boolean(false)), .isNull(own)) }
            let late: Expression.Comparison =
                key.isDescending ? (isLast ? .lessOrEqual : .less) : isLast ? .greaterOrEqual : .greater
            let bound = VectorExpression.literal(value)
            return (.compare(late, own, bound), .compare(.equal, own, bound))
        }
        let isIndexOrder = plan.keys[0].isIndexOrder
        guard parts.count > 1, let end = parts.last else { return isIndexOrder ? [] : parts.map(\.late) }
        let rest = parts.dropFirst().dropLast().reversed().reduce(end.late) { .or($1.late, .and($1.same, $0)) }
        let tie = VectorExpression.and(parts[0].same, rest)
        // With an index the first row that is too late by the first key ends the search, so it has to be seen.
        return isIndexOrder ? [tie] : [parts[0].late, .or(parts[0].late, tie)]
    }

    override func finish() throws(GraphError) {
        try readCounts()
        var place = 0
        try external.take()?.forEachRow { batch, row throws(GraphError) in
            place += 1
            if place > wanted ?? .max { return false }
            if place <= skippedCount { return true }
            output.append(row, of: batch, carried)
            output.rowCount += 1
            return try flushIfFull(addedByteCount: batch.byteCount(carried, row: row))
        }
        if rows.rowCount == 0 { return try super.finish() }
        let order = if let count = sortedCount.take() { ContiguousArray(0..<count) } else { try order() }
        for start in stride(from: skippedCount, to: order.count, by: frame.batchRowCount) {
            output.append(order[start...].prefix(frame.batchRowCount), of: rows, carried)
            if try !flush() { break }
        }
        try removeRows()
        try super.finish()
    }

    override func reset() {
        (isWantedKnown, external) = (false, nil)
        (wanted, sortedCount, skippedCount) = (nil, nil, 0)
        heldByteCount = 0
        rows.trim()
        lateTests = []
        if selection.capacity > Self.keptRowCount { selection = [] }
        vectors.reset()
        projection?.reset()
        super.reset()
    }
}
