internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Functions of nodes, relationships and paths, and of their schema.
enum EntityFunctions {
    static let all =
        entities + parts + schema + casts("Node", .node, "node", "list")
        + casts("Relationship", .relationship, "rel", "relList")

    /// APOC has these for its virtual entities. Cypher's own functions give the same.
    private static let parts: [UserFunction] = [
        UserFunction("apoc.node.id", [.node("node")], .integer, "The id of a node.") {
            _, arguments throws(GraphError) in
            .integer(Int64(truncatingIfNeeded: try arguments.node(0).rawValue))
        },
        UserFunction("apoc.node.labels", [.node("node")], .strings, traits: .readsEntities, "The labels of a node.") {
            context, arguments throws(GraphError) in .strings(context.labels(of: try arguments.node(0)))
        },
        ofRelationship("id", .integer, "id") { record, _ in .integer(Int64(truncatingIfNeeded: record.id.rawValue)) },
        ofRelationship("type", .string, "type") { record, context in .string(context.type(of: record)) },
        ofRelationship("startNode", .node, "start node") { record, _ in .node(record.start) },
        ofRelationship("endNode", .node, "end node") { record, _ in .node(record.end) },
    ]

    private static let entities: [UserFunction] = [
        UserFunction(
            "apoc.any.property", [.any("entity"), .string("key")], .any, traits: .readsEntities,
            "A property of a node or relationship, or the value of a map's key."
        ) { context, arguments throws(GraphError) in
            arguments[1].isNull || !arguments[0].hasProperties
                ? .null : try MapValue(context.properties(of: arguments[0]))[arguments.string(1)] ?? .null
        },
        UserFunction(
            "apoc.any.properties", [.any("entity"), .strings("keys", .null)], .map, traits: .readsEntities,
            "All or some properties of an entity or map."
        ) { context, arguments throws(GraphError) in
            guard arguments[0].hasProperties else { return .null }
            let keys = Set(try arguments.list(1))
            return .map(
                MapValue(
                    try context.properties(of: arguments[0]).filter {
                        arguments[1].isNull || keys.contains(.string($0.key))
                    }))
        },
        UserFunction(
            "apoc.label.exists", [.any("node"), .string("label")], .boolean, traits: [.readsEntities, .takesNull],
            "Whether a node has a label, or a relationship has a type."
        ) { context, arguments throws(GraphError) in
            let names: [String] =
                switch arguments[0] {
                case .node(let id): context.labels(of: id)
                case .relationship(let id): [context.type(of: try context.record(id))]
                default: []
                }
            return .boolean(names.contains { .string($0) == arguments[1] })
        },
        degree("", .both), degree(".in", .incoming), degree(".out", .outgoing),
        UserFunction(
            "apoc.nodes.connected", [.node("startNode"), .node("endNode"), .string("types", "")], .boolean,
            traits: [.searchesGraph, .takesNull], "Whether two nodes are the same, or a relationship joins them."
        ) { context, arguments throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return .boolean(false) }
            let (start, end) = (try arguments.node(0), try arguments.node(1))
            if start == end { return .boolean(true) }
            return .boolean(
                try RelationshipFilter(arguments.stringOrEmpty(2), context).relationships(of: start).contains {
                    ($0.start == start ? $0.end : $0.start) == end
                })
        },
        UserFunction(
            "apoc.any.isDeleted", [.any("object")], .boolean, traits: [.searchesGraph, .takesNull, .volatile],
            "Whether a node or relationship is deleted; true for null."
        ) { context, arguments throws(GraphError) in
            switch arguments[0] {
            case .null: return .boolean(true)
            case .node(let id): return .boolean(!context.transaction.nodeExists(id))
            case .relationship(let id): return .boolean(context.transaction.relationship(id) == nil)
            default: throw arguments.wrong(0, "a node or a relationship", arguments[0])
            }
        },
        UserFunction(
            "apoc.diff.nodes", [.node("leftNode"), .node("rightNode")], .map, traits: .readsEntities,
            "The properties of two nodes, as `leftOnly`, `rightOnly`, `inCommon` and `different`."
        ) { context, arguments throws(GraphError) in
            let left = MapValue(try context.properties(of: .node(arguments.node(0))))
            return difference(left, MapValue(try context.properties(of: .node(arguments.node(1)))))
        },
    ]

    private static let schema: [UserFunction] = [
        UserFunction(
            "apoc.meta.cypher.type", [.any("value")], .string, traits: .takesNull, "The name of a value's type."
        ) { _, arguments throws(GraphError) in typeName(arguments[0]) },
        UserFunction(
            "apoc.meta.type", [.any("value")], .string, traits: .takesNull,
            "The name of a value's type; LIST for all lists, as in APOC 4."
        ) { _, arguments in .string(GraphSample.typeName(arguments[0])) },
        UserFunction(
            "apoc.meta.cypher.isType", [.any("value"), .string("type")], .boolean, traits: .takesNull,
            "Whether a value has the type of this name."
        ) { _, arguments throws(GraphError) in
            .boolean(try typeName(arguments[0]) == .string(arguments.string(1).uppercased()))
        },
        UserFunction(
            "apoc.meta.cypher.types", [.any("props")], .map, traits: [.takesNull, .readsEntities],
            "The name of the type of each property."
        ) { context, arguments throws(GraphError) in
            .map(MapValue(try context.properties(of: arguments[0]).map { ($0, typeName($1)) }))
        },
        hasRule(.node, "index"), hasRule(.node, "constraint"), hasRule(.relationship, "index"),
        hasRule(.relationship, "constraint"),
    ]

    private static func ofRelationship(
        _ name: String, _ result: SignatureType, _ noun: String,
        _ part: @escaping @Sendable (RelationshipRecord, any ProcedureContext) -> Value
    ) -> UserFunction {
        UserFunction(
            "apoc.rel.\(name)", [.relationship("rel")], result, traits: .readsEntities, "The \(noun) of a relationship."
        ) {
            context, arguments throws(GraphError) in part(try context.record(arguments.relationship(0)), context)
        }
    }

    /// `apoc.convert.toNode` and `toNodeList`, or the same for relationships.
    private static func casts(_ kind: String, _ type: SignatureType, _ parameter: String, _ listParameter: String)
        -> [UserFunction]
    {
        let cast: @Sendable (Value) -> Value = { $0.kindName == kind ? $0 : .null }
        let noun = kind.lowercased()
        return [
            UserFunction("apoc.convert.to\(kind)", [.any(parameter)], type, "A \(noun); null for other values.") {
                _, arguments in cast(arguments[0])
            },
            UserFunction(
                "apoc.convert.to\(kind)List", [.any(listParameter)], .list, "A list with null for what is no \(noun)."
            ) { _, arguments in .list(arguments[0].asList.map(cast)) },
        ]
    }

    private static func difference(_ left: MapValue, _ right: MapValue) -> Value {
        let different: [MapEntry] = left.entries.compactMap { key, value in
            guard let other = right[key], other != value else { return nil }
            return (key, .map(["left": value, "right": other]))
        }
        return .map([
            "leftOnly": .merged(left.entries.filter { right[$0.key] == nil }),
            "rightOnly": .merged(right.entries.filter { left[$0.key] == nil }),
            "inCommon": .merged(left.entries.filter { right[$0.key] == $0.value }), "different": .merged(different),
        ])
    }

    private static func degree(_ suffix: String, _ direction: Direction) -> UserFunction {
        UserFunction(
            "apoc.node.degree\(suffix)", [.node("node"), .string("relTypes", "")], .integer, traits: .searchesGraph,
            "The number of a node's \(direction == .both ? "" : "\(direction) ")relationships."
        ) { context, arguments throws(GraphError) in
            .count(try RelationshipFilter(arguments[1].scalarText, context, direction).degree(of: arguments.node(0)))
        }
    }

    private static func typeName(_ value: Value) -> Value {
        guard case .list(let list) = value else { return .string(GraphSample.typeName(value)) }
        let names = list.elements.map(GraphSample.typeName).distinct
        return .string("LIST OF \(names.count == 1 ? names[0] : "ANY")")
    }

    private static func hasRule(_ entity: SchemaRule.EntityKind, _ kind: String) -> UserFunction {
        UserFunction(
            "apoc.schema.\(entity).\(kind)Exists",
            [.string(entity == .node ? "labelName" : "type"), .strings("propertyName")], .boolean,
            traits: .searchesGraph, "Whether any \(kind) is on these properties."
        ) { context, arguments throws(GraphError) in
            try context.require(.read)
            return .boolean(
                context.transaction.schemaRules.contains { rule in
                    guard rule.entity == entity, rule.state != .failed,
                        rule.kind != (kind == "index" ? .existence : .index)
                    else {
                        return false
                    }
                    let text = RuleText(rule, context.transaction)
                    return text.tokens.contains { .string($0) == arguments[0] } && arguments[1] == .strings(text.keys)
                })
        }
    }
}
