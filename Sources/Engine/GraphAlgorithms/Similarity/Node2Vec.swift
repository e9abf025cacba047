internal import Glibc
package import GraphModel

/// A vector for each node, so that nodes which meet on random walks get similar ones (Grover and Leskovec, 2016).
///
/// This is skip-gram with negative sampling (Mikolov and others, 2013).
/// 1. Count how often the walks visit each node.
/// 2. Make the same walks again, and pass over frequent nodes by chance.
/// 3. For each two nodes that are near on a walk, move the vector of one toward the *context vector* of the other, and away from
///    those of some random nodes.
///
/// Step 3 is stochastic gradient descent on the logistic loss. The walks depend only on their seed, so none is kept. One thread
/// does all, since several would give another result each time.
package struct Node2Vec: Sendable {
    package struct Outcome: Sendable {
        package let embeddings: Lists<Double>
        /// One for each iteration.
        package let losses: Buffer<Double>
    }

    /// Its seed is that of the whole run.
    package var walks: RandomWalks = RandomWalks()
    package var dimension: Int = 128
    package var iterationCount: Int = 1
    /// A node and those on both of its sides.
    package var windowSize: Int = 10
    package var negativeCount: Int = 5
    /// A node with a greater share of all visits is sometimes passed over.
    package var frequentShare: Double = 0.001
    /// A random node is drawn by this power of its visits.
    package var negativeExponent: Double = 0.75
    package var firstLearningRate: Double = 0.025
    package var lastLearningRate: Double = 0.0001
    /// Whether the first vectors have the length 1. Otherwise their elements lie between -1 and 1.
    package var beginsNormalized: Bool = true

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try check(graph)
        let draw = try NeighbourDraw(in: graph, job)
        let visitCounts = try job.buffer(repeating: 0.0, count: graph.nodeCount)
        let stepCount = multiplySaturating(graph.nodeCount, multiplySaturating(walks.walksPerNode, walks.length))
        try job.begin("Node2vec, counting visits", stepCount: stepCount)
        try forEachWalk(draw, job) { walk in for node in walk { visitCounts[node] += 1 } }
        let visitCount = visitCounts.reduce(0, +)

        var model = try SkipGram(self, visitCounts: visitCounts, job)
        let losses = try job.buffer(repeating: 0.0, count: iterationCount)
        var kept = try Stack<NodeIndex>(capacity: walks.length, job)
        var doneCount = 0.0
        for iteration in losses.indices {
            try job.begin("Node2vec, iteration \(iteration + 1)", stepCount: stepCount)
            try forEachWalk(draw, job) { walk throws(GraphError) in
                let progress = doneCount / (visitCount * Double(iterationCount))
                let rate = firstLearningRate + progress * (lastLearningRate - firstLearningRate)
                doneCount += Double(walk.count)
                kept.removeAll()
                for node in walk {
                    let rarity = frequentShare * visitCount / visitCounts[node]
                    kept.push(node, if: model.random.fraction() < rarity.squareRoot() + rarity)
                }
                losses[iteration] += try model.learn(from: kept.elements, rate: Float(rate), job)
            }
        }
        return Outcome(embeddings: try model.embeddings(job), losses: losses)
    }

    private func check(_ graph: Topology) throws(GraphError) {
        try walks.check(graph)
        try require(dimension, in: 1...1 << 16, "embeddingDimension", is: "from 1 to 65536")
        try require(iterationCount, in: 1...1 << 16, "iterations", is: "from 1 to 65536")
        try require(windowSize, in: 2..., "windowSize", is: "at least 2")
        try require(negativeCount, in: 1...1 << 16, "negativeSamplingRate", is: "from 1 to 65536")
        try require(
            frequentShare, in: Double.leastNonzeroMagnitude...1, "positiveSamplingFactor", is: "above 0 and at most 1")
        try require(negativeExponent, in: 0...1, "negativeSamplingExponent", is: "from 0 to 1")
        try require(firstLearningRate, in: 0...1, "initialLearningRate", is: "from 0 to 1")
        try require(lastLearningRate, in: 0...1, "minLearningRate", is: "from 0 to 1")
    }

    /// In rounds with one walk from each node, so that no part of the graph is learnt only while the rate is high.
    private func forEachWalk(_ draw: NeighbourDraw, _ job: Job, _ body: (Buffer<NodeIndex>) throws(GraphError) -> Void)
        throws(GraphError)
    {
        var round = walks
        round.walksPerNode = 1
        var seeds = SplitMix(seed: walks.seed)
        for _ in 0..<walks.walksPerNode {
            round.seed = seeds.next()
            try round.forEach(by: draw, job) { walk throws(GraphError) in
                try body(walk)
                return true
            }
            try job.step()
        }
    }
}

/// The two vectors of each node, and how they learn.
private struct SkipGram {
    /// Elements that the processor takes at once. Those behind the dimension stay 0.
    private typealias Block = SIMD4<Float>

    var random: SplitMix
    private let options: Node2Vec
    private let blockCount: Int
    private let vectors: Buffer<Block>
    private let contexts: Buffer<Block>
    private let change: Buffer<Block>
    /// The running sum of the nodes' chances to be drawn.
    private let chances: Buffer<Double>

    init(_ options: Node2Vec, visitCounts: Buffer<Double>, _ job: Job) throws(GraphError) {
        self.options = options
        random = SplitMix(seed: options.walks.seed, stream: 1)
        blockCount = (options.dimension + Block.scalarCount - 1) / Block.scalarCount
        vectors = try job.buffer(repeating: .zero, count: visitCounts.count * blockCount)
        contexts = try job.buffer(repeating: .zero, count: vectors.count)
        change = try job.buffer(repeating: .zero, count: blockCount)
        var sum = 0.0
        chances = try job.buffer(count: visitCounts.count) { node in
            if visitCounts[node] > 0 { sum += pow(visitCounts[node], options.negativeExponent) }
            return sum
        }
        for node in visitCounts.indices {
            let vector = blocks(of: node, in: vectors)
            for place in 0..<options.dimension {
                vector[place / Block.scalarCount][place % Block.scalarCount] = Float(2 * random.fraction() - 1)
            }
            let length = Self.product(vector, vector).squareRoot()
            for place in vector.indices where options.beginsNormalized && length > 0 { vector[place] /= length }
            try job.step()
        }
    }

    private func blocks(of node: Int, in all: Buffer<Block>) -> UnsafeMutableBufferPointer<Block> {
        all.stretch(node * blockCount..<(node + 1) * blockCount)
    }

    private static func product(_ left: UnsafeMutableBufferPointer<Block>, _ right: UnsafeMutableBufferPointer<Block>)
        -> Float
    {
        var sums = Block.zero
        for place in left.indices { sums += left[place] * right[place] }
        return sums.sum()
    }

    /// Returns the loss.
    mutating func learn(from walk: Buffer<NodeIndex>, rate: Float, _ job: Job) throws(GraphError) -> Double {
        let reach = min(options.windowSize / 2, walk.count)
        var loss = 0.0
        for (place, node) in walk.enumerated() {
            let vector = blocks(of: Int(node), in: vectors)
            for near in max(0, place - reach)..<min(walk.count, place + reach + 1) where near != place {
                change.fill(with: .zero)
                loss += pull(vector, toward: Int(walk[near]), sign: 1, rate: rate)
                for _ in 0..<options.negativeCount {
                    let mark = random.fraction() * chances[chances.count - 1]
                    let other = min(chances.count - 1, chances.partitionPoint { $0 > mark })
                    if other != walk[near] { loss += pull(vector, toward: other, sign: -1, rate: rate) }
                }
                for block in vector.indices { vector[block] += change[block] }
                try job.step()
            }
        }
        return loss
    }

    /// Moves a node's context vector, and adds the move of `vector` to ``change``. Returns the loss of this pair.
    ///
    /// - Parameter sign: -1 pushes them apart.
    private func pull(_ vector: UnsafeMutableBufferPointer<Block>, toward node: Int, sign: Float, rate: Float) -> Double
    {
        let context = blocks(of: node, in: contexts)
        let agreement = 1 / (1 + exp(-sign * Self.product(vector, context)))
        let step = sign * rate * (1 - agreement)
        let change = change.stretch(vector.indices)
        for block in vector.indices {
            change[block] += step * context[block]
            context[block] += step * vector[block]
        }
        return Double(-log(max(agreement, .leastNormalMagnitude)))
    }

    func embeddings(_ job: Job) throws(GraphError) -> Lists<Double> {
        let dimension = options.dimension
        let elements = try job.buffer(count: chances.count * dimension) { index in
            let (node, place) = index.quotientAndRemainder(dividingBy: dimension)
            return Double(blocks(of: node, in: vectors)[place / Block.scalarCount][place % Block.scalarCount])
        }
        return Lists(starts: try job.buffer(count: chances.count + 1) { $0 * dimension }, elements: elements)
    }
}
