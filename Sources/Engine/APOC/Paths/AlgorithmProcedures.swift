internal import GraphModel
internal import ProcedureAPI
internal import Storage
internal import Traversal

/// `apoc.algo.*`: what connects some nodes.
enum AlgorithmProcedures {
    static let all = [dijkstra, allSimplePaths, cover]

    private static let route: [Parameter] = [.node("startNode"), .node("endNode"), .string("relTypesAndDirections")]

    private static let dijkstra = UserProcedure(
        "apoc.algo.dijkstra",
        route + [
            .string("weightPropertyName"), Parameter("defaultWeight", .float, byDefault: .float(.nan)),
            .integer("numberOfWantedPaths", 1),
        ],
        Field.list(["path": .path, "weight": .float]), .read,
        "The path with the least sum of a property of its relationships.",
        .stream { context, arguments, emit throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return }
            let defaultWeight = arguments[4].asDouble.flatMap { $0.isNaN ? nil : $0 }
            let search = GraphAlgorithms.dijkstra(
                try expander(arguments), costProperty: try arguments.string(3), defaultCost: defaultWeight)
            var wanted = try arguments.count(5)
            if wanted == 0 { return }
            if wanted > 1 { context.warn("apoc.algo.dijkstra gives several paths only if they are equally cheap.") }
            try search.forEachPath(
                from: arguments.node(0), to: arguments.node(1), in: context.transaction,
                control: context.traversalControl
            ) { found throws(GraphError) in
                wanted -= 1
                return try emit([.path(found.path), .float(found.weight)]) && wanted > 0
            }
        })

    private static let allSimplePaths = UserProcedure(
        "apoc.algo.allSimplePaths", route + [.integer("maxNodes")], Field.list(["path": .path]), .read,
        "The paths in which no node occurs twice. As in APOC, `maxNodes` limits the number of relationships.",
        .stream { context, arguments, emit throws(GraphError) in
            if arguments[0].isNull || arguments[1].isNull { return }
            let search = GraphAlgorithms.allSimplePaths(try expander(arguments), maxDepth: try arguments.count(3))
            try search.forEachPath(
                from: arguments.node(0), to: arguments.node(1), in: context.transaction,
                control: context.traversalControl
            ) { path throws(GraphError) in try emit([.path(path)]) }
        })

    private static let cover: UserProcedure = UserProcedure(
        "apoc.algo.cover", [.any("nodes")], Field.list(["rel": .relationship]), .read,
        "The relationships among some nodes.",
        .stream { context, arguments, emit throws(GraphError) in
            let nodes = try context.nodes(arguments[0]).distinct
            let members = Set(nodes)
            for node in nodes {
                for record in try context.relationships(of: node, .outgoing) where members.contains(record.end) {
                    guard try emit([.relationship(record.id)]) else { return }
                }
            }
        })

    private static func expander(_ arguments: Arguments) throws(GraphError) -> Traversal.PathExpander {
        let choices = RelationshipFilter.choices(in: arguments[2].scalarText)
        if choices.count == 1, choices[0].type.isEmpty { return .allTypes(choices[0].direction) }
        guard choices.allSatisfy({ !$0.type.isEmpty }) else {
            throw arguments.invalid("`relTypesAndDirections` has a part without a type: name the types, as in 'A>|<B'")
        }
        return choices.reduce(Traversal.PathExpander()) { $0.adding($1.type, $1.direction) }
    }
}
