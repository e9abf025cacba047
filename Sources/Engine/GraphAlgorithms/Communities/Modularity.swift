package import GraphModel

/// How much more of the weight lies within communities than chance would put there (Newman and Girvan, 2004). In a directed
/// graph, the strength of a community is that of its outgoing relationships, as in GDS.
package struct Modularity: Sendable {
    /// What each community adds; 0 for a number that no node has.
    package let parts: Buffer<Double>

    package var total: Double { parts.reduce(0, +) }

    /// - Parameter resolution: multiplies what chance would give. A higher one favours smaller communities.
    package init(of communities: Buffer<NodeIndex>, in graph: Topology, resolution: Double = 1, _ job: Job)
        throws(GraphError)
    {
        try graph.requireWeights(.notNegative, for: "modularity")
        try graph.require(communities: communities)
        let rows = graph.outgoing
        try job.begin("Modularity", stepCount: 2 * rows.nodeCount)
        try self.init(of: communities, in: try Level(rows, resolution: resolution, job), job)
    }

    init(of communities: Buffer<NodeIndex>, in level: Level, _ job: Job) throws(GraphError) {
        let parts = try job.buffer(repeating: 0.0, count: level.nodeCount)
        self.parts = parts
        guard level.totalStrength > 0 else { return }
        let inside: Buffer<Double> = try job.buffer(uninitializedCount: level.nodeCount)
        try job.forEachChunk(of: level.nodeCount) { nodes, _ in
            for node in nodes {
                let own = communities[node]
                inside[node] = level.rows[node].reduce(0) { $0 + (communities[$1.target] == own ? $1.weight : 0) }
            }
        }
        for node in communities.indices { parts[communities[node]] += inside[node] }
        let strengths = try level.strengths(of: communities, job)
        for community in parts.indices {
            let expected = level.expectedWeight(strengths[community], strengths[community])
            parts[community] = (parts[community] - expected) / level.totalStrength
        }
    }
}
