internal import Glibc
package import GraphModel

/// A vector for each node, so that nodes with similar surroundings get similar ones (Chen and others, 2019).
///
/// 1. Each node gets a sparse random vector (Achlioptas, 2003), times a power of its degree. Its last elements may instead be a
///    random projection of the node's features.
/// 2. In each iteration, a node's vector becomes the mean of those of its outgoing neighbours, by their weights.
/// 3. The embedding is the sum of these vectors, each scaled to the length of its iteration's weight.
///
/// Step 2 is linear, so the result is a random projection of the chances of short walks, and nearly keeps their distances.
package struct FastRP: Sendable {
    package var dimension: Int = 128
    package var iterationWeights: [Double] = [0, 1, 1]
    /// The weight of the vector of step 1.
    package var selfInfluence: Double = 0
    /// The power of the degree.
    package var normalizationStrength: Double = 0
    /// The share of the elements that come from the features.
    package var propertyRatio: Double = 0
    /// As many numbers for each node.
    package var features: Lists<Double>?
    /// What a node's random vector depends on, beside the seed; nil for its index.
    package var identities: Buffer<Int64>?
    package var seed: UInt64 = 0

    private static let dimensionMaximum: Int = 1 << 16
    /// One in so many random elements is not 0.
    private static let sparsity: Int = 3
    /// The vectors of so many neighbours are fetched from memory ahead of their turn.
    private static let lookahead: Int = 3

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Lists<Double> {
        try check(graph)
        let nodeCount = graph.nodeCount
        let dimension = dimension
        let embeddings = try job.sharedBuffer(repeating: 0.0, count: nodeCount * dimension)
        try job.begin("FastRP", stepCount: multiplySaturating(nodeCount, 1 + iterationWeights.count))
        var vectors = try firstVectors(of: graph, job)
        var spare: Buffer<Float> = try job.buffer(uninitializedCount: vectors.count)
        let chunkSize = job.chunkSize / 16 + 1
        try job.forEachChunk(of: nodeCount, size: chunkSize) { [vectors] nodes, _ in
            for node in nodes { Self.add(vectors, to: embeddings, at: places(of: node), length: selfInfluence) }
        }
        for weight in iterationWeights {
            try job.forEachChunk(of: nodeCount, size: chunkSize) { [vectors, spare] nodes, _ in
                for node in nodes {
                    if node + 1 < nodeCount {
                        for next in graph.outgoing[node + 1].targets.prefix(Self.lookahead) {
                            prefetch(vectors, of: next)
                        }
                    }
                    average(vectors, over: graph.outgoing[node], into: spare.stretch(places(of: node)))
                    Self.add(spare, to: embeddings, at: places(of: node), length: weight)
                }
            }
            swap(&vectors, &spare)
        }
        return Lists(starts: try job.buffer(count: nodeCount + 1) { $0 * dimension }, elements: embeddings)
    }

    private func check(_ graph: Topology) throws(GraphError) {
        try require(dimension, in: 1...Self.dimensionMaximum, "embeddingDimension", is: "from 1 to 65536")
        try require(propertyRatio, in: 0...1, "propertyRatio", is: "from 0 to 1")
        try require(normalizationStrength, in: -8...8, "normalizationStrength", is: "from -8 to 8")
        try require(selfInfluence, in: 0..<Double.infinity, "nodeSelfInfluence", is: "finite and not negative")
        try graph.requireWeights(.notNegative, for: "FastRP")
        if iterationWeights.isEmpty, selfInfluence == 0 {
            throw GraphError(.argumentError, "iterationWeights is empty: give a weight, or a nodeSelfInfluence")
        }
        guard let features, features.count > 0 else {
            if propertyRatio == 0 || graph.nodeCount == 0 { return }
            throw GraphError(.argumentError, "propertyRatio is \(propertyRatio), which needs featureProperties")
        }
        guard features.count == graph.nodeCount,
            (0..<features.count).allSatisfy({ features[$0].count == features[0].count })
        else { throw GraphError(.argumentError, "each node needs the same number of values in featureProperties") }
    }

    private func places(of node: Int) -> Range<Int> { node * dimension..<(node + 1) * dimension }

    private func firstVectors(of graph: Topology, _ job: Job) throws(GraphError) -> Buffer<Float> {
        let featureDimension = Int(Double(dimension) * propertyRatio)
        let ownDimension = dimension - featureDimension
        let featureCount = graph.nodeCount == 0 ? 0 : features?[0].count ?? 0
        let magnitude = (Float(Self.sparsity) / Float(dimension)).squareRoot()
        var random = SplitMix(seed: seed)
        let projection = try job.buffer(count: multiplySaturating(featureCount, featureDimension)) { _ in
            magnitude * Self.sparseSign(&random)
        }
        let vectors: Buffer<Float> = try job.buffer(uninitializedCount: graph.nodeCount * dimension)
        try job.forEachChunk(of: graph.nodeCount, size: job.chunkSize / 16 + 1) { nodes, _ in
            for node in nodes {
                let vector = vectors.stretch(places(of: node))
                let scale = Float(pow(Double(max(1, graph.outgoing[node].count)), normalizationStrength))
                var random = SplitMix(seed: seed, stream: UInt64(bitPattern: identities?[node] ?? Int64(node)))
                for place in 0..<ownDimension { vector[place] = scale * magnitude * Self.sparseSign(&random) }
                for place in ownDimension..<dimension { vector[place] = 0 }
                for feature in 0..<featureCount {
                    let value = Float(features?[node][feature] ?? 0)
                    for place in 0..<featureDimension {
                        vector[ownDimension + place] += value * projection[feature * featureDimension + place]
                    }
                }
            }
        }
        // These steps are counted again when the vectors are added.
        job.progress.advance(by: -graph.nodeCount)
        return vectors
    }

    private static func sparseSign(_ random: inout SplitMix) -> Float {
        let drawn = random.number(below: 2 * sparsity)
        // In integers, so that it takes no branch, which the processor could not predict.
        return Float((drawn == 0 ? 1 : 0) &- (drawn == 1 ? 1 : 0))
    }

    private func average(_ vectors: Buffer<Float>, over row: Row, into mean: UnsafeMutableBufferPointer<Float>) {
        mean.update(repeating: 0)
        let strength = row.strength
        for index in row.indices {
            if index + Self.lookahead < row.count { prefetch(vectors, of: row.targets[index + Self.lookahead]) }
            let entry = row[index]
            guard entry.weight > 0 else { continue }
            let share = Float(entry.weight / strength)
            let vector = vectors.stretch(places(of: Int(entry.target)))
            for place in mean.indices { mean[place] += share * vector[place] }
        }
    }

    @inline(__always)
    private func prefetch(_ vectors: Buffer<Float>, of node: NodeIndex) { vectors.prefetch(places(of: Int(node))) }

    /// The sum has several lanes, so that no addition waits for the one before.
    private static func norm(_ vector: UnsafeMutableBufferPointer<Float>) -> Double {
        typealias Lanes = SIMD8<Float>
        let blockCount = vector.count / Lanes.scalarCount
        var sums = SIMD8<Double>.zero
        for block in 0..<blockCount {
            let offset = block &* MemoryLayout<Lanes>.size
            let wide = SIMD8<Double>(
                UnsafeRawBufferPointer(vector).loadUnaligned(fromByteOffset: offset, as: Lanes.self))
            sums += wide * wide
        }
        let rest = vector[(blockCount * Lanes.scalarCount)...]
        return rest.reduce(sums.sum()) { $0 + Double($1) * Double($1) }.squareRoot()
    }

    private static func add(
        _ vectors: Buffer<Float>, to embeddings: Buffer<Double>, at places: Range<Int>, length: Double
    ) {
        if length == 0 { return }
        let vector = vectors.stretch(places)
        let norm = norm(vector)
        guard norm > 0 else { return }
        let embedding = embeddings.stretch(places)
        let factor = length / norm
        for place in vector.indices { embedding[place] += factor * Double(vector[place]) }
    }
}
