package import GraphModel

/// The nodes in an order in which every relationship leads forward (Kahn, 1962).
///
/// A node is taken once all nodes with a relationship to it have been. So those on a cycle, and all behind one, are left out.
package struct TopologicalOrder: Sendable {
    package let nodes: Buffer<NodeIndex>
    /// For each of those, the most relationships on a path that ends there.
    package let depths: Buffer<UInt32>

    package init(of graph: Topology, _ job: Job) throws(GraphError) {
        try job.begin("Topological sort", stepCount: graph.nodeCount)
        depths = try job.buffer(repeating: 0, count: graph.nodeCount)
        let awaitedCounts = try job.buffer(count: graph.nodeCount) { graph.incoming[$0].count }
        var nodes = try Stack<NodeIndex>(capacity: graph.nodeCount, job)
        for node in awaitedCounts.indices where awaitedCounts[node] == 0 { nodes.push(NodeIndex(node)) }
        var next = 0
        while next < nodes.count {
            let node = nodes[next]
            next += 1
            for target in graph.outgoing[node].targets {
                depths[target] = max(depths[target], depths[node] + 1)
                awaitedCounts[target] -= 1
                if awaitedCounts[target] == 0 { nodes.push(target) }
            }
            try job.step()
        }
        self.nodes = nodes.elements
    }
}
