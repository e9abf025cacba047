public import GraphModel

/// All changes that a transaction makes, compared with the snapshot on which it began. Entities that it both created
/// and deleted do not appear. Event handlers receive it before and after a commit.
public struct TransactionData: Sendable {
    public struct NodeProperty: Sendable, Equatable {
        public let node: NodeID
        public let key: String
        /// nil when the property is new.
        public let oldValue: Value?
        /// nil when the property was removed.
        public let newValue: Value?

        public init(node: NodeID, key: String, oldValue: Value?, newValue: Value?) {
            self.node = node
            self.key = key
            self.oldValue = oldValue
            self.newValue = newValue
        }
    }

    public struct RelationshipProperty: Sendable, Equatable {
        public let relationship: RelationshipID
        public let key: String
        public let oldValue: Value?
        public let newValue: Value?

        public init(relationship: RelationshipID, key: String, oldValue: Value?, newValue: Value?) {
            self.relationship = relationship
            self.key = key
            self.oldValue = oldValue
            self.newValue = newValue
        }
    }

    public struct NodeLabel: Sendable, Equatable {
        public let node: NodeID
        public let label: String

        public init(node: NodeID, label: String) {
            self.node = node
            self.label = label
        }
    }

    public struct Relationship: Sendable, Equatable {
        public let id: RelationshipID
        public let type: String
        public let start: NodeID
        public let end: NodeID

        public init(id: RelationshipID, type: String, start: NodeID, end: NodeID) {
            self.id = id
            self.type = type
            self.start = start
            self.end = end
        }
    }

    /// The new nodes, in the order of their creation.
    public internal(set) var createdNodes: [NodeID] = []
    /// The deleted nodes. This list and all that follow are in ascending order of ids.
    public internal(set) var deletedNodes: [NodeID] = []
    public internal(set) var createdRelationships: [Relationship] = []
    public internal(set) var deletedRelationships: [Relationship] = []
    /// Properties with a new value, including those of new nodes.
    public internal(set) var assignedNodeProperties: [NodeProperty] = []
    /// Removed properties with their old values, including those of deleted nodes.
    public internal(set) var removedNodeProperties: [NodeProperty] = []
    public internal(set) var assignedRelationshipProperties: [RelationshipProperty] = []
    public internal(set) var removedRelationshipProperties: [RelationshipProperty] = []
    public internal(set) var assignedLabels: [NodeLabel] = []
    public internal(set) var removedLabels: [NodeLabel] = []
}

extension Transaction {
    /// The changes that the transaction has made so far. The cost depends on the number of entities that it changed.
    public func changes() -> TransactionData {
        var data = TransactionData()
        guard let writes else { return data }
        writes.forEachEntityCommand { command in
            if case .createNode(let id, _, _) = command, writes.nodes[id]?.exists == true {
                data.createdNodes.append(NodeID(id))
            }
        }
        for id in writes.nodes.ids {
            if let draft = writes.nodes[id] { addChanges(ofNode: id, draft, to: &data) }
        }
        for id in writes.relationships.ids {
            if let draft = writes.relationships[id] { addChanges(of: draft, to: &data) }
        }
        return data
    }

    private func addChanges(ofNode id: UInt64, _ draft: Writes.NodeDraft, to data: inout TransactionData) {
        let node = NodeID(id)
        let existed = view.nodeExists(id, at: at)
        guard existed || draft.exists else { return }
        if existed && !draft.exists { data.deletedNodes.append(node) }
        let labels = existed ? view.labels(ofNode: id, at: at) : []
        for label in draft.version.labels where !labels.contains(label) {
            data.assignedLabels.append(.init(node: node, label: name(.label, label)))
        }
        for label in labels where !draft.version.labels.contains(label) {
            data.removedLabels.append(.init(node: node, label: name(.label, label)))
        }
        let old = existed ? view.properties(ofNode: id, at: at) : []
        forEachDifference(old, properties(of: draft, id)) { key, old, new in
            let change = TransactionData.NodeProperty(node: node, key: key, oldValue: old, newValue: new)
            if new == nil {
                data.removedNodeProperties.append(change)
            } else {
                data.assignedNodeProperties.append(change)
            }
        }
    }

    private func addChanges(of draft: Writes.RelationshipDraft, to data: inout TransactionData) {
        let id = draft.record.id
        let existed = view.relationship(id.rawValue, at: at) != nil
        guard existed || draft.exists else { return }
        let relationship = TransactionData.Relationship(
            id: id, type: name(.relationshipType, draft.record.type), start: draft.record.start, end: draft.record.end)
        if existed && !draft.exists { data.deletedRelationships.append(relationship) }
        if !existed && draft.exists { data.createdRelationships.append(relationship) }
        let old = existed ? view.properties(ofRelationship: id.rawValue, at: at) : []
        forEachDifference(old, properties(of: draft)) { key, old, new in
            let change = TransactionData.RelationshipProperty(
                relationship: id, key: key, oldValue: old, newValue: new)
            if new == nil {
                data.removedRelationshipProperties.append(change)
            } else {
                data.assignedRelationshipProperties.append(change)
            }
        }
    }

    private func forEachDifference(
        _ old: [Property], _ new: [Property], _ body: (_ key: String, _ old: Value?, _ new: Value?) -> Void
    ) {
        for property in new {
            let before = old.value(property.key)
            // The values 1 and 1.0 are equal, but have different types.
            if let before, before == property.value, before.kindName == property.value.kindName { continue }
            body(name(.propertyKey, property.key), before, property.value)
        }
        for property in old where new.value(property.key) == nil {
            body(name(.propertyKey, property.key), property.value, nil)
        }
    }
}
