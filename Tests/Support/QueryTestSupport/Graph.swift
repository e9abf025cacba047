package import Cypher
package import GraphModel
package import QueryEngine
package import Storage
internal import TestSupport

/// A small in-memory database to ask questions of.
package final class Graph {
    package let store: Store
    package let committer: LocalCommitter
    package let engine = QueryEngine()

    package struct Answer {
        package var columns: [String] = []
        package var rows: [[Value]] = []
        package var statistics = QueryStatistics()

        /// Rows as text, in a fixed order: for comparing answers that have none.
        package var sorted: [String] { rows.map { $0.map(\.text).joined(separator: " | ") }.sorted() }
        /// Rows as text.
        package var lines: [String] { rows.map { $0.map(\.text).joined(separator: " | ") } }
    }

    package init(_ store: Store) throws {
        self.store = store
        committer = try LocalCommitter(store)
    }

    package convenience init() throws { try self.init(try makeSmallStore()) }

    package convenience init(_ creation: String) throws {
        try self.init()
        try run(creation)
    }

    /// Runs one statement in a transaction of its own and commits it.
    @discardableResult
    package func run(
        _ query: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9,
        control: ExecutionControl = ExecutionControl(), reserve: Int = 3000
    ) throws -> Answer {
        let prepared = try engine.prepare(query, dialect: dialect, over: store.beginRead())
        let transaction =
            prepared.isWrite ? committer.begin(nodes: reserve, relationships: reserve) : store.beginRead()
        let answer = try Self.run(prepared, transaction, parameters, control)
        if prepared.isWrite { try committer.commitAndWait(transaction) }
        return answer
    }

    package static func run(
        _ prepared: PreparedQuery, _ transaction: Transaction, _ parameters: [String: Value] = [:],
        _ control: ExecutionControl = ExecutionControl()
    ) throws -> Answer {
        var answer = Answer(columns: prepared.columns)
        answer.statistics = try prepared.run(in: transaction, parameters: parameters, control: control) { batch in
            for row in 0..<batch.rowCount {
                answer.rows.append((0..<batch.columnCount).map { batch.value(row: row, column: $0) })
            }
        }
        return answer
    }

    /// The rows as text, in the order they come.
    package func lines(_ query: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9) throws
        -> [String]
    {
        try run(query, parameters, dialect: dialect).lines
    }

    /// The rows as text, sorted.
    package func sorted(_ query: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9) throws
        -> [String]
    {
        try run(query, parameters, dialect: dialect).sorted
    }

    /// The rows as text, in the order in which the plainest plan gives them.
    package func plainLines(_ query: String, _ parameters: [String: Value] = [:]) throws -> [String] {
        var options = QueryEngine.Options()
        options.mergesRows = false
        let transaction = store.beginRead()
        let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
        return try Self.run(prepared, transaction, parameters).lines
    }

    /// The rows as text, in a transaction that is open.
    package func lines(in transaction: Transaction, _ query: String) throws -> [String] {
        try Self.run(engine.prepare(query, dialect: .cypher9, over: transaction), transaction).lines
    }

    package func sorted(in transaction: Transaction, _ query: String) throws -> [String] {
        try lines(in: transaction, query).sorted()
    }

    package func value(in transaction: Transaction, _ query: String) throws -> Value {
        let answer = try Self.run(engine.prepare(query, dialect: .cypher9, over: transaction), transaction)
        guard let value = answer.rows.first?.first else { throw GraphError(.general, "\(query): no value") }
        return value
    }

    /// The text of a plan, without its estimates.
    package func plan(_ query: String) throws -> String {
        try lines("EXPLAIN " + query).joined().replacing(/\s+\[estimated \d+\]/, with: "")
    }

    /// The only value of the only row.
    package func value(_ query: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9) throws
        -> Value
    {
        let answer = try run(query, parameters, dialect: dialect)
        guard answer.rows.count == 1, answer.rows[0].count == 1 else {
            throw GraphError(.general, "\(query): not one value, but \(answer.lines)")
        }
        return answer.rows[0][0]
    }

    /// The error that a query ends with.
    package func error(_ query: String, _ parameters: [String: Value] = [:], dialect: Dialect = .cypher9) -> GraphError?
    {
        do {
            try run(query, parameters, dialect: dialect)
            return nil
        } catch {
            return error as? GraphError
        }
    }
}

extension Value {
    package var text: String {
        switch self {
        case .null: "null"
        case .boolean(let flag): "\(flag)"
        case .integer(let number): "\(number)"
        case .float(let number): "\(number)"
        case .string(let text): text.text
        case .bytes(let bytes): "\(bytes.bytes)"
        case .temporal(let temporal): temporal.description
        case .point(let point): point.description
        case .list(let list): "[\(list.elements.map(\.text).joined(separator: ", "))]"
        case .map(let map): "{\(map.entries.map { "\($0.key): \($0.value.text)" }.joined(separator: ", "))}"
        case .node(let id): "(\(id.rawValue))"
        case .relationship(let id): "[\(id.rawValue)]"
        case .path(let path):
            "<"
                + path.nodes.enumerated().map { index, node in
                    "(\(node.rawValue))"
                        + (index < path.relationships.count ? "-[\(path.relationships[index].rawValue)]-" : "")
                }.joined() + ">"
        }
    }
}
