internal import Glibc
internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum PathAlgorithms {
    static let all: [Algorithm] = [
        dijkstra, aStar, yen, singleSource, deltaStepping, allPairs, breadthFirst, depthFirst, spanningTree, randomWalk,
        topologicalSort,
    ]

    // MARK: Shortest paths

    /// What a search from one node is asked, and what becomes of its paths.
    private struct Route {
        /// A search, and a relationship for each node.
        static let footprint: Footprint = Footprint(perNode: 104)

        private let sourceNode: Value
        private let writesNodeIDs: Bool
        private let writesCosts: Bool

        init(_ options: Configuration, _ mode: Mode) throws(GraphError) {
            sourceNode = try options.required("sourceNode", options.node)
            writesNodeIDs = mode == .write ? try options.boolean("writeNodeIds", false) : false
            writesCosts = mode == .write ? try options.boolean("writeCosts", false) : false
        }

        func source(_ run: Run) throws(GraphError) -> NodeIndex { try run.node(sourceNode, in: "sourceNode") }

        /// - Parameter next: gives nil after the last path.
        func give(_ run: Run, _ next: () throws(GraphError) -> WeightedPath?) throws(GraphError) {
            var index = 0
            while run.mode == .stream, let path = try next() {
                let row: [Value] = [
                    .count(index), run.id(path.nodes[0]), run.id(path.nodes[path.nodes.count - 1]),
                    .float(path.totalCost),
                    try run.ids(path.nodes), .list(path.costs.map(Value.float)),
                    try run.path(through: path.nodes, type: "PATH_\(index)", costs: path.costs),
                ]
                try run.job.step(path.nodes.count)
                guard try run.emit(row) else { return }
                index += 1
            }
            try run.keepRelationships { add throws(GraphError) in
                while let path = try next() {
                    var more: [MapEntry] = []
                    if writesNodeIDs { more.append(("nodeIds", try run.ids(path.nodes))) }
                    if writesCosts { more.append(("costs", .list(path.costs.map(Value.float)))) }
                    try add(path.nodes[0], path.nodes[path.nodes.count - 1], path.totalCost, more)
                }
            }
        }

        /// - Parameter targets: nil for all nodes.
        func giveCheapest(to targets: [NodeIndex]?, _ run: Run) throws(GraphError) {
            let paths = try ShortestPaths(from: try source(run), to: targets, in: run.topology, run.job)
            try give(to: paths.targets, run, cost: paths.cost) { paths.path }
        }

        func giveAll(delta: Double, _ run: Run) throws(GraphError) {
            let search = try DeltaStepping(from: try source(run), delta: delta, in: run.topology, run.job)
            let reached = (0..<NodeIndex(run.nodeCount)).lazy.filter { search.costs[$0] < .infinity }
            try give(to: reached, run, cost: { search.costs[$0] }) { () throws(GraphError) in try search.paths(run.job)
            }
        }

        /// - Parameter trace: called only if whole paths are needed. To follow each back takes longer than the search.
        private func give(
            to targets: some Sequence<NodeIndex>, _ run: Run, cost: (NodeIndex) -> Double,
            trace: () throws(GraphError) -> (NodeIndex) -> WeightedPath
        ) throws(GraphError) {
            let source = try source(run)
            let needsWholePaths =
                writesNodeIDs || writesCosts || ["nodeIds", "costs", "path"].contains(where: run.isWanted)
            let wholePath = needsWholePaths ? try trace() : nil
            var remaining = targets.makeIterator()
            try give(run) {
                guard let target = remaining.next() else { return nil }
                return wholePath?(target) ?? WeightedPath(from: source, to: target, cost: cost(target))
            }
        }
    }

    private static func search(
        _ name: String, _ summary: String, modes: [Mode] = [.stream, .mutate, .write],
        _ configure: @escaping Algorithm.Configure
    ) -> Algorithm {
        let fields = Field.list([
            "index": .integer, "sourceNode": .integer, "targetNode": .integer, "totalCost": .float, "nodeIds": .list,
            "costs": .list, "path": .path,
        ])
        return Algorithm(
            name, summary, modes: modes, makes: .relationships(property: "totalCost"), streams: fields, configure)
    }

    private static let dijkstra: Algorithm = search(
        "gds.shortestPath.dijkstra", "The cheapest paths from one node to some others."
    ) { options, mode throws(GraphError) in
        let route = try Route(options, mode)
        let single = options.node("targetNode")
        let several = try options.nodes("targetNodes") ?? []
        guard (single == nil) != several.isEmpty else {
            throw GraphError(.argumentError, "give either targetNodes or targetNode")
        }
        var footprint = Route.footprint
        footprint.fixed = several.count * MemoryLayout<NodeIndex>.stride
        return Computation(footprint) { run throws(GraphError) in
            try route.giveCheapest(to: try run.nodes(single.map { [$0] } ?? several, in: "targetNodes"), run)
        }
    }

    private static let singleSource: Algorithm = search(
        "gds.allShortestPaths.dijkstra", "The cheapest paths from one node to all others."
    ) { options, mode throws(GraphError) in
        let route = try Route(options, mode)
        return Computation(Route.footprint) { run throws(GraphError) in try route.giveCheapest(to: nil, run) }
    }

    private static let deltaStepping: Algorithm = search(
        "gds.allShortestPaths.delta", "The cheapest paths from one node to all others, on several threads.",
        modes: Mode.allCases
    ) { options, mode throws(GraphError) in
        let route = try Route(options, mode)
        let delta = try options.number("delta", 2)
        return Computation(Route.footprint) { run throws(GraphError) in try route.giveAll(delta: delta, run) }
    }

    private static let aStar: Algorithm = search(
        "gds.shortestPath.astar", "The cheapest path between two places, guided by their distance in nautical miles."
    ) { options, mode throws(GraphError) in
        let route = try Route(options, mode)
        let targetNode = try options.required("targetNode", options.node)
        let latitude = try options.required("latitudeProperty", options.string)
        let longitude = try options.required("longitudeProperty", options.string)
        return Computation(Route.footprint) { run throws(GraphError) in
            let target = try run.node(targetNode, in: "targetNode")
            let latitudes = try run.numbers(latitude)
            let longitudes = try run.numbers(longitude)
            var path = try ShortestPaths.path(from: try route.source(run), to: target, in: run.topology, run.job) {
                node in
                nauticalMiles(from: (latitudes[node], longitudes[node]), to: (latitudes[target], longitudes[target]))
            }
            try route.give(run) { path.take() }
        }
    }

    private typealias Place = (latitude: Double, longitude: Double)

    /// By the haversine formula; 0 for a place that is none.
    private static func nauticalMiles(from start: Place, to end: Place) -> Double {
        let earthRadius = 3440.065
        func radians(_ degrees: Double) -> Double { degrees * .pi / 180 }
        func haversine(_ degrees: Double) -> Double { (1 - cos(radians(degrees))) / 2 }
        let narrowing = cos(radians(start.latitude)) * cos(radians(end.latitude))
        let sum = haversine(end.latitude - start.latitude) + narrowing * haversine(end.longitude - start.longitude)
        return sum > 0 ? 2 * earthRadius * asin(min(1, sum).squareRoot()) : 0
    }

    private static let yen: Algorithm = search("gds.shortestPath.yens", "The k cheapest paths between two nodes.") {
        options, mode throws(GraphError) in
        let route = try Route(options, mode)
        let targetNode = try options.required("targetNode", options.node)
        let count = try options.required("k", options.integer)
        guard count >= 1 else { throw GraphError(.argumentError, "k must be at least 1, not \(count)") }
        var footprint = Route.footprint
        footprint.fixed = multiplySaturating(count, 64)
        return Computation(footprint) { run throws(GraphError) in
            let target = try run.node(targetNode, in: "targetNode")
            var paths = try CheapestPaths(from: try route.source(run), to: target, in: run.topology, run.job)
            var givenCount = 0
            try route.give(run) { () throws(GraphError) in
                givenCount += 1
                return givenCount <= count ? try paths.next() : nil
            }
        }
    }

    private static let allPairs: Algorithm = Algorithm(
        "gds.allShortestPaths", "The cost of the cheapest path for each pair of nodes that has one.", modes: [.stream],
        streams: Field.list(["sourceNodeId": .integer, "targetNodeId": .integer, "distance": .float])
    ) { _, _ in
        Computation(Route.footprint) { run throws(GraphError) in
            try ShortestPaths.forEachPair(in: run.topology, run.job) { source, target, cost throws(GraphError) in
                // As in GDS, a node is paired with itself only where there are weights.
                if source == target, !run.topology.isWeighted { return true }
                return try run.emit([run.id(source), run.id(target), .float(cost)])
            }
        }
    }

    // MARK: Traversals

    private typealias Traverse =
        @Sendable (_ source: NodeIndex, _ targets: [NodeIndex], _ depthMaximum: Int, Run)
        throws(GraphError) -> Buffer<NodeIndex>

    private static func traversal(_ name: String, _ summary: String, _ traverse: @escaping Traverse) -> Algorithm {
        Algorithm(
            name, summary, modes: [.stream, .stats, .mutate], makes: .relationships(property: nil), takesWeights: false,
            streams: Field.list(["sourceNode": .integer, "nodeIds": .list, "path": .path])
        ) { options, _ throws(GraphError) in
            let sourceNode = try options.required("sourceNode", options.node)
            let targetNodes = try options.nodes("targetNodes") ?? []
            let depth = try options.integer("maxDepth", -1, in: -1 ... .max)
            return Computation(Footprint(perNode: 64)) { run throws(GraphError) in
                let source = try run.node(sourceNode, in: "sourceNode")
                let nodes = try traverse(
                    source, try run.nodes(targetNodes, in: "targetNodes"), depth < 0 ? .max : depth, run)
                if run.mode == .stream {
                    _ = try run.emit([run.id(source), try run.ids(nodes), try run.path(through: nodes, type: "NEXT")])
                }
                try run.keepRelationships { add throws(GraphError) in
                    for (node, next) in zip(nodes, nodes.dropFirst()) { try add(node, next, 0, []) }
                }
            }
        }
    }

    private static let breadthFirst: Algorithm = traversal(
        "gds.bfs", "The nodes that one node reaches, by rising depth."
    ) {
        source, targets, depthMaximum, run throws(GraphError) in
        var search = BreadthFirstSearch()
        search.targets = targets
        search.depthMaximum = depthMaximum
        return try search.run(from: source, in: run.topology, run.job).nodes
    }

    private static let depthFirst: Algorithm = traversal(
        "gds.dfs", "The nodes that one node reaches, branch after branch."
    ) {
        source, targets, depthMaximum, run throws(GraphError) in
        var search = DepthFirstSearch()
        search.targets = targets
        search.depthMaximum = depthMaximum
        return try search.run(from: source, in: run.topology, run.job)
    }

    private enum Objective: String, CaseIterable { case minimum, maximum }

    private static let spanningTree: Algorithm = Algorithm(
        "gds.spanningTree", "The lightest or heaviest tree that spans the component of one node.",
        makes: .scoredRelationships,
        streams: Field.list(["nodeId": .integer, "parentId": .integer, "weight": .float]),
        tells: Field.list(["effectiveNodeCount": .integer, "totalWeight": .float])
    ) { options, _ throws(GraphError) in
        let sourceNode = try options.required("sourceNode", options.node)
        let isMaximum = try options.choice("objective", Objective.minimum) == .maximum
        return Computation(Footprint(perNode: 104, perRelationship: 24)) { run throws(GraphError) in
            let root = try run.node(sourceNode, in: "sourceNode")
            let tree = try SpanningTree(from: root, in: run.topology, isMaximum: isMaximum, run.job)
            run.report("effectiveNodeCount", .count(tree.nodes.count))
            run.report("totalWeight", .float(tree.totalWeight))
            for node in tree.nodes where run.mode == .stream {
                guard try run.emit([run.id(node), run.id(tree.parents[node]), .float(tree.weights[node])]) else {
                    return
                }
            }
            try run.keepRelationships { add throws(GraphError) in
                for node in tree.nodes.dropFirst() { try add(tree.parents[node], node, tree.weights[node], []) }
            }
        }
    }

    private static let randomWalk: Algorithm = Algorithm(
        "gds.randomWalk", "Random walks from some or all nodes.", modes: [.stream, .stats, .mutate],
        streams: Field.list(["nodeIds": .list, "path": .path])
    ) { options, _ throws(GraphError) in
        var walks = RandomWalks()
        walks.length = try options.integer("walkLength", walks.length, in: 1 ... .max)
        walks.walksPerNode = try options.integer("walksPerNode", walks.walksPerNode)
        walks.inOutFactor = try options.number("inOutFactor", walks.inOutFactor)
        walks.returnFactor = try options.number("returnFactor", walks.returnFactor)
        walks.seed = try options.seed("randomSeed")
        // An upper bound: one walk is kept at a time.
        _ = try options.integer("walkBufferSize", 1000, in: 1 ... .max)
        let sources = try options.nodes("sourceNodes") ?? []
        let walkByteCount = multiplySaturating(walks.length, MemoryLayout<NodeIndex>.stride)
        return Computation(Footprint(perNode: 64, perRelationship: 32, fixed: walkByteCount)) {
            run throws(GraphError) in
            walks.sources = sources.isEmpty ? nil : try run.nodes(sources, in: "sourceNodes")
            let visitCounts = try run.job.buffer(repeating: Int64(0), count: run.nodeCount)
            try walks.forEach(in: run.topology, run.job) { walk throws(GraphError) in
                for node in walk { visitCounts[node] += 1 }
                guard run.mode == .stream else { return true }
                return try run.emit([run.ids(walk), run.path(through: walk, type: "NEXT")])
            }
            if run.mode == .mutate { try run.give(.integers(visitCounts)) }
        }
    }

    private static let topologicalSort: Algorithm = Algorithm(
        "gds.dag.topologicalSort", "The nodes in an order in which every relationship leads forward.", modes: [.stream],
        takesWeights: false, streams: Field.list(["nodeId": .integer, "maxDistanceFromSource": .float])
    ) { options, _ throws(GraphError) in
        let tellsDepths = try options.boolean("computeMaxDistanceFromSource", false)
        return Computation(Footprint(perNode: 24)) { run throws(GraphError) in
            let order = try TopologicalOrder(of: run.topology, run.job)
            for node in order.nodes {
                guard try run.emit([run.id(node), tellsDepths ? .float(Double(order.depths[node])) : .null]) else {
                    return
                }
            }
        }
    }
}
