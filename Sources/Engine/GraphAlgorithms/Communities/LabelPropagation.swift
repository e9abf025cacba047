package import GraphModel

/// Communities by majority (Raghavan, Albert and Kumara, 2007).
///
/// Node after node takes the community with the most weight among its outgoing relationships. It keeps its own where that is
/// among the best, and takes the least of them otherwise. The run has converged after an iteration without a change.
package struct LabelPropagation: Sendable {
    package struct Outcome: Sendable {
        package let communities: Buffer<NodeIndex>
        package let iterationCount: Int
        package let didConverge: Bool
    }

    package var iterationCountMaximum: Int = 10
    /// The communities to begin with; nil gives each node its own.
    package var seeds: Buffer<NodeIndex>?
    /// What the vote of each node counts.
    package var nodeWeights: Buffer<Double>?

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try require(iterationCountMaximum, in: 1...Int(Int32.max), "maxIterations", is: "from 1 to \(Int32.max)")
        try graph.requireWeights(.notNegative, for: "label propagation")
        let nodeCount = graph.nodeCount
        if let seeds { try graph.require(communities: seeds) }
        if let nodeWeights, nodeWeights.count != nodeCount || !nodeWeights.allSatisfy({ $0 >= 0 && $0.isFinite }) {
            throw GraphError(
                .argumentError, "each of the \(nodeCount) nodes needs a finite weight that is not negative")
        }
        try job.begin("Label propagation", stepCount: nodeCount * iterationCountMaximum)
        let communities = try job.buffer(count: nodeCount) { seeds?[$0] ?? NodeIndex($0) }
        var votes = try WeightTally(communityCount: nodeCount, job)
        for iteration in 1...iterationCountMaximum {
            var hasChanged = false
            for node in 0..<nodeCount {
                for (target, weight) in graph.outgoing[node] {
                    votes.add(weight * (nodeWeights?[target] ?? 1), to: communities[target])
                }
                let own = communities[node]
                var best = (community: own, sum: votes[own])
                votes.drain { community, sum in
                    let winsTie = sum == best.sum && best.community != own && community < best.community
                    if sum > best.sum || winsTie { best = (community, sum) }
                }
                communities[node] = best.community
                hasChanged = hasChanged || best.community != own
                try job.step()
            }
            if !hasChanged { return Outcome(communities: communities, iterationCount: iteration, didConverge: true) }
        }
        return Outcome(communities: communities, iterationCount: iterationCountMaximum, didConverge: false)
    }
}
