package import GraphModel

/// HITS (Kleinberg, 1999): a good hub points to good authorities, and good hubs point to a good authority. Weights are not read.
///
/// All nodes begin as equal hubs. In each iteration:
/// 1. A node's authority becomes the sum of the hub scores of those that point to it.
/// 2. Its hub score becomes the sum of the authorities that it points to.
///
/// Both are scaled to a Euclidean length of 1, so this is power iteration toward the leading singular vectors of the graph.
package struct HubsAndAuthorities: Sendable {
    package let hubs: Buffer<Double>
    package let authorities: Buffer<Double>

    package init(of graph: Topology, iterationCount: Int, _ job: Job) throws(GraphError) {
        try require(iterationCount, in: 1...Int(Int32.max), "hitsIterations", is: "from 1 to \(Int32.max)")
        try job.begin("HITS", stepCount: 2 * graph.nodeCount * iterationCount)
        hubs = try job.buffer(repeating: 1, count: graph.nodeCount)
        authorities = try job.buffer(repeating: 0, count: graph.nodeCount)
        let plain = graph.withoutWeights
        for _ in 0..<iterationCount {
            try Self.sum(hubs, over: plain.incoming, into: authorities, job)
            try Self.sum(authorities, over: plain.outgoing, into: hubs, job)
        }
    }

    /// The sums get a length of 1, unless all are 0.
    private static func sum(_ scores: Buffer<Double>, over rows: Rows, into sums: Buffer<Double>, _ job: Job)
        throws(GraphError)
    {
        try job.forEachChunk(of: rows.nodeCount) { nodes, _ in
            for node in nodes { sums[node] = rows[node].sum(of: scores) }
        }
        let length = sums.reduce(0) { $0 + $1 * $1 }.squareRoot()
        guard length > 0 else { return }
        for node in sums.indices { sums[node] /= length }
    }
}
