import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import Testing

/// Batches end by bytes, so rows whose values together exceed a query's memory pass through it.
@Suite struct LargeRowTests {
    private static let made = "UNWIND range(1, 600) AS i WITH i, $text + i AS t "
    private let parameters: [String: Value] = ["text": .string(String(repeating: "x", count: 100_000))]

    private func run(_ query: String, byteCountMaximum: Int) throws -> [String] {
        let graph = try Graph("CREATE (:A)-[:T]->(:B)")
        return try graph.run(query, parameters, control: ExecutionControl(byteCountMaximum: byteCountMaximum)).lines
    }

    @Test(arguments: [
        made + "WITH {text: t} AS map WITH map, rand() AS r WHERE r < 2 RETURN sum(size(map.text))",
        made + "WITH [t, t] AS pair UNWIND pair AS u MATCH (:A)-->(b) WITH u, b SKIP 1 RETURN sum(size(u)), count(b)",
        made + "ORDER BY t DESC LIMIT 3 RETURN right(t, 3)",
        made + "WITH i, t SKIP 590 LIMIT 5 RETURN i, size(t)",
        "UNWIND range(1, 600) AS i CALL (i) { RETURN $text + i AS t UNION RETURN '' AS t } RETURN sum(size(t))",
    ])
    func theAnswerIsTheSameWithLittleMemory(query: String) throws {
        #expect(try run(query, byteCountMaximum: 8 << 20) == run(query, byteCountMaximum: 0))
    }

    /// The optimizer lets these operators read properties themselves. One batch of them is three times the limit.
    @Test(
        arguments: [
            "RETURN count(DISTINCT n.text)",
            "RETURN n.k % 3, count(DISTINCT toLower(n.text)), count(*), size(max(DISTINCT n.text))",
            "RETURN count(DISTINCT [n.text, n.k]), count(DISTINCT properties(n))",
            "WITH n.text AS text, count(*) AS c RETURN max(c), sum(size(text))",
            "WITH n.k % 2 AS k, n.text AS text, sum(n.k) AS s RETURN k, left(text, 5), s",
            "WITH DISTINCT n.text AS text, n.k % 2 AS k RETURN count(*)",
            "UNWIND [n.text, n.k] AS value RETURN sum(size(toString(value)))",
        ], [false, true])
    func storedTextsSpill(rest: String, isMerged: Bool) throws {
        let graph = try Graph()
        try graph.run("UNWIND range(1, 500) AS k CREATE (:Doc {k: k, text: k % 450 + left($text, 50000)})", parameters)
        if isMerged { try graph.store.checkpoint() }
        let memory = QueryMemory(spill: try .inMemory())
        let little = ExecutionControl(byteCountMaximum: 8 << 20, statementInstant: nil, memory: memory)
        let query = "MATCH (n:Doc) " + rest
        #expect(try graph.run(query, control: little).lines == graph.lines(query))
    }

    /// Operators behind a projection gather rows again. No batch at the end may have more than a few of the large ones.
    @Test(arguments: [
        made + "RETURN t", made + "UNWIND [1] AS j RETURN t, j", made + "MATCH (a:A)-->(b) RETURN t, b",
        made + "OPTIONAL MATCH (a:Missing) RETURN t, a",
        "UNWIND range(1, 600) AS i UNWIND [$text + i][0..1] AS t RETURN t",
        "UNWIND range(1, 600) AS i CALL (i) { WITH i LIMIT 1 RETURN $text + i AS t } MATCH (a:A) RETURN t",
    ])
    func noOperatorGathersLargeValues(query: String) throws {
        let graph = try Graph("CREATE (:A)-[:T]->(:B)")
        let transaction = graph.store.beginRead()
        var rowCounts: [Int] = []
        _ = try graph.engine.prepare(query, dialect: .cypher9, over: transaction)
            .run(in: transaction, parameters: parameters, control: ExecutionControl()) { rowCounts.append($0.rowCount) }
        #expect(rowCounts.reduce(0, +) == 600)
        #expect(rowCounts.allSatisfy { $0 < 100 }, "\(rowCounts)")
    }

    @Test func aValueThatRowsShareCountsOnce() throws {
        let graph = try Graph()
        let transaction = graph.store.beginRead()
        var rowCounts: [Int] = []
        _ = try graph.engine.prepare("UNWIND range(1, 600) AS i RETURN $text", dialect: .cypher9, over: transaction)
            .run(in: transaction, parameters: parameters, control: ExecutionControl()) { rowCounts.append($0.rowCount) }
        #expect(rowCounts == [600])
    }
}
