// The algorithms, by the type of their results. An option that is nil has the default of its procedure.

extension NamedGraph.Algorithm where Element == NodeValue<Double> {
    /// Ranks nodes by the ranks of those that point to them.
    ///
    /// - Parameter sources: the nodes that a personalised ranking starts from.
    public static func pageRank(dampingFactor: Double? = nil, maxIterations: Int? = nil, sources: [NodeID] = []) -> Self
    {
        Self(ofNodes: "pageRank", "score", ranking(dampingFactor, maxIterations, sources))
    }

    /// PageRank in which nodes with few relationships count less.
    public static func articleRank(dampingFactor: Double? = nil, maxIterations: Int? = nil, sources: [NodeID] = [])
        -> Self
    {
        Self(ofNodes: "articleRank", "score", ranking(dampingFactor, maxIterations, sources))
    }

    /// Ranks nodes by the leading eigenvector of the graph.
    public static func eigenvector(maxIterations: Int? = nil) -> Self {
        Self(ofNodes: "eigenvector", "score", ["maxIterations": option(maxIterations)])
    }

    /// The number of each node's relationships, or the sum of their weights.
    public static var degree: Self { Self(ofNodes: "degree", "score") }

    /// How many shortest paths lead through each node.
    ///
    /// - Parameter sampleSize: the number of nodes that the paths start from; nil for all.
    public static func betweenness(sampleSize: Int? = nil, seed: Int? = nil) -> Self {
        Self(ofNodes: "betweenness", "score", ["samplingSize": option(sampleSize), "samplingSeed": option(seed)])
    }

    /// How near each node is to those that reach it.
    public static var closeness: Self { Self(ofNodes: "closeness", "score") }

    /// The mean of the inverse distances to each node.
    public static var harmonic: Self { Self(ofNodes: "closeness.harmonic", "score") }

    /// The share of each node's neighbours that are neighbours too.
    public static var clusteringCoefficient: Self {
        Self(ofNodes: "localClusteringCoefficient", "localClusteringCoefficient")
    }

    private static func ranking(_ dampingFactor: Double?, _ maxIterations: Int?, _ sources: [NodeID]) -> [String:
        Value?]
    {
        [
            "dampingFactor": dampingFactor.map(Value.float), "maxIterations": option(maxIterations),
            "sourceNodes": option(sources),
        ]
    }
}

extension NamedGraph.Algorithm where Element == NodeValue<Int> {
    /// The parts of a graph that are connected, whatever the directions.
    public static var weakComponents: Self { Self(ofNodes: "wcc", "componentId") }

    /// The largest sets of nodes that all reach each other.
    public static var strongComponents: Self { Self(ofNodes: "scc", "componentId") }

    /// Communities of high modularity.
    public static var louvain: Self { Self(ofNodes: "louvain", "communityId") }

    /// Connected communities of high modularity. A higher resolution gives smaller ones.
    public static func leiden(resolution: Double? = nil, seed: Int? = nil) -> Self {
        Self(ofNodes: "leiden", "communityId", ["gamma": resolution.map(Value.float), "randomSeed": option(seed)])
    }

    /// Communities by the majority among each node's neighbours.
    public static func labelPropagation(maxIterations: Int? = nil) -> Self {
        Self(ofNodes: "labelPropagation", "communityId", ["maxIterations": option(maxIterations)])
    }

    /// For each node the densest core that it is in.
    public static var coreNumber: Self { Self(ofNodes: "kcore", "coreValue") }

    /// The number of triangles that each node is in.
    public static var triangleCount: Self { Self(ofNodes: "triangleCount", "triangleCount") }
}

extension NamedGraph.Algorithm where Element == NodeValue<[Double]> {
    /// A vector for each node, near to those of nodes with similar surroundings.
    public static func fastRP(dimension: Int, seed: Int? = nil) -> Self {
        Self(ofNodes: "fastRP", "embedding", ["embeddingDimension": option(dimension), "randomSeed": option(seed)])
    }
}

extension NamedGraph.Algorithm where Element == Double {
    /// The modularity of each community that a node property of the graph names. Their sum is that of the graph.
    public static func modularity(of property: String) -> Self {
        Self("modularity", yields: "modularity", ["communityProperty": .string(property)]) { row throws(GraphError) in
            try row.get(0)
        }
    }
}

extension NamedGraph.Algorithm where Element == NodePairValue {
    /// For each node, those that share most of its neighbours.
    public static func nodeSimilarity(countPerNode: Int? = nil) -> Self {
        Self(ofPairs: "nodeSimilarity", "node1, node2, similarity", ["topK": option(countPerNode)])
    }

    /// For each node, those with the most similar properties.
    public static func nearestNeighbours(by properties: [String], countPerNode: Int? = nil, seed: Int? = nil) -> Self {
        let options: [String: Value?] = [
            "nodeProperties": .list(properties.map { .string($0) }), "topK": option(countPerNode),
            "randomSeed": option(seed),
        ]
        return Self(ofPairs: "knn", "node1, node2, similarity", options)
    }

    /// The cost of the cheapest path for each pair of nodes that has one.
    public static var allDistances: Self { Self(ofPairs: "allShortestPaths", "sourceNodeId, targetNodeId, distance") }

    /// The lightest tree that spans the component of a node: each node with its parent, and the root with itself.
    public static func spanningTree(from root: NodeID) -> Self {
        Self(ofPairs: "spanningTree", "nodeId, parentId, weight", ["sourceNode": .node(root)])
    }

    private init(ofPairs procedure: String, _ columns: String, _ options: [String: Value?] = [:]) {
        self.init(procedure, yields: columns, options) { row throws(GraphError) in
            NodePairValue(first: try row.node(0), second: try row.node(1), value: try row.get(2))
        }
    }
}

extension NamedGraph.Algorithm where Element == NodeRoute {
    /// The cheapest path to each of some nodes that can be reached, by Dijkstra's search.
    public static func shortestPaths(from source: NodeID, to targets: [NodeID]) -> Self {
        Self(ofRoutes: "shortestPath.dijkstra", from: source, ["targetNodes": option(targets)])
    }

    /// The cheapest path to each node that can be reached, by delta-stepping.
    public static func shortestPaths(from source: NodeID, delta: Double? = nil) -> Self {
        Self(ofRoutes: "allShortestPaths.delta", from: source, ["delta": delta.map(Value.float)])
    }

    /// The cheapest paths between two nodes, by Yen's algorithm.
    public static func shortestPaths(from source: NodeID, to target: NodeID, count: Int) -> Self {
        Self(ofRoutes: "shortestPath.yens", from: source, ["targetNode": .node(target), "k": option(count)])
    }

    /// The cheapest path between two places, by A*. Weights must be at least the distances in nautical miles.
    ///
    /// - Parameter latitude: a node property of the graph, as `longitude` is.
    public static func shortestPath(from source: NodeID, to target: NodeID, latitude: String, longitude: String) -> Self
    {
        let options: [String: Value?] = [
            "targetNode": .node(target), "latitudeProperty": .string(latitude), "longitudeProperty": .string(longitude),
        ]
        return Self(ofRoutes: "shortestPath.astar", from: source, options)
    }

    private init(ofRoutes procedure: String, from source: NodeID, _ options: [String: Value?]) {
        var options = options
        options["sourceNode"] = .node(source)
        self.init(procedure, yields: "nodeIds, costs", options) { row throws(GraphError) in
            NodeRoute(nodes: try row.nodes(0), costs: try row.get(1))
        }
    }
}

extension NamedGraph.Algorithm where Element == [NodeID] {
    /// One list of the nodes that a node reaches, by rising depth.
    public static func breadthFirst(from source: NodeID, maxDepth: Int? = nil) -> Self {
        Self(ofLists: "bfs", ["sourceNode": .node(source), "maxDepth": option(maxDepth)])
    }

    /// One list of the nodes that a node reaches, branch after branch.
    public static func depthFirst(from source: NodeID, maxDepth: Int? = nil) -> Self {
        Self(ofLists: "dfs", ["sourceNode": .node(source), "maxDepth": option(maxDepth)])
    }

    /// Random walks from some nodes, or from all.
    public static func randomWalks(
        from sources: [NodeID] = [], length: Int? = nil, countPerNode: Int? = nil, seed: Int? = nil
    ) -> Self {
        let options: [String: Value?] = [
            "sourceNodes": option(sources), "walkLength": option(length), "walksPerNode": option(countPerNode),
            "randomSeed": option(seed),
        ]
        return Self(ofLists: "randomWalk", options)
    }

    /// The two nodes of each relationship whose removal splits a component.
    public static var bridges: Self {
        Self("bridges", yields: "`from`, `to`", [:]) { row throws(GraphError) in [try row.node(0), try row.node(1)] }
    }

    private init(ofLists procedure: String, _ options: [String: Value?]) {
        self.init(procedure, yields: "nodeIds", options) { row throws(GraphError) in try row.nodes(0) }
    }
}

extension NamedGraph.Algorithm where Element == NodeID {
    /// The nodes whose removal splits a component.
    public static var articulationPoints: Self { Self(choosingNodes: "articulationPoints") }

    /// The nodes in an order in which every relationship leads forward, without those on or behind a cycle.
    public static var topologicalOrder: Self { Self(choosingNodes: "dag.topologicalSort") }

    private init(choosingNodes procedure: String) {
        self.init(procedure, yields: "nodeId", [:]) { row throws(GraphError) in try row.node(0) }
    }
}

extension NamedGraph.Algorithm {
    fileprivate init<Score: ValueDecodable>(
        ofNodes procedure: String, _ column: String, _ options: [String: Value?] = [:]
    ) where Element == NodeValue<Score> {
        self.init(procedure, yields: "nodeId, \(column)", options) { row throws(GraphError) in
            NodeValue(node: try row.node(0), value: try row.get(1))
        }
    }
}

private func option(_ number: Int?) -> Value? { number.map { .integer(Int64($0)) } }

private func option(_ nodes: [NodeID]) -> Value? { .list(nodes.map(Value.node)) }

/// The procedures give nodes as integers.
extension Row {
    fileprivate func node(_ column: Int) throws(GraphError) -> NodeID { NodeID(UInt64(bitPattern: try get(column))) }

    fileprivate func nodes(_ column: Int) throws(GraphError) -> [NodeID] {
        try get(column, as: [Int64].self).map { NodeID(UInt64(bitPattern: $0)) }
    }
}
