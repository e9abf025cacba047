internal import GraphAlgorithms
internal import GraphModel
internal import ProcedureAPI

enum TreeAlgorithms {
    static let all: [Algorithm] = [spanningTree, partOfSpanningTree, steinerTree]

    private enum Objective: String, CaseIterable { case minimum, maximum }

    private static let links: [Field] = Field.list(["nodeId": .integer, "parentId": .integer, "weight": .float])
    private static let statistics: [Field] = Field.list(["effectiveNodeCount": .integer, "totalWeight": .float])

    /// - Parameter nodes: the root is the first, and is given as its own parent.
    private static func give(
        _ nodes: Buffer<NodeIndex>, parents: Buffer<NodeIndex>, weight: (NodeIndex) -> Double, _ run: Run
    ) throws(GraphError) {
        run.report("effectiveNodeCount", .count(nodes.count))
        for node in nodes where run.mode == .stream {
            let parent = node == nodes[0] ? node : parents[node]
            guard try run.emit([run.id(node), run.id(parent), .float(weight(node))]) else { return }
        }
        try run.keepRelationships { add throws(GraphError) in
            for node in nodes.dropFirst() { try add(parents[node], node, weight(node), []) }
        }
    }

    private static let spanningTree: Algorithm = Algorithm(
        "gds.spanningTree", "The lightest or heaviest tree that spans the component of one node.",
        makes: .scoredRelationships, streams: links, tells: statistics
    ) { options, _ throws(GraphError) in
        let sourceNode = try options.required("sourceNode", options.node)
        let isMaximum = try options.choice("objective", Objective.minimum) == .maximum
        return Computation(Footprint(perNode: 104, perRelationship: 24)) { run throws(GraphError) in
            let root = try run.node(sourceNode, in: "sourceNode")
            let tree = try SpanningTree(from: root, in: run.topology, isMaximum: isMaximum, run.job)
            run.report("totalWeight", .float(tree.totalWeight))
            try give(tree.nodes, parents: tree.parents, weight: { tree.weights[$0] }, run)
        }
    }

    private static let partOfSpanningTree: Algorithm = Algorithm(
        "gds.kSpanningTree", "Gives one number to k nodes that a light or heavy tree joins, and its own to each other.",
        modes: [.write], streams: [], tells: Field.list(["effectiveNodeCount": .integer])
    ) { options, _ throws(GraphError) in
        let sourceNode = try options.required("sourceNode", options.node)
        let nodeCount = try options.required("k", options.integer)
        let isMaximum = try options.choice("objective", Objective.minimum) == .maximum
        return Computation(Footprint(perNode: 104, perRelationship: 24)) { run throws(GraphError) in
            let root = try run.node(sourceNode, in: "sourceNode")
            let tree = try SpanningTree(from: root, in: run.topology, isMaximum: isMaximum, run.job)
            let isInside = try tree.part(nodeCount: nodeCount, isMaximum: isMaximum, run.job)
            let leader = isInside.firstIndex(of: true) ?? 0
            run.report("effectiveNodeCount", .count(isInside.count { $0 }))
            try run.give(.integers(try run.job.buffer(count: run.nodeCount) { Int64(isInside[$0] ? leader : $0) }))
        }
    }

    private static let steinerTree: Algorithm = Algorithm(
        "gds.steinerTree", "A light tree from one node to some others.", makes: .scoredRelationships, streams: links,
        tells: statistics + Field.list(["effectiveTargetNodesCount": .integer])
    ) { options, _ throws(GraphError) in
        let sourceNode = try options.required("sourceNode", options.node)
        let targetNodes = try options.required("targetNodes", options.nodes)
        let reroutes = try options.boolean("applyRerouting", false)
        // It tunes another way to the same paths.
        _ = try options.number("delta", 2)
        return Computation(Footprint(perNode: 104)) { run throws(GraphError) in
            if reroutes { run.call.context.warn("gds.steinerTree ignores applyRerouting.") }
            let root = try run.node(sourceNode, in: "sourceNode")
            let targets = try run.nodes(targetNodes, in: "targetNodes")
            let found = try SteinerTree(from: root, to: targets, in: run.topology, run.job)
            run.report("totalWeight", .float(found.totalWeight))
            run.report("effectiveTargetNodesCount", .count(found.reachedTargetCount))
            try give(found.nodes, parents: found.tree.parents, weight: found.tree.weight, run)
        }
    }
}
