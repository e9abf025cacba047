package import GraphModel

/// For each node, those whose outgoing relationships lead most nearly to the same nodes.
///
/// 1. Merge parallel relationships. Their weights are added. Drop loops: a node is not its own neighbour.
/// 2. For a node, go to each neighbour, and from there back to all that share it. Add up what each has in common with it.
/// 3. That sum and the sizes of both rows give the similarity.
///
/// A pair that shares no neighbour has the similarity 0, and costs nothing unless the cutoff is 0.
package struct NodeSimilarity: Sendable {
    package enum Metric: Sendable { case jaccard, overlap, cosine }

    package struct Outcome: Sendable {
        package let matches: BestMatches
        /// The sources whose degrees are in the range.
        package let comparedCount: Int
    }

    package var metric: Metric = .jaccard
    package var countPerNode: Int = 10
    package var prefersLow: Bool = false
    /// Of all nodes together; nil for no limit.
    package var countOfAll: Int?
    package var cutoff: Double = 1e-42
    /// Nodes with fewer or more neighbours take no part.
    package var degrees: ClosedRange<Int> = 1...Int.max
    package var filter: PairFilter = PairFilter()
    /// A number for each node. Only nodes with the same one are compared.
    package var groups: Buffer<NodeIndex>?

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try require(countPerNode, in: 1..., prefersLow ? "bottomK" : "topK", is: "at least 1")
        try require(countOfAll ?? 1, in: 1..., prefersLow ? "bottomN" : "topN", is: "at least 1")
        try require(cutoff, in: 0...1, "similarityCutoff", is: "from 0 to 1")
        try require(degrees.lowerBound, in: 1..., "degreeCutoff", is: "at least 1")
        try graph.requireWeights(.notNegative, for: "node similarity")
        let merged = try graph.mergedRows(keepingLoops: false, job)
        let outgoing = graph.isWeighted ? merged.outgoing : merged.outgoing.withoutWeights
        let incoming = graph.isWeighted ? merged.incoming : merged.incoming.withoutWeights
        let nodeCount = graph.nodeCount
        // 0 for a node that takes no part.
        let sizes = try job.buffer(count: nodeCount) {
            degrees.contains(outgoing[$0].count) ? size(of: outgoing[$0]) : 0
        }
        let matches = try BestMatches(nodeCount: nodeCount, capacity: countPerNode, prefersLow: prefersLow, job)
        let tallies = try job.forEachWorker { () throws(GraphError) in try WeightTally(communityCount: nodeCount, job) }
        try job.begin("Node similarity", stepCount: nodeCount)
        // One node may meet all relationships, so the parts are small.
        try job.forEachChunk(of: nodeCount, size: job.chunkSize / 256 + 1) { nodes, worker in
            var shared = tallies[worker]
            for node in nodes where sizes[node] > 0 && filter.isSource(node) {
                for own in outgoing[node] {
                    for other in incoming[own.target] where other.target != node && sizes[other.target] > 0 {
                        let part = metric == .cosine ? own.weight * other.weight : min(own.weight, other.weight)
                        shared.add(part, to: other.target)
                    }
                }
                for other in 0..<NodeIndex(cutoff == 0 ? nodeCount : 0) {
                    guard other != node, sizes[other] > 0, shared[other] == 0, mayMatch(node, other) else { continue }
                    matches.offer(other, score: 0, to: node)
                }
                shared.drain { other, sum in
                    let score = similarity(sharing: sum, sizes[node], sizes[other])
                    if score >= cutoff, mayMatch(node, other) { matches.offer(other, score: score, to: node) }
                }
            }
        }
        if let countOfAll { try matches.keepBestOfAll(countOfAll, job) }
        return Outcome(matches: matches, comparedCount: sizes.indices.count { sizes[$0] > 0 && filter.isSource($0) })
    }

    @inline(__always)
    private func mayMatch(_ node: Int, _ other: NodeIndex) -> Bool {
        filter.isTarget(Int(other)) && groups?[node] == groups?[other]
    }

    private func size(of row: Row) -> Double {
        metric == .cosine ? row.reduce(0) { $0 + $1.weight * $1.weight }.squareRoot() : row.strength
    }

    private func similarity(sharing sum: Double, _ left: Double, _ right: Double) -> Double {
        switch metric {
        case .jaccard: sum / (left + right - sum)
        case .overlap: sum / min(left, right)
        case .cosine: sum / (left * right)
        }
    }
}
