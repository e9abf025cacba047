internal import FileSystem
package import GraphModel

/// Nodes and relationships that exist only in results, such as those that stand for labels and types in a picture of the
/// schema. They have negative ids, and no query finds them.
///
/// All transactions of a statement share them, on all its threads. So they keep names: a token holds only in one transaction.
final class VirtualEntities: Sendable {
    typealias Properties = [(key: String, value: Value)]

    struct Node {
        let labels: [String]
        let properties: Properties
    }

    struct Relationship {
        let type: String
        let start: NodeID
        let end: NodeID
        let properties: Properties
    }

    private struct Contents {
        var nodes: [Node] = []
        var relationships: [Relationship] = []
        /// Names that the store does not have.
        var names: [String] = []
        var tokens: [CodeUnitKey: TokenID] = [:]
    }

    private let contents: BriefMutex<Contents> = BriefMutex(Contents())

    /// The least id of a virtual entity: the sign bit of the number that clients see.
    static let idMinimum: UInt64 = 1 << 63
    /// -2: queries take -1 for no entity at all.
    private static let firstID = UInt64.max - 1
    private static let firstToken = Command.provisionalBit | 1 << 30

    static func isID(_ id: UInt64) -> Bool { id >= idMinimum && id <= firstID }

    var isEmpty: Bool { contents.withLock { $0.nodes.isEmpty && $0.relationships.isEmpty } }

    func add(_ node: Node) -> NodeID {
        contents.withLock { contents in
            contents.nodes.append(node)
            return NodeID(Self.firstID - UInt64(contents.nodes.count - 1))
        }
    }

    func add(_ relationship: Relationship) -> RelationshipID {
        contents.withLock { contents in
            contents.relationships.append(relationship)
            return RelationshipID(Self.firstID - UInt64(contents.relationships.count - 1))
        }
    }

    subscript(id: NodeID) -> Node? {
        let index = Int(clamping: Self.firstID &- id.rawValue)
        return contents.withLock { index < $0.nodes.count ? $0.nodes[index] : nil }
    }

    subscript(id: RelationshipID) -> Relationship? {
        let index = Int(clamping: Self.firstID &- id.rawValue)
        return contents.withLock { index < $0.relationships.count ? $0.relationships[index] : nil }
    }

    func name(_ token: TokenID) -> String? {
        guard token >= Self.firstToken else { return nil }
        let index = Int(token - Self.firstToken)
        return contents.withLock { index < $0.names.count ? $0.names[index] : nil }
    }

    func token(_ name: String) -> TokenID {
        contents.withLock { contents in
            if let known = contents.tokens[CodeUnitKey(name)] { return known }
            let token = Self.firstToken + TokenID(contents.names.count)
            contents.names.append(name)
            contents.tokens[CodeUnitKey(name)] = token
            return token
        }
    }
}

extension Transaction {
    /// Makes a node that exists only in results.
    package func addVirtualNode(labels: [String], properties: [(key: String, value: Value)]) -> NodeID {
        ownVirtual.add(VirtualEntities.Node(labels: labels, properties: properties))
    }

    /// The same for a relationship between two of them.
    package func addVirtualRelationship(
        type: String, from start: NodeID, to end: NodeID, properties: [(key: String, value: Value)]
    ) -> RelationshipID {
        ownVirtual.add(VirtualEntities.Relationship(type: type, start: start, end: end, properties: properties))
    }

    /// From now on both know the virtual entities that either makes. Call it on the thread that uses the other one.
    package func shareVirtualEntities(of other: Transaction) {
        if other !== self, virtual?.isEmpty ?? true { virtual = other.ownVirtual }
    }

    /// A property of a virtual entity by its name, which the store may not know; null if it has none.
    ///
    /// - Throws: `.entityNotFound` for one that another transaction has made.
    package func virtualProperty(_ key: String, of entity: Value) throws(GraphError) -> Value {
        let properties: VirtualEntities.Properties? =
            switch entity {
            case .node(let id): virtual?[id]?.properties
            case .relationship(let id): virtual?[id]?.properties
            default: nil
            }
        guard let properties else {
            throw GraphError(
                .entityNotFound,
                "this virtual \(entity.kindName.lowercased()) has ended with its transaction: pass its properties instead"
            )
        }
        return properties.first { codeUnitsEqual($0.key, key) }?.value ?? .null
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

    var hasVirtualEntities: Bool { virtual?.isEmpty == false }

    private var ownVirtual: VirtualEntities {
        if let virtual { return virtual }
        let made = VirtualEntities()
        virtual = made
        return made
    }

    private func virtualToken(_ kind: TokenKind, _ name: String) -> TokenID {
        token(kind, name) ?? ownVirtual.token(name)
    }

    private func withTokens(_ properties: VirtualEntities.Properties) -> [(key: TokenID, value: Value)] {
        properties.map { (virtualToken(.propertyKey, $0.key), $0.value) }
    }

    func virtualNode(_ id: NodeID) -> (labels: [TokenID], properties: [(key: TokenID, value: Value)])? {
        virtual?[id].map { ($0.labels.map { virtualToken(.label, $0) }, withTokens($0.properties)) }
    }

    func virtualRelationship(_ id: RelationshipID) -> (
        record: RelationshipRecord, properties: [(key: TokenID, value: Value)]
    )? {
        guard let found = virtual?[id] else { return nil }
        let type = virtualToken(.relationshipType, found.type)
        return (
            RelationshipRecord(id: id, type: type, start: found.start, end: found.end), withTokens(found.properties)
        )
    }
}
