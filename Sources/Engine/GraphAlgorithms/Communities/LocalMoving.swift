internal import GraphModel

/// Moves single nodes to the community in which they raise the modularity most.
///
/// 1. All nodes wait, and are gone through in sweeps.
/// 2. A waiting node leaves its community, and enters the best among its own, those of its neighbours, and an empty one.
/// 3. If that is another, its neighbours outside of it wait again.
///
/// What a community gains is the node's weight to it, less what chance would give. Only a strict gain moves a node, so the
/// modularity never falls.
struct LocalMoving {
    private let level: Level
    private let communities: Buffer<NodeIndex>
    private let strengths: Buffer<Double>
    private let sizes: Buffer<UInt32>
    private var emptyCommunities: Stack<NodeIndex>
    private var tally: WeightTally

    /// - Parameter communities: changed in place.
    init(_ communities: Buffer<NodeIndex>, in level: Level, _ job: Job) throws(GraphError) {
        self.level = level
        self.communities = communities
        strengths = try level.strengths(of: communities, job)
        sizes = try job.buffer(repeating: 0, count: level.nodeCount)
        tally = try WeightTally(communityCount: level.nodeCount, job)
        emptyCommunities = try Stack(capacity: level.nodeCount, job)
        for community in communities { sizes[community] += 1 }
        for community in sizes.indices where sizes[community] == 0 { emptyCommunities.push(NodeIndex(community)) }
    }

    mutating func run(in order: Buffer<NodeIndex>, sweepCountMaximum: Int, _ job: Job) throws(GraphError) {
        let isWaiting = try job.buffer(repeating: true, count: level.nodeCount)
        for _ in 0..<sweepCountMaximum {
            var hasMoved = false
            for node in order where isWaiting[node] {
                isWaiting[node] = false
                try job.step()
                guard move(node) else { continue }
                hasMoved = true
                let entered = communities[node]
                for target in level.rows[node].targets {
                    isWaiting[target] = isWaiting[target] || communities[target] != entered
                }
            }
            if !hasMoved { return }
        }
    }

    /// Returns whether the node is in another community now.
    @inline(__always)
    private mutating func move(_ node: NodeIndex) -> Bool {
        let own = communities[node]
        let strength = level.strengths[node]
        for (target, weight) in level.rows[node] where target != node { tally.add(weight, to: communities[target]) }
        strengths[own] -= strength
        var best = own
        var bestGain = tally[own] - level.expectedWeight(strength, strengths[own])
        tally.drain { [level, strengths] community, weight in
            let gain = weight - level.expectedWeight(strength, strengths[community])
            if gain > bestGain {
                best = community
                bestGain = gain
            }
        }
        if bestGain < 0, sizes[own] > 1, let empty = emptyCommunities.pop() { best = empty }
        strengths[best] += strength
        if best == own { return false }
        communities[node] = best
        sizes[best] += 1
        sizes[own] -= 1
        if sizes[own] == 0 { emptyCommunities.push(own) }
        return true
    }
}
