internal import GraphModel
internal import Storage

/// Finds the nodes that are connected to two known nodes: an expansion, and the one that closes the triangle, in a
/// single step. Used when the query needs neither relationship.
struct ExpandIntersectPlan: OperatorPlan {
    let expansion: Step.Expansion
    let types: [Int]
    let closing: Step.Expansion
    let closingTypes: [Int]
    let isEndNeeded: Bool
    let carried: [Slot]
    /// The slots that the two expansions read, and those that are passed on.
    let inputs: [Slot]
    /// Two ordinary operators that do the same. They are used for rows in which relationships have to be compared.
    let plain: [any OperatorPlan]

    func make(_ frame: Frame, next: Operator) -> Operator {
        let result = ExpandIntersectOperator(frame, next: next, self)
        var head: Operator = PlainSink(frame, result)
        for plan in plain.reversed() { head = plan.make(frame, next: head) }
        result.plain = head
        return result
    }
}

private final class ExpandIntersectOperator: BatchingOperator {
    private let plan: ExpandIntersectPlan
    private let fromColumn: Int
    private let toColumn: Int
    /// The node that closes the triangle.
    private let otherColumn: Int
    /// The direction of the closing relationship as seen from that node.
    private let otherDirection: Direction
    /// Whether the closing expansion ends at that node instead of beginning there.
    private let closesAtTo: Bool
    private var types: TypeNumbers
    private var closingTypes: TypeNumbers
    private var table = NeighbourTable()
    private var tableNode = noID
    /// Whether the table is for the node from which the expansion goes, not for the other one.
    private var isTableOfFrom = false
    private var neighbours: ContiguousArray<UInt64> = []
    /// What the frame has counted for these and the table.
    private var heldByteCount = 0
    /// Rows with a larger node take the plain way, which holds no node whole.
    private var degreeMaximum = Int.max
    fileprivate var plain: Operator?
    private let single: Batch
    /// The nodes of all relationships that the row has used; nil when some are not known.
    private let usedNodes: [Slot]?

    init(_ frame: Frame, next: Operator, _ plan: ExpandIntersectPlan) {
        self.plan = plan
        fromColumn = plan.expansion.from.index
        toColumn = plan.expansion.to.index
        closesAtTo = plan.closing.from == plan.expansion.to
        otherColumn = (closesAtTo ? plan.closing.to : plan.closing.from).index
        otherDirection = closesAtTo ? plan.closing.direction.reversed : plan.closing.direction
        types = TypeNumbers(plan.types)
        closingTypes = TypeNumbers(plan.closingTypes)
        single = Batch(slotCount: frame.slotCount)
        let used = plan.closing.unique.filter { $0.slot != plan.expansion.relationship }
        let areKnown =
            plan.closing.unique.allSatisfy { !$0.ends.isEmpty }
            && Set(used.map(\.slot)).isSuperset(of: plan.expansion.unique.map(\.slot))
        usedNodes = areKnown ? used.flatMap(\.ends) : nil
        super.init(frame, next: next, carried: plan.carried, produced: [plan.expansion.to])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        guard let types = types.resolve(frame), let closingTypes = closingTypes.resolve(frame) else { return true }
        if !frame.transaction.isReadOnly { tableNode = noID }
        degreeMaximum = frame.control.byteCountMaximum / 4 / NeighbourTable.byteCountOfRelationship
        let from = batch.columns[fromColumn].ids
        let others = batch.columns[otherColumn].ids
        for row in 0..<batch.rowCount where from[row] != noID && others[row] != noID {
            let other = others[row]
            if isTooLarge(from[row], plan.expansion.direction, types) || isTooLarge(other, otherDirection, closingTypes)
            {
                if try !pushPlain(batch, row) { return false }
                continue
            }
            if tableNode != (isTableOfFrom ? from[row] : other) {
                // Builds the table for the node that the next row has too.
                isTableOfFrom = row + 1 < batch.rowCount && from[row + 1] == from[row] && others[row + 1] != other
                if isTableOfFrom {
                    table.fill(frame.transaction, from[row], plan.expansion.direction, types, withRelationships: false)
                    tableNode = from[row]
                } else {
                    table.fill(frame.transaction, other, otherDirection, closingTypes, withRelationships: false)
                    tableNode = other
                }
            }
            neighbours.removeAll(keepingCapacity: true)
            if isTableOfFrom {
                frame.transaction.expand(NodeID(other), otherDirection, types: closingTypes, neighbours: &neighbours)
            } else {
                frame.transaction.expand(
                    NodeID(from[row]), plan.expansion.direction, types: types, neighbours: &neighbours)
            }
            let byteCount = table.byteCount + neighbours.capacity * MemoryLayout<UInt64>.stride
            if byteCount > heldByteCount { try frame.hold(byteCount, insteadOf: &heldByteCount) }
            if mustCompare(batch, row, from[row], other) {
                if try !pushPlain(batch, row) { return false }
                continue
            }
            if try !addCommonNeighbours(row, of: batch) { return false }
        }
        return true
    }

    /// Whether the table of a node would take more than a small part of the memory.
    @inline(__always)
    private func isTooLarge(_ node: UInt64, _ direction: Direction, _ types: [TokenID]) -> Bool {
        NeighbourCursor.isHub(node, direction, types: types, above: degreeMaximum, in: frame.transaction)
    }

    /// Makes a row for each pair of relationships that meet at a neighbour. Returns false when no more rows are wanted.
    private func addCommonNeighbours(_ row: Int, of batch: Batch) throws(GraphError) -> Bool {
        guard plan.isEndNeeded else {
            var count = 0
            for end in neighbours { count += table.count(end) }
            return try repeatRow(row, of: batch, count: count)
        }
        var pendingCount = 0
        for end in neighbours {
            for _ in 0..<table.count(end) {
                output.columns[toColumn].ids.append(end)
                pendingCount += 1
                guard pendingCount == frame.batchRowCount else { continue }
                if try !repeatRow(row, of: batch, count: exchange(&pendingCount, with: 0)) { return false }
            }
        }
        return try repeatRow(row, of: batch, count: pendingCount)
    }

    /// Whether one of the two relationships may be one that the row already uses, or whether both may be the same.
    private func mustCompare(_ batch: Batch, _ row: Int, _ from: UInt64, _ other: UInt64) -> Bool {
        if let usedNodes {
            // Both relationships end at the common neighbour. So a used one has that neighbour as an end.
            return from == other
                || usedNodes.contains { slot in
                    let node = batch.columns[slot.index].ids[row]
                    return table.first(node) >= 0 && neighbours.contains(node)
                }
        }
        for unique in plan.expansion.unique {
            if let condition = unique.onlyWhereFromIs, batch.columns[condition.index].ids[row] != from { continue }
            guard let far = unique.onlyWhereToIs, far.index != toColumn else { return true }
            let node = batch.columns[far.index].ids[row]
            for end in neighbours where end == node { return true }
        }
        for unique in plan.closing.unique {
            // One end of the closing relationship is the neighbour, the other is the known node.
            let (near, far) =
                closesAtTo
                ? (unique.onlyWhereFromIs, unique.onlyWhereToIs) : (unique.onlyWhereToIs, unique.onlyWhereFromIs)
            let isNearFound = near?.index == toColumn
            let isFarFound = far?.index == toColumn
            if let far, !isFarFound, batch.columns[far.index].ids[row] != other { continue }
            let nearNode = near.map { isNearFound ? noID : batch.columns[$0.index].ids[row] }
            for end in neighbours {
                if isFarFound && end != other { continue }
                if nearNode == nil || isNearFound || nearNode == end { return true }
            }
        }
        return false
    }

    private func pushPlain(_ batch: Batch, _ row: Int) throws(GraphError) -> Bool {
        guard let plain else { return true }
        for slot in plan.inputs {
            if slot.isID {
                single.columns[slot.index].ids.removeAll(keepingCapacity: true)
                single.columns[slot.index].ids.append(batch.columns[slot.index].ids[row])
            } else {
                single.columns[slot.index].values.removeAll(keepingCapacity: true)
                single.columns[slot.index].values.append(batch.columns[slot.index].values[row])
            }
        }
        single.rowCount = 1
        guard try plain.push(single) else { return false }
        try plain.finish()
        return true
    }

    fileprivate func take(_ batch: Batch) throws(GraphError) -> Bool {
        output.append(all: batch, carried)
        if plan.isEndNeeded { output.columns[toColumn].ids.append(contentsOf: batch.columns[toColumn].ids) }
        return try flushIfFull()
    }

    override func reset() {
        tableNode = noID
        isTableOfFrom = false
        table.reset()
        if neighbours.capacity > Hubs.degree(frame) { neighbours = [] }
        heldByteCount = 0
        plain?.reset()
        single.trim()
        super.reset()
    }
}

private final class PlainSink: Operator {
    private unowned let parent: ExpandIntersectOperator

    init(_ frame: Frame, _ parent: ExpandIntersectOperator) {
        self.parent = parent
        super.init(frame, next: nil)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool { try parent.take(batch) }
}
