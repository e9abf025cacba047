package import GraphModel

/// Communities of high modularity, by Louvain (Blondel and others, 2008) or Leiden (Traag, Waltman and van Eck, 2019).
/// Directions are not read.
///
/// For each level:
/// 1. Move single nodes between communities (``LocalMoving``).
/// 2. Make groups. Louvain takes the communities, and Leiden divides them first (``Refinement``).
/// 3. Merge each group into one node of the next level, which begins in the community of its members.
///
/// A level begins with the modularity with which the one before has ended, and moving never lowers it. Leiden's nodes are
/// connected sets at every level, so dividing the last communities into connected parts makes them connected in the graph too.
package struct CommunitySearch: Sendable {
    package enum Method: Sendable { case louvain, leiden }

    package struct Outcome: Sendable {
        /// Each node's community, numbered from 0 without gaps: after every level, or only after the last.
        package fileprivate(set) var levels: [Buffer<NodeIndex>] = []
        /// One for each level.
        package fileprivate(set) var modularities: [Double] = []
        /// False if the most levels were not enough.
        package fileprivate(set) var didConverge: Bool = false
    }

    package var method: Method
    package var levelCountMaximum: Int = 10
    /// How often a node is tried within one level at most.
    package var sweepCountMaximum: Int = 10
    /// A level that raises the modularity by less is the last.
    package var tolerance: Double = 1e-4
    /// Gamma: a higher one gives smaller communities.
    package var resolution: Double = 1
    /// Leiden's theta.
    package var randomness: Double = 0.01
    package var seed: UInt64 = 0
    /// The communities to begin with; nil gives each node its own.
    package var seeds: Buffer<NodeIndex>?
    package var keepsLevels: Bool = false

    /// The order of the nodes is shuffled within so many, which keeps their rows in the processor's cache.
    private static let shuffledCount: Int = 4096

    package init(_ method: Method) { self.method = method }

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try requireOptions(for: graph)
        var level = try Level(try graph.undirectedRows(job), resolution: resolution, job)
        var random = SplitMix(seed: seed)
        var outcome = Outcome()
        var communities = try job.buffer(count: level.nodeCount) { seeds?[$0] ?? NodeIndex($0) }
        // For each node of the graph, the node of the level that stands for it.
        let representatives = try job.buffer(count: level.nodeCount) { NodeIndex($0) }
        while true {
            let number = outcome.modularities.count + 1
            try job.begin(
                "\(method == .leiden ? "Leiden" : "Louvain"), level \(number)", stepCount: 8 * level.nodeCount)
            let order = try Self.order(count: level.nodeCount, &random, job)
            var moving = try LocalMoving(communities, in: level, job)
            try moving.run(in: order, sweepCountMaximum: sweepCountMaximum, job)
            let modularity = try Modularity(of: communities, in: level, job).total
            let gain = modularity - (outcome.modularities.last ?? -.infinity)
            invariant(gain > -1e-9 * max(1, resolution), "a level has lowered the modularity")
            outcome.didConverge = try communities.renumber(job) == level.nodeCount || gain < tolerance
            if outcome.didConverge || number == levelCountMaximum {
                try finish(&outcome, with: communities, in: level, representatives, job)
                return outcome
            }
            outcome.modularities.append(modularity)
            if keepsLevels { outcome.levels.append(try spread(communities, over: representatives, job)) }
            let groups = try groups(of: communities, in: level, order, &random, job)
            let groupCount = try groups.renumber(job)
            let inherited: Buffer<NodeIndex> = try job.buffer(uninitializedCount: groupCount)
            for node in groups.indices { inherited[groups[node]] = communities[node] }
            for node in representatives.indices { representatives[node] = groups[representatives[node]] }
            level = try level.merged(by: groups, count: groupCount, job)
            communities = inherited
        }
    }

    private func requireOptions(for graph: Topology) throws(GraphError) {
        try require(levelCountMaximum, in: 1..., "maxLevels", is: "at least 1")
        try require(sweepCountMaximum, in: 1..., "maxIterations", is: "at least 1")
        try require(tolerance, in: 0..., "tolerance", is: "at least 0")
        try require(resolution, in: 0..<Double.infinity, "gamma", is: "finite and at least 0")
        try require(randomness, in: 0..<Double.infinity, "theta", is: "finite and at least 0")
        try graph.requireWeights(.notNegative, for: "modularity")
        if let seeds { try graph.require(communities: seeds) }
    }

    private static func order(count: Int, _ random: inout SplitMix, _ job: Job) throws(GraphError) -> Buffer<NodeIndex>
    {
        let order = try job.buffer(count: count) { NodeIndex($0) }
        for start in stride(from: 0, to: count, by: shuffledCount) {
            random.shuffle(start..<min(count, start + shuffledCount), of: order)
        }
        return order
    }

    private func groups(
        of communities: Buffer<NodeIndex>, in level: Level, _ order: Buffer<NodeIndex>, _ random: inout SplitMix,
        _ job: Job
    ) throws(GraphError) -> Buffer<NodeIndex> {
        guard method == .leiden else { return communities }
        var refinement = try Refinement(communities, in: level, randomness: randomness, job)
        try refinement.run(in: order, &random, job)
        return refinement.groups
    }

    /// Adds the last level. One that has changed nothing takes the place of the one before.
    private func finish(
        _ outcome: inout Outcome, with found: Buffer<NodeIndex>, in level: Level, _ representatives: Buffer<NodeIndex>,
        _ job: Job
    ) throws(GraphError) {
        let communities = method == .leiden ? try level.connectedParts(of: found, job) : found
        let modularity = try Modularity(of: communities, in: level, job).total
        if let before = outcome.modularities.last, modularity - before < 1e-12 {
            outcome.modularities.removeLast()
            _ = outcome.levels.popLast()
        }
        outcome.modularities.append(modularity)
        outcome.levels.append(try spread(communities, over: representatives, job))
    }

    /// The communities of the graph's own nodes.
    private func spread(_ communities: Buffer<NodeIndex>, over representatives: Buffer<NodeIndex>, _ job: Job)
        throws(GraphError) -> Buffer<NodeIndex>
    {
        let spread = try job.buffer(count: representatives.count) { communities[representatives[$0]] }
        _ = try spread.renumber(job)
        return spread
    }
}
