internal import Glibc
internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum PathAlgorithms {
    static let all: [Algorithm] = [
        dijkstra, aStar, yen, singleSource, deltaStepping, allPairs, breadthFirst, depthFirst, randomWalk,
        topologicalSort, bellmanFord, longestPath, collapsePath,
    ]

    // MARK: Shortest paths

    private static func search(
        _ name: String, _ summary: String, modes: [Mode] = [.stream, .mutate, .write],
        _ configure: @escaping Algorithm.Configure
    ) -> Algorithm {
        let fields = Route.fields + Field.list(["path": .path])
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

    private static let bellmanFord: Algorithm = Algorithm(
        "gds.bellmanFord", "The cheapest paths from one node where weights may be negative, or else negative cycles.",
        makes: .relationships(property: "totalCost"),
        streams: Route.fields + Field.list(["route": .path, "isNegativeCycle": .boolean]),
        tells: Field.list(["containsNegativeCycle": .boolean])
    ) { options, mode throws(GraphError) in
        var route = try Route(options, mode)
        let isKept = mode == .mutate || mode == .write
        let givesCycles = isKept ? try options.boolean("\(mode.rawValue)NegativeCycles", false) : true
        return Computation(Route.footprint) { run throws(GraphError) in
            let source = try route.source(run)
            let search = try BellmanFord(from: source, in: run.topology, run.job)
            let hasCycles = !search.negativeCycles.isEmpty
            run.report("containsNegativeCycle", .boolean(hasCycles))
            route.moreCells = [.boolean(hasCycles)]
            if hasCycles {
                var cycles = search.negativeCycles.makeIterator()
                return try route.give(run) { givesCycles ? cycles.next().map(search.tree.path) : nil }
            }
            let reached = (0..<NodeIndex(run.nodeCount)).lazy.filter { search.costs[$0] < .infinity }
            try route.give(to: reached, run, source: { _ in source }, cost: { search.costs[$0] }) { search.tree.path }
        }
    }

    private static let longestPath: Algorithm = search(
        "gds.dag.longestPath", "For each node that lies behind no cycle, the most costly path to it.", modes: [.stream]
    ) { options, mode throws(GraphError) in
        let route = try Route(options, mode, hasSource: false)
        return Computation(Route.footprint) { run throws(GraphError) in
            let paths = try LongestPaths(in: run.topology, run.job)
            try route.give(to: paths.targets, run, source: { paths.sources[$0] }, cost: { paths.costs[$0] }) {
                paths.tree.path
            }
        }
    }

    private static let collapsePath: Algorithm = Algorithm(
        "gds.collapsePath", "Joins the ends of paths whose relationships have given types.", modes: [.mutate],
        makes: .relationships(property: nil), takesWeights: false, streams: []
    ) { options, _ throws(GraphError) in
        let templates = try options.required("pathTemplates", options.value).asElements.map {
            template throws(GraphError) in try template.asStrings("pathTemplates")
        }
        guard !templates.contains(where: \.isEmpty) else {
            throw GraphError(.argumentError, "a list in `pathTemplates` is empty: name a type for each step")
        }
        let allowsLoops = try options.boolean("allowSelfLoops", false)
        return Computation(Footprint(perNode: 16)) { run throws(GraphError) in
            var graphs: [CodeUnitKey: Topology] = [:]
            for type in templates.joined() where graphs[CodeUnitKey(type)] == nil {
                graphs[CodeUnitKey(type)] = try run.topology(ofType: type)
            }
            let steps = templates.map { $0.compactMap { graphs[CodeUnitKey($0)] } }
            try run.keepRelationships { add throws(GraphError) in
                try CollapsedPaths.forEach(of: steps, nodeCount: run.nodeCount, allowsLoops: allowsLoops, run.job) {
                    source, target throws(GraphError) in try add(source, target, 0, [])
                }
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

    private static let randomWalk: Algorithm = Algorithm(
        "gds.randomWalk", "Random walks from some or all nodes.", modes: [.stream, .stats, .mutate],
        streams: Field.list(["nodeIds": .list, "path": .path])
    ) { options, _ throws(GraphError) in
        var walks = try RandomWalks(options)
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
