internal import GraphModel
internal import ProcedureAPI
internal import Storage

/// `apoc.path.*`: traversals that a map describes.
enum PathProcedures {
    private static let start: [Parameter] = [.any("startNode"), .map("config")]

    static let all: [UserProcedure] = [
        UserProcedure(
            "apoc.path.expand",
            [
                .any("startNode"), .string("relFilter"), .string("labelFilter"), .integer("minDepth"),
                .integer("maxDepth"),
            ], Field.list(["path": .path]), .read, "The paths from some nodes that pass filters.",
            .stream { context, arguments, emit throws(GraphError) in
                let config = MapValue(
                    zip(["relationshipFilter", "labelFilter", "minLevel", "maxLevel"], 1...).map { ($0, arguments[$1]) }
                )
                let expander = try ProcedureOptions.read(config, of: arguments.name, context) {
                    options throws(GraphError) in try PathExpander(&options, context, visitsNodesOnce: false)
                }
                try expander.run(from: arguments[0]) { _, path throws(GraphError) in try emit([path()]) }
            }),
        expanding(
            "expandConfig", .path, visitsNodesOnce: false, "The paths from some nodes that a configuration describes."),
        expanding("spanningTree", .path, visitsNodesOnce: true, "One path to each node that can be reached."),
        expanding("subgraphNodes", .node, visitsNodesOnce: true, "The nodes that can be reached."),
        UserProcedure(
            "apoc.path.subgraphAll", start, gives: ["nodes": .nodes, "relationships": .relationships],
            "The nodes that can be reached, and all relationships between them."
        ) { context, arguments throws(GraphError) in
            var (nodes, relationships) = ([NodeID](), [Value]())
            let expander = try arguments.options(1, context) { options throws(GraphError) in
                try PathExpander(&options, context, visitsNodesOnce: true)
            }
            try expander.run(from: arguments[0]) { node, _ in
                nodes.append(node)
                return true
            }
            let reached = Set(nodes)
            for node in nodes {
                relationships += try context.relationships(of: node, .outgoing).filter { reached.contains($0.end) }.map
                { .relationship($0.id) }
                try context.requireRoom(forValueOf: relationships.count * MemoryLayout<Value>.stride)
            }
            return [[.list(nodes.map(Value.node)), .list(relationships)]]
        },
    ]

    private static func expanding(_ name: String, _ result: SignatureType, visitsNodesOnce: Bool, _ summary: String)
        -> UserProcedure
    {
        UserProcedure(
            "apoc.path.\(name)", start, Field.list([result.rawValue.lowercased(): result]), .read, summary,
            .stream { context, arguments, emit throws(GraphError) in
                var isOptional = false
                let expander = try arguments.options(1, context) { options throws(GraphError) in
                    isOptional = try options.boolean("optional") ?? false
                    return try PathExpander(&options, context, visitsNodesOnce: visitsNodesOnce)
                }
                var isEmpty = true
                try expander.run(from: arguments[0]) { node, path throws(GraphError) in
                    isEmpty = false
                    return try emit([result == .node ? .node(node) : path()])
                }
                if isEmpty, isOptional { _ = try emit([.null]) }
            })
    }
}
