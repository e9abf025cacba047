/// Matches documents in which terms stand at given offsets from each other, or at most `slop` moves away from that.
final class PhraseScorer: Scorer {
    private let terms: [TermScorer]
    private let offsets: [Int]
    private let slop: Int
    private let ranking: BM25
    /// For each term, which of its positions is in the window.
    private var chosen: [Int]
    private var frequency: Float = 0

    init(_ terms: [TermScorer], offsets: [Int], slop: Int, _ ranking: BM25) {
        (self.terms, self.offsets, self.slop, self.ranking, chosen) = (terms, offsets, slop, ranking, offsets)
    }

    override func firstMatch(from target: Int) -> Int {
        var next = terms.firstCommon(from: target)
        while next < Self.end, !matchPositions() { next = terms.firstCommon(from: next + 1) }
        return next
    }

    override func score() -> Double { Double(ranking.score(frequency: frequency, norm: terms[0].norm)) }
    override func bound(before end: Int) -> Double { document < end ? Double(ranking.weight) : 0 }

    /// The smallest range over sorted lists: only moving the leftmost term can make the window narrower. A term that is repeated
    /// takes its positions in order. A match counts less the wider it is.
    private func matchPositions() -> Bool {
        func position(_ term: Int) -> Int { terms[term].positions[chosen[term]] }
        frequency = 0
        for term in terms.indices {
            terms[term].loadPositions()
            chosen[term] = 0
        }
        while terms.indices.allSatisfy({ chosen[$0] < terms[$0].positions.count }) {
            if let repeated = terms.indices.first(where: { term in
                (0..<term).contains { position($0) == position(term) }
            }) {
                chosen[repeated] += 1
                continue
            }
            var (leftmost, low, high) = (0, Int.max, Int.min)
            for term in terms.indices {
                let start = position(term) - offsets[term]
                if start < low { (leftmost, low) = (term, start) }
                high = max(high, start)
            }
            if high - low <= slop { frequency += 1 / Float(1 + high - low) }
            chosen[leftmost] += 1
        }
        return frequency > 0
    }
}
