internal import QueryEngine

extension GraphDatabase {
    /// Runs a query and returns all of its rows. It runs in the open transaction of this thread. Without one it gets a
    /// transaction of its own, which is committed before this method returns.
    ///
    /// - Parameter parameters: the values of `$name` in the text. Their names are compared as Swift strings are, so `é`
    ///   as one character is the same name as `é` as two. For names of properties and labels these are different.
    /// - Throws: `.syntaxError` with line, column and caret, errors of the running query, and errors of the commit.
    @available(*, noasync, message: "blocks its thread: use the async query")
    @discardableResult @_disfavoredOverload
    public func query(
        _ text: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9
    ) throws(GraphError) -> QueryResult {
        let statement = Statement(text, dialect: dialect, parameters: parameters)
        return try destination(of: statement).collectBlocking(statement).result
    }

    /// The same on a thread of the database.
    @discardableResult @_disfavoredOverload
    public func query(
        _ text: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9
    ) async throws(GraphError) -> QueryResult {
        let statement = Statement(text, dialect: dialect, parameters: parameters)
        return try await destination(of: statement).query(statement) { ValueCollector() }.consumer.result
    }

    /// Runs a query in an open transaction. It sees all that the transaction sees, including what that has written.
    @discardableResult @_disfavoredOverload
    public func query(
        _ text: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9, in transaction: Transaction
    ) throws(GraphError) -> QueryResult {
        let prepared = try database.engine.prepare(text, dialect: dialect, over: transaction)
        var collector = ValueCollector()
        collector.begin(columns: prepared.columns, in: transaction)
        let statistics = try prepared.run(
            in: transaction, parameters: parameters, control: database.makeControl(Database.RequestOptions())
        ) { batch throws(GraphError) in collector.rows(batch, in: transaction) }
        collector.end(statistics, in: transaction)
        return collector.result
    }

    /// Runs a query and calls `body` with each row as soon as it is found. The rows are not collected, so a result may
    /// be larger than the available memory.
    ///
    /// A query that writes is committed only after its last row. If it loses against another transaction, it runs
    /// again, and `body` gets all rows again.
    @available(*, noasync, message: "blocks its thread: use the async forEachRow")
    @discardableResult
    public func forEachRow(
        of text: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9,
        _ body: (Row) throws -> Void
    ) throws -> QueryStatistics {
        let thrown = ThrownError()
        let statement = Statement(text, dialect: dialect, parameters: parameters)
        return try withoutActuallyEscaping(body) { body in
            try thrown.rethrow { () throws(GraphError) in
                try destination(of: statement).queryBlocking(statement) { RowVisitor(thrown, body) }.consumer.statistics
            }
        }
    }

    /// The same on a thread of the database.
    @discardableResult
    public func forEachRow(
        of text: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9,
        _ body: @escaping @Sendable (Row) throws -> Void
    ) async throws -> QueryStatistics {
        let thrown = ThrownError()
        let statement = Statement(text, dialect: dialect, parameters: parameters)
        return try await thrown.rethrow { () async throws(GraphError) in
            try await destination(of: statement).query(statement) { SendableRowVisitor(thrown, body) }.consumer
                .statistics
        }
    }
}

extension ValueCollector {
    fileprivate var result: QueryResult { QueryResult(RowStorage(columns, values), rowCount, statistics) }
}

/// Calls a closure with each row.
private struct RowVisitor: ResultConsumer {
    private let thrown: ThrownError
    private let body: (Row) throws -> Void
    private var columns: [String] = []
    private(set) var statistics = QueryStatistics()

    init(_ thrown: ThrownError, _ body: @escaping (Row) throws -> Void) {
        self.thrown = thrown
        self.body = body
    }

    mutating func begin(columns: [String], in transaction: Transaction) { self.columns = columns }

    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        try thrown.catching {
            let storage = RowStorage(columns, batch)
            for index in 0..<batch.rowCount { try body(Row(storage, index)) }
        }
    }

    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) { self.statistics = statistics }
}

/// The same for a closure that may run on another thread.
private struct SendableRowVisitor: ResultConsumer, Sendable {
    private let thrown: ThrownError
    private let body: @Sendable (Row) throws -> Void
    private var columns: [String] = []
    private(set) var statistics = QueryStatistics()

    init(_ thrown: ThrownError, _ body: @escaping @Sendable (Row) throws -> Void) {
        self.thrown = thrown
        self.body = body
    }

    mutating func begin(columns: [String], in transaction: Transaction) { self.columns = columns }

    mutating func rows(_ batch: ResultBatch, in transaction: Transaction) throws(GraphError) {
        try thrown.catching {
            let storage = RowStorage(columns, batch)
            for index in 0..<batch.rowCount { try body(Row(storage, index)) }
        }
    }

    mutating func end(_ statistics: QueryStatistics, in transaction: Transaction) { self.statistics = statistics }
}
