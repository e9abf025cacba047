internal import GraphModel
internal import Storage

/// Functions of nodes, relationships and paths.
extension Function {
    static let graphFunctions: [Function] = [
        Function(
            "id", .graph, ["entity": [.node, .relationship]], .integer, "The number of a node or relationship.",
            .unary { value throws(GraphError) in .integer(try number(of: value, "id")) }),
        Function(
            "elementId", .graph, ["entity": [.node, .relationship]], .string,
            "The identity of a node or relationship as a string.",
            .unary { value throws(GraphError) in
                let kind: ElementID.Kind = if case .node = value { .node } else { .relationship }
                return .string(ElementID.text(try number(of: value, "elementId"), kind))
            }),
        Function(
            "type", .graph, ["relationship": .relationship], .string, "The type of a relationship.",
            .reading { frame, value throws(GraphError) in
                // A deleted relationship still has its type.
                guard case .relationship(let id) = value else { throw wrong("type", "a relationship", value) }
                guard let record = frame.transaction.relationshipOrDeleted(id) else { throw deleted(value) }
                return .string(frame.transaction.name(.relationshipType, record.type))
            }),
        Function(
            "startNode", .graph, ["relationship": .relationship], .node, "The node that a relationship starts at.",
            .reading { frame, value throws(GraphError) in .node(try record("startNode", frame, value).start) }),
        Function(
            "endNode", .graph, ["relationship": .relationship], .node, "The node that a relationship ends at.",
            .reading { frame, value throws(GraphError) in .node(try record("endNode", frame, value).end) }),
        Function(
            "labels", .graph, ["node": .node], .list, "The labels of a node.",
            .reading { frame, value throws(GraphError) in
                guard case .node(let id) = value else { throw wrong("labels", "a node", value) }
                if !frame.transaction.isReadOnly, !frame.transaction.nodeExists(id) { throw deleted(value) }
                return .list(frame.transaction.labels(of: id).map { .string(frame.transaction.name(.label, $0)) })
            }),
        Function(
            "nodes", .graph, ["path": .path], .list, "The nodes of a path.",
            .unary { value throws(GraphError) in
                guard case .path(let path) = value else { throw wrong("nodes", "a path", value) }
                return .list(path.nodes.map { .node($0) })
            }),
        relationships, relationships.named("rels"),
        Function(
            "db.nameFromElementId", .graph, ["elementId": .string], .string, "The name of the database.",
            .reading { frame, value throws(GraphError) in
                let id = try text("db.nameFromElementId", value)
                guard UInt64(id) ?? ElementID.number(in: id, .node) ?? ElementID.number(in: id, .relationship) != nil
                else {
                    throw GraphError(.argumentError, "\(value.notation) is no element id")
                }
                return .string(frame.control.databaseName)
            }),
        Function(
            "keys", .graph, ["entity": [.node, .relationship, .map]], .list,
            "The keys of the properties of a node or relationship, or of a map.",
            .reading { frame, value throws(GraphError) in
                switch value {
                case _ where DeletedEntities.include(node: value, in: frame): return .list([])
                case .node, .relationship:
                    try requireUndeleted(value, frame)
                    let isNode = if case .node = value { true } else { false }
                    return frame.propertyKeys.list(of: value.entityID, isNode: isNode, frame.transaction)
                default: return .list(try properties("keys", frame, value).map { .string($0.key) })
                }
            }),
        Function(
            "properties", .graph, ["entity": [.node, .relationship, .map]], .map,
            "The properties of a node or relationship as a map.",
            .reading { frame, value throws(GraphError) in
                if case .map = value { return value }
                return .map(MapValue(try properties("properties", frame, value)))
            }),
    ]

    private static let relationships = Function(
        "relationships", .graph, ["path": [.path, .list]], .list, "The relationships of a path.",
        .unary { value throws(GraphError) in
            switch value {
            case .path(let path): return .list(path.relationships.map { .relationship($0) })
            case .list: return value
            default: throw wrong("relationships", "a path", value)
            }
        })

    private static func number(of value: Value, _ function: String) throws(GraphError) -> Int64 {
        switch value {
        case .node(let id): Int64(bitPattern: id.rawValue)
        case .relationship(let id): Int64(bitPattern: id.rawValue)
        default: throw wrong(function, "a node or a relationship", value)
        }
    }

    private static func record(
        _ function: String, _ frame: Frame, _ value: Value
    ) throws(GraphError) -> RelationshipRecord {
        guard case .relationship(let id) = value else { throw wrong(function, "a relationship", value) }
        guard let record = frame.transaction.relationship(id) else { throw deleted(value) }
        return record
    }

    private static func deleted(_ value: Value) -> GraphError {
        GraphError(.entityNotFound, "the \(value.kindName.lowercased()) has been deleted in this transaction").with(
            .deletedEntity)
    }

    private static func requireUndeleted(_ value: Value, _ frame: Frame) throws(GraphError) {
        if frame.transaction.isReadOnly { return }
        if case .node(let id) = value, !frame.transaction.nodeExists(id) { throw deleted(value) }
        if case .relationship(let id) = value, frame.transaction.relationship(id) == nil { throw deleted(value) }
    }

    /// The properties of a node, relationship or map, by name.
    static func properties(
        _ function: String, _ frame: Frame, _ value: Value
    ) throws(GraphError) -> [(key: String, value: Value)] {
        if DeletedEntities.include(node: value, in: frame) { return [] }
        try requireUndeleted(value, frame)
        let stored: [(key: TokenID, value: Value)]
        switch value {
        case .node(let id): stored = frame.transaction.properties(ofNode: id)
        case .relationship(let id): stored = frame.transaction.properties(ofRelationship: id)
        case .map(let map): return map.entries
        default: throw wrong(function, "a node, a relationship or a map", value)
        }
        return stored.map { (frame.transaction.name(.propertyKey, $0.key), $0.value) }
    }
}
