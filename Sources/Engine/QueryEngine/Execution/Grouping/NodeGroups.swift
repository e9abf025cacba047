internal import GraphModel
internal import Storage

/// Remembers the group of each combination of nodes, for keys that read nothing but these nodes. The keys are then computed
/// once for each combination, and not for each row.
final class NodeGroups {
    private let nodes: [Compiled]
    private let slots: [Slot]
    private var numbering: RowNumbering
    private var vectors = VectorEvaluator()
    /// By the numbers of the combinations.
    private var groups: ContiguousArray<Int> = []
    private var rowCount = 0
    /// The rows that have been grouped by their nodes.
    private var triedRowCount: Int = 0
    /// The rows that count for the trial as different nodes, without having been grouped.
    private var scannedRowCount: Int = 0
    private var hasGivenUp: Bool = false

    private static let nodeCountMaximum: Int = 3
    /// After so many rows it is known whether their nodes repeat.
    private static let trialRowCount: Int = 1 << 13

    /// nil for other keys, and for one key that takes no longer to compute than to look up.
    init?(_ keys: [Compiled]) {
        let slots = Set(keys.flatMap(\.slots)).sorted { $0.index < $1.index }
        let computedCount = keys.count { if case .slot = $0.shape { false } else { true } }
        let isCostly = computedCount > slots.count || keys.contains { !$0.isLookUp && $0.vector?.goesRowByRow ?? true }
        guard isCostly, 1...Self.nodeCountMaximum ~= slots.count, slots.allSatisfy({ $0.holding == .node }),
            !keys.contains(where: \.isRandom)
        else { return nil }
        self.slots = slots
        nodes = slots.map(Compiled.reading)
        numbering = RowNumbering(keyCount: slots.count)
    }

    /// Counts the rows, and tells whether their nodes are likely to have come before.
    func isWorthwhile(for batch: Batch, _ frame: Frame) -> Bool {
        rowCount += batch.rowCount
        if hasGivenUp || rowCount < frame.batchRowCount { return false }
        let mustRepeat = slots.count == 1 && rowCount > frame.transaction.nodeIDEnd
        if mustRepeat { return true }
        let seenRowCount = triedRowCount + scannedRowCount
        guard seenRowCount < Self.trialRowCount else { return 2 * (groups.count + scannedRowCount) <= seenRowCount }
        guard isFromScan(batch) else { return true }
        scannedRowCount += batch.rowCount
        return false
    }

    /// A scan gives each node once, in the order of their ids. To see that costs less than to number them.
    private func isFromScan(_ batch: Batch) -> Bool {
        guard slots.count == 1 else { return false }
        let ids = batch.columns[slots[0].index].ids.prefix(batch.rowCount)
        return ids.count > 1 && zip(ids, ids.dropFirst()).allSatisfy { $0 < $1 }
    }

    /// The group of each row; nil if the keys are too large. It is never worthwhile again then.
    ///
    /// - Parameter groupNew: returns the groups of a batch with the nodes that have not been seen, or nil for too large keys.
    func group(
        _ batch: Batch, _ frame: Frame, _ groupNew: (Batch) throws(GraphError) -> ContiguousArray<Int>?
    ) throws(GraphError) -> ContiguousArray<Int>? {
        frame.batch = batch
        try frame.checkControl()
        triedRowCount += batch.rowCount
        vectors.begin()
        try numbering.number(nodes, frame, &vectors)
        if !numbering.newRows.isEmpty {
            let new = Batch(slotCount: frame.slotCount)
            new.append(numbering.newRows[...], of: batch, slots)
            try frame.hold(new.rowCount * MemoryLayout<Int>.stride)
            let newGroups = try groupNew(new)
            hasGivenUp = newGroups == nil
            guard let newGroups else { return nil }
            groups += newGroups
            frame.batch = batch
        }
        var result = ContiguousArray<Int>()
        result.overwrite(count: batch.rowCount) { [groups, numbers = numbering.numbers] result in
            for row in result.indices { result[row] = groups[numbers[row]] }
        }
        return result
    }

    func reset() {
        if numbering.count > 0 { numbering.removeAll() }
        (groups, rowCount) = ([], 0)
        triedRowCount = 0
        scannedRowCount = 0
        hasGivenUp = false
    }
}
