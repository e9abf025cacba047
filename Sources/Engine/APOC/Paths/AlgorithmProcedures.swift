internal import Glibc
internal import GraphModel
internal import ProcedureAPI
internal import Storage
internal import Traversal

/// `apoc.algo.*`: what connects some nodes.
enum AlgorithmProcedures {
    static let all = [dijkstra, aStar, aStarConfig, allSimplePaths, cover, cycles, sortByDistance]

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
            let cost = CostEvaluator.property(try arguments.string(3), default: defaultWeight)
            let expander = try expander(arguments)
            let start = try arguments.node(0)
            let end = try arguments.node(1)
            var wanted = try arguments.count(5)
            func take(_ found: WeightedPath) throws(GraphError) -> Bool {
                wanted -= 1
                return try emit([.path(found.path), .float(found.weight)]) && wanted > 0
            }
            if wanted == 0 { return }
            if wanted > 1, context.answersAsNeo4j {
                return try RankedPaths(expander, cost: cost).forEachPath(
                    from: start, to: end, in: context.transaction, control: context.traversalControl, take)
            }
            if wanted > 1 { context.warn("apoc.algo.dijkstra gives several paths only if they are equally cheap.") }
            try GraphAlgorithms.dijkstra(expander, cost: cost).forEachPath(
                from: start, to: end, in: context.transaction, control: context.traversalControl, take)
        })

    /// Where a node lies: in the two properties of these keys, or in the point of the one.
    private struct PlaceKeys: Sendable {
        let keys: [String]

        /// In radians; nil for a node without a place.
        func place(of node: NodeID, _ transaction: Transaction) -> (latitude: Double, longitude: Double)? {
            let values = keys.compactMap { transaction.token(.propertyKey, $0) }.compactMap {
                transaction.property($0, ofNode: node)
            }
            var degrees = values.compactMap(\.asDouble)
            if case .point(let point)? = values.first, point.system.isGeographic { degrees = [point.y, point.x] }
            return degrees.count == 2 ? (degrees[0] * .pi / 180, degrees[1] * .pi / 180) : nil
        }

        func metres(from start: NodeID, to end: NodeID, _ transaction: Transaction) -> Double {
            let earthRadius = 6_371_000.0
            return earthRadius * angle(from: start, to: end, transaction)
        }

        /// Along a great circle, by the haversine formula; 0 where a place is missing.
        func angle(from start: NodeID, to end: NodeID, _ transaction: Transaction) -> Double {
            guard let from = place(of: start, transaction), let to = place(of: end, transaction) else { return 0 }
            func haversine(_ angle: Double) -> Double { (1 - cos(angle)) / 2 }
            let narrowing = cos(from.latitude) * cos(to.latitude)
            let sum = haversine(to.latitude - from.latitude) + narrowing * haversine(to.longitude - from.longitude)
            return sum > 0 ? 2 * asin(min(1, sum).squareRoot()) : 0
        }
    }

    private static func cheapestPath(
        cost: CostEvaluator, _ places: PlaceKeys, _ arguments: Arguments, _ context: any ProcedureContext
    )
        throws(GraphError) -> [[Value]]
    {
        if arguments[0].isNull || arguments[1].isNull { return [] }
        let search = GraphAlgorithms.aStar(try expander(arguments), cost: cost) { places.metres(from: $0, to: $1, $2) }
        let found = try search.findSinglePath(
            from: arguments.node(0), to: arguments.node(1), in: context.transaction, control: context.traversalControl)
        return found.map { [[.path($0.path), .float($0.weight)]] } ?? []
    }

    private static let aStar: UserProcedure = UserProcedure(
        "apoc.algo.aStar",
        route + [.string("weightPropertyName"), .string("latPropertyName"), .string("lonPropertyName")],
        gives: ["path": .path, "weight": .float],
        "The shortest path between two places. No weight may be below the distance of its nodes in metres."
    ) { context, arguments throws(GraphError) in
        let places = PlaceKeys(keys: [try arguments.string(4), try arguments.string(5)])
        return try cheapestPath(cost: .property(arguments.string(3)), places, arguments, context)
    }

    private static let aStarConfig: UserProcedure = UserProcedure(
        "apoc.algo.aStarConfig", route + [.map("config")], gives: ["path": .path, "weight": .float],
        "`apoc.algo.aStar` with the options `weight`, `default`, and `y` and `x` or `pointPropName`."
    ) { context, arguments throws(GraphError) in
        let (cost, keys) = try arguments.options(3, context) {
            options throws(GraphError) -> (CostEvaluator, [String]) in
            let weight = try options.string("weight") ?? "distance"
            let cost = CostEvaluator.property(weight, default: options.value("default")?.asDouble)
            if let point = try options.string("pointPropName") { return (cost, [point]) }
            return (cost, [try options.string("y") ?? "latitude", try options.string("x") ?? "longitude"])
        }
        return try cheapestPath(cost: cost, PlaceKeys(keys: keys), arguments, context)
    }

    private static let sortByDistance: UserProcedure = UserProcedure(
        "apoc.spatial.sortByDistance", [.list("paths")], gives: ["path": .path, "distance": .float],
        "Paths by their length in kilometres, from the `latitude` and `longitude` of their nodes."
    ) { context, arguments throws(GraphError) in
        let places = PlaceKeys(keys: ["latitude", "longitude"])
        // APOC's earth is a little smaller here: a minute of arc is 1.1515 miles.
        let kilometresPerRadian = 60 * 1.1515 * 1.609344 * 180 / Double.pi
        let measured = try arguments.paths(0).map { path throws(GraphError) in
            try context.step(path.nodes.count)
            if let lost = path.nodes.first(where: { places.place(of: $0, context.transaction) == nil }) {
                throw arguments.invalid("node \(lost.rawValue) has no numbers in `latitude` and `longitude`")
            }
            let legs = zip(path.nodes, path.nodes.dropFirst()).map {
                places.angle(from: $0, to: $1, context.transaction)
            }
            return (path: path, kilometres: legs.reduce(0, +) * kilometresPerRadian)
        }
        return measured.sorted { $0.kilometres < $1.kilometres }.map { [.path($0.path), .float($0.kilometres)] }
    }

    private static let cycles: UserProcedure = UserProcedure(
        "apoc.nodes.cycles", [Parameter("nodes", .nodes), .config], Field.list(["path": .path]), .read,
        "For each node that some nodes point to, the shortest way back. `maxDepth` limits that way.",
        .stream { context, arguments, emit throws(GraphError) in
            let (types, depthMaximum) = try arguments.options(1, context) { options throws(GraphError) in
                (try options.strings("relTypes") ?? [], try options.integer("maxDepth") ?? .max)
            }
            let expander: Traversal.PathExpander =
                types.isEmpty
                ? .allTypes(.outgoing) : types.reduce(Traversal.PathExpander()) { $0.adding($1, .outgoing) }
            let search = GraphAlgorithms.shortestPath(expander, maxDepth: depthMaximum)
            for node in try context.nodes(arguments[0]).distinct {
                var tried: Set<NodeID> = []
                for first in try context.relationships(of: node, .outgoing) {
                    guard types.isEmpty || types.contains(context.type(of: first)), tried.insert(first.end).inserted
                    else { continue }
                    let back = try search.findSinglePath(
                        from: first.end, to: node, in: context.transaction, control: context.traversalControl)
                    guard let back else { continue }
                    guard
                        try emit([
                            .path(Path(nodes: [node] + back.nodes, relationships: [first.id] + back.relationships))
                        ])
                    else { return }
                }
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
        let choices = RelationshipFilter.choices(in: arguments[2].isNull ? "" : arguments[2].scalarText)
        if choices.count == 1, choices[0].type.isEmpty { return .allTypes(choices[0].direction) }
        guard choices.allSatisfy({ !$0.type.isEmpty }) else {
            throw arguments.invalid("`relTypesAndDirections` has a part without a type: name the types, as in 'A>|<B'")
        }
        return choices.reduce(Traversal.PathExpander()) { $0.adding($1.type, $1.direction) }
    }
}
