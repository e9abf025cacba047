package import GraphModel

/// Communities of high modularity by moving single nodes (``LocalMoving``): the first level of Louvain. Directions are not read.
package struct ModularityOptimization: Sendable {
    package struct Outcome: Sendable {
        package let communities: Buffer<NodeIndex>
        package fileprivate(set) var modularity: Double
        package fileprivate(set) var iterationCount: Int = 0
        package fileprivate(set) var didConverge: Bool = false
    }

    package var iterationCountMaximum: Int = 10
    /// An iteration that raises the modularity by no more is the last.
    package var tolerance: Double = 1e-4
    /// The communities to begin with; nil gives each node its own.
    package var seeds: Buffer<NodeIndex>?

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try require(iterationCountMaximum, in: 1..., "maxIterations", is: "at least 1")
        try require(tolerance, in: 0..., "tolerance", is: "at least 0")
        try graph.requireWeights(.notNegative, for: "modularity")
        if let seeds { try graph.require(communities: seeds) }
        let level = try Level(try graph.undirectedRows(job), resolution: 1, job)
        try job.begin(
            "Modularity optimization", stepCount: multiplySaturating(2 * level.nodeCount, iterationCountMaximum))
        let order = try job.buffer(count: level.nodeCount) { NodeIndex($0) }
        let communities = try job.buffer(count: level.nodeCount) { seeds?[$0] ?? NodeIndex($0) }
        var moving = try LocalMoving(communities, in: level, job)
        var outcome = Outcome(
            communities: communities, modularity: try Modularity(of: communities, in: level, job).total)
        while !outcome.didConverge, outcome.iterationCount < iterationCountMaximum {
            try moving.run(in: order, sweepCountMaximum: 1, job)
            let modularity = try Modularity(of: communities, in: level, job).total
            invariant(modularity - outcome.modularity > -1e-9, "moving has lowered the modularity")
            outcome.didConverge = modularity - outcome.modularity <= tolerance
            outcome.modularity = modularity
            outcome.iterationCount += 1
        }
        return outcome
    }
}
