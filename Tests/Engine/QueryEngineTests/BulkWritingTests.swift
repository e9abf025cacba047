import FileSystem
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// A statement that writes for many rows takes time in proportion to their number, and sees each earlier row.
@Suite struct BulkWritingTests {
    private static let rowCount = 100_000

    /// With a scan, or a walk through the hub's relationships, for each row these take many minutes.
    @Test(arguments: [
        ("MERGE (:Item {name: 'n' + i % 70000})", 70_000, 0), ("MERGE ({key: i / 2, other: 1})", 50_001, 0),
        ("CREATE (a:A) MERGE (c:Config) MERGE (a)-[:IN]->(c)", rowCount + 1, rowCount),
        ("MERGE (a:A {i: i}) MERGE (b:A {i: 1}) MERGE (b)-[:HAS]-(a)", rowCount, rowCount),
        ("CREATE (a:A) CREATE UNIQUE (hub)-[:HAS]->(a)", rowCount, rowCount),
        ("CALL (i) { CREATE (:A {i: i}) WITH i MATCH (b:A {i: i - 1}) SET b.next = i }", rowCount, 0),
        (
            "CALL (hub) { CREATE (a:A) WITH * WHERE NOT (hub)-[:HAS]->(a) CREATE (hub)-[:HAS]->(a) }", rowCount,
            rowCount
        ),
    ])
    func noRowGoesThroughAllEarlierOnes(clauses: String, nodeCount: Int, relationshipCount: Int) throws {
        let graph = try Graph("CREATE (:Hub)")
        let control = ExecutionControl(deadlineNanoseconds: monotonicNanoseconds() + 60_000_000_000)
        let query = "MATCH (hub:Hub) UNWIND range(1, \(Self.rowCount)) AS i \(clauses)"
        let statistics = try graph.run(query, control: control, reserve: 2 * Self.rowCount).statistics
        #expect(statistics.nodesCreated == nodeCount && statistics.relationshipsCreated == relationshipCount)
    }

    /// What rows do to the nodes that later rows look for.
    private static let changes = [
        "MERGE (n:A {x: x})", "MERGE (n:A {x: x * 1.0, y: y}) ON MATCH SET n.y = x % 3", "MERGE (n {y: [y]})",
        "MERGE (n:New {z: x}) ON MATCH SET n.z = y", "MERGE (n:A {x: 3}) SET n.x = x", "MERGE (n:B) SET n:A, n.x = x",
        "MATCH (n:A {x: x}) REMOVE n:A SET n:B", "MATCH (n:B {x: x}) SET n:A REMOVE n:B",
        "MATCH (n:A {y: y, x: x}) DELETE n", "MATCH (n {x: x}) WHERE n.y > y SET n = {y: y}",
        "MATCH (n:A) WHERE n.y = CASE WHEN y > 0 THEN y END AND x = n.x SET n.x = n.x + 1",
    ]

    /// The same without a join finds its nodes by a scan for each row.
    @Test(arguments: 1...12 as ClosedRange<UInt64>, [1 << 30, 40_000])
    func aRowFindsWhatAScanFinds(seed: UInt64, byteCountMaximum: Int) throws {
        var generator = SeededGenerator(seed: seed)
        let graph = try Graph("UNWIND range(1, 60) AS i CREATE (:A {x: i % 20, y: i % 3}), (:B {x: i % 9})")
        if seed % 2 == 0 { try graph.store.checkpoint() }
        let calls = Self.changes.shuffled(using: &generator).prefix(5).enumerated().map { number, change in
            "CALL (x, y) { \(change) RETURN count(n) AS c\(number) }"
        }
        let query = """
            UNWIND range(1, 120) AS i CALL (i) {
                WITH i, i * i * \(seed) % 23 AS x, i / 7 % 3 AS y CREATE (:A {x: i % 23, y: y}) WITH x, y
                \(calls.joined(separator: " ")) RETURN [c0, c1, c2, c3, c4] AS counts
            } RETURN counts
            """
        let answers = try [true, false].map { usesIndexes in
            var options = QueryEngine.Options()
            options.usesIndexes = usesIndexes
            let transaction = graph.committer.begin(nodes: 3000, relationships: 0)
            defer { transaction.close() }
            let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
            // So little memory is enough for the statement, but not for all that the joins would keep.
            let control = ExecutionControl(byteCountMaximum: byteCountMaximum)
            return try Graph.run(prepared, transaction, [:], control).lines
                + graph.sorted(in: transaction, "MATCH (n) RETURN labels(n), n.x, n.y, n.z")
        }
        #expect(answers[0] == answers[1], "\(query)")
    }

    /// Each value with whether it is computed before the first change.
    @Test(arguments: [
        ("COUNT { MATCH (b:A) WHERE b.x = a.x }", true), ("size([(a)-->(b {x: 1}) | b.x])", true),
        ("COLLECT { MATCH (b:A) RETURN sum(b.x) }[0] + a.x", true), ("COUNT { MATCH (b:A) WHERE b.y >= 0 }", false),
        ("COUNT { (:A {y: 0}) }", false), ("COUNT { MATCH (b:A) WHERE size(keys(b)) > 1 }", false),
        ("COUNT { UNWIND ['y'] AS k MATCH (b:A) WHERE b[k] >= 0 }", false),
        ("size([(a)--(b) WHERE b {.*} <> {x: b.x} | 1])", false),
        ("COUNT { CALL () { MATCH (b:A) WHERE b.y >= 0 RETURN b } RETURN b }", false),
    ])
    func aSubqueryOfSetRunsEarlyUnlessItSeesTheChanges(value: String, isEarly: Bool) throws {
        let graph = try Graph("UNWIND range(1, 40) AS i CREATE (:A {x: i % 7})-[:R]->(:A {x: 1})")
        let query = "CREATE (:A {x: 2}) WITH * MATCH (a:A) SET a.y = \(value), a.z = a.y RETURN a.x, a.y, a.z"
        let answers = try [true, false].map { rewords in
            var options = QueryEngine.Options()
            options.mergesRows = rewords
            let transaction = graph.committer.begin()
            defer { transaction.close() }
            return try Graph.run(QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction), transaction)
                .lines
        }
        #expect(answers[0] == answers[1])
        let plan = try graph.lines("EXPLAIN CREATE () WITH * MATCH (a:A) SET a.y = \(value)").joined()
        #expect(plan.contains("Projection") == isEarly, "\(plan)")
    }

    /// There are 2^38 paths.
    @Test(arguments: ["DETACH DELETE b", "SET b:Below", "REMOVE b:N"])
    func theEndsOfPathsAreChangedOnce(change: String) throws {
        let graph = try Graph("UNWIND range(1, 40) AS k CREATE (:N {k: k})")
        try graph.run("MATCH (a:N), (b:N) WHERE a.k < b.k CREATE (a)-[:R]->(b)")
        let control = ExecutionControl(
            deadlineNanoseconds: monotonicNanoseconds() + 30_000_000_000, byteCountMaximum: 1 << 30)
        let counts = try graph.run("MATCH (:N {k: 2})-[*]->(b) \(change)", control: control).statistics
        #expect(counts.nodesDeleted + counts.labelsAdded + counts.labelsRemoved == 38)
    }

    @Test func aValueThatIsSetAgainIsLoggedOnce() throws {
        let graph = try Graph("CREATE (:A {x: 1})")
        let transaction = graph.committer.begin()
        _ = try graph.lines(in: transaction, "MATCH (a:A) UNWIND range(1, 99) AS i SET a.x = 1, a.y = 'y'")
        #expect(transaction.changeCount == 2)
        #expect(try graph.lines(in: transaction, "MATCH (a:A) SET a.x = 1.0 RETURN a.x") == ["1.0"])
    }

    /// The index is read between the changes, and at the commit.
    @Test func anIndexFollowsEachChangeOfAnEntity() throws {
        let graph = try Graph("CREATE (:A {k: 1, n: 1}), (:A {k: 2, n: 2})")
        try graph.run("CREATE CONSTRAINT FOR (a:A) REQUIRE a.k IS UNIQUE")
        try graph.committer.finishSchemaWork()
        let transaction = graph.committer.begin()
        let steps = [
            ("SET a.k = 5", [2, 5]), ("SET a.k = 6 SET a.k = 1", [1, 2]), ("REMOVE a:A", [2]), ("SET a.k = 2", [2]),
            ("SET a:A", [2, 2]), ("REMOVE a.k", [2]), ("SET a.k = 7", [2, 7]),
        ]
        for (change, keys) in steps {
            _ = try graph.lines(in: transaction, "MATCH (a {n: 1}) \(change)")
            let found = try graph.lines(in: transaction, "UNWIND range(0, 9) AS k MATCH (:A {k: k}) RETURN k")
            #expect(found == keys.map(String.init), "\(change)")
        }
        try graph.committer.commitAndWait(transaction)
        #expect(try graph.lines("MATCH (a:A) WHERE a.k > 0 RETURN a.k ORDER BY a.k") == ["2", "7"])
        #expect(graph.error("MATCH (a {n: 1}) SET a.k = 8 SET a.k = 2")?.code == .constraintViolation)
        #expect(graph.store.check().problems == [])
    }
}
