import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Rows that meet the same nodes in several writing clauses, in Cypher's order and in Neo4j's.
@Suite struct WriteOrderTests {
    private static let creation = "UNWIND range(0, 3) AS k CREATE (:P {k: k})"

    /// None reads what another writes. `#` stands for a node.
    private static let writes = [
        "SET #.p = e[2]", "SET #.p = 'fixed', #.q = e[2]", "REMOVE #.p", "SET #:On", "REMOVE #:On",
        "SET # += {q: -e[2]}",
        "FOREACH (_ IN CASE WHEN e[2] % 2 = 0 THEN [1] ELSE [] END | SET #.p = 'even')",
        "WITH a, b, e WHERE e[2] % 3 <> 1 SET #.q = 'kept'", "CREATE (a)-[:T {at: e[2]}]->(b)",
        "WITH * CALL (*) { WITH * WHERE e[2] > 4 SET #:On SET #.p = 'late' }",
        "WITH * UNWIND [a, b] AS c SET c.p = 'both' SET #.p = e[2] WITH a, b, e",
    ]

    @Test(arguments: 0..<40 as Range<UInt64>) func eachOrderIsThatOfTheReference(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let events = (0..<Int.random(in: 2...20, using: &random)).map { number in
            "[\(Int.random(in: 0...3, using: &random)), \(Int.random(in: 0...3, using: &random)), \(number)]"
        }
        let clauses = (0..<Int.random(in: 2...5, using: &random)).map { _ in
            Self.writes[Int.random(in: Self.writes.indices, using: &random)]
                .replacing("#", with: Bool.random(using: &random) ? "a" : "b")
        }
        let text = """
            UNWIND [\(events.joined(separator: ", "))] AS e MATCH (a:P {k: e[0]}), (b:P {k: e[1]}) \
            \(clauses.joined(separator: " ")) SET a.done = true
            """
        for isRowByRow in [false, true] {
            for batchRowCount in [3, 1024] {
                let (found, expected) = try graphs(after: text, isRowByRow: isRowByRow, batchRowCount: batchRowCount)
                #expect(found == expected, "row by row: \(isRowByRow), batches of \(batchRowCount): \(text)")
            }
        }
    }

    @Test(arguments: [
        "SET a.p = e[2] SET b.p = coalesce(b.p, 0) + 10", "SET a:On SET b.p = a:On REMOVE b:On",
        "SET a.p = 1 WITH * ORDER BY e[2] SET b.p = 2", "SET a.p = 1 SET b += {p: 2, seen: size(keys(a))}",
    ])
    func clausesThatConflictKeepTheOrderOfCypher(clauses: String) throws {
        let text = "UNWIND [[0, 1, 1], [1, 2, 2]] AS e MATCH (a:P {k: e[0]}), (b:P {k: e[1]}) \(clauses)"
        let inMode = try graphs(after: text, isRowByRow: true, batchRowCount: 1024).found
        #expect(inMode == (try graphs(after: text, isRowByRow: false, batchRowCount: 1024).expected))
    }

    @Test func aRunPassesOnItsRowsAndNewVariables() throws {
        let graph = try Graph(Self.creation)
        let text = """
            UNWIND [[0, 1], [1, 2], [1, 2], [3, 3]] AS e MATCH (a:P {k: e[0]}), (b:P {k: e[1]})
            SET a.p = 1 CREATE (a)-[r:T]->(b) WITH r, b, e[0] AS start WHERE start < 3 SET b.p = 2
            WITH DISTINCT * RETURN start, type(r), b.p ORDER BY start
            """
        let transaction = graph.committer.begin(nodes: 0, relationships: 4)
        defer { transaction.close() }
        let query = try engine(isRowByRow: true, batchRowCount: 1024).prepare(
            text, dialect: .cypher9, over: transaction)
        #expect(
            try Graph.run(query, transaction, [:], ExecutionControl()).sorted == [
                "0 | T | 1", "1 | T | 2", "1 | T | 2",
            ])
    }

    private func engine(isRowByRow: Bool, batchRowCount: Int) -> QueryEngine {
        var options = QueryEngine.Options()
        options.answersAsNeo4j = isRowByRow
        options.batchRowCount = batchRowCount
        options.vectorRowCountMinimum = 1
        return QueryEngine(options)
    }

    private func graphs(after text: String, isRowByRow: Bool, batchRowCount: Int) throws -> (
        found: String, expected: String
    ) {
        let graph = try Graph(Self.creation)
        let transaction = graph.committer.begin(nodes: 0, relationships: 5000)
        defer { transaction.close() }
        let before = ReferenceGraph(reading: transaction)
        let interpreter = ReferenceInterpreter(before, dialect: .cypher9)
        interpreter.writesRowByRow = isRowByRow
        _ = try interpreter.run(Parser.parse(text, dialect: .cypher9))
        let engine = engine(isRowByRow: isRowByRow, batchRowCount: batchRowCount)
        _ = try Graph.run(
            engine.prepare(text, dialect: .cypher9, over: transaction), transaction, [:], ExecutionControl())
        let after = ReferenceGraph(reading: transaction)
        return (ElementNames(after, before: before).text, ElementNames(interpreter.graph, before: before).text)
    }
}
