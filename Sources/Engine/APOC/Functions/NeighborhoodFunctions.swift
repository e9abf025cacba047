internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// Which kinds of relationships nodes have.
enum NeighborhoodFunctions {
    /// The number of relationships from which Neo4j calls a node dense.
    private static let denseDegree: Int = 50
    private static let ofNode: [Parameter] = [.node("node"), .string("relTypes", "")]

    static let all: [UserFunction] = [
        UserFunction(
            "apoc.node.relationship.types", ofNode, .strings, traits: .searchesGraph,
            "The types of a node's relationships."
        ) { context, arguments throws(GraphError) in
            try types(of: arguments.node(0), arguments.stringOrEmpty(1), context)
        },
        UserFunction(
            "apoc.node.relationship.exists", ofNode, .boolean, traits: .searchesGraph,
            "Whether a node has a relationship of some types and directions."
        ) { context, arguments throws(GraphError) in
            .boolean(try RelationshipFilter(arguments.stringOrEmpty(1), context).degree(of: arguments.node(0)) > 0)
        },
        UserFunction(
            "apoc.node.relationships.exist", ofNode, .map, traits: .searchesGraph,
            "For each of some types and directions, whether a node has such a relationship."
        ) { context, arguments throws(GraphError) in
            try existence(at: arguments.node(0), arguments.stringOrEmpty(1), context)
        },
        ofEach("relationship.types", key: "types", "Each `node` with the `types` of its relationships.", types),
        ofEach(
            "relationships.exist", key: "exists", "Each `node` with `exists`, as of apoc.node.relationships.exist.",
            existence),
        UserFunction(
            "apoc.nodes.isDense", [.node("node")], .boolean, traits: .searchesGraph,
            "Whether a node has \(denseDegree) relationships or more."
        ) { context, arguments throws(GraphError) in
            .boolean(context.transaction.degree(try arguments.node(0), .both, types: []) >= denseDegree)
        },
    ]

    private typealias Description = @Sendable (NodeID, String, any ProcedureContext) throws(GraphError) -> Value

    /// A node whose description is null is left out.
    private static func ofEach(_ name: String, key: String, _ summary: String, _ describe: @escaping Description)
        -> UserFunction
    {
        UserFunction(
            "apoc.nodes.\(name)", [.any("nodes"), .string("types", "")], .list, traits: .searchesGraph, summary
        ) { context, arguments throws(GraphError) in
            var meter = context.makeMeter()
            var maps: [Value] = []
            for node in try context.nodes(arguments[0]) {
                let description = try describe(node, arguments.stringOrEmpty(1), context)
                if description.isNull { continue }
                try meter.add(ValueFootprint.container + description.byteCount)
                maps.append(.map(["node": .node(node), key: description]))
            }
            return .list(maps)
        }
    }

    @Sendable private static func types(of node: NodeID, _ filter: String, _ context: any ProcedureContext)
        throws(GraphError) -> Value
    {
        let types = try RelationshipFilter(filter, context).relationships(of: node).map(\.type).distinct
        return .strings(types.map { context.transaction.name(.relationshipType, $0) })
    }

    /// Null for an empty filter.
    @Sendable private static func existence(at node: NodeID, _ filter: String, _ context: any ProcedureContext)
        throws(GraphError) -> Value
    {
        var entries: [MapEntry] = []
        for part in filter.parts(separatedBy: "|") {
            try context.step(1)
            entries.append((part, .boolean(RelationshipFilter(part, context).degree(of: node) > 0)))
        }
        return entries.isEmpty ? .null : .merged(entries)
    }
}
