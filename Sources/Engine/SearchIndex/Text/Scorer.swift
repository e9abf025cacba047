/// Goes through the documents of one part that match a query, in order. This class itself matches none.
class Scorer {
    static var end: Int { .max >> 1 }

    /// -1 before the first match, ``end`` after the last.
    final var document = -1

    /// Moves to the first match from `target` on, unless it is there or beyond.
    @inline(__always) @discardableResult
    final func advance(to target: Int) -> Int {
        if document < target { document = firstMatch(from: target) }
        return document
    }

    func firstMatch(from target: Int) -> Int { Self.end }

    /// The score of the current document.
    func score() -> Double { 0 }

    /// No match from the current one up to `end` has a higher score.
    func bound(before end: Int) -> Double { 0 }

    /// May pass over matches before `end` that score below `minimum`.
    func skip(below minimum: Double, before end: Int) {}
}

final class TermScorer: Scorer {
    private let part: TextPart
    private let ranking: BM25
    /// What the bounds of blocks shrink by, because the index has longer documents than this part.
    private let boundFactor: Float
    private var posting: Int
    private let postingEnd: Int
    private var cursor = TextPart.PositionCursor()
    private(set) var positions: [Int] = []

    init(_ part: TextPart, _ postings: Range<Int>, field: Int, _ ranking: BM25) {
        (self.part, self.ranking, posting, postingEnd) = (part, ranking, postings.lowerBound, postings.upperBound)
        boundFactor = min(1, part.fields[field].averageLength / ranking.averageLength)
    }

    private var current: Int { posting < postingEnd ? Int(part.documents[posting]) : Self.end }
    var norm: UInt8 { UInt8(part.impacts[posting] >> 8) }

    override func firstMatch(from target: Int) -> Int {
        posting = part.seek(target, in: posting..<postingEnd)
        return current
    }

    @inline(never)
    func loadPositions() { part.readPositions(posting, &cursor, into: &positions) }

    @inline(__always)
    override func score() -> Double {
        let frequency = Int(part.impacts[posting] & 255)
        if frequency == 255 { loadPositions() }
        return Double(ranking.score(frequency: Float(frequency < 255 ? frequency : positions.count), norm: norm))
    }

    private func bound(_ saturation: Float) -> Double { Double(ranking.weight / (1 + saturation * boundFactor)) }

    override func bound(before end: Int) -> Double {
        var (next, least) = (posting, Float.infinity)
        while next < postingEnd, part.documents[next] < end {
            least = min(least, part.blockBounds[next / TextPart.blockSize])
            next = (next | (TextPart.blockSize - 1)) + 1
        }
        return bound(least)
    }

    override func skip(below minimum: Double, before end: Int) {
        defer { document = current }
        while current < end {
            let blockEnd = min(postingEnd, (posting | (TextPart.blockSize - 1)) + 1)
            if part.documents[blockEnd - 1] < end, bound(part.blockBounds[posting / TextPart.blockSize]) < minimum {
                posting = blockEnd
            }
            while posting < blockEnd {
                if part.documents[posting] >= end || score() >= minimum { return }
                posting &+= 1
            }
        }
    }
}

/// Gives the same score to the documents of a set, or to all.
final class ConstantScorer: Scorer {
    private let documents: Bitset?
    private let count: Int
    private let value: Double

    init(_ documents: Bitset?, count: Int, score: Float) {
        (self.documents, self.count, value) = (documents, count, Double(score))
    }

    override func firstMatch(from target: Int) -> Int {
        target >= count ? Self.end : documents.map { $0.first(from: target) ?? Self.end } ?? target
    }
    override func score() -> Double { value }
    override func bound(before end: Int) -> Double { document < end ? value : 0 }
}

final class BooleanScorer: Scorer {
    private let required: [Scorer]
    private let optional: [Scorer]
    private let excluded: [Scorer]

    init(required: [Scorer], optional: [Scorer], excluded: [Scorer]) {
        (self.required, self.optional, self.excluded) = (required, optional, excluded)
    }

    /// Its clauses if it is a plain disjunction.
    var alternatives: [Scorer]? { required.isEmpty && excluded.isEmpty ? optional : nil }

    override func firstMatch(from target: Int) -> Int {
        var next = target
        while true {
            next =
                required.isEmpty
                ? optional.reduce(Self.end) { min($0, $1.advance(to: next)) } : required.firstCommon(from: next)
            if next == Self.end || !excluded.contains(where: { $0.advance(to: next) == next }) { return next }
            next += 1
        }
    }

    override func score() -> Double {
        optional.reduce(required.reduce(0) { $0 + $1.score() }) {
            $1.advance(to: document) == document ? $0 + $1.score() : $0
        }
    }

    override func bound(before end: Int) -> Double {
        guard document < end else { return 0 }
        for clause in optional { clause.advance(to: document) }
        return optional.reduce(required.reduce(0) { $0 + $1.bound(before: end) }) { $0 + $1.bound(before: end) }
    }
}

extension Array where Element: Scorer {
    /// Leapfrog intersection.
    func firstCommon(from target: Int) -> Int {
        var next = target
        while next < Scorer.end, let ahead = first(where: { $0.advance(to: next) > next }) { next = ahead.document }
        return next
    }
}
