internal import GraphModel

/// Removes those relationships of a node that a walk may not follow.
final class HopFilter {
    private let tests: Step.HopTests
    private let frame: Frame
    private let imports: [Slot]
    private let slots: [Slot]
    private let hops: Batch
    private var filter = RowFilter()

    init(_ tests: Step.HopTests, _ frame: Frame) {
        self.tests = tests
        self.frame = frame
        imports = Array(tests.imports)
        slots = imports + tests.slots
        hops = Batch(slotCount: frame.slotCount)
    }

    /// - Parameters:
    ///   - outer: the row for which the walk runs; nil if the tests read nothing of it.
    ///   - previous: the relationship by which the walk has come to the node.
    func keep(
        from node: UInt64, _ neighbours: inout ContiguousArray<UInt64>, _ relationships: inout ContiguousArray<UInt64>,
        outer: (row: Int, batch: Batch)?, previous: UInt64? = nil
    ) throws(GraphError) {
        if neighbours.isEmpty { return }
        hops.rowCount = neighbours.count
        hops.columns[tests.from.index].ids.append(contentsOf: repeatElement(node, count: hops.rowCount))
        if let outer { hops.append(outer.row, of: outer.batch, imports, count: hops.rowCount) }
        if let slot = tests.previous {
            hops.columns[slot.index].ids.append(contentsOf: repeatElement(previous ?? noID, count: hops.rowCount))
        }
        swap(&hops.columns[tests.to.index].ids, &neighbours)
        swap(&hops.columns[tests.relationship.index].ids, &relationships)
        for condition in tests.conditions {
            if previous == nil, let slot = tests.previous, condition.slots.contains(slot) { continue }
            try filter.keep(hops, slots, where: condition, frame)
        }
        swap(&hops.columns[tests.to.index].ids, &neighbours)
        swap(&hops.columns[tests.relationship.index].ids, &relationships)
        hops.clear(slots)
    }

    func reset() {
        hops.trim()
        filter.reset()
    }
}
