import BoltServer
import Database
import GraphModel
import TestSupport
import Testing

/// What Neo4j's tools ask beside their users' queries.
@Suite struct ToolTests {
    /// The answers to one statement: to RUN, each record, and the summary or the failure.
    private func answers(
        _ client: HTTPClient, to text: String, _ extra: Value = .map([])
    ) async throws -> [Answer] {
        try await client.connected { connection throws(ClientError) in
            let client = try BoltClient(connection)
            try client.run(text, extra)
            try client.pull()
            return [try client.answer()] + (try client.answers())
        }
    }

    private func rows(_ answers: [Answer]) -> [Value] { answers.filter { $0.kind == .record }.map(\.fields) }

    private func rows(_ client: HTTPClient, of text: String, _ extra: Value = .map([])) async throws -> [Value] {
        rows(try await answers(client, to: text, extra))
    }

    @Test func explainGivesThePlanAndNoRows() async throws {
        try await withBolt { client, _ in
            for (query, type) in [
                ("MATCH (n) RETURN n", "r"), ("CREATE (n) RETURN n", "rw"), ("CREATE (n)", "w"),
                ("CREATE INDEX FOR (n:P) ON (n.a)", "s"), ("CALL apoc.meta.data()", "r"),
            ] {
                let answers = try await answers(client, to: "EXPLAIN \(query)")
                #expect(rows(answers).isEmpty)
                let summary = try #require(answers.last)
                #expect(summary["type"] == .string(type), "\(query)")
                guard case .map(let plan)? = summary["plan"], case .string? = plan["operatorType"] else {
                    Issue.record("no plan for \(query): \(summary)")
                    continue
                }
            }
        }
    }

    @Test func notesOnATransactionAreShown() async throws {
        try await withBolt { client, _ in
            let notes = Value.map([("app", .string("test"))])
            let extra = Value.map([("tx_metadata", notes)])
            let noted = try await rows(client, of: "CALL tx.getMetaData()", extra)
            #expect(noted == [.list([notes])])
            let shown = try await rows(client, of: "SHOW TRANSACTIONS YIELD metaData, database", extra)
            #expect(shown == [.list([notes, .string("neo4j")])])
        }
    }

    /// Who creates a constraint that is broken already is told so, and nothing is left of it.
    @Test func aNodeKeyThatIsBrokenLeavesNothing() async throws {
        try await withBolt { client, _ in
            _ = try await answers(client, to: "CREATE (:P {a: 1})")
            for _ in 0..<2 {
                let made = try await answers(client, to: "CREATE CONSTRAINT k FOR (n:P) REQUIRE (n.a, n.b) IS NODE KEY")
                #expect(made.contains { $0.code == "Schema.ConstraintCreationFailed" }, "\(made)")
                let left = try await rows(client, of: "SHOW CONSTRAINTS")
                #expect(left.isEmpty)
            }
            _ = try await answers(client, to: "MATCH (n:P) SET n.b = 2")
            _ = try await answers(client, to: "CREATE CONSTRAINT k FOR (n:P) REQUIRE (n.a, n.b) IS NODE KEY")
            let types = try await rows(client, of: "SHOW CONSTRAINTS YIELD type")
            #expect(types == [.list([.string("NODE_KEY")])])
            let broken = try await answers(client, to: "CREATE (:P {a: 1, b: 2})")
            #expect(broken.contains { $0.code == "Schema.ConstraintValidationFailed" }, "\(broken)")
        }
    }
}
