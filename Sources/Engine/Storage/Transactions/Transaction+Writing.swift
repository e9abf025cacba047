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

    func distinctNumbers(_ kind: TokenKind, _ names: [String]) throws(GraphError) -> [TokenID] {
        var tokens: [TokenID] = []
        for name in names {
            let token = try number(kind, name)
            if !tokens.contains(token) { tokens.append(token) }
        }
        return tokens
    }

    func numbered(_ properties: [(key: String, value: Value)]) throws(GraphError) -> [Property] {
        var result: [Property] = []
        result.reserveCapacity(properties.count)
        for (key, value) in properties where !value.isNull {
            let value = try Self.storable(value, key)
            result.append(Property(key: try number(.propertyKey, key), value: value))
        }
        return result.settled()
    }

    // MARK: Drafts

    /// All properties of a node that has a draft.
    func properties(of draft: Writes.NodeDraft, _ id: UInt64) -> [Property] {
        let own = draft.version.properties
        return draft.version.isPartial ? view.properties(ofNode: id, at: at).changed(by: own) : own
    }

    func properties(of draft: Writes.RelationshipDraft) -> [Property] {
        let own = draft.version.properties
        guard draft.version.isPartial else { return own }
        return view.properties(ofRelationship: draft.record.id.rawValue, at: at).changed(by: own)
    }

    /// Records a command that changes or deletes the entity of a draft.
    func record(_ command: Command, at place: Int) throws(GraphError) {
        try count(command)
        writes?.change(command, at: place)
    }

    /// The place of a node's draft. The first call for a node locks it. Throws when the node does not exist.
    func nodeDraft(_ id: NodeID) throws(GraphError) -> Int {
        try requireWritable()
        if let place = writes?.nodes.place(of: id.rawValue) {
            if writes?.nodes[at: place].exists ?? false { return place }
            throw GraphError(.entityDeleted, "Node \(id.rawValue) has been deleted in this transaction")
        }
        guard view.nodeExists(id.rawValue, at: at), filter?.visibility.shows(node: id.rawValue) ?? true else {
            throw GraphError(.entityNotFound, "Node \(id.rawValue) not found")
        }
        try lock(id, .exclusive)
        return writes?.addDraft(ofNode: id.rawValue, in: view, at: at) ?? 0
    }

    func relationshipDraft(_ id: RelationshipID) throws(GraphError) -> Int {
        try requireWritable()
        if let place = writes?.relationships.place(of: id.rawValue) {
            if writes?.relationships[at: place].exists ?? false { return place }
            throw GraphError(.entityDeleted, "Relationship \(id.rawValue) has been deleted in this transaction")
        }
        guard let record = view.relationship(id.rawValue, at: at),
            filter?.visibility.shows(relationship: id.rawValue) ?? true
        else {
            throw GraphError(.entityNotFound, "Relationship \(id.rawValue) not found")
        }
        try lock(id, .exclusive)
        return writes?.addDraft(of: record) ?? 0
    }

    /// The number of a key that the user may not read at this entity.
    @inline(__always)
    private func hiddenKey(_ key: String, of entity: EntityID) -> TokenID? {
        guard let filter, let token = token(.propertyKey, key) else { return nil }
        return filter.visibility.shows(token, of: entity.number, isNode: entity.kind == .node) ? nil : token
    }

    /// Sets or removes a hidden property. It makes a command whatever the value was: a refusal would otherwise tell that value.
    private func change(_ key: TokenID, to value: Value, of entity: EntityID, at place: Int) throws(GraphError) {
        let stored = value.isNull ? nil : try Self.storable(value, name(.propertyKey, key))
        let old: Value?
        switch entity {
        case .node(let id):
            old = unfiltered { property(key, ofNode: id) }
            try record(.setNodeProperty(id.rawValue, key: key, value: stored), at: place)
        case .relationship(let id):
            old = unfiltered { property(key, ofRelationship: id) }
            try record(.setRelationshipProperty(id.rawValue, key: key, value: stored), at: place)
        }
        if followsProperties { try follow(entity.kind, entity.number, key, from: old, to: stored) }
    }

    // MARK: Nodes

    /// Creates a node. Properties that are null are left out. A label that is given twice counts once.
    public func createNode(
        labels: [String] = [], properties: [(key: String, value: Value)] = []
    ) throws(GraphError) -> NodeID {
        try requireWritable()
        return try createNode(try distinctNumbers(.label, labels), try numbered(properties))
    }

    /// - Parameter stored: sorted by key.
    func createNode(_ labels: [TokenID], _ stored: [Property]) throws(GraphError) -> NodeID {
        let id = try takeNodeID()
        try recordCreation(.createNode(id, labels: labels, properties: stored))
        if followsProperties { try follow(.node, id, stored) }
        return NodeID(id)
    }

    /// Records a command that creates an entity.
    func recordCreation(_ command: Command) throws(GraphError) {
        try count(command)
        writes?.create(command)
        if case .createRelationship = command { hasOwnAdjacency = true }
    }

    /// Deletes a node. At the commit it must not have any relationships left.
    public func deleteNode(_ id: NodeID) throws(GraphError) {
        let place = try nodeDraft(id)
        recordDeletion(.node, id.rawValue)
        try record(.deleteNode(id.rawValue), at: place)
    }

    /// Sets a property. Null removes it.
    public func setProperty(_ key: String, to value: Value, ofNode id: NodeID) throws(GraphError) {
        let place = try nodeDraft(id)
        if let hidden = hiddenKey(key, of: .node(id)) { return try change(hidden, to: value, of: .node(id), at: place) }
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
        if let hidden = hiddenKey(key, of: .node(id)) {
            try change(hidden, to: .null, of: .node(id), at: try nodeDraft(id))
            return false
        }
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
        try record(.setNodeProperty(id.rawValue, key: key, value: value.stored), at: place)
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
        try record(.addLabel(id.rawValue, token), at: place)
    }

    public func removeLabel(_ label: String, from id: NodeID) throws(GraphError) {
        let place = try nodeDraft(id)
        guard let token = token(.label, label), hasLabel(token, id) else { return try touch(.node(id)) }
        try record(.removeLabel(id.rawValue, token), at: place)
    }

    // MARK: Relationships

    /// Makes sure that a node exists, and locks it so that it stays until the commit.
    func requireAttachable(_ node: NodeID) throws(GraphError) {
        if let place = writes?.nodes.place(of: node.rawValue) {
            if writes?.nodes[at: place].exists ?? false { return }
            throw GraphError(.entityDeleted, "Node \(node.rawValue) has been deleted in this transaction")
        }
        guard view.nodeExists(node.rawValue, at: at), filter?.visibility.shows(node: node.rawValue) ?? true else {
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
        return try createRelationship(
            try number(.relationshipType, type), from: start, to: end, try numbered(properties))
    }

    /// - Parameter stored: sorted by key.
    func createRelationship(
        _ type: TokenID, from start: NodeID, to end: NodeID, _ stored: [Property]
    ) throws(GraphError) -> RelationshipID {
        let id = try takeRelationshipID()
        try recordCreation(
            .createRelationship(id, type: type, start: start.rawValue, end: end.rawValue, properties: stored))
        if followsProperties { try follow(.relationship, id, stored) }
        return RelationshipID(id)
    }

    public func deleteRelationship(_ id: RelationshipID) throws(GraphError) {
        let place = try relationshipDraft(id)
        guard let deleted = writes?.relationships[at: place].record else { return }
        try lockForAttaching(deleted.start)
        try lockForAttaching(deleted.end)
        recordDeletion(.relationship, id.rawValue)
        try record(.deleteRelationship(id.rawValue), at: place)
        hasOwnAdjacency = true
    }

    /// Sets a property. Null removes it.
    public func setProperty(_ key: String, to value: Value, ofRelationship id: RelationshipID) throws(GraphError) {
        let place = try relationshipDraft(id)
        if let hidden = hiddenKey(key, of: .relationship(id)) {
            return try change(hidden, to: value, of: .relationship(id), at: place)
        }
        let value = value.isNull ? value : try Self.storable(value, key)
        let stored = value.stored
        let follows = followsProperties
        let old = stored == nil || follows ? token(.propertyKey, key).flatMap { property($0, ofRelationship: id) } : nil
        if stored == nil && old == nil { return try touch(.relationship(id)) }
        let token = try number(.propertyKey, key)
        if !follows, writes?.relationships.has(value, token, at: place) ?? false { return }
        try record(.setRelationshipProperty(id.rawValue, key: token, value: stored), at: place)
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
