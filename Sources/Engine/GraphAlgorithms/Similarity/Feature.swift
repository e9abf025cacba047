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

    /// 0 where it is not defined.
    func similarity(_ left: Int, _ right: Int) -> Double {
        let similarity: Double =
            switch values {
            case .numbers(let numbers): 1 / (1 + abs(numbers[left] - numbers[right]))
            case .sets(let sets, .jaccard): ListSimilarity.jaccard(sets[left], sets[right])
            case .sets(let sets, .overlap): ListSimilarity.overlap(sets[left], sets[right])
            case .points(let points): 1 / (1 + ListSimilarity.distance(points[left], points[right]))
            case .directions(let vectors, let scales):
                (1 + ListSimilarity.cosine(vectors[left], scales[left], vectors[right], scales[right])) / 2
            }
        return similarity.isNaN ? 0 : similarity
    }
}
