package import GraphModel

/// The scores of an algorithm that repeats a step until they hardly change.
package struct IteratedScores: Sendable {
    package let scores: Buffer<Double>
    package let iterationCount: Int
    package let didConverge: Bool
}

/// PageRank (Brin and Page, 1998) and ArticleRank (Li and Willett, 2009), on the scale of the Graph Data Science manual: a
/// node without incoming relationships scores `1 - dampingFactor`.
///
/// 1. In the first iteration each source gains `1 - dampingFactor`.
/// 2. In each further one, a node passes its last gain on, damped and divided among its relationships by their weights.
/// 3. A gain of at most `tolerance` is not passed on. The run has converged when none is.
///
/// The gains are the terms of the geometric series whose sum is the score. Each node adds up what its incoming relationships
/// bring, so no two threads write one score, and their number does not change a result. Weights below 0 count as 0.
package struct PageRank: Sendable {
    package var dampingFactor: Double = 0.85
    package var iterationCountMaximum: Int = 20
    package var tolerance: Double = 1e-7
    /// The nodes of a personalised ranking; none stands for all.
    package var sources: [NodeIndex] = []
    /// Adds the average degree to each divisor, so that nodes with few relationships pass less on.
    package var isArticleRank: Bool = false

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> IteratedScores {
        try require(dampingFactor, in: 0..<1, "dampingFactor", is: "at least 0 and below 1")
        try require(iterationCountMaximum, in: 1...Int(Int32.max), "maxIterations", is: "from 1 to \(Int32.max)")
        try require(tolerance, in: 0..., "tolerance", is: "at least 0")
        try graph.require(sources)
        let nodeCount = graph.nodeCount
        try job.begin(isArticleRank ? "ArticleRank" : "PageRank", stepCount: nodeCount * iterationCountMaximum)
        let factors = try factors(graph, job)
        let scores = try job.buffer(repeating: sources.isEmpty ? 1 - dampingFactor : 0, count: nodeCount)
        for source in sources { scores[source] = 1 - dampingFactor }
        var offers = try job.buffer(count: nodeCount) { scores[$0] * factors[$0] }
        var nextOffers: Buffer<Double> = try job.buffer(uninitializedCount: nodeCount)
        var iterationCount = 1
        var didConverge = false
        while !didConverge, iterationCount < iterationCountMaximum {
            let greatestGains = try job.buffer(repeating: 0.0, count: job.concurrency)
            try job.forEachChunk(of: nodeCount) {
                [rows = graph.incoming, offers, nextOffers, tolerance] nodes, worker in
                var greatestGain = greatestGains[worker]
                for node in nodes {
                    let gain = rows[node].sum(of: offers)
                    scores[node] += gain
                    nextOffers[node] = gain > tolerance ? gain * factors[node] : 0
                    greatestGain = max(greatestGain, gain)
                }
                greatestGains[worker] = greatestGain
            }
            swap(&offers, &nextOffers)
            iterationCount += 1
            didConverge = greatestGains.allSatisfy { $0 <= tolerance }
        }
        // As in GDS, the iteration that finds nothing to pass on is not counted.
        if didConverge { iterationCount -= 1 }
        return IteratedScores(scores: scores, iterationCount: iterationCount, didConverge: didConverge)
    }

    /// For each node, the part of its gain that a relationship of weight 1 takes along.
    private func factors(_ graph: Topology, _ job: Job) throws(GraphError) -> Buffer<Double> {
        let factors: Buffer<Double> = try job.buffer(uninitializedCount: graph.nodeCount)
        let averageDegree = Double(graph.outgoing.entryCount) / Double(max(1, graph.nodeCount))
        let addend = isArticleRank ? averageDegree : 0
        try job.forEachChunk(of: graph.nodeCount) { [dampingFactor] nodes, _ in
            for node in nodes {
                let strength = graph.outgoing[node].strength
                factors[node] = strength > 0 ? dampingFactor / (strength + addend) : 0
            }
        }
        return factors
    }
}
