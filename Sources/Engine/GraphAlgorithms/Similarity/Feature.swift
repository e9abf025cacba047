package import GraphModel

/// A property of all nodes, with a way to give two of its values a similarity from 0 to 1.
package struct Feature: Sendable {
    package enum SetMetric: Sendable { case jaccard, overlap }
    package enum VectorMetric: Sendable { case cosine, pearson, euclidean }

    private enum Values: Sendable {
        case numbers(Buffer<Double>)
        case sets(Lists<Int64>, SetMetric)
        case directions(Lists<Double>, Buffer<ListSimilarity.Scale>)
        case points(Lists<Double>)
    }

    private let values: Values
    let nodeCount: Int

    package init(numbers: Buffer<Double>) {
        values = .numbers(numbers)
        nodeCount = numbers.count
    }

    package init(sets: Lists<Int64>, _ metric: SetMetric, _ job: Job) throws(GraphError) {
        let sorted = try job.buffer(count: sets.elements.count) { sets.elements[$0] }
        for node in 0..<sets.count {
            var list = sorted.stretch(sets.starts[node]..<sets.starts[node + 1])
            list.sort()
            try job.step()
        }
        values = .sets(Lists(starts: sets.starts, elements: sorted), metric)
        nodeCount = sets.count
    }

    /// Throws `.argumentError` unless all vectors have the same length.
    package init(vectors: Lists<Double>, _ metric: VectorMetric, _ job: Job) throws(GraphError) {
        nodeCount = vectors.count
        if let odd = (0..<nodeCount).first(where: { vectors[$0].count != vectors[0].count }) {
            throw GraphError(
                .argumentError,
                "lists of \(vectors[0].count) and of \(vectors[odd].count) floats cannot be compared: give all one length"
            )
        }
        guard metric != .euclidean else {
            values = .points(vectors)
            return
        }
        let scales = try job.buffer(count: nodeCount) {
            ListSimilarity.Scale(of: vectors[$0], isCentred: metric == .pearson)
        }
        values = .directions(vectors, scales)
    }

    /// Adds the similarity of each other node to its sum: 0 where it is not defined.
    func addSimilarities(
        of node: Int, to others: UnsafeBufferPointer<NodeIndex>, into sums: UnsafeMutableBufferPointer<Double>
    ) {
        switch values {
        case .numbers(let numbers):
            Self.add(
                others, sums, prefetch: { numbers.prefetch(at: $0) }, { 1 / (1 + abs(numbers[node] - numbers[$0])) })
        case .sets(let sets, let metric):
            Self.add(others, sums, prefetch: { sets.prefetch($0) }) { other in
                metric == .jaccard
                    ? ListSimilarity.jaccard(sets[node], sets[other]) : ListSimilarity.overlap(sets[node], sets[other])
            }
        case .points(let points):
            let own = points[node]
            Self.add(
                others, sums, prefetch: { points.prefetch($0) }, { 1 / (1 + ListSimilarity.distance(own, points[$0])) })
        case .directions(let vectors, let scales):
            let own = vectors[node]
            let ownScale = scales[node]
            Self.add(others, sums, prefetch: { vectors.prefetch($0) }) { other in
                (1 + ListSimilarity.cosine(own, ownScale, vectors[other], scales[other])) / 2
            }
        }
    }

    @inline(__always)
    private static func add(
        _ others: UnsafeBufferPointer<NodeIndex>, _ sums: UnsafeMutableBufferPointer<Double>, prefetch: (Int) -> Void,
        _ similarity: (Int) -> Double
    ) {
        let lookahead = 4
        for other in others.prefix(lookahead) { prefetch(Int(other)) }
        for place in others.indices {
            if place + lookahead < others.count { prefetch(Int(others[place + lookahead])) }
            let found = similarity(Int(others[place]))
            sums[place] += found.isNaN ? 0 : found
        }
    }
}
