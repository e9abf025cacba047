package import GraphModel

/// The eigenvector of the greatest eigenvalue, by incoming relationships, with a Euclidean length of 1.
///
/// 1. The sources begin with equal scores.
/// 2. In each iteration a node adds the scores of its neighbours to its own.
/// 3. These sums, scaled to a length of 1, are the new scores.
///
/// This is power iteration. Keeping the own score adds 1 to each eigenvalue and changes no eigenvector, and without it the
/// scores of a bipartite graph would swing for ever. Where there are weights, those of each node are scaled to a sum of 1, and
/// those below 0 count as 0.
///
/// GDS passes on the sums before they are scaled. That is the same as an own score whose weight is divided by each length in
/// turn, and this form cannot overflow. Its first iteration passes nothing on.
package struct EigenvectorCentrality: Sendable {
    package var iterationCountMaximum: Int = 20
    /// The run has converged when no score changes by more.
    package var tolerance: Double = 1e-7
    /// None stands for all.
    package var sources: [NodeIndex] = []
    package var iteratesAsGDS: Bool = false

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> IteratedScores {
        try require(iterationCountMaximum, in: 1...Int(Int32.max), "maxIterations", is: "from 1 to \(Int32.max)")
        try require(tolerance, in: 0..., "tolerance", is: "at least 0")
        try graph.require(sources)
        let nodeCount = graph.nodeCount
        try job.begin("Eigenvector centrality", stepCount: nodeCount * iterationCountMaximum)
        let scores = try job.buffer(repeating: sources.isEmpty ? 1 / Double(nodeCount) : 0, count: nodeCount)
        for source in sources { scores[source] = 1 / Double(sources.count) }
        let factors = try job.buffer(count: nodeCount) { node in
            let strength = graph.isWeighted ? graph.outgoing[node].strength : 1
            return strength > 0 ? 1 / strength : 0
        }
        let offers: Buffer<Double> = try job.buffer(uninitializedCount: nodeCount)
        let sums: Buffer<Double> = try job.buffer(uninitializedCount: nodeCount)
        var ownWeight = 1.0
        for iteration in 1...iterationCountMaximum {
            let passesOn = !iteratesAsGDS || iteration > 1
            for node in offers.indices { offers[node] = passesOn ? scores[node] * factors[node] : 0 }
            try job.forEachChunk(of: nodeCount) { [ownWeight] nodes, _ in
                for node in nodes { sums[node] = ownWeight * scores[node] + graph.incoming[node].sum(of: offers) }
            }
            let length = sums.reduce(0) { $0 + $1 * $1 }.squareRoot()
            if iteratesAsGDS { ownWeight /= length }
            if Self.divide(sums, by: length, into: scores) <= tolerance {
                let countedIterations = iteratesAsGDS ? iteration - 1 : iteration
                return IteratedScores(scores: scores, iterationCount: countedIterations, didConverge: true)
            }
        }
        return IteratedScores(scores: scores, iterationCount: iterationCountMaximum, didConverge: false)
    }

    /// Returns the greatest change of a score.
    private static func divide(_ sums: Buffer<Double>, by length: Double, into scores: Buffer<Double>) -> Double {
        var greatestChange = 0.0
        for node in sums.indices {
            let score = sums[node] / length
            greatestChange = max(greatestChange, abs(score - scores[node]))
            scores[node] = score
        }
        return greatestChange
    }
}
