internal import GraphModel
internal import Storage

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
