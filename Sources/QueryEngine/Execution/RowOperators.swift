internal import GraphModel
internal import Storage

/// Passes on the rows for which all conditions are true. Tests the conditions one after the other.
struct FilterPlan: OperatorPlan {
    struct Condition: Sendable {
        let predicate: CompiledPredicate
        /// Whether rows are also kept when the condition fails with an error. It is tested again later.
        let isLenient: Bool
        /// The slots that are still needed afterwards.
        let slots: [Slot]
    }
    /// All conditions are in one operator. A query may have thousands of them, and each operator takes space on the
    /// stack.
    var conditions: [Condition]

    func make(_ frame: Frame, next: Operator) -> Operator { FilterOperator(frame, next: next, self) }
}

private final class FilterOperator: Operator {
    private let conditions: [FilterPlan.Condition]
    private var filter = RowFilter()

    init(_ frame: Frame, next: Operator, _ plan: FilterPlan) {
        conditions = plan.conditions
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        for condition in conditions where batch.rowCount > 0 {
            try frame.checkControl()
            try filter.keep(batch, condition.slots, where: condition.predicate, isLenient: condition.isLenient, frame)
        }
        return try pass(batch)
    }

    override func reset() {
        filter.reset()
        super.reset()
    }
}

/// Removes the rows of a batch for which a condition is not true.
struct RowFilter {
    private var selection: ContiguousArray<Int> = []
    private var vectors = VectorEvaluator()

    /// - Parameters:
    ///   - slots: those that are needed afterwards.
    ///   - isLenient: whether rows stay for which the condition fails with an error.
    mutating func keep(
        _ batch: Batch, _ slots: [Slot], where predicate: CompiledPredicate, isLenient: Bool = false, _ frame: Frame
    ) throws(GraphError) {
        if case .label(let node, let label)? = predicate.vector, frame.isLabelOfAll(label),
            !batch.columns[node.index].ids.contains(noID)
        {
            return
        }
        frame.batch = batch
        vectors.begin()
        if let truths = vectors.evaluate(predicate.vector, frame), truths.kind == .boolean {
            truths.select(into: &selection)
        } else {
            selection.removeAll(keepingCapacity: true)
            let test = predicate.test
            for row in 0..<batch.rowCount {
                do throws(GraphError) {
                    if try test(frame, row) == .true { selection.append(row) }
                } catch {
                    guard isLenient else { throw error }
                    selection.append(row)
                }
            }
        }
        batch.keep(selection, slots)
    }

    mutating func reset() { vectors.reset() }
}

extension Frame {
    /// Whether every node has this label.
    func isLabelOfAll(_ name: Int) -> Bool {
        let label = token(name)
        // The transaction itself may have deleted the node of a row.
        guard label != noToken, transaction.isReadOnly else { return false }
        return transaction.nodeCount(label: label) == transaction.nodeCount()
    }
}

/// Computes the values of expressions, as new columns.
struct ProjectPlan: OperatorPlan {
    /// Later ones may read the columns of earlier ones. All are in one operator, because a query may have thousands of
    /// them.
    let parts: [[(expression: Compiled, slot: Slot)]]

    func make(_ frame: Frame, next: Operator) -> Operator { ProjectOperator(frame, next: next, self) }
}

private final class ProjectOperator: Operator {
    private struct Item {
        let evaluate: Evaluator
        let vector: VectorExpression?
        let target: Int
    }
    private let parts: [[Item]]
    private var vectors = VectorEvaluator()
    /// When the values of a batch take more bytes than this, their memory is accounted for until the batch has been
    /// passed on.
    private static let largeByteCount = 1 << 20

    init(_ frame: Frame, next: Operator, _ plan: ProjectPlan) {
        parts = plan.parts.map { items in
            items.map { expression, slot in
                Item(
                    evaluate: expression.evaluate, vector: expression.vector.flatMap { $0.isGiven ? nil : $0 },
                    target: slot.index)
            }
        }
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        var heldByteCount = 0
        defer { frame.release(heldByteCount) }
        for part in parts { try compute(part, batch, &heldByteCount) }
        return try pass(batch)
    }

    override func reset() {
        vectors.reset()
        super.reset()
    }

    private func compute(_ items: [Item], _ batch: Batch, _ heldByteCount: inout Int) throws(GraphError) {
        vectors.begin()
        var byteCount = 0
        for item in items {
            let index = item.target
            batch.columns[index].values.removeAll(keepingCapacity: true)
            batch.columns[index].values.reserveCapacity(batch.rowCount)
            let vector = vectors.evaluate(item.vector, frame)
            if let vector, vector.kind != .text {
                batch.columns[index].values.append(contentsOf: vector.cells.rows.lazy.map { vector.value($0) })
                continue
            }
            let evaluate = item.evaluate
            for row in 0..<batch.rowCount {
                let value = if let vector { vector.value(row) } else { try evaluate(frame, row) }
                batch.columns[index].values.append(value)
                byteCount = addSaturating(byteCount, value.byteCount)
                if byteCount > Self.largeByteCount {
                    heldByteCount = addSaturating(heldByteCount, byteCount)
                    try frame.hold(byteCount)
                    byteCount = 0
                }
            }
        }
    }
}

/// Turns a column of values into a column of node or relationship ids. Throws when a value is of another kind.
struct EntityPlan: OperatorPlan {
    let from: Slot
    let to: Slot

    func make(_ frame: Frame, next: Operator) -> Operator { EntityOperator(frame, next: next, self) }
}

private final class EntityOperator: Operator {
    private let plan: EntityPlan

    init(_ frame: Frame, next: Operator, _ plan: EntityPlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        batch.columns[plan.to.index].ids.removeAll(keepingCapacity: true)
        for row in 0..<batch.rowCount {
            let id: UInt64
            switch (batch.value(plan.from, row), plan.to.holding) {
            case (.null, _): id = noID
            case (.node(let node), .node): id = node.rawValue
            case (.relationship(let relationship), .relationship): id = relationship.rawValue
            case (let value, let wanted):
                throw GraphError(
                    .typeError,
                    "a pattern needs a \(wanted == .node ? "node" : "relationship"), not a value of type \(value.kindName)"
                )
            }
            batch.columns[plan.to.index].ids.append(id)
        }
        return try pass(batch)
    }
}

/// Builds paths from the nodes and relationships that a pattern has found.
struct PathPlan: OperatorPlan {
    let slot: Slot
    let shape: Step.PathShape

    func make(_ frame: Frame, next: Operator) -> Operator { PathOperator(frame, next: next, self) }
}

private final class PathOperator: Operator {
    private let plan: PathPlan

    init(_ frame: Frame, next: Operator, _ plan: PathPlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        batch.columns[plan.slot.index].values.removeAll(keepingCapacity: true)
        for row in 0..<batch.rowCount { batch.columns[plan.slot.index].values.append(path(batch, row)) }
        return try pass(batch)
    }

    /// null when any part of the path is null.
    private func path(_ batch: Batch, _ row: Int) -> Value {
        let first = batch.columns[plan.shape.nodes[0].index].ids[row]
        if first == noID { return .null }
        var nodes = [NodeID(first)]
        var relationships: [RelationshipID] = []
        for (index, slot) in plan.shape.relationships.enumerated() {
            if slot.isID {
                let relationship = batch.columns[slot.index].ids[row]
                let node = batch.columns[plan.shape.nodes[index + 1].index].ids[row]
                if relationship == noID || node == noID { return .null }
                relationships.append(RelationshipID(relationship))
                nodes.append(NodeID(node))
                continue
            }
            guard case .list(let list) = batch.columns[slot.index].values[row] else { return .null }
            for case .relationship(let id) in list.elements {
                guard let record = frame.transaction.relationship(id), let last = nodes.last else { return .null }
                relationships.append(id)
                nodes.append(record.start == last ? record.end : record.start)
            }
        }
        return .path(Path(nodes: nodes, relationships: relationships))
    }
}
