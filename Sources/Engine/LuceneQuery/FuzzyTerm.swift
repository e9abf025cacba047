internal import GraphModel

/// A term of a query that also finds similar terms: `value~0.8` by similarity, `value~1` by a number of edits.
public struct FuzzyTerm: Sendable {
    static let defaultSimilarity = 0.5
    public let text: String
    /// Below 1: the similarity that a term must exceed. From 1 on: the largest number of edits between a term and this
    /// one.
    private let limit: Double
    private let scalars: [Unicode.Scalar]

    /// nil when the limit is neither a similarity (at least 0, below 1) nor a whole number of edits.
    public init?(_ text: String, _ limit: Double) {
        guard limit >= 0, limit < 1 || limit == limit.rounded() else { return nil }
        self.text = text
        self.limit = limit
        scalars = Array(text.unicodeScalars)
    }

    /// The limit as Lucene 9 reads it.
    package var editCountMaximum: Int {
        Int(min(2, limit >= 1 || limit == 0 ? limit : (1 - limit) * Double(scalars.count)))
    }

    public func lowercased() -> FuzzyTerm { FuzzyTerm(text.lowercased(), limit) ?? self }

    /// How similar a term is to this one, up to 1; nil when it is not similar enough to match.
    public func similarity(_ other: String) -> Double? { similarity(other) {} }

    /// The same for terms that may be long. `check` is called now and then, and may throw to end the work.
    package func similarity<Failure>(_ other: String, check: () throws(Failure) -> Void) throws(Failure) -> Double? {
        let candidate = Array(other.unicodeScalars)
        let shorter = min(scalars.count, candidate.count)
        if shorter == 0 { return scalars.isEmpty && candidate.isEmpty ? 1 : nil }
        // The largest number of edits that can still match. With more of them the search for the distance stops early.
        let allowed = limit >= 1 ? Int(min(limit, 1_000_000)) : Int((1 - limit) * Double(shorter))
        guard let edits = try Self.distance(scalars, candidate, atMost: allowed, check: check) else { return nil }
        let similarity = 1 - Double(edits) / Double(shorter)
        if limit >= 1 { return max(similarity, 0.01) }
        return similarity > limit || edits == 0 ? similarity : nil
    }

    /// The Levenshtein distance: the smallest number of characters inserted, deleted or replaced that turns one text
    /// into the other. nil when it is above the limit.
    public static func distance(_ a: [Unicode.Scalar], _ b: [Unicode.Scalar], atMost limit: Int) -> Int? {
        distance(a, b, atMost: limit) {}
    }

    private static func distance<Failure>(
        _ a: [Unicode.Scalar], _ b: [Unicode.Scalar], atMost limit: Int, check: () throws(Failure) -> Void
    ) throws(Failure) -> Int? {
        let cellsBetweenChecks = 1 << 20
        var uncheckedCellCount = 0
        let distance = try levenshteinDistance(a, b, limit: limit) { cellCount throws(Failure) in
            uncheckedCellCount += cellCount
            guard uncheckedCellCount >= cellsBetweenChecks else { return }
            uncheckedCellCount = 0
            try check()
        }
        return distance <= limit ? distance : nil
    }
}
