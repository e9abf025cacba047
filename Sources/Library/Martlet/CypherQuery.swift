/// A query whose interpolated values are bound as parameters. They never become part of its text.
///
/// ```swift
/// try db.execute("CREATE (:\(identifier: label) {name: \(name)})")
/// ```
public struct CypherQuery: Sendable, ExpressibleByStringInterpolation {
    public private(set) var text: String
    public private(set) var parameters: [String: Value] = [:]
    /// Why a value could not be encoded. It is thrown when the query runs.
    private var failure: GraphError?

    /// A query with `$name` for each field of a struct, or each key of a dictionary.
    public init(_ text: String, parameters: some Encodable) throws(GraphError) {
        (self.text, self.parameters) = (text, try Value(encoding: parameters).get())
    }

    public init(stringLiteral text: String) { self.text = text }
    public init(stringInterpolation: StringInterpolation) { self = stringInterpolation.query }

    public struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var query: CypherQuery = ""

        public init(literalCapacity: Int, interpolationCount: Int) {}

        public mutating func appendLiteral(_ literal: String) { query.text += literal }

        public mutating func appendInterpolation(_ value: Value) {
            let name = "p\(query.parameters.count)"
            query.text += "$`\(name)`"
            query.parameters[name] = value
        }

        public mutating func appendInterpolation(_ value: some Encodable) {
            do { appendInterpolation(try Value(encoding: value)) } catch { query.failure = error }
        }

        public mutating func appendInterpolation<T: Encodable>(_ value: T?) {
            if let value { appendInterpolation(value) } else { appendInterpolation(Value.null) }
        }

        public mutating func appendInterpolation(_ node: NodeID) { appendInterpolation(Value.node(node)) }
        public mutating func appendInterpolation(_ relationship: RelationshipID) {
            appendInterpolation(Value.relationship(relationship))
        }

        /// Quotes a label, type or key.
        public mutating func appendInterpolation(identifier: String) {
            // An escape sequence could stand for a backtick.
            if identifier.utf8.contains(UInt8(ascii: "\\")) {
                query.failure = GraphError(
                    .argumentError, "the identifier \(identifier) has a backslash: use $() with a parameter")
            }
            query.text += "`" + identifier.unicodeScalars.map { $0 == "`" ? "``" : String($0) }.joined() + "`"
        }
    }

    func statement() throws(GraphError) -> Statement {
        if let failure { throw failure }
        return Statement(text, parameters: parameters)
    }
}

extension GraphDatabase {
    /// Runs a query as `query` does, with interpolated values as parameters.
    @available(*, noasync, message: "blocks its thread: use the async execute")
    @discardableResult
    public func execute(_ query: CypherQuery) throws(GraphError) -> QueryResult {
        try self.query(query.statement().text, query.parameters)
    }

    /// The same on a thread of the database.
    @discardableResult
    public func execute(_ query: CypherQuery) async throws(GraphError) -> QueryResult {
        try await self.query(query.statement().text, query.parameters)
    }

    /// The same in an open transaction.
    @discardableResult
    public func execute(_ query: CypherQuery, in transaction: Transaction) throws(GraphError) -> QueryResult {
        try self.query(query.statement().text, query.parameters, in: transaction)
    }

    /// The rows of a query, as they are found. Each iteration runs the query.
    public func rows(_ query: CypherQuery) -> RowSequence { RowSequence(database: database, query: query) }
}
