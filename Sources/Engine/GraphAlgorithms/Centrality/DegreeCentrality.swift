package import GraphModel

/// The number of each node's outgoing relationships, or the sum of their weights. Weights below 0 count as 0.
package enum DegreeCentrality {
    package static func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<Double> {
        try job.begin("Degree centrality", stepCount: graph.nodeCount)
        let scores: Buffer<Double> = try job.buffer(uninitializedCount: graph.nodeCount)
        try job.forEachChunk(of: graph.nodeCount) { nodes, _ in
            for node in nodes { scores[node] = graph.outgoing[node].strength }
        }
        return scores
    }
}
