package import GraphModel

/// For each community, the share of the weight of its outgoing relationships that leaves it.
package enum Conductance {
    /// NaN for a community without such weight, and for a number that no node has.
    package static func run(of communities: Buffer<NodeIndex>, in graph: Topology, _ job: Job) throws(GraphError)
        -> Buffer<Double>
    {
        try graph.requireWeights(.notNegative, for: "conductance")
        try graph.require(communities: communities)
        try job.begin("Conductance", stepCount: graph.nodeCount)
        let leaving = try job.buffer(repeating: 0.0, count: graph.nodeCount)
        let totals = try job.buffer(repeating: 0.0, count: graph.nodeCount)
        for (node, community) in communities.enumerated() {
            for (target, weight) in graph.outgoing[node] {
                totals[community] += weight
                if communities[target] != community { leaving[community] += weight }
            }
            try job.step()
        }
        for community in leaving.indices { leaving[community] /= totals[community] }
        return leaving
    }
}
