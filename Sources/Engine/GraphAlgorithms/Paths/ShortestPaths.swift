package import GraphModel

/// The cheapest paths from one node.
package struct ShortestPaths: Sendable {
    /// The nodes that were asked for and can be reached, by rising cost.
    package let targets: Buffer<NodeIndex>
    private let search: PathSearch

    /// - Parameter wanted: the search ends once it has these; nil for all nodes.
    package init(from source: NodeIndex, to wanted: [NodeIndex]? = nil, in graph: Topology, _ job: Job)
        throws(GraphError)
    {
        var search = try Self.search(in: graph, [source] + (wanted ?? []), job)
        var missing = wanted.map(Set.init)
        var targets = try Stack<NodeIndex>(capacity: wanted?.count ?? graph.nodeCount, job)
        try search.run(from: source) { node throws(GraphError) in
            if missing == nil || missing?.remove(node) != nil { targets.push(node) }
            try job.step()
            return missing?.isEmpty != true
        }
        self.search = search
        self.targets = targets.elements
    }

    /// - Parameter target: one of ``targets``.
    package func cost(to target: NodeIndex) -> Double { search.costs[target] }

    /// - Parameter target: one of ``targets``.
    package func path(to target: NodeIndex) -> WeightedPath { search.path(to: target) }

    /// A*. nil where there is no path.
    ///
    /// - Parameter estimate: of the cost from a node to the target. If it is ever too high, the path may not be the cheapest.
    package static func path(
        from source: NodeIndex, to target: NodeIndex, in graph: Topology, _ job: Job, estimate: (NodeIndex) -> Double
    ) throws(GraphError) -> WeightedPath? {
        var search = try search(in: graph, [source, target], job)
        try search.run(from: source, at: 0, estimate: estimate, allows: { _, _, _ in true }) {
            node throws(GraphError) in
            try job.step()
            return node != target
        }
        return search.costs[target] < .infinity ? search.path(to: target) : nil
    }

    /// Calls `body` with each pair of nodes of which the first reaches the second, until it returns false. Each reaches itself.
    package static func forEachPair(
        in graph: Topology, _ job: Job,
        _ body: (_ source: NodeIndex, _ target: NodeIndex, _ cost: Double) throws(GraphError) -> Bool
    ) throws(GraphError) {
        var search = try search(in: graph, [], job)
        try job.begin("All shortest paths", stepCount: multiplySaturating(graph.nodeCount, graph.nodeCount))
        let costs = search.costs
        var wantsMore = true
        for source in 0..<NodeIndex(graph.nodeCount) where wantsMore {
            try search.run(from: source) { node throws(GraphError) in
                try job.step()
                wantsMore = try body(source, node, costs[node])
                return wantsMore
            }
        }
    }

    /// Checks the arguments, and begins the task.
    static func search(in graph: Topology, _ nodes: [NodeIndex], _ job: Job) throws(GraphError) -> PathSearch {
        try graph.require(nodes)
        try graph.requireWeights(.notNegative, for: "shortest paths")
        try job.begin("Shortest paths", stepCount: graph.nodeCount)
        return try PathSearch(graph.outgoing, job)
    }
}
