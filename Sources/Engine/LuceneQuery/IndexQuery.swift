public import GraphModel

/// A query of a named index: parsed from a query string (``parse(_:key:defaultOperator:)``), or put together by the
/// caller when terms contain blanks or other special characters.
public indirect enum IndexQuery: Sendable {
    /// Every entity in the index: `*:*`.
    case everything
    case matching(key: String, Condition)
    case combined([Clause])
    /// Multiplies the score of the inner query's hits by a factor.
    case boosted(IndexQuery, by: Double)

    /// The condition that a value, or one of its tokens, must meet.
    public enum Condition: Sendable {
        /// A term or a phrase. The index's analyzer splits it into tokens. The tokens of a phrase must stand side by
        /// side, or be at most `slop` moves away from that.
        case text(String, slop: Int)
        case wildcard(WildcardPattern)
        case fuzzy(FuzzyTerm)
        /// From one bound to the other; nil for no bound. Strings are ordered by code units. Numbers that were added as
        /// numbers are found too, by size, when every bound is a number.
        case range(Bound?, Bound?)
    }

    public struct Bound: Sendable {
        public let text: String
        public let isIncluded: Bool
        public init(_ text: String, isIncluded: Bool) {
            self.text = text
            self.isIncluded = isIncluded
        }
    }

    /// One part of a combination such as `+a b -c`.
    public struct Clause: Sendable {
        public let role: Role
        public let query: IndexQuery
        public init(_ role: Role, _ query: IndexQuery) {
            self.role = role
            self.query = query
        }
    }

    public enum Role: Sendable {
        /// At least one of the optional clauses must match, unless another clause is required.
        case optional
        case required
        case excluded
    }

    /// The operator between two clauses that are written side by side, as in `a b`.
    public enum Operator: Sendable {
        case or, and
    }

    /// The query for one term or phrase under one key.
    public static func term(_ key: String, _ text: String) -> IndexQuery { .matching(key: key, .text(text, slop: 0)) }

    /// Parses a query string in the syntax of Lucene 3.5.
    ///
    /// - Parameter key: the key of terms that name none. With nil every term must name its key.
    /// - Throws: `.argumentError`. The message gives the place, in characters from 1, and says what would be right
    ///   there.
    public static func parse(
        _ text: String, key: String? = nil, defaultOperator: Operator = .or
    ) throws(GraphError) -> IndexQuery {
        var parser = QueryParser(text, key: key, defaultOperator: defaultOperator)
        return try parser.parse()
    }

    // This enum is public and cannot gain cases. So two impossible slops mark what only full-text indexes tell apart.
    /// Any of the tokens may match.
    package static let unquotedSlop = -1
    /// The text stood between slashes.
    package static let regularExpressionSlop = -2

    /// Parses the syntax of Lucene 9. Terms that name no key get an empty one.
    ///
    /// - Parameter hasTerms: whether the analyzer makes a term of some text. With it, neighbouring words form one text, and
    ///   operators pass over stop words, as in Lucene. nil reads each word by itself, as 0.3.0 did.
    package static func parseFullText(_ text: String, hasTerms: ((String) -> Bool)? = nil) throws(GraphError)
        -> IndexQuery
    {
        var parser = QueryParser(text, key: "", defaultOperator: .or)
        parser.isLucene9 = true
        parser.hasTerms = hasTerms
        return try parser.parse()
    }
}
