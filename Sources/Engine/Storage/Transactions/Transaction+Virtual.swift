package import GraphModel

/// Nodes and relationships that exist only in the results of one transaction, such as those that stand for labels and
/// types in a picture of the schema. They have negative ids, and no query finds them.
struct VirtualEntities {
    struct Node {
        let labels: [TokenID]
        let properties: [(key: TokenID, value: Value)]
    }
    struct Relationship {
        let record: RelationshipRecord
        let properties: [(key: TokenID, value: Value)]
    }
    private(set) var nodes: [Node] = []
    private(set) var relationships: [Relationship] = []
    /// Names that the store does not have.
    private var names: [String] = []

    /// The least id of a virtual entity: the sign bit of the number that clients see.
    static let idMinimum: UInt64 = 1 << 63
    /// -2: queries take -1 for no entity at all.
    private static let firstID = UInt64.max - 1
    private static let firstToken = Command.provisionalBit | 1 << 30

    static func index(of id: UInt64) -> Int { Int(clamping: firstID &- id) }

    mutating func add(_ node: Node) -> NodeID {
        nodes.append(node)
        return NodeID(Self.firstID - UInt64(nodes.count - 1))
    }

    mutating func add(
        type: TokenID, from start: NodeID, to end: NodeID, _ properties: [(key: TokenID, value: Value)]
    ) -> RelationshipID {
        let id = RelationshipID(Self.firstID - UInt64(relationships.count))
        let record = RelationshipRecord(id: id, type: type, start: start, end: end)
        relationships.append(Relationship(record: record, properties: properties))
        return id
    }

    func name(_ token: TokenID) -> String? {
        guard token >= Self.firstToken, token - Self.firstToken < names.count else { return nil }
        return names[Int(token - Self.firstToken)]
    }

    mutating func token(_ name: String) -> TokenID {
        let index = names.firstIndex { codeUnitsEqual($0, name) } ?? names.count
        if index == names.count { names.append(name) }
        return Self.firstToken + TokenID(index)
    }
}

extension Transaction {
    /// Makes a node that exists only in the results of this transaction.
    package func addVirtualNode(labels: [String], properties: [(key: String, value: Value)]) -> NodeID {
        let labels = labels.map { virtualToken(.label, $0) }
        return virtual.add(.init(labels: labels, properties: virtualProperties(properties)))
    }

    /// The same for a relationship between two of them.
    package func addVirtualRelationship(
        type: String, from start: NodeID, to end: NodeID, properties: [(key: String, value: Value)]
    ) -> RelationshipID {
        let type = virtualToken(.relationshipType, type)
        return virtual.add(type: type, from: start, to: end, virtualProperties(properties))
    }

    /// A property of a virtual entity by its name, which the store may not know; nil for other values.
    package func virtualProperty(_ key: String, of entity: Value) -> Value? {
        let properties: [(key: TokenID, value: Value)]? =
            switch entity {
            case .node(let id): virtualNode(id)?.properties
            case .relationship(let id): virtualRelationship(id)?.properties
            default: nil
            }
        return properties?.first { codeUnitsEqual(name(.propertyKey, $0.key), key) }?.value
    }

    /// Throws `.entityNotFound` for a virtual entity, and for any other id that the store has never given out. Operators
    /// size their bitmaps by the ids that they meet.
    package func requireAllocated(_ id: UInt64, isNode: Bool) throws(GraphError) {
        if id < (isNode ? state.nextNodeID : state.nextRelationshipID) { return }
        if (isNode ? writes?.nodes.place(of: id) : writes?.relationships.place(of: id)) != nil { return }
        let entity = "\(isNode ? "Node" : "Relationship") \(Int64(bitPattern: id))"
        throw GraphError(
            .entityNotFound,
            id < VirtualEntities.idMinimum
                ? "\(entity) not found"
                : "\(entity) is virtual, not part of the graph: read its labels, type and properties instead")
    }

    private func virtualToken(_ kind: TokenKind, _ name: String) -> TokenID {
        token(kind, name) ?? virtual.token(name)
    }

    private func virtualProperties(_ properties: [(key: String, value: Value)]) -> [(key: TokenID, value: Value)] {
        properties.map { (virtualToken(.propertyKey, $0.key), $0.value) }
    }

    func virtualNode(_ id: NodeID) -> VirtualEntities.Node? {
        let index = VirtualEntities.index(of: id.rawValue)
        return index < virtual.nodes.count ? virtual.nodes[index] : nil
    }

    func virtualRelationship(_ id: RelationshipID) -> VirtualEntities.Relationship? {
        let index = VirtualEntities.index(of: id.rawValue)
        return index < virtual.relationships.count ? virtual.relationships[index] : nil
    }
}
