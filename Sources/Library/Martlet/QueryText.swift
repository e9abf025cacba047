/// The text of a query, written as a string literal. The compiler warns of each value that is interpolated into it, since that
/// value would become Cypher. Use ``CypherQuery``, which binds values as parameters, or write `\(unsafe: text)` for Cypher of your own.
public struct QueryText: Sendable, ExpressibleByStringInterpolation {
    let text: String

    public init(stringLiteral text: String) { self.text = text }
    public init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

    public struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var text = ""

        public init(literalCapacity: Int, interpolationCount: Int) {}

        public mutating func appendLiteral(_ literal: String) { text += literal }

        /// Pastes text into the query as it is. It must not come from a user.
        public mutating func appendInterpolation(unsafe fragment: String) { text += fragment }

        @available(
            *, deprecated,
            message: "this value becomes Cypher: use execute, which binds it as a parameter, or write \\(unsafe: text)"
        )
        public mutating func appendInterpolation<T>(_ value: T) { text += "\(value)" }
    }
}

// The overloads that take a `String` are disfavoured, so a literal chooses these.
extension GraphDatabase {
    /// Runs a query that is written as a literal, and returns all of its rows.
    @available(*, noasync, message: "blocks its thread: use the async query")
    @discardableResult
    public func query(
        _ text: QueryText, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9
    ) throws(GraphError) -> QueryResult {
        try query(text.text, parameters, dialect: dialect)
    }

    /// The same on a thread of the database.
    @discardableResult
    public func query(
        _ text: QueryText, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9
    ) async throws(GraphError) -> QueryResult {
        try await query(text.text, parameters, dialect: dialect)
    }

    /// The same in an open transaction.
    @discardableResult
    public func query(
        _ text: QueryText, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9, in transaction: Transaction
    ) throws(GraphError) -> QueryResult {
        try query(text.text, parameters, dialect: dialect, in: transaction)
    }
}
