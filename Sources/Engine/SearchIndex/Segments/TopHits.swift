package struct SearchHit: Sendable, Equatable {
    package let id: UInt64
    package var score: Float
}

/// Collects the hits with the highest scores. Among equal ones the lower ids win.
struct TopHits {
    private let limit: Int
    private var hits: [SearchHit] = []
    /// A hit below this score is not among the best.
    private(set) var threshold = -Float.infinity

    init(limit: Int) {
        self.limit = limit
        hits.reserveCapacity(2 * min(limit, 64))
    }

    @inline(__always)
    mutating func add(_ id: @autoclosure () -> UInt64, _ score: Float) {
        guard score >= threshold else { return }
        hits.append(SearchHit(id: id(), score: score))
        if hits.count / 2 >= limit { trim() }
    }

    private mutating func trim() {
        hits.sort { ($1.score, $0.id) < ($0.score, $1.id) }
        guard hits.count >= limit else { return }
        hits.removeLast(hits.count - limit)
        threshold = hits.last?.score ?? .infinity
    }

    /// The best first.
    mutating func finish() -> [SearchHit] {
        trim()
        return hits
    }
}
