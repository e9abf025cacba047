public import GraphModel

extension Transaction {
    private func requireStorable(_ value: Value, _ key: String) throws(GraphError) {
        if key.isEmpty { throw GraphError(.argumentError, "a property key cannot be empty") }
        guard value.isStorable else {
            throw GraphError(
                .typeError,
                "property \"\(key)\" cannot hold a value of type \(value.kindName): allowed are booleans, numbers, strings, byte arrays, dates and times, points, and lists of one of these kinds"
            )
        }
    }

    /// The number of a label, type or key. A name that is new to the store gets a provisional number. Throws when the
    /// name is empty.
    func number(_ kind: TokenKind, _ name: String) throws(GraphError) -> TokenID {
        if name.isEmpty {
            let what =
                switch kind {
                case .label: "label"
                case .relationshipType: "relationship type"
                case .propertyKey: "property key"
                }
            throw GraphError(.argumentError, "a \(what) cannot be empty")
        }
        guard let token = writes?.number(kind, name, state.tokens) else {
            throw GraphError(.readOnly, "this transaction is read-only")
        }
        return token
    }

    private func numbered(_ properties: [(key: String, value: Value)]) throws(GraphError) -> [Property] {
        var result: [Property] = []
        result.reserveCapacity(properties.count)
        for (key, value) in properties where !value.isNull {
            try requireStorable(value, key)
            result.append(Property(key: try number(.propertyKey, key), value: value))
        }
        return result.settled()
    }

    // MARK: Drafts

    /// The same draft with all properties of its node.
    func whole(_ draft: Writes.NodeDraft, _ id: UInt64) -> Writes.NodeDraft {
        guard draft.isPartial else { return draft }
        let properties = view.properties(ofNode: id, at: at).changed(by: draft.properties)
        return Writes.NodeDraft(exists: draft.exists, labels: draft.labels, properties: properties)
    }

    func whole(_ draft: Writes.RelationshipDraft) -> Writes.RelationshipDraft {
        guard draft.isPartial else { return draft }
        let properties = view.properties(ofRelationship: draft.record.id.rawValue, at: at).changed(by: draft.properties)
        return Writes.RelationshipDraft(record: draft.record, exists: draft.exists, properties: properties)
    }

    /// The state of a node before a change, locked for it. Throws when the node does not exist.
    ///
    /// - Parameter key: the property that is going to change; nil for another change. The draft has all properties only
    ///   where an index may need them.
    private func nodeDraft(_ id: NodeID, changing key: TokenID? = nil) throws(GraphError) -> Writes.NodeDraft {
        try requireWritable()
        var draft: Writes.NodeDraft
        if let known = writes?.nodes[id.rawValue] {
            guard known.exists else {
                throw GraphError(.entityDeleted, "Node \(id.rawValue) has been deleted in this transaction")
            }
            draft = known
        } else {
            guard view.nodeExists(id.rawValue, at: at) else {
                throw GraphError(.entityNotFound, "Node \(id.rawValue) not found")
            }
            try lock(id, .exclusive)
            draft = .init(
                exists: true, labels: view.labels(ofNode: id.rawValue, at: at), properties: [], isPartial: true)
        }
        if view.schema.concerns(.node, key) { draft = whole(draft, id.rawValue) }
        return draft
    }

    private func relationshipDraft(
        _ id: RelationshipID, changing key: TokenID? = nil
    ) throws(GraphError) -> Writes.RelationshipDraft {
        try requireWritable()
        var draft: Writes.RelationshipDraft
        if let known = writes?.relationships[id.rawValue] {
            guard known.exists else {
                throw GraphError(.entityDeleted, "Relationship \(id.rawValue) has been deleted in this transaction")
            }
            draft = known
        } else {
            guard let record = view.relationship(id.rawValue, at: at) else {
                throw GraphError(.entityNotFound, "Relationship \(id.rawValue) not found")
            }
            try lock(id, .exclusive)
            draft = .init(record: record, exists: true, properties: [], isPartial: true)
        }
        if view.schema.concerns(.relationship, key) { draft = whole(draft) }
        return draft
    }

    // MARK: Nodes

    /// Creates a node. Properties that are null are left out. A label that is given twice counts once.
    public func createNode(
        labels: [String] = [], properties: [(key: String, value: Value)] = []
    ) throws(GraphError) -> NodeID {
        try requireWritable()
        var labelNumbers: [TokenID] = []
        for label in labels {
            let token = try number(.label, label)
            if !labelNumbers.contains(token) { labelNumbers.append(token) }
        }
        let stored = try numbered(properties)
        let id = try takeNodeID()
        try record(.createNode(id, labels: labelNumbers, properties: stored))
        let draft = Writes.NodeDraft(exists: true, labels: labelNumbers, properties: stored)
        recordIndexChanges(id, creating: draft)
        writes?.nodes.set(id, draft)
        writes?.recordCreation(ofNode: id)
        writes?.nodeCountChange += 1
        for label in labelNumbers { writes?.labelCountChanges[UInt64(label), default: 0] += 1 }
        if followsProperties { try follow(.node, id, stored) }
        return NodeID(id)
    }

    /// Deletes a node. At the commit it must not have any relationships left.
    public func deleteNode(_ id: NodeID) throws(GraphError) {
        let draft = try nodeDraft(id)
        recordIndexChanges(id.rawValue, from: draft, to: nil)
        recordDeletion(.node, id.rawValue)
        try record(.deleteNode(id.rawValue))
        writes?.nodes.set(id.rawValue, Writes.NodeDraft(exists: false, labels: [], properties: []))
        writes?.deletedNodes.append(id.rawValue)
        writes?.nodeCountChange -= 1
        for label in draft.labels { writes?.labelCountChanges[UInt64(label), default: 0] -= 1 }
    }

    /// Sets a property. Null removes it.
    public func setProperty(_ key: String, to value: Value, ofNode id: NodeID) throws(GraphError) {
        let known = token(.propertyKey, key)
        var draft = try nodeDraft(id, changing: known ?? .max)
        let stored = value.stored
        if let stored { try requireStorable(stored, key) }
        let old = stored == nil || followsProperties ? known.flatMap { property($0, ofNode: id) } : nil
        if stored == nil && old == nil { return }
        let token = try number(.propertyKey, key)
        try record(.setNodeProperty(id.rawValue, key: token, value: stored))
        let before = view.schema.concerns(.node, token) ? draft : nil
        // Without the table's reference the properties are changed in place. To copy them for each of many would take
        // quadratic time.
        if let index = writes?.nodes.index(of: id.rawValue) { writes?.nodes[at: index].properties = [] }
        draft.properties.set(token, draft.isPartial ? value : stored)
        if let before { recordIndexChanges(id.rawValue, from: before, to: draft) }
        writes?.nodes.set(id.rawValue, draft)
        if followsProperties { try follow(.node, id.rawValue, token, from: old, to: stored) }
    }

    /// Sets these properties and removes all others.
    public func replaceProperties(ofNode id: NodeID, with properties: [(key: String, value: Value)]) throws(GraphError)
    {
        let wanted = try numbered(properties)
        for property in whole(try nodeDraft(id), id.rawValue).properties.reversed()
        where wanted.value(property.key) == nil {
            try setProperty(name(.propertyKey, property.key), to: .null, ofNode: id)
        }
        for property in wanted { try setProperty(name(.propertyKey, property.key), to: property.value, ofNode: id) }
    }

    public func addLabel(_ label: String, to id: NodeID) throws(GraphError) {
        var draft = try nodeDraft(id)
        let token = try number(.label, label)
        guard !draft.labels.contains(token) else { return }
        let before = draft
        draft.labels.append(token)
        recordIndexChanges(id.rawValue, from: before, to: draft)
        try record(.addLabel(id.rawValue, token))
        writes?.nodes.set(id.rawValue, draft)
        writes?.labelCountChanges[UInt64(token), default: 0] += 1
    }

    public func removeLabel(_ label: String, from id: NodeID) throws(GraphError) {
        var draft = try nodeDraft(id)
        guard let token = token(.label, label), draft.labels.contains(token) else { return }
        let before = draft
        draft.labels.removeAll { $0 == token }
        recordIndexChanges(id.rawValue, from: before, to: draft)
        try record(.removeLabel(id.rawValue, token))
        writes?.nodes.set(id.rawValue, draft)
        writes?.labelCountChanges[UInt64(token), default: 0] -= 1
    }

    // MARK: Relationships

    /// Makes sure that a node exists, and locks it so that it stays until the commit.
    private func requireAttachable(_ node: NodeID) throws(GraphError) {
        if let index = writes?.nodes.index(of: node.rawValue) {
            if writes?.nodes[at: index].exists ?? false { return }
            throw GraphError(.entityDeleted, "Node \(node.rawValue) has been deleted in this transaction")
        }
        guard view.nodeExists(node.rawValue, at: at) else {
            throw GraphError(.entityNotFound, "Node \(node.rawValue) not found")
        }
        try lockForAttaching(node)
    }

    /// Creates a relationship between two nodes, which may be the same one.
    public func createRelationship(
        type: String, from start: NodeID, to end: NodeID, properties: [(key: String, value: Value)] = []
    ) throws(GraphError) -> RelationshipID {
        try requireWritable()
        try requireAttachable(start)
        try requireAttachable(end)
        let typeNumber = try number(.relationshipType, type)
        let stored = try numbered(properties)
        let id = try takeRelationshipID()
        try record(
            .createRelationship(
                id, type: typeNumber, start: start.rawValue, end: end.rawValue, properties: stored))
        let draft = Writes.RelationshipDraft(
            record: RelationshipRecord(id: RelationshipID(id), type: typeNumber, start: start, end: end), exists: true,
            properties: stored)
        recordIndexChanges(id, creating: draft)
        writes?.relationships.set(id, draft)
        hasOwnAdjacency = true
        writes?.edges[start.rawValue, default: []].append(
            .init(relationship: id, neighbour: end.rawValue, type: typeNumber, isOutgoing: true))
        writes?.edges[end.rawValue, default: []].append(
            .init(relationship: id, neighbour: start.rawValue, type: typeNumber, isOutgoing: false))
        writes?.recordCreation(ofRelationship: id)
        writes?.relationshipCountChange += 1
        writes?.typeCountChanges[UInt64(typeNumber), default: 0] += 1
        if followsProperties { try follow(.relationship, id, stored) }
        return RelationshipID(id)
    }

    public func deleteRelationship(_ id: RelationshipID) throws(GraphError) {
        var draft = try relationshipDraft(id)
        try lockForAttaching(draft.record.start)
        try lockForAttaching(draft.record.end)
        recordIndexChanges(id.rawValue, from: draft, to: nil)
        recordDeletion(.relationship, id.rawValue)
        (draft.exists, draft.properties, draft.isPartial) = (false, [], false)
        try record(.deleteRelationship(id.rawValue))
        writes?.relationships.set(id.rawValue, draft)
        hasOwnAdjacency = true
        writes?.nodesWithRemovals.insert(draft.record.start.rawValue)
        writes?.nodesWithRemovals.insert(draft.record.end.rawValue)
        writes?.relationshipCountChange -= 1
        writes?.typeCountChanges[UInt64(draft.record.type), default: 0] -= 1
    }

    /// Sets a property. Null removes it.
    public func setProperty(_ key: String, to value: Value, ofRelationship id: RelationshipID) throws(GraphError) {
        let known = token(.propertyKey, key)
        var draft = try relationshipDraft(id, changing: known ?? .max)
        let stored = value.stored
        if let stored { try requireStorable(stored, key) }
        let old = stored == nil || followsProperties ? known.flatMap { property($0, ofRelationship: id) } : nil
        if stored == nil && old == nil { return }
        let token = try number(.propertyKey, key)
        try record(.setRelationshipProperty(id.rawValue, key: token, value: stored))
        let before = view.schema.concerns(.relationship, token) ? draft : nil
        // Without the table's reference the properties are changed in place. To copy them for each of many would take
        // quadratic time.
        if let index = writes?.relationships.index(of: id.rawValue) { writes?.relationships[at: index].properties = [] }
        draft.properties.set(token, draft.isPartial ? value : stored)
        if let before { recordIndexChanges(id.rawValue, from: before, to: draft) }
        writes?.relationships.set(id.rawValue, draft)
        if followsProperties { try follow(.relationship, id.rawValue, token, from: old, to: stored) }
    }

    /// Sets these properties and removes all others.
    public func replaceProperties(
        ofRelationship id: RelationshipID, with properties: [(key: String, value: Value)]
    ) throws(GraphError) {
        let wanted = try numbered(properties)
        for property in whole(try relationshipDraft(id)).properties.reversed() where wanted.value(property.key) == nil {
            try setProperty(name(.propertyKey, property.key), to: .null, ofRelationship: id)
        }
        for property in wanted {
            try setProperty(name(.propertyKey, property.key), to: property.value, ofRelationship: id)
        }
    }
}
