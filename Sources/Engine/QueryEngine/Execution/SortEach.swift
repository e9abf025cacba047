internal import GraphModel
internal import Storage

/// ORDER BY, SKIP and LIMIT of a subquery, for the rows of many outer rows at once.
///
/// Rows come in the order of their outer rows. Whenever it has enough of them, it sorts them by that number and by the keys,
/// and passes on those of all outer rows but the last, of which more may come. When memory is short, all further
/// rows go through one ``ExternalSort`` by the same order.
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
    private var external: ExternalSort?

    init(_ frame: Frame, next: Operator, _ plan: SortEachPlan) {
        self.plan = plan
        rows = Batch(slotCount: frame.slotCount)
        keys = SortKeys(plan.step.keys, within: plan.step.row, by: frame.textUnit)
        super.init(frame, next: next, carried: plan.carried, produced: [])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        guard wantsMore else { return false }
        let held = addSaturating(heldByteCount, byteCount(of: batch))
        if external == nil, let directory = frame.spillDirectory(holding: held, counted: heldByteCount) {
            try spill(to: directory)
        }
        if let external {
            try external.add(batch)
            return true
        }
        rows.append(all: batch, plan.slots)
        keys.append(batch)
        try frame.hold(held, insteadOf: &heldByteCount)
        // Few rows are sorted fastest, and keep the memory near that of a single outer row.
        if rows.rowCount > 2 * leftCount { try sort(isEnd: false) }
        return wantsMore
    }

    private func byteCount(of batch: Batch) -> Int {
        SortKeys.byteCount(of: batch, plan.slots, keyCount: plan.step.keys.count + 1)
    }

    /// The places of the rows that each outer row keeps.
    private func wantedPlaces() throws(GraphError) -> Range<Int> {
        let skipped = if let skip = plan.step.skip { try frame.rowCount(skip.evaluate, "SKIP") } else { 0 }
        let limit = if let limit = plan.step.limit { try frame.rowCount(limit.evaluate, "LIMIT") } else { Int.max }
        return skipped..<addSaturating(skipped, limit)
    }

    private func spill(to directory: SpillDirectory) throws(GraphError) {
        let order = [Step.SortKey(slot: plan.step.row, isDescending: false, text: "")] + plan.step.keys
        let sorted = keys.order(first: nil, sortedFrom: 0) { frame.control.isOver }
        try frame.checkControl()
        external = try ExternalSort(frame, in: directory, by: order, slots: plan.slots)
        try external?.addRun(sorted, of: rows)
        rows.truncate(to: 0)
        rows.trim()
        keys.removeAll(keepingAtMost: 0)
        try frame.hold(0, insteadOf: &heldByteCount)
    }

    private func passSpilled(_ external: ExternalSort) throws(GraphError) {
        let wanted = try wantedPlaces()
        var outerRow = noID
        var place = 0
        try external.forEachRow { batch, row throws(GraphError) in
            let number = batch.columns[plan.step.row.index].ids[row]
            place = number == outerRow ? place + 1 : 0
            outerRow = number
            guard wanted.contains(place) else { return true }
            output.append(row, of: batch, carried)
            output.rowCount += 1
            return try flushIfFull(addedByteCount: batch.byteCount(carried, row: row))
        }
    }

    private func sort(isEnd: Bool) throws(GraphError) {
        let places = try wantedPlaces()
        let order = keys.order(first: nil, sortedFrom: 0) { frame.control.isOver }
        try frame.checkControl()
        // The numbers are in order already, so sorting leaves them where they are.
        let numbers = rows.columns[plan.step.row.index].ids
        var (start, passed, left) = (0, ContiguousArray<Int>(), ContiguousArray<Int>())
        while start < order.count {
            let end = numbers[start...].firstIndex { $0 != numbers[start] } ?? order.count
            let wanted = order[start..<end].prefix(places.upperBound)
            if end < order.count || isEnd {
                passed += wanted.dropFirst(places.lowerBound)
            } else {
                left += wanted.sorted()
            }
            start = end
        }
        for start in stride(from: 0, to: passed.count, by: frame.batchRowCount) where wantsMore {
            output.append(passed[start...].prefix(frame.batchRowCount), of: rows, carried)
            wantsMore = try flushIfFull()
        }
        rows.keep(left, plan.slots)
        keys.keep(left)
        leftCount = left.count
        try frame.hold(byteCount(of: rows), insteadOf: &heldByteCount)
    }

    override func finish() throws(GraphError) {
        if let external = external.take() { try passSpilled(external) } else { try sort(isEnd: true) }
        try super.finish()
    }

    override func reset() {
        wantsMore = true
        external = nil
        leftCount = 0
        rows.trim()
        keys.removeAll(keepingAtMost: 1 << 12)
        super.reset()
    }
}
