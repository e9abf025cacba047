internal import GraphModel

/// Block-max MaxScore (Turtle and Flood, 1995; Ding and Suel, 2011) finds the best matches of a disjunction without scoring all.
///
/// In each window of documents the clauses are sorted by their upper bounds. The first ones, whose bounds add up to less than
/// the threshold, cannot lift a document over it by themselves. So only the other, essential, clauses propose documents.
struct MaxScore {
    // Safety: `root` keeps the scorers. Counting references to them would cost more than scoring.
    private struct Clause {
        let scorer: Unmanaged<Scorer>
        /// Its own bound at first, then the sum up to it.
        var bound = 0.0

        @inline(__always)
        func callAsFunction<Result>(_ body: (Scorer) -> Result) -> Result { scorer._withUnsafeGuaranteedRef(body) }
    }

    private static let windowSize = 4096

    private let root: Scorer
    private var clauses: [Clause]

    init(_ root: Scorer) {
        func flatten(_ scorer: Scorer) -> [Scorer] {
            (scorer as? BooleanScorer)?.alternatives?.flatMap(flatten) ?? [scorer]
        }
        (self.root, clauses) = (root, flatten(root).map { Clause(scorer: .passUnretained($0)) })
    }

    mutating func collect(_ live: LivePart, into top: inout TopHits, check: CancellationCheck) throws(GraphError) {
        defer { withExtendedLifetime(root) {} }
        var (end, windowCount) = (0, 0)
        while case let start = firstMatch(from: end, of: 0), start < Scorer.end {
            // The first windows are short, because the threshold rises fast.
            end = start + min(Self.windowSize, 256 + start)
            windowCount += 1
            if windowCount % 16 == 0 || clauses.count > 16 { try check() }
            for index in clauses.indices { clauses[index].bound = clauses[index]({ $0.bound(before: end) }) }
            if clauses.reduce(0, { $0 + $1.bound }) < Self.cutoff(top) { continue }
            clauses.sort { $0.bound < $1.bound }
            for index in clauses.indices.dropFirst() { clauses[index].bound += clauses[index - 1].bound }
            collect(start..<end, live, into: &top)
        }
    }

    /// A little below the threshold, for rounding.
    private static func cutoff(_ top: borrowing TopHits) -> Double { Double(top.threshold) * 0.99999 }

    @inline(__always)
    private func firstMatch(from target: Int, of first: Int) -> Int {
        (first..<clauses.count).reduce(Scorer.end) { min($0, clauses[$1]({ $0.advance(to: target) })) }
    }

    private func collect(_ window: Range<Int>, _ live: LivePart, into top: inout TopHits) {
        var (next, essential) = (window.lowerBound, 0)
        candidates: while true {
            let cutoff = Self.cutoff(top)
            while essential < clauses.count, clauses[essential].bound < cutoff { essential += 1 }
            var document = firstMatch(from: next, of: essential)
            if essential == clauses.count - 1 {
                let minimum = cutoff - (essential > 0 ? clauses[essential - 1].bound : 0)
                document = clauses[essential]({
                    $0.skip(below: minimum, before: window.upperBound)
                    return $0.document
                })
            }
            guard document < window.upperBound else { return }
            next = document + 1
            if live.deleted.contains(document) { continue }
            var sum = 0.0
            for index in clauses.indices.reversed() {
                if sum + clauses[index].bound < cutoff { continue candidates }
                sum += clauses[index]({ $0.advance(to: document) == document ? $0.score() : 0 })
            }
            top.add(live.part.ids[document], Float(sum))
        }
    }
}
