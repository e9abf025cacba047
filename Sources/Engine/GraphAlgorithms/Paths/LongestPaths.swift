package import GraphModel

/// For each node, the most costly path to it from a node without incoming relationships.
///
/// In topological order all paths to a node are known before it is extended. Nodes on or behind a cycle are left out.
package struct LongestPaths: Sendable {
    package let targets: Buffer<NodeIndex>
    package let tree: PathTree
    /// For each target, where its path begins and what it costs.
    package let sources: Buffer<NodeIndex>
    package let costs: Buffer<Double>

    package init(in graph: Topology, _ job: Job) throws(GraphError) {
        try graph.requireWeights(.finite, for: "longest paths")
        targets = try TopologicalOrder(of: graph, job).nodes
        try job.begin("Longest paths", stepCount: targets.count)
        tree = try PathTree(graph.outgoing, job)
        sources = try job.buffer(count: graph.nodeCount) { NodeIndex($0) }
        costs = try job.buffer(repeating: 0, count: graph.nodeCount)
        for node in targets {
            for (place, entry) in graph.outgoing[node].enumerated() {
                let cost = costs[node] + entry.weight
                guard tree.parents[entry.target] == .none || cost > costs[entry.target] else { continue }
                costs[entry.target] = cost
                sources[entry.target] = sources[node]
                tree.reach(entry.target, from: node, at: place)
            }
            try job.step()
        }
    }
}
