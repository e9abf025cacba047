internal import Glibc
internal import GraphModel

/// Leiden's refinement: divides each community into groups that are well connected.
///
/// A set of nodes is *well connected* if its weight to the rest of its community is at least what chance would give.
///
/// 1. Each node is a group.
/// 2. A node that is still alone and well connected may enter a neighbour's group, if that is well connected and in the same
///    community, and the modularity does not fall.
/// 3. It draws among those and staying alone, with chances that grow exponentially with the gain.
///
/// Groups only grow by neighbours, so each is connected.
struct Refinement {
    private struct Group {
        var strength: Double
        /// The weight to the rest of its community.
        var cut: Double
    }

    private struct Choice {
        let group: NodeIndex
        let weight: Double
        let gain: Double
    }

    /// For each node. A group is named by the node that it began with.
    let groups: Buffer<NodeIndex>
    private let level: Level
    private let communities: Buffer<NodeIndex>
    private let communityStrengths: Buffer<Double>
    private let states: Buffer<Group>
    private let isAlone: Buffer<Bool>
    private let randomness: Double
    private var tally: WeightTally
    private var choices: Stack<Choice>

    /// A choice whose gain is so many times the randomness below the best has no chance to speak of.
    private static var hopelessDistance: Double { 20 }

    init(_ communities: Buffer<NodeIndex>, in level: Level, randomness: Double, _ job: Job) throws(GraphError) {
        self.level = level
        self.communities = communities
        self.randomness = randomness
        communityStrengths = try level.strengths(of: communities, job)
        groups = try job.buffer(count: level.nodeCount) { NodeIndex($0) }
        isAlone = try job.buffer(repeating: true, count: level.nodeCount)
        tally = try WeightTally(communityCount: level.nodeCount, job)
        choices = try Stack(capacity: level.nodeCount, job)
        states = try job.buffer(uninitializedCount: level.nodeCount)
        try job.forEachChunk(of: level.nodeCount) { [states] nodes, _ in
            for node in nodes {
                let own = communities[node]
                let cut = level.rows[node].reduce(0) {
                    $0 + (communities[$1.target] == own && $1.target != node ? $1.weight : 0)
                }
                states[node] = Group(strength: level.strengths[node], cut: cut)
            }
        }
    }

    mutating func run(in order: Buffer<NodeIndex>, _ random: inout SplitMix, _ job: Job) throws(GraphError) {
        for node in order {
            try job.step()
            guard isAlone[node], isWellConnected(node), let choice = choose(for: node, &random) else { continue }
            invariant(groups[choice.group] == choice.group, "a node enters a group that has been left")
            groups[node] = choice.group
            isAlone[node] = false
            isAlone[choice.group] = false
            states[choice.group].strength += states[node].strength
            states[choice.group].cut += states[node].cut - 2 * choice.weight
        }
    }

    @inline(__always)
    private func isWellConnected(_ group: NodeIndex) -> Bool {
        let state = states[group]
        return state.cut
            >= level.expectedWeight(state.strength, communityStrengths[communities[group]] - state.strength)
    }

    /// nil for staying alone.
    private mutating func choose(for node: NodeIndex, _ random: inout SplitMix) -> Choice? {
        let own = communities[node]
        var tally = tally
        for (target, weight) in level.rows[node] where communities[target] == own && target != node {
            tally.add(weight, to: groups[target])
        }
        choices.removeAll()
        var bestGain = 0.0
        tally.drain { group, weight in
            let gain = weight - level.expectedWeight(level.strengths[node], states[group].strength)
            guard gain >= 0, isWellConnected(group) else { return }
            choices.push(Choice(group: group, weight: weight, gain: gain))
            bestGain = max(bestGain, gain)
        }
        // Each choice replaces the one before with its share of the chances so far.
        var chosen: Choice?
        var chanceSum = chance(ofGain: 0, best: bestGain)
        for place in choices.indices {
            let chance = chance(ofGain: choices[place].gain, best: bestGain)
            if chance == 0 { continue }
            chanceSum += chance
            if random.fraction() * chanceSum < chance { chosen = choices[place] }
        }
        return chosen
    }

    @inline(__always)
    private func chance(ofGain gain: Double, best: Double) -> Double {
        if gain == best { return 1 }
        return best - gain > Self.hopelessDistance * randomness ? 0 : exp((gain - best) / randomness)
    }
}
