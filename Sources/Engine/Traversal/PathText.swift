public import GraphModel
public import Storage

/// Writes the nodes and relationships of a path as text.
public struct PathDescriptor {
    let node: (NodeID, Transaction) -> String
    /// Also gets the node before the relationship in the path. The record is nil when the relationship has been deleted
    /// since.
    let relationship: (RelationshipID, RelationshipRecord?, NodeID, Transaction) -> String

    /// - Parameters:
    ///   - node: returns the text for a node.
    ///   - relationship: returns the text for a relationship, with its arrow. `from` is the node before it in the path.
    public init(
        node: @escaping (_ node: NodeID, _ transaction: Transaction) -> String,
        relationship:
            @escaping (
                _ id: RelationshipID, _ record: RelationshipRecord?, _ from: NodeID, _ transaction: Transaction
            ) -> String
    ) {
        self.node = node
        self.relationship = relationship
    }

    /// Ids, and the types of relationships: `(1)--[KNOWS,2]-->(4)`.
    public static var ids: PathDescriptor {
        PathDescriptor(node: { id, _ in "(\(id.rawValue))" }) { id, record, from, transaction in
            arrow("\(typeName(record, transaction)),\(id.rawValue)", record, from)
        }
    }

    /// A property of each node, and the types of relationships: `(A)--[KNOWS]-->(B)`. A node without the property is
    /// `()`.
    public static func property(_ key: String) -> PathDescriptor {
        PathDescriptor(
            node: { id, transaction in
                guard let value = transaction.property(named: key, of: .node(id)) else { return "()" }
                return "(\(text(value)))"
            }
        ) { _, record, from, transaction in arrow(typeName(record, transaction), record, from) }
    }

    private static func typeName(_ record: RelationshipRecord?, _ transaction: Transaction) -> String {
        record.map { transaction.name(.relationshipType, $0.type) } ?? "?"
    }

    /// The arrow points to the end of the relationship, in whichever direction the path uses it.
    private static func arrow(_ content: String, _ record: RelationshipRecord?, _ from: NodeID) -> String {
        guard let record else { return "--[\(content)]--" }
        return record.start == from ? "--[\(content)]-->" : "<--[\(content)]--"
    }

    private static func text(_ value: Value) -> String {
        switch value {
        case .string(let string): string.text
        case .integer(let number): "\(number)"
        case .float(let number): "\(number)"
        case .boolean(let flag): "\(flag)"
        default: value.kindName
        }
    }
}

extension Path {
    /// The path as text, by default `(7)<--[LIKES,1]--(4)--[KNOWS,6]-->(1)`.
    public func text(in transaction: Transaction, _ descriptor: PathDescriptor = .ids) -> String {
        var text = descriptor.node(nodes[0], transaction)
        for (index, id) in relationships.enumerated() {
            text += descriptor.relationship(id, transaction.relationship(id), nodes[index], transaction)
            text += descriptor.node(nodes[index + 1], transaction)
        }
        return text
    }
}

extension Transaction {
    /// A property by its name; nil when the entity does not exist or lacks the property.
    package func property(named key: String, of entity: EntityID) -> Value? {
        guard let token = token(.propertyKey, key) else { return nil }
        return switch entity {
        case .node(let id): property(token, ofNode: id)
        case .relationship(let id): property(token, ofRelationship: id)
        }
    }
}
