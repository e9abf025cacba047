import GraphModel
import QueryEngine
import QueryTestSupport
import TestSupport
import Testing

/// A pattern over many nodes begins where its conditions leave the fewest.
@Suite struct SamplingTests {
    /// 4,000 nodes with the label P behind 40,000 others. Each has relationships to 8 of them.
    private static func makeGraph() throws -> Graph {
        let graph = try Graph()
        try graph.run("UNWIND range(1, 40000) AS k CREATE (:Other)", reserve: 40000)
        try graph.run("CREATE INDEX FOR (n:P) ON (n.k)")
        try graph.run(
            "UNWIND range(0, 3999) AS k CREATE (:P {k: k, half: k % 2, score: k * 7 % 1000, t: 'n' + k})", reserve: 4000
        )
        try graph.committer.finishSchemaWork()
        for step in 1...8 {
            try graph.run(
                "MATCH (a:P) MATCH (b:P {k: (a.k * 31 + \(step * 194 + 1)) % 4000}) CREATE (a)-[:R {w: a.k % 500}]->(b)",
                reserve: 4000)
        }
        return graph
    }

    @Test func theStrictestConditionsComeFirst() throws {
        let graph = try Self.makeGraph()
        var plain = QueryEngine.Options()
        plain.mergesRows = false
        // Each with the beginning of its first condition.
        let queries = [
            ("(a:P)-[:R]->(b:P) WHERE a.half = 1 AND b.score > 990", "b.score"),
            ("(a:P)-[:R]->(b:P) WHERE a.score < 9 AND b.half = 1", "a.score"),
            ("(a:P)-[:R]->(b:P) WHERE a.k > 5 AND b.t ENDS WITH '17'", "b.t"),
            ("(a:P)-[:R]->(b:P)-[r:R]->(c:P) WHERE r.w = 3 AND a.half >= 0", "r.w"),
        ]
        for (pattern, first) in queries {
            let query = "MATCH \(pattern) RETURN count(*), sum(a.k + b.k)"
            let filters = try graph.lines("EXPLAIN " + query).joined().split(separator: "Filter ").dropFirst()
            #expect(filters.first { !$0.dropFirst().hasPrefix(":") }?.hasPrefix(first) == true, "\(query): \(filters)")
            let transaction = graph.store.beginRead()
            let expected = try Graph.run(
                try QueryEngine(plain).prepare(query, dialect: .cypher9, over: transaction), transaction)
            #expect(try graph.sorted(query) == expected.sorted)
        }
    }

    @Test func theIndexThatFindsFewerNodesIsUsed() throws {
        let graph = try Self.makeGraph()
        try graph.run("CREATE INDEX FOR (n:P) ON (n.score)")
        try graph.committer.finishSchemaWork()
        for (condition, key) in [("a.k > 9 AND a.score < 9", "score"), ("a.k < 9 AND a.score > 9", "k")] {
            let plan = try graph.lines("EXPLAIN MATCH (a:P) WHERE \(condition) RETURN a").joined()
            #expect(plan.contains("Filter") && !plan.contains("Filter a.\(key)"), "\(plan)")
        }
    }

    @Test(arguments: ["a.k > $from AND a.k < $to", "a.k > 5 AND a.k < 9", "a.k > $from"])
    func aRangeThatMayBeShortStaysTheStart(condition: String) throws {
        let query = "EXPLAIN MATCH (a:P)-[:R]->()-[:R]->()-[:R]->(b:P) WHERE \(condition) AND b.score = 7 RETURN b"
        #expect(try Self.makeGraph().lines(query).joined().contains("NodeIndexSeek"))
    }

    /// A profile counts the records that the plans of the subquery read.
    @Test(arguments: ["(a)-[:R]->(b:P)", "(a)-[:R]->()-[:R]->(b:P)"])
    func existsIsAnsweredFromItsRareEndForManyRows(pattern: String) throws {
        let graph = try Self.makeGraph()
        let query = "MATCH (a:P) WHERE NOT EXISTS { \(pattern) WHERE b.k = 7 } RETURN count(*)"
        let transaction = graph.store.beginRead()
        var (fast, plain) = (QueryEngine.Options(), QueryEngine.Options())
        (plain.mergesRows, fast.vectorRowCountMinimum, plain.vectorRowCountMinimum) = (false, .max, .max)
        let answers = try [fast, plain, QueryEngine.Options()].map {
            try Graph.run(
                try QueryEngine($0).prepare("PROFILE " + query, dialect: .cypher9, over: transaction), transaction)
        }
        #expect(answers.allSatisfy { $0.lines == answers[1].lines } && answers[1].lines != ["4000"])
        let hits = answers.map { answer in
            (answer.statistics.plan?.operators ?? []).flatMap(\.inside).joined().compactMap(\.hitCount).reduce(0, +)
        }
        #expect(hits[0] * 5 < hits[1])
    }

    @Test func aConditionThatFailsForTheSampleIsStillPlanned() throws {
        let graph = try Self.makeGraph()
        let query = "MATCH (a:P)-[:R]->(b:P) WHERE 1 / a.half = 1 RETURN count(*)"
        #expect(graph.error("EXPLAIN " + query) == nil)
        #expect(graph.error(query) != nil)
        // Nodes with an even k have relationships only to those with an odd one.
        #expect(graph.error("MATCH (a:P {half: 0})-[:R]->(b:P) WHERE 1 / b.half = 7 RETURN count(*)") == nil)
    }
}
