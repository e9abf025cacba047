internal import GraphModel

/// Removes those relationships of a node that a walk may not follow.
final class HopFilter {
    private let tests: Step.HopTests
    private let frame: Frame
    private let imports: [Slot]
    /// All that the batch has, and the two that the walk gets back.
    private let slots: [Slot]
    private let results: [Slot]
    private let readsStart: Bool
    private let hops: Batch
    private var filter = RowFilter()

    init(_ tests: Step.HopTests, _ frame: Frame) {
        self.tests = tests
        self.frame = frame
        imports = Array(tests.imports)
        let readsStart = tests.conditions.contains { $0.slots.contains(tests.from) }
        self.readsStart = readsStart
        slots = imports + tests.slots.filter { readsStart || $0 != tests.from }
        results = [tests.relationship, tests.to]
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
        if readsStart { hops.columns[tests.from.index].ids += repeatElement(node, count: hops.rowCount) }
        if let outer { hops.append(outer.row, of: outer.batch, imports, count: hops.rowCount) }
        if let slot = tests.previous {
            hops.columns[slot.index].ids.append(contentsOf: repeatElement(previous ?? noID, count: hops.rowCount))
        }
        swap(&hops.columns[tests.to.index].ids, &neighbours)
        swap(&hops.columns[tests.relationship.index].ids, &relationships)
        for (index, condition) in tests.conditions.enumerated() {
            if previous == nil, let slot = tests.previous, condition.slots.contains(slot) { continue }
            try filter.keep(hops, index == tests.conditions.count - 1 ? results : slots, where: condition, frame)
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
