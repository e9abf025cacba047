internal import GraphModel
internal import Storage

/// SET and REMOVE, for each row.
struct UpdatePlan: OperatorPlan {
    let assignments: [Assignment]
    /// The slot of the nodes that the first assignment changes, if it has one.
    let nodes: Slot?
    let columns: ColumnAssignment?

    init(_ updates: [Step.Update], columns: ColumnAssignment?) {
        self.columns = columns
        assignments = updates.map(\.assignment)
        nodes = updates.first?.assignedNodes
    }

    func make(_ frame: Frame, next: Operator) -> Operator { UpdateOperator(frame, next: next, self) }
}

private final class UpdateOperator: Operator {
    private let plan: UpdatePlan
    private var vectors = VectorEvaluator(usesCodes: false)

    init(_ frame: Frame, next: Operator, _ plan: UpdatePlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        try frame.checkControl()
        if try plan.columns?.apply(with: &vectors, frame) != true { try applyRowByRow(batch) }
        _ = try pass(batch)
        return true
    }

    override func reset() {
        vectors.reset()
        super.reset()
    }

    private func applyRowByRow(_ batch: Batch) throws(GraphError) {
        var nodes: ArraySlice<UInt64> = []
        if let slot = plan.nodes, batch.rowCount > 1 { nodes = batch.columns[slot.index].ids[...] }
        for row in 0..<batch.rowCount {
            if row % 32 == 0, !nodes.isEmpty { frame.transaction.prefetch(nodes: nodes.dropFirst(row).prefix(32)) }
            for assignment in plan.assignments { try assignment.apply(frame, row) }
        }
    }
}

/// One item of SET or REMOVE, ready to be carried out for a row of the batch that expressions read.
struct Assignment: Sendable {
    let apply: @Sendable (Frame, Int) throws(GraphError) -> Void
}

extension Step.Update {
    /// The slot of the nodes whose properties it assigns.
    fileprivate var assignedNodes: Slot? {
        switch self {
        case .property(let target, _, _), .properties(let target, _):
            if case .slot(let slot) = target.shape, slot.holding == .node { slot } else { nil }
        default: nil
        }
    }

    var assignment: Assignment {
        switch self {
        case .property(let target, let key, let value):
            Assignment { [target = target.evaluate, value = value.evaluate] frame, row throws(GraphError) in
                let entity = try target(frame, row)
                try frame.set(key, try value(frame, row), of: entity)
            }
        case .properties(let target, let all): Self.assignment(of: all, to: target.evaluate)
        case .removeProperty(let target, let key):
            Assignment { [target = target.evaluate] frame, row throws(GraphError) in
                try frame.set(key, .null, of: try target(frame, row))
            }
        case .all(let target, let map, let adds):
            Assignment { [target = target.evaluate, map = map.evaluate] frame, row throws(GraphError) in
                let entity = try target(frame, row)
                try frame.setAll(try map(frame, row), adds, of: entity)
            }
        case .labels(let target, let labels, let isRemoval):
            Assignment { [target = target.evaluate] frame, row throws(GraphError) in
                try frame.change(labels, isRemoval, of: try target(frame, row))
            }
        case .dynamicLabels(let target, let labels, let dynamic, let isRemoval):
            Assignment { [target = target.evaluate] frame, row throws(GraphError) in
                try frame.change(labels + frame.names(dynamic, row), isRemoval, of: try target(frame, row))
            }
        }
    }

    private static func assignment(of properties: [PendingProperty], to target: @escaping Evaluator) -> Assignment {
        let parts = properties.map { (key: $0.key, evaluate: $0.value.evaluate, local: $0.local) }
        return Assignment { frame, row throws(GraphError) in
            let entity = try target(frame, row)
            for part in parts {
                let value = try part.evaluate(frame, row)
                frame.locals[part.local] = value
            }
            for part in parts { try frame.set(part.key, exchange(&frame.locals[part.local], with: .null), of: entity) }
        }
    }
}

extension Frame {
    /// The labels or types that expressions give: each a name, or a list of names.
    func names(_ expressions: [Compiled], _ row: Int) throws(GraphError) -> [String] {
        var names: [String] = []
        for expression in expressions {
            let value = try expression.evaluate(self, row)
            let elements = if case .list(let list) = value { list.elements } else { [value] }
            for element in elements {
                guard case .string(let name) = element, !name.text.isEmpty else {
                    throw GraphError(
                        .typeError, "a label or a type is a string that is not empty, not \(element.notation)")
                }
                names.append(name.text)
            }
        }
        return names
    }

    func set(_ key: String, _ value: Value, of entity: Value) throws(GraphError) {
        switch entity {
        case .null: return
        case _ where DeletedEntities.include(entity, in: self): if value.isNull { return }
        case .node(let id):
            // Removing a property that the node does not have changes nothing, and does not count.
            if !value.isNull {
                try transaction.setProperty(key, to: value, ofNode: id)
            } else if try !transaction.removeProperty(key, ofNode: id) {
                return
            }
        case .relationship(let id):
            if value.isNull, property(key, of: id) == nil, transaction.relationship(id) != nil {
                return try transaction.touch(.relationship(id))
            }
            try transaction.setProperty(key, to: value, ofRelationship: id)
        default:
            throw GraphError(
                .typeError,
                "only nodes and relationships have properties to set, not a value of type \(entity.kindName)")
        }
        statistics.propertiesSet += 1
    }

    private func property(_ key: String, of id: RelationshipID) -> Value? {
        transaction.token(.propertyKey, key).flatMap { transaction.property($0, ofRelationship: id) }
    }

    fileprivate func setAll(_ source: Value, _ adds: Bool, of entity: Value) throws(GraphError) {
        if entity.isNull { return }
        let wanted = try map(source)
        if DeletedEntities.include(entity, in: self) {
            return statistics.propertiesSet += wanted.count { !$0.value.isNull }
        }
        switch entity {
        case .node(let id): if wanted.isEmpty { try transaction.touch(.node(id)) }
        case .relationship(let id): if wanted.isEmpty { try transaction.touch(.relationship(id)) }
        default:
            throw GraphError(
                .typeError,
                "only nodes and relationships have properties to set, not a value of type \(entity.kindName)")
        }
        if !adds {
            let kept = MapValue(wanted)
            for (key, _) in try Function.properties("SET", self, entity) where kept[key] == nil {
                try set(key, .null, of: entity)
            }
        }
        try MapAssignment.set(wanted, of: entity, self)
    }

    func change(_ labels: [String], _ isRemoval: Bool, of entity: Value) throws(GraphError) {
        switch entity {
        case .null: return
        case .node(let id):
            for label in labels {
                let before = transaction.changeCount
                if isRemoval {
                    try transaction.removeLabel(label, from: id)
                    if transaction.changeCount > before { statistics.labelsRemoved += 1 }
                } else {
                    try transaction.addLabel(label, to: id)
                    if transaction.changeCount > before { statistics.labelsAdded += 1 }
                }
            }
        default: throw GraphError(.typeError, "only nodes have labels, not a value of type \(entity.kindName)")
        }
    }
}

/// DELETE, for each row. Entities that are already deleted are passed over. Until the commit a deleted node may still
/// have relationships; then the commit fails.
struct DeletePlan: OperatorPlan {
    let targets: [Evaluator]
    let detaches: Bool

    func make(_ frame: Frame, next: Operator) -> Operator { DeleteOperator(frame, next: next, self) }
}

private final class DeleteOperator: Operator {
    private let plan: DeletePlan
    private var neighbours: ContiguousArray<UInt64> = []
    private var relationships: ContiguousArray<UInt64> = []

    init(_ frame: Frame, next: Operator, _ plan: DeletePlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        try frame.checkControl()
        for row in 0..<batch.rowCount {
            for target in plan.targets { try delete(try target(frame, row)) }
        }
        _ = try pass(batch)
        return true
    }

    override func reset() {
        neighbours = []
        relationships = []
        super.reset()
    }

    private func delete(_ target: Value) throws(GraphError) {
        switch target {
        case .null: break
        case .node(let id): try delete(id)
        case .relationship(let id): try delete(id)
        case .path(let path):
            for id in path.relationships { try delete(id) }
            for id in path.nodes { try delete(id) }
        case .list(let list):
            // The relationships of a variable-length pattern are a list.
            for element in list.elements { try delete(element) }
        default:
            throw GraphError(
                .typeError, "DELETE takes nodes, relationships and paths, not a value of type \(target.kindName)")
        }
    }

    private func delete(_ id: NodeID) throws(GraphError) {
        guard frame.transaction.nodeExists(id) else { return }
        if plan.detaches {
            var pieces = Hubs.pieces(of: id.rawValue, .both, [], frame)
            while pieces.next(&neighbours, &relationships) {
                try frame.step(relationships.count)
                for relationship in relationships { try delete(RelationshipID(relationship)) }
            }
        }
        try frame.transaction.deleteNode(id)
        frame.statistics.nodesDeleted += 1
    }

    private func delete(_ id: RelationshipID) throws(GraphError) {
        guard frame.transaction.relationship(id) != nil else { return }
        try frame.transaction.deleteRelationship(id)
        frame.statistics.relationshipsDeleted += 1
    }
}
