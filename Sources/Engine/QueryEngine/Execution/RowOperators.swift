internal import GraphModel
internal import Storage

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
        let shape: Compiled.Shape
        let lists: [ListSubquery]
        let target: Int
    }
    private let parts: [[Item]]
    /// Whether its rows are the query's result, and an error leaves no subquery half done.
    private let isLast: Bool
    private var failedRow = 0
    private var vectors = VectorEvaluator()
    /// When the values of a batch take more bytes than this, their memory is accounted for until the batch has been
    /// passed on.
    private static let largeByteCount = 1 << 20

    init(_ frame: Frame, next: Operator, _ plan: ProjectPlan) {
        parts = plan.parts.map { items in
            items.map { expression, slot in
                Item(
                    evaluate: expression.evaluate,
                    vector: expression.vector.flatMap { $0.isNoFasterThanRows ? nil : $0 },
                    shape: expression.shape, lists: expression.lists, target: slot.index)
            }
        }
        isLast = next is ResultSink && frame.subplans.isEmpty
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        var heldByteCount = 0
        defer { frame.release(heldByteCount) }
        do throws(GraphError) {
            for part in parts { try compute(part, batch, &heldByteCount) }
        } catch {
            // The client gets the rows before the one that fails, as if rows were computed one by one.
            if isLast, error.isEvaluationError, frame.transaction.isReadOnly, failedRow > 0, failedRow < batch.rowCount
            {
                batch.truncate(to: failedRow)
                _ = try push(batch)
            }
            throw error
        }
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
            if batch.indexedColumn == item.target, batch.columns[item.target].values.count == batch.rowCount {
                continue
            }
            // Outside of the batch, so that the loops need not go through it for each row.
            var values: ContiguousArray<Value> = []
            swap(&values, &batch.columns[item.target].values)
            defer { swap(&values, &batch.columns[item.target].values) }
            // Each row needs a value anyway, so a vector is worth it only for more rows than elsewhere.
            let areFew = batch.rowCount / 2 < frame.vectorRowCountMinimum
            if areFew, batch.rowCount > 2, case .nodeProperty(let nodes, let name) = item.shape {
                frame.transaction.prefetch(frame.token(name), ofNodes: batch.columns[nodes.index].ids)
            }
            let vector = areFew ? nil : vectors.evaluate(item.vector, frame)
            if let vector, vector.kind != .text {
                vector.write(to: &values)
                continue
            }
            values.removeAll(keepingCapacity: true)
            values.reserveCapacity(batch.rowCount)
            let (evaluate, listByteCount) = (item.evaluate, frame.makeLists(item.lists))
            defer { frame.dropLists(item.lists, listByteCount) }
            var texts = SharedTexts()
            defer { failedRow = values.count }
            for row in 0..<batch.rowCount {
                let value =
                    if let vector { texts.value(row, of: vector, made: values) } else { try evaluate(frame, row) }
                byteCount = addSaturating(byteCount, value.byteCount)
                values.append(value)
                if byteCount > Self.largeByteCount {
                    heldByteCount = addSaturating(heldByteCount, byteCount)
                    try frame.hold(byteCount)
                    byteCount = 0
                }
            }
        }
    }
}

/// Lets rows share one value where their texts lie at the same address, as repeated strings in a segment do.
private struct SharedTexts {
    /// By a few bits of an address, the last row that had such a one, plus 1.
    private var rows = SIMD64<UInt16>()

    /// - Parameter made: the values of the rows before.
    mutating func value(_ row: Int, of vector: Vector, made: ContiguousArray<Value>) -> Value {
        let cells = vector.cells
        let place = Int(truncatingIfNeeded: (UInt64(bitPattern: cells.words[row]) &* 0x9E37_79B9_7F4A_7C15) >> 58)
        let earlier = Int(rows[place]) - 1
        if earlier >= 0, cells.words[earlier] == cells.words[row], cells.lengths[earlier] == cells.lengths[row],
            cells.lengths[row] > 0
        {
            return made[earlier]
        }
        rows[place] = UInt16(exactly: row + 1) ?? 0
        return vector.value(row)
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
        if plan.from.holding == plan.to.holding {
            let ids = batch.columns[plan.from.index].ids
            batch.columns[plan.to.index].ids.append(contentsOf: ids)
            return try pass(batch)
        }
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
            if id != noID { try frame.transaction.requireAllocated(id, isNode: plan.to.holding == .node) }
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
        for row in 0..<batch.rowCount {
            batch.columns[plan.slot.index].values.append(plan.shape.path(batch, row, frame))
        }
        return try pass(batch)
    }
}

extension Step.PathShape {
    /// null when any part of the path is null.
    func path(_ batch: Batch, _ row: Int, _ frame: Frame) -> Value {
        let first = batch.columns[self.nodes[0].index].ids[row]
        if first == noID { return .null }
        let capacity = self.relationships.reduce(0) { count, slot in
            guard !slot.isID, case .list(let list) = batch.columns[slot.index].values[row] else { return count + 1 }
            return count + list.elements.count
        }
        var (nodes, relationships) = ([NodeID](), [RelationshipID]())
        nodes.reserveCapacity(capacity + 1)
        relationships.reserveCapacity(capacity)
        nodes.append(NodeID(first))
        for (index, slot) in self.relationships.enumerated() {
            if slot.isID {
                let relationship = batch.columns[slot.index].ids[row]
                let node = batch.columns[self.nodes[index + 1].index].ids[row]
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
