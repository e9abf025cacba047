package import GraphModel

/// A k-nearest-neighbour query.
package struct VectorSearch {
    private let similarity: VectorOptions.Similarity
    private var query: [Float] = []
    private let limit: Int
    private let width: Int

    /// Throws `.argumentError` when the value is no vector of the index.
    ///
    /// - Parameter width: HNSW's ef. A wider search is slower and misses less.
    package init(_ value: Value, _ options: VectorOptions, limit: Int, width: Int? = nil) throws(GraphError) {
        (similarity, self.limit) = (options.similarity, min(limit, 1 << 40))
        self.width = min(max(limit, width ?? 100 + self.limit), 1 << 41)
        guard let fault = options.convert(value, into: &query) else { return }
        let problem =
            switch fault {
            case .noList: "must be a list of numbers, not a value of type \(value.kindName)"
            case .length(let count):
                "has \(count) dimensions, but indexed vectors have \(options.dimensionCount?.description ?? "1 to 4096")"
            case .coordinate(let index): "must contain finite values, but element \(index) is no finite 32-bit number"
            case .zero: "must have a positive l2-norm for the cosine, but all its elements are 0"
            }
        throw GraphError(.argumentError, "Index query vector \(problem).")
    }

    /// The nearest first. There are fewer than the limit only when no more qualify.
    ///
    /// - Parameter candidates: the entities that qualify; nil for all.
    package func run(on stack: SegmentStack, among candidates: [UInt64]? = nil, check: CancellationCheck)
        throws(GraphError) -> [SearchHit]
    {
        guard limit > 0 else { return [] }
        // Scores are negated distances until the end.
        var top = TopHits(limit: limit)
        let query = Buffer(query)
        defer { withExtendedLifetime(query) {} }
        for live in stack.parts {
            guard let part = live.part as? VectorPart, part.dimensionCount == query.count else { continue }
            let allowed = candidates.map(live.select)
            if let found = searchGraph(of: part, query.start, live.deleted, allowed) {
                rank(found, part, query.start, into: &top)
                continue
            }
            var (batch, next) = ([UInt32](), 0)
            while next < part.count, let ordinal = allowed == nil ? next : allowed?.first(from: next) {
                next = ordinal + 1
                if !live.deleted.contains(ordinal) { batch.append(UInt32(ordinal)) }
                guard batch.count == 128 else { continue }
                try check()
                rank(batch, part, query.start, into: &top)
                batch.removeAll(keepingCapacity: true)
            }
            rank(batch, part, query.start, into: &top)
        }
        return top.finish().map {
            SearchHit(id: $0.id, score: similarity == .cosine ? max(0, 1 + $0.score / 4) : 1 / (1 - $0.score))
        }
    }

    /// The vectors that are worth an exact distance; nil when a scan is cheaper, or the graph leads to too few.
    private func searchGraph(of part: VectorPart, _ query: UnsafePointer<Float>, _ deleted: Bitset, _ allowed: Bitset?)
        -> [UInt32]?
    {
        let count = allowed?.count ?? part.count - deleted.count
        // The search visits about ten vectors for each one that it passes on its way to `width` accepted ones.
        guard let graph = part.graph, count * count / part.count > 10 * width else { return nil }
        let code = Buffer<UInt8>(repeating: 0, count: ScalarQuantizer.codeByteCount(part.dimensionCount))
        let usesCodes = part.quantizer?.encode(query, into: code.start) ?? false
        let beam = BeamSearch(graph, usesCodes ? part.codes : part.floats)
        defer { withExtendedLifetime((code, beam)) {} }
        let target = usesCodes ? UnsafeRawPointer(code.start) : UnsafeRawPointer(query)
        let start = beam.descend(target, from: graph.entry, to: 0, width: max(1, min(width / 10, 16)))
        let (set, isAllowList) = (allowed ?? deleted, allowed != nil)
        guard
            beam.search(
                target, from: start, level: 0, width: width, visitLimit: count,
                accepts: { set.contains(Int($0)) == isAllowList }),
            beam.results.count == width
        else { return nil }
        guard usesCodes else { return beam.results.all.prefix(limit).map(\.ordinal) }
        // Rounding changes a distance by 0.4 steps in the standard deviation.
        let reach = Float(beam.results[limit - 1].distance).squareRoot() + 1.5
        return beam.results.all.prefix { Float($0.distance) <= reach * reach }.map(\.ordinal)
    }

    private func rank(_ ordinals: [UInt32], _ part: VectorPart, _ query: UnsafePointer<Float>, into top: inout TopHits)
    {
        var distances = ordinals
        part.floats.distances(query, ordinals, count: ordinals.count, into: &distances)
        for (ordinal, distance) in zip(ordinals, distances) {
            top.add(part.ids[Int(ordinal)], -Float(bitPattern: distance))
        }
    }
}
