package import GraphModel

/// For each node, the others with the most similar features. Few nodes are all compared; many by NN-descent (Dong, Charikar
/// and Li, 2011), which may miss some.
///
/// 1. Each node begins with random matches.
/// 2. A round gives each node a *circle*: a sample of its matches, and of the nodes whose match it is. A member is *new* if it
///    has been in no circle of that pair before.
/// 3. Each node is compared with its circle, with the circles of that circle where one of the two links is new, and with a few
///    random nodes.
/// 4. The search has converged when a round changes few matches.
///
/// The circles are fixed during step 3, and a node changes only its own matches. So threads do not change the result.
///
/// With a filter, only its targets enter matches and circles. They have matches of their own until the end, for these lead a
/// source to further targets.
package struct NearestNeighbours: Sendable {
    package struct Outcome: Sendable {
        package let matches: BestMatches
        package fileprivate(set) var iterationCount: Int = 0
        package fileprivate(set) var didConverge: Bool = false
        package fileprivate(set) var comparisonCount: Int = 0
    }

    package var countPerNode: Int = 10
    /// The share of the new matches that enter a circle in one round.
    package var sampleRate: Double = 0.5
    /// The share of all matches that a round may change and yet be the last.
    package var deltaThreshold: Double = 0.001
    package var iterationCountMaximum: Int = 100
    package var randomJoinCount: Int = 10
    package var cutoff: Double = 0
    package var seed: UInt64 = 0
    package var filter: PairFilter = PairFilter()
    /// Up to so many sources or targets, comparing all pairs costs no more than the descent.
    package var exactNodeCountMaximum: Int = 2000

    /// Shorter lists lead to too few others.
    package static var workingCountMinimum: Int { 16 }

    package init() {}

    /// - Parameter features: at least one, all of the same nodes. A similarity is their mean.
    package func run(on features: [Feature], _ job: Job) throws(GraphError) -> Outcome {
        try require(features.count, in: 1..., "the number of nodeProperties", is: "at least 1")
        try require(countPerNode, in: 1..., "topK", is: "at least 1")
        try require(sampleRate, in: Double.leastNonzeroMagnitude...1, "sampleRate", is: "above 0 and at most 1")
        try require(deltaThreshold, in: 0...1, "deltaThreshold", is: "from 0 to 1")
        try require(iterationCountMaximum, in: 1..., "maxIterations", is: "at least 1")
        try require(randomJoinCount, in: 0..., "randomJoins", is: "at least 0")
        try require(cutoff, in: 0...1, "similarityCutoff", is: "from 0 to 1")
        let nodeCount = features[0].nodeCount
        invariant(features.allSatisfy { $0.nodeCount == nodeCount }, "features are of different nodes")
        let capacity = max(countPerNode, Self.workingCountMinimum)
        var outcome = Outcome(matches: try BestMatches(nodeCount: nodeCount, capacity: capacity, job))
        let targets = try job.buffer(count: nodeCount) { NodeIndex($0) }
        var targetCount = 0
        for node in 0..<nodeCount where filter.isTarget(node) {
            targets[targetCount] = NodeIndex(node)
            targetCount += 1
        }
        let fewerCount = min(targetCount, (0..<nodeCount).count(where: filter.isSource))
        if fewerCount <= exactNodeCountMaximum || fewerCount / 4 <= multiplySaturating(capacity, capacity) {
            try compareAll(features, targets.cut(to: targetCount), &outcome, job)
        } else {
            try descend(features, targets.cut(to: targetCount), &outcome, job)
        }
        for node in 0..<nodeCount where !filter.isSource(node) { outcome.matches.removeAll(of: node) }
        outcome.matches.keep(countPerNode, from: cutoff)
        return outcome
    }

    private func compareAll(_ features: [Feature], _ targets: Buffer<NodeIndex>, _ outcome: inout Outcome, _ job: Job)
        throws(GraphError)
    {
        let matches = outcome.matches
        let nodeCount = matches.nodeCount
        try job.begin("Nearest neighbours", stepCount: nodeCount)
        let batches = try job.forEachWorker { () throws(GraphError) in try Candidates(features, matches, job) }
        try job.forEachChunk(of: nodeCount, size: job.chunkSize / 512 + 1) { [filter] nodes, worker in
            var candidates = batches[worker]
            for node in nodes where filter.isSource(node) {
                for other in targets { candidates.add(other, for: node, if: other != node) }
                candidates.offerAll(to: node)
            }
        }
        outcome.iterationCount = 1
        outcome.didConverge = true
        for node in 0..<nodeCount where filter.isSource(node) {
            outcome.comparisonCount += targets.count - (filter.isTarget(node) ? 1 : 0)
        }
    }

    private func descend(_ features: [Feature], _ targets: Buffer<NodeIndex>, _ outcome: inout Outcome, _ job: Job)
        throws(GraphError)
    {
        let matches = outcome.matches
        let nodeCount = matches.nodeCount
        let sampleCount = Int((sampleRate * Double(matches.capacity)).rounded(.up))
        let circles = try Circles(of: matches, sampleCount: sampleCount, job)
        let searches = try job.forEachWorker { () throws(GraphError) in try Search(features, matches, targets, job) }
        let searchingCount = (0..<nodeCount).count { filter.isSource($0) || filter.isTarget($0) }
        var random = SplitMix(seed: seed)
        // Round 0 has empty circles, and draws the first matches.
        for round in 0...iterationCountMaximum where !outcome.didConverge {
            try job.begin("Nearest neighbours, round \(round)", stepCount: 2 * nodeCount)
            try circles.draw(from: matches, filter, &random, job)
            let roundSeed = random.next()
            let randomCount = round == 0 ? matches.capacity : min(randomJoinCount, nodeCount)
            for search in searches { search.begin() }
            try job.forEachChunk(of: nodeCount, size: job.chunkSize / 64 + 1) { [filter] nodes, worker in
                for node in nodes where filter.isSource(node) || filter.isTarget(node) {
                    searches[worker].improve(node, circles, randomCount, roundSeed)
                }
            }
            let changeCount = searches.reduce(0) { $0 + $1.changeCount }
            outcome.comparisonCount += searches.reduce(0) { $0 + $1.comparisonCount }
            outcome.iterationCount = round
            outcome.didConverge =
                round > 0 && Double(changeCount) <= deltaThreshold * Double(searchingCount * matches.capacity)
        }
    }
}

/// The circles of one round.
private struct Circles: Sendable {
    let new: Samples
    let old: Samples
    private let sampleCount: Int

    init(of matches: BestMatches, sampleCount: Int, _ job: Job) throws(GraphError) {
        new = try Samples(nodeCount: matches.nodeCount, capacity: 2 * sampleCount, job)
        old = try Samples(nodeCount: matches.nodeCount, capacity: matches.capacity + sampleCount, job)
        self.sampleCount = sampleCount
    }

    func draw(from matches: BestMatches, _ filter: PairFilter, _ random: inout SplitMix, _ job: Job) throws(GraphError)
    {
        new.removeAll()
        old.removeAll()
        for node in 0..<NodeIndex(matches.nodeCount) {
            let own = matches[Int(node)]
            var newCount = 0
            for place in own.indices where !own[place].isNew || newCount < sampleCount {
                let samples = own[place].isNew ? new : old
                if own[place].isNew { newCount += 1 }
                own[place].isNew = false
                samples.offer(own[place].node, to: node, &random)
                if filter.isTarget(Int(node)) { samples.offer(node, to: own[place].node, &random) }
            }
            try job.step()
        }
    }
}

/// For each node, a uniform sample of those that were offered to it (Vitter, 1985).
private struct Samples: Sendable {
    private let capacity: Int
    private let offerCounts: Buffer<Int>
    private let members: Buffer<NodeIndex>

    init(nodeCount: Int, capacity: Int, _ job: Job) throws(GraphError) {
        self.capacity = capacity
        offerCounts = try job.buffer(repeating: 0, count: nodeCount)
        members = try job.buffer(uninitializedCount: multiplySaturating(nodeCount, capacity))
    }

    subscript(node: NodeIndex) -> UnsafeMutableBufferPointer<NodeIndex> {
        let first = Int(node) * capacity
        return members.stretch(first..<first + min(capacity, offerCounts[node]))
    }

    func removeAll() { offerCounts.fill(with: 0) }

    func offer(_ member: NodeIndex, to node: NodeIndex, _ random: inout SplitMix) {
        let count = offerCounts[node]
        offerCounts[node] = count + 1
        let place = count < capacity ? count : random.number(below: count + 1)
        if place < capacity { members[Int(node) * capacity + place] = member }
    }
}

/// What one thread needs for step 3.
private struct Search: Sendable {
    /// Stays empty: each turn works on a copy.
    private let noCandidates: Candidates
    private let matches: BestMatches
    private let targets: Buffer<NodeIndex>
    /// For each node, the last one that has met it in this round.
    private let metBy: Buffer<NodeIndex>
    /// Of changes and of comparisons.
    private let counts: Buffer<Int>

    init(_ features: [Feature], _ matches: BestMatches, _ targets: Buffer<NodeIndex>, _ job: Job) throws(GraphError) {
        noCandidates = try Candidates(features, matches, job)
        self.targets = targets
        self.matches = matches
        metBy = try job.buffer(repeating: .none, count: matches.nodeCount)
        counts = try job.buffer(repeating: 0, count: 2)
    }

    var changeCount: Int { counts[0] }
    var comparisonCount: Int { counts[1] }

    func begin() {
        metBy.fill(with: .none)
        counts.fill(with: 0)
    }

    func improve(_ node: Int, _ circles: Circles, _ randomCount: Int, _ seed: UInt64) {
        let own = NodeIndex(node)
        metBy[own] = own
        for match in matches[node] { metBy[match.node] = own }
        var candidates = noCandidates
        @inline(__always)
        func meet(_ other: NodeIndex) {
            let isUnmet = metBy[other] != own
            metBy[other] = own
            candidates.add(other, for: node, if: isUnmet)
        }
        for member in circles.new[own] {
            meet(member)
            circles.new[member].forEach(meet)
            circles.old[member].forEach(meet)
        }
        for member in circles.old[own] { circles.new[member].forEach(meet) }
        var random = SplitMix(seed: seed, stream: UInt64(node))
        for _ in 0..<randomCount { meet(targets[random.number(below: targets.count)]) }
        candidates.offerAll(to: node)
        counts[0] += candidates.changeCount
        counts[1] += candidates.comparisonCount
    }
}
