internal import GraphModel
internal import Storage

/// Lets one row stand for all that no later step can tell apart. In `(a)-->(b)-->(c) RETURN a.g, c.g, count(*)` each `b` is
/// then expanded once for each value of `a.g`, not once for each `a`.
///
/// Rows have no column for their number. Those with the same number go on together, behind a call of
/// ``Operator/weigh(_:)``.
struct TallyPlan: OperatorPlan {
    let step: Step.Tally
    /// The slots that are needed afterwards.
    let slots: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { TallyOperator(frame, next: next, self) }
}

/// Counts rows with their weights. While that count fits an integer, so does the count of each group.
struct RowTotal {
    /// How many equal rows each row stands for.
    var weight = 1
    private(set) var count = 0

    static let overflow = GraphError(
        .arithmeticError, "the number of matches does not fit a 64-bit integer: use a shorter pattern")

    mutating func add(_ batch: Batch) throws(GraphError) { try add(batch.rowCount, times: weight) }

    /// Throws `.arithmeticError` when the count does not fit.
    mutating func add(_ more: Int, times: Int = 1) throws(GraphError) {
        guard let sum = Int(exactly: Int128(count) &+ Int128(more) &* Int128(times)) else {
            throw Self.overflow
        }
        count = sum
    }
}

private final class TallyOperator: BatchingOperator {
    private let step: Step.Tally
    private var total = RowTotal()
    /// The weight that the next operator knows.
    private var sentWeight = 1
    /// The rows that it has got, without their weights.
    private var rowCount = 0
    /// Set once the values have turned out to differ too much.
    private var passesAll = false
    /// The ids of the nodes whose rows are counted; nil for the first rows. Rows at other nodes stay apart.
    private var nodeIDs: Range<UInt64>?
    private var values: RowNumbering
    private var vectors = VectorEvaluator()
    /// For each combination of values and each node, how many rows have come since the last groups were passed on.
    private var weights: ContiguousArray<Int> = []
    /// The first row of each group, and its place in `weights`.
    private lazy var rows = Batch(slotCount: frame.slotCount)
    private var groups: ContiguousArray<Int> = []
    /// The place of each row of the batch; -1 for a row that must stay apart.
    private var places: ContiguousArray<Int> = []
    private var selection: ContiguousArray<Int> = []
    /// With more combinations of values, few rows share one at the same node.
    private static let valueCountMaximum = 64

    init(_ frame: Frame, next: Operator, _ plan: TallyPlan) {
        step = plan.step
        values = RowNumbering(keyCount: step.values.count)
        super.init(frame, next: next, carried: plan.slots, produced: [])
    }

    /// Roughly the memory of a group, in bytes.
    private var groupByteCount: Int { 64 + 16 * carried.count }
    private var byteCountMaximum: Int { frame.control.byteCountMaximum / 8 }

    override func weigh(_ weight: Int) { total.weight = weight }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        rowCount += batch.rowCount
        if !passesAll, try makeRoom(for: batch) { try gather(batch) }
        if batch.rowCount == 0 { return true }
        try send(weight: total.weight)
        return try pass(batch)
    }

    private func send(weight: Int) throws(GraphError) {
        if weight != sentWeight { try super.weigh(weight) }
        sentWeight = weight
    }

    /// Numbers the values of the rows. Returns false when these are to go on as they are.
    private func makeRoom(for batch: Batch) throws(GraphError) -> Bool {
        // Fewer rows seldom meet in a group.
        let share = step.savesLittle ? 1 : 16
        if nodeIDs == nil { nodeIDs = findNodeIDs() }
        guard let nodeCount = nodeIDs?.count, rowCount > nodeCount / share else { return false }
        var valueCount = 1
        if !step.values.isEmpty {
            frame.batch = batch
            vectors.begin()
            try values.number(step.values, frame, &vectors)
            valueCount = values.count
        }
        passesAll =
            !values.isExact || valueCount > Self.valueCountMaximum || valueCount * nodeCount * 8 > byteCountMaximum
        guard !passesAll, rowCount > valueCount * nodeCount / share, batch.rowCount * groupByteCount <= byteCountMaximum
        else { return false }
        if (groups.count + batch.rowCount) * groupByteCount > byteCountMaximum { try passGroups() }
        try frame.hold((valueCount * nodeCount - weights.count) * 8)
        weights += repeatElement(0, count: valueCount * nodeCount - weights.count)
        return true
    }

    private func findNodeIDs() -> Range<UInt64>? {
        guard let label = step.label.map(frame.token) else { return 0..<frame.transaction.nodeIDEnd }
        guard rowCount > frame.transaction.estimatedCount(.label, label) / 16 else { return nil }
        let ranges = frame.transaction.nodeRanges(label: label)
        return (ranges.first?.lowerBound ?? 0)..<(ranges.last?.upperBound ?? 0)
    }

    /// Takes the rows out of the batch, but for those that must stay apart.
    private func gather(_ batch: Batch) throws(GraphError) {
        try total.add(batch)
        findPlaces(batch)
        var (newCount, apartCount) = (0, 0)
        selection.overwrite(count: batch.rowCount) { [weight = total.weight] newRows in
            weights.withUnsafeMutableBufferPointer { weights in
                for (row, place) in places.enumerated() {
                    guard place >= 0 else {
                        apartCount &+= 1
                        continue
                    }
                    let known = weights[place]
                    (newRows[newCount], newCount) = (row, newCount &+ (known == 0 ? 1 : 0))
                    weights[place] = known &+ weight
                }
            }
        }
        try frame.hold(newCount * groupByteCount)
        rows.append(selection[..<newCount], of: batch, carried)
        for row in selection[..<newCount] { groups.append(places[row]) }
        batch.keep(apartCount == 0 ? [] : ContiguousArray(places.indices.lazy.filter { self.places[$0] < 0 }), carried)
    }

    private func findPlaces(_ batch: Batch) {
        let (nodes, first, end) = (
            batch.columns[step.node.index].ids, nodeIDs?.lowerBound ?? 0, UInt64(nodeIDs?.count ?? 0)
        )
        places.overwrite(count: batch.rowCount) { places in
            for (row, node) in nodes.prefix(places.count).enumerated() {
                places[row] = node &- first < end ? Int(truncatingIfNeeded: node &- first) : -1
            }
            if !step.values.isEmpty {
                for (row, number) in values.numbers.enumerated() where places[row] >= 0 {
                    places[row] &+= number &* Int(truncatingIfNeeded: end)
                }
            }
            for pair in step.apartWhereEqual {
                let (a, b) = (batch.columns[pair.0.index].ids, batch.columns[pair.1.index].ids)
                for row in places.indices where a[row] == b[row] { places[row] = -1 }
            }
        }
    }

    /// The operators behind it want all rows, because they end in an aggregation.
    private func passGroups() throws(GraphError) {
        if groups.isEmpty { return }
        var ranks: ContiguousArray<Int128> = []
        ranks.append(count: groups.count) { Int128(exchange(&weights[groups[$0]], with: 0)) }
        let order =
            ranks.withUnsafeBufferPointer { RadixSort($0, rowCount: $0.count)?.order(first: groups.count) { false } }
            ?? ContiguousArray(ranks.indices.sorted { ranks[$0] < ranks[$1] })
        var start = 0
        while start < order.count {
            let weight = ranks[order[start]]
            let part = order[start...].prefix(frame.batchRowCount).prefix { ranks[$0] == weight }
            try send(weight: Int(weight))
            output.append(part, of: rows, carried)
            _ = try flush()
            start = part.endIndex
        }
        frame.release(groups.count * groupByteCount)
        (rows, groups) = (Batch(slotCount: frame.slotCount), [])
    }

    override func finish() throws(GraphError) {
        try passGroups()
        try super.finish()
    }

    override func reset() {
        (total, sentWeight, rowCount, passesAll) = (RowTotal(), 1, 0, false)
        (weights, places, selection, nodeIDs) = ([], [], [], nil)
        values.removeAll()
        vectors.reset()
        super.reset()
    }
}
