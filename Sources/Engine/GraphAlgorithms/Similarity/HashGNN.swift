internal import Glibc
package import GraphModel

/// A vector of zeros and ones for each node, which samples the features of its surroundings (Wu and others, 2021). Weights are
/// not read.
///
/// 1. Each node begins with a set of features.
/// 2. A *sample* ranks all features at random, three times. Each node offers its first feature by one ranking. A node then takes
///    the first of its own features by the second ranking and of its neighbours' offers by the third.
/// 3. After some samples, what a node has taken is its new set. That is repeated for each iteration.
///
/// All nodes use the same rankings. So, as with MinHash, two of them take the same feature the more often the more they share.
package struct HashGNN: Sendable {
    package enum Features: Sendable {
        /// Those elements that are not 0.
        case binary(Lists<Double>)
        /// The random directions in which a node's numbers lie beyond a threshold.
        case binarized(Lists<Double>, dimension: Int, threshold: Double)
        /// So many random ones for each node.
        case generated(dimension: Int, count: Int)
    }

    package var iterationCount: Int = 1
    package var sampleCount: Int = 1
    /// How much more likely a neighbour's offer is taken than an own feature.
    package var neighbourInfluence: Double = 1
    /// For a dense random projection of the result.
    package var outputDimension: Int?
    package var seed: UInt64 = 0

    private typealias Sets = Lists<UInt32>
    private static let dimensionMaximum: Int = 1 << 16

    package init() {}

    package func run(on graph: Topology, _ features: Features, _ job: Job) throws(GraphError) -> Lists<Double> {
        try require(iterationCount, in: 1..., "iterations", is: "at least 1")
        try require(sampleCount, in: 1...Self.dimensionMaximum, "embeddingDensity", is: "from 1 to 65536")
        try require(neighbourInfluence, in: 0..<Double.infinity, "neighborInfluence", is: "finite and not negative")
        try require(outputDimension ?? 1, in: 1...Self.dimensionMaximum, "outputDimension", is: "from 1 to 65536")
        let dimension = try Self.dimension(of: features)
        let passCount = multiplySaturating(iterationCount, 2 * sampleCount)
        try job.begin("HashGNN", stepCount: multiplySaturating(graph.nodeCount, passCount))
        var random = SplitMix(seed: seed)
        var sets = try Self.firstSets(features, nodeCount: graph.nodeCount, &random, job)
        for _ in 0..<iterationCount { sets = try sample(sets, dimension: dimension, graph.outgoing, &random, job) }
        return try vectors(of: sets, dimension: dimension, &random, job)
    }

    private static func dimension(of features: Features) throws(GraphError) -> Int {
        func width(_ numbers: Lists<Double>) throws(GraphError) -> Int {
            guard (0..<numbers.count).allSatisfy({ numbers[$0].count == numbers[0].count }) else {
                throw GraphError(.argumentError, "each node needs the same number of values in featureProperties")
            }
            return numbers.count == 0 ? 1 : numbers[0].count
        }
        let dimension: Int
        switch features {
        case .binary(let numbers): dimension = try width(numbers)
        case .binarized(let numbers, let given, _):
            _ = try width(numbers)
            dimension = given
        case .generated(let given, let count):
            try require(count, in: 1...max(1, given), "densityLevel", is: "from 1 to the dimension")
            dimension = given
        }
        try require(dimension, in: 1...dimensionMaximum, "the dimension of the features", is: "from 1 to 65536")
        return dimension
    }

    private static func firstSets(_ features: Features, nodeCount: Int, _ random: inout SplitMix, _ job: Job)
        throws(GraphError) -> Sets
    {
        let starts = try job.buffer(repeating: 0, count: nodeCount + 1)
        var elements = try GrowingBuffer<UInt32>(job)
        var directionCount = 0
        if case .binarized(let numbers, let dimension, _) = features, nodeCount > 0 {
            directionCount = dimension * numbers[0].count
        }
        let directions = try job.buffer(count: directionCount) { _ in random.normal() }
        for node in 0..<nodeCount {
            switch features {
            case .binary(let numbers):
                for (place, number) in numbers[node].enumerated() where number != 0 {
                    try elements.append(UInt32(place))
                }
            case .binarized(let numbers, let dimension, let threshold):
                let own = numbers[node]
                for feature in 0..<dimension {
                    let product = own.indices.reduce(0) { $0 + own[$1] * directions[feature * own.count + $1] }
                    if product > threshold { try elements.append(UInt32(feature)) }
                }
            case .generated(let dimension, let count):
                for _ in 0..<count { try elements.append(UInt32(random.number(below: dimension))) }
            }
            starts[node + 1] = elements.count
            try job.step(1 + elements.count - starts[node])
        }
        return Lists(starts: starts, elements: elements.elements)
    }

    /// One iteration. A new set has a place for each sample: it may have a feature twice, and `none` where it had no choice.
    private func sample(_ sets: Sets, dimension: Int, _ rows: Rows, _ random: inout SplitMix, _ job: Job)
        throws(GraphError) -> Sets
    {
        let taken: Buffer<UInt32> = try job.buffer(uninitializedCount: rows.nodeCount * sampleCount)
        let offers: Buffer<UInt32> = try job.buffer(uninitializedCount: rows.nodeCount)
        for sample in 0..<sampleCount {
            let offerRanks = try job.buffer(count: dimension) { _ in random.exponential() }
            let ownRanks = try job.buffer(count: dimension) { _ in random.exponential() }
            let neighbourRanks = try job.buffer(count: dimension) { _ in random.exponential() / neighbourInfluence }
            try job.forEachChunk(of: rows.nodeCount) { nodes, _ in
                for node in nodes { offers[node] = Self.first(of: sets[node], by: offerRanks).feature }
            }
            try job.forEachChunk(of: rows.nodeCount) { [sampleCount] nodes, _ in
                for node in nodes {
                    let own = Self.first(of: sets[node], by: ownRanks)
                    let offered = Self.first(of: rows[node].targets.lazy.map { offers[$0] }, by: neighbourRanks)
                    taken[node * sampleCount + sample] = offered.rank < own.rank ? offered.feature : own.feature
                }
            }
        }
        return Lists(starts: try job.buffer(count: rows.nodeCount + 1) { $0 * sampleCount }, elements: taken)
    }

    @inline(__always)
    private static func first(of features: some Sequence<UInt32>, by ranks: Buffer<Double>) -> (
        feature: UInt32, rank: Double
    ) {
        var first = (feature: UInt32.none, rank: Double.infinity)
        for feature in features where feature != .none && ranks[feature] < first.rank {
            first = (feature, ranks[feature])
        }
        return first
    }

    private func vectors(of sets: Sets, dimension: Int, _ random: inout SplitMix, _ job: Job) throws(GraphError)
        -> Lists<Double>
    {
        let width = outputDimension ?? dimension
        let vectors = try job.buffer(repeating: 0.0, count: sets.count * width)
        let scale = 1 / Double(width).squareRoot()
        let projection = try job.buffer(count: outputDimension == nil ? 0 : dimension * width) { _ in
            scale * random.normal()
        }
        let seenBy = try job.buffer(repeating: -1, count: dimension)
        for node in 0..<sets.count {
            let vector = vectors.stretch(node * width..<(node + 1) * width)
            for feature in sets[node] where feature != .none && exchange(&seenBy[feature], with: node) != node {
                guard outputDimension != nil else {
                    vector[Int(feature)] = 1
                    continue
                }
                for place in vector.indices { vector[place] += projection[Int(feature) * width + place] }
            }
            try job.step(sampleCount)
        }
        return Lists(starts: try job.buffer(count: sets.count + 1) { $0 * width }, elements: vectors)
    }
}

extension SplitMix {
    /// With the mean 1. Of two such numbers, one that is divided by a factor is the lesser so many times as often.
    fileprivate mutating func exponential() -> Double { -log(1 - fraction()) }

    /// With the mean 0 and the deviation 1 (Box and Muller, 1958).
    fileprivate mutating func normal() -> Double { (2 * exponential()).squareRoot() * cos(2 * .pi * fraction()) }
}
