public import GraphModel

extension Transaction {
    static func storable(_ value: Value, _ key: String) throws(GraphError) -> Value {
        if key.isEmpty { throw GraphError(.argumentError, "a property key cannot be empty") }
        guard let stored = value.asProperty else {
            throw GraphError(
                .typeError,
                "property \"\(key)\" cannot hold a value of type \(value.kindName): allowed are booleans, numbers, strings, byte arrays, dates and times, points, and lists of one of these kinds"
            )
        }
        return stored
    }

    /// Stores a label, type or property key that no entity has yet. Nothing happens when the store knows it.
    package func declareName(_ kind: TokenKind, _ name: String) throws(GraphError) {
        try requireWritable()
        guard try number(kind, name) & Command.provisionalBit != 0 else { return }
        writes?.declaredNames.append(WriteSet.NewName(kind: kind, name: name))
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
            let value = try Self.storable(value, key)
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

    /// The place of a node's draft. The first call for a node locks it. Throws when the node does not exist.
    func nodeDraft(_ id: NodeID) throws(GraphError) -> Int {
        try requireWritable()
        if let place = writes?.nodes.place(of: id.rawValue) {
            if writes?.nodes[at: place].exists ?? false { return place }
            throw GraphError(.entityDeleted, "Node \(id.rawValue) has been deleted in this transaction")
        }
        guard view.nodeExists(id.rawValue, at: at) else {
            throw GraphError(.entityNotFound, "Node \(id.rawValue) not found")
        }
        try lock(id, .exclusive)
        let labels = view.labels(ofNode: id.rawValue, at: at)
        return writes?.nodes.add(id.rawValue, .init(exists: true, labels: labels, properties: [], isPartial: true)) ?? 0
    }

    func relationshipDraft(_ id: RelationshipID) throws(GraphError) -> Int {
        try requireWritable()
        if let place = writes?.relationships.place(of: id.rawValue) {
            if writes?.relationships[at: place].exists ?? false { return place }
            throw GraphError(.entityDeleted, "Relationship \(id.rawValue) has been deleted in this transaction")
        }
        guard let record = view.relationship(id.rawValue, at: at) else {
            throw GraphError(.entityNotFound, "Relationship \(id.rawValue) not found")
        }
        try lock(id, .exclusive)
        let draft = Writes.RelationshipDraft(record: record, exists: true, properties: [], isPartial: true)
        return writes?.relationships.add(id.rawValue, draft) ?? 0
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
        try insertNode(id, labelNumbers, stored)
        if followsProperties { try follow(.node, id, stored) }
        return NodeID(id)
    }

    func insertNode(_ id: UInt64, _ labels: [TokenID], _ properties: [Property]) throws(GraphError) {
        try record(.createNode(id, labels: labels, properties: properties))
        writes?.nodes.add(id, .init(exists: true, labels: labels, properties: properties))
        writes?.recordCreation(ofNode: id)
        writes?.nodeCountChange += 1
        for label in labels { writes?.recordChange(of: label, id, by: 1) }
    }

    /// Deletes a node. At the commit it must not have any relationships left.
    public func deleteNode(_ id: NodeID) throws(GraphError) {
        let place = try nodeDraft(id)
        recordDeletion(.node, id.rawValue)
        try record(.deleteNode(id.rawValue))
        for label in writes?.nodes[at: place].labels ?? [] { writes?.recordChange(of: label, id.rawValue, by: -1) }
        writes?.nodes.replace(at: place, by: .init(exists: false, labels: [], properties: []))
        writes?.deletedNodes.append(id.rawValue)
        writes?.nodeCountChange -= 1
    }

    /// Sets a property. Null removes it.
    public func setProperty(_ key: String, to value: Value, ofNode id: NodeID) throws(GraphError) {
        let place = try nodeDraft(id)
        let value = value.isNull ? value : try Self.storable(value, key)
        let stored = value.stored
        let follows = followsProperties
        let old = stored == nil || follows ? token(.propertyKey, key).flatMap { property($0, ofNode: id) } : nil
        if stored == nil && old == nil { return try touch(.node(id)) }
        let token = try number(.propertyKey, key)
        if !follows, writes?.nodes.has(value, token, at: place) ?? false { return }
        try change(token, from: old, to: value, ofNode: id, at: place)
    }

    /// Removes a property. Returns false when the node exists without it.
    package func removeProperty(_ key: String, ofNode id: NodeID) throws(GraphError) -> Bool {
        guard let token = token(.propertyKey, key), let old = property(token, ofNode: id) else {
            if !nodeExists(id) { _ = try nodeDraft(id) }
            try touch(.node(id))
            return false
        }
        try change(token, from: old, to: .null, ofNode: id, at: try nodeDraft(id))
        return true
    }

    /// - Parameter old: counts only while automatic indexes follow the properties.
    private func change(
        _ key: TokenID, from old: Value?, to value: Value, ofNode id: NodeID, at place: Int
    ) throws(GraphError) {
        try record(.setNodeProperty(id.rawValue, key: key, value: value.stored))
        writes?.nodes.set(key, value, at: place)
        if followsProperties { try follow(.node, id.rawValue, key, from: old, to: value.stored) }
    }

    /// Sets these properties and removes all others.
    public func replaceProperties(ofNode id: NodeID, with properties: [(key: String, value: Value)]) throws(GraphError)
    {
        let wanted = try numbered(properties)
        _ = try nodeDraft(id)
        for property in self.properties(ofNode: id).reversed() where wanted.value(property.key) == nil {
            try setProperty(name(.propertyKey, property.key), to: .null, ofNode: id)
        }
        for property in wanted { try setProperty(name(.propertyKey, property.key), to: property.value, ofNode: id) }
    }

    public func addLabel(_ label: String, to id: NodeID) throws(GraphError) {
        let place = try nodeDraft(id)
        let token = try number(.label, label)
        guard !hasLabel(token, id) else { return try touch(.node(id)) }
        try record(.addLabel(id.rawValue, token))
        writes?.nodes[at: place].labels.append(token)
        writes?.recordChange(of: token, id.rawValue, by: 1)
    }

    public func removeLabel(_ label: String, from id: NodeID) throws(GraphError) {
        let place = try nodeDraft(id)
        guard let token = token(.label, label), hasLabel(token, id) else { return try touch(.node(id)) }
        try record(.removeLabel(id.rawValue, token))
        writes?.nodes[at: place].labels.removeAll { $0 == token }
        writes?.recordChange(of: token, id.rawValue, by: -1)
    }

    // MARK: Relationships

    /// Makes sure that a node exists, and locks it so that it stays until the commit.
    func requireAttachable(_ node: NodeID) throws(GraphError) {
        if let place = writes?.nodes.place(of: node.rawValue) {
            if writes?.nodes[at: place].exists ?? false { return }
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
        try insertRelationship(id, typeNumber, start, end, stored)
        if followsProperties { try follow(.relationship, id, stored) }
        return RelationshipID(id)
    }

    func insertRelationship(
        _ id: UInt64, _ typeNumber: TokenID, _ start: NodeID, _ end: NodeID, _ stored: [Property]
    ) throws(GraphError) {
        try record(
            .createRelationship(
                id, type: typeNumber, start: start.rawValue, end: end.rawValue, properties: stored))
        let draft = Writes.RelationshipDraft(
            record: RelationshipRecord(id: RelationshipID(id), type: typeNumber, start: start, end: end), exists: true,
            properties: stored)
        writes?.relationships.add(id, draft)
        hasOwnAdjacency = true
        writes?.edges[start.rawValue, default: []].append(
            .init(relationship: id, neighbour: end.rawValue, type: typeNumber, isOutgoing: true))
        writes?.edges[end.rawValue, default: []].append(
            .init(relationship: id, neighbour: start.rawValue, type: typeNumber, isOutgoing: false))
        writes?.recordCreation(ofRelationship: id)
        writes?.relationshipCountChange += 1
        writes?.typeCountChanges[UInt64(typeNumber), default: 0] += 1
    }

    public func deleteRelationship(_ id: RelationshipID) throws(GraphError) {
        let place = try relationshipDraft(id)
        guard let deleted = writes?.relationships[at: place].record else { return }
        try lockForAttaching(deleted.start)
        try lockForAttaching(deleted.end)
        recordDeletion(.relationship, id.rawValue)
        try record(.deleteRelationship(id.rawValue))
        writes?.relationships.replace(at: place, by: .init(record: deleted, exists: false, properties: []))
        hasOwnAdjacency = true
        writes?.nodesWithRemovals.insert(deleted.start.rawValue)
        writes?.nodesWithRemovals.insert(deleted.end.rawValue)
        writes?.relationshipCountChange -= 1
        writes?.typeCountChanges[UInt64(deleted.type), default: 0] -= 1
    }

    /// Sets a property. Null removes it.
    public func setProperty(_ key: String, to value: Value, ofRelationship id: RelationshipID) throws(GraphError) {
        let place = try relationshipDraft(id)
        let value = value.isNull ? value : try Self.storable(value, key)
        let stored = value.stored
        let follows = followsProperties
        let old = stored == nil || follows ? token(.propertyKey, key).flatMap { property($0, ofRelationship: id) } : nil
        if stored == nil && old == nil { return try touch(.relationship(id)) }
        let token = try number(.propertyKey, key)
        if !follows, writes?.relationships.has(value, token, at: place) ?? false { return }
        try record(.setRelationshipProperty(id.rawValue, key: token, value: stored))
        writes?.relationships.set(token, value, at: place)
        if follows { try follow(.relationship, id.rawValue, token, from: old, to: stored) }
    }

    /// Sets these properties and removes all others.
    public func replaceProperties(
        ofRelationship id: RelationshipID, with properties: [(key: String, value: Value)]
    ) throws(GraphError) {
        let wanted = try numbered(properties)
        _ = try relationshipDraft(id)
        for property in self.properties(ofRelationship: id).reversed() where wanted.value(property.key) == nil {
            try setProperty(name(.propertyKey, property.key), to: .null, ofRelationship: id)
        }
        for property in wanted {
            try setProperty(name(.propertyKey, property.key), to: property.value, ofRelationship: id)
        }
    }
}
