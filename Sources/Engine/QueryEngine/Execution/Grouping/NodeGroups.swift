internal import GraphModel
internal import Storage

/// Remembers the group of each node, for several keys that read nothing but this node.
final class NodeGroups {
    private let node: [Compiled]
    private let slot: Slot
    private var numbering = RowNumbering(keyCount: 1)
    private var vectors = VectorEvaluator()
    /// By the numbers of the nodes.
    private var groups: ContiguousArray<Int> = []
    private var rowCount = 0

    /// nil for other keys.
    init?(_ keys: [Compiled]) {
        let slots = Set(keys.flatMap(\.slots))
        guard keys.count > 1, slots.count == 1, let slot = slots.first, slot.holding == .node,
            !keys.contains(where: \.isRandom)
        else { return nil }
        (self.slot, node) = (slot, [.reading(slot)])
    }

    /// Counts the rows, and tells whether they are so many by now that nodes must have come again.
    func isWorthwhile(for batch: Batch, _ frame: Frame) -> Bool {
        rowCount += batch.rowCount
        return rowCount > frame.transaction.nodeIDEnd
    }

    /// The group of each row.
    ///
    /// - Parameter groupNew: returns the groups of a batch with the nodes that have not been seen.
    func group(
        _ batch: Batch, _ frame: Frame, _ groupNew: (Batch) throws(GraphError) -> ContiguousArray<Int>
    ) throws(GraphError) -> ContiguousArray<Int> {
        frame.batch = batch
        try frame.checkControl()
        try numbering.number(node, frame, &vectors)
        if !numbering.newRows.isEmpty {
            let nodes = Batch(slotCount: frame.slotCount)
            nodes.append(numbering.newRows[...], of: batch, [slot])
            try frame.hold(nodes.rowCount * MemoryLayout<Int>.stride)
            groups += try groupNew(nodes)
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
    }
}
