import GraphModel
import QueryEngine
import QueryTestSupport
import Testing

/// Joins that no hash table serves, subqueries whose rows share keys, and conditions that join the hops of a path. Each
/// gives the answer of the plainest plan, and reads far less.
@Suite struct JoinTests {
    /// Runs the query both ways. Returns its plan, and the most properties that one of its operators has read.
    private func profile(_ query: String, _ graph: Graph) throws -> (plan: String, hitCount: Int) {
        try SharedWorkTests.expectPlainAnswer(query, graph)
        let operators = try #require(try graph.run("PROFILE " + query).statistics.plan?.operators)
        let plan = try graph.lines("EXPLAIN " + query).joined()
        return (plan, operators.compactMap(\.hitCount).max() ?? 0)
    }

    /// Each of the 600 rows would test 600 nodes on its own.
    @Test(arguments: [
        "b.k / 2 IN [a.k, a.i, a.k * 1.0, null]", "b.k / 2 = a.k OR a.k = b.k + 7 OR b.k * 1 = a.k * 2",
        "(b.g = 'x' AND b.k / 2 = a.k OR b.k - 1 = a.k) AND b.k > -1 * b.i", "a.k <= b.k + 0 < a.k + 3",
        "a.k - 2.5 < b.k / 1.0 AND a.k > b.k / 1.0", "b.k * 1 > a.k + 580", "-b.k >= a.k - 9",
        "toUpper(b.t) IN [toUpper(a.t), a.c]", "[b.k] IN [[a.k * 1.0]]", "b.k + 0 IN CASE WHEN a.i > 3 THEN [a.i] END",
    ])
    func aRowTestsOnlyTheNodesNearItsValues(condition: String) throws {
        let query = "MATCH (a:P) WITH a SKIP 0 MATCH (b:P) WHERE \(condition) RETURN a.k, b.k"
        let (plan, hitCount) = try profile(query, try WholeGraphTests.makeGraph())
        #expect(plan.contains("SortedJoin") && hitCount < 100_000, "\(plan)")
    }

    @Test(arguments: ["b.v IN [v]", "b.v = v OR b.w = v", "b.v > v", "b.v <= v", "v <= b.v <= v"])
    func valuesOfAllKindsAreJoined(condition: String) throws {
        let values = """
            [0, -0.0, 1, 1.0, -1.5, 0.0 / 0.0, 1 / 0.0, -1 / 0.0, 9007199254740993, 9007199254740992.0, 'a', 'b', true,
             [1], [1.0], [1, 2], date('2020-01-02'), datetime('2020-01-02T01:00+01:00'), datetime('2020-01-02T00:00Z'), null]
            """
        let graph = try Graph("UNWIND \(values) AS v CREATE (:N {v: v}), (:N {w: v})")
        // Most nodes meet no probe, so that the table is worth asking.
        try graph.run("UNWIND range(1, 900) AS i CREATE (:N)")
        _ = try profile(
            "UNWIND range(1, 3) AS i UNWIND \(values) AS v MATCH (b:N) WHERE \(condition) RETURN v, id(b)", graph)
    }

    /// The sizes of batches let all rows come at once, and in several batches.
    @Test(
        arguments: [
            "(b:P) WHERE b.k / 2 = v", "(b:P) WHERE b.c = v", "(b:P) WHERE b.rare = v AND b.k % 2 = n % 2",
            "(b:P) WHERE [b.k / 2, b.rare] = v", "(b:P) WHERE (b.k - 8) / 0.0 = v",
            "()-[b:R]->() WHERE b.w = v", "(:P)-[b]-(x) WHERE b.c = v AND x.i > 9",
            "()-[b:R]->() WHERE b.w = v AND b.c = 'x'",
        ], [1024, 16, 5])
    func rowsFromAListAreJoined(match: String, batchRowCount: Int) throws {
        let values = "[1, 1.0, null, 0.25, 'x', 'ab', '', 'u', 0.0 / 0.0, 1 / 0.0, [1, 'u'], [1, null], 1, 'none', 299]"
        for rows in ["WITH 1 AS n", "UNWIND [1, 2, 3] AS n"] {
            try SharedWorkTests.expectPlainAnswer(
                "\(rows) UNWIND \(values) AS v MATCH \(match) RETURN n, v, id(b) ORDER BY n, id(b), v",
                try WholeGraphTests.makeGraph(), batchRowCount: batchRowCount)
        }
    }

    @Test func laterRowsFindOtherKeysThanTheFirstOnes() throws {
        let subquery = "UNWIND range(a.k, a.k + 9) AS v MATCH ()-[r:R]->() WHERE r.w = v / 4.0 RETURN count(*) AS n"
        try SharedWorkTests.expectPlainAnswer(
            "MATCH (a:P) WHERE a.k < 8 CALL (a) { \(subquery) } RETURN a.k, n", try WholeGraphTests.makeGraph())
    }

    @Test func aFewRowsNeedNoMemoryForOtherKeys() throws {
        let query = "PROFILE UNWIND range(1, 40) AS v MATCH ()-[r:R]->() WHERE r.w = v * 1.5 RETURN count(*)"
        let answer = try WholeGraphTests.makeGraph().run(query, control: ExecutionControl(byteCountMaximum: 30_000))
        // Without a table each row reads all 1,795 relationships.
        let hitCounts = try #require(answer.statistics.plan?.operators).compactMap(\.hitCount)
        #expect(answer.lines == ["85"] && hitCounts.reduce(0, +) < 10_000, "\(hitCounts)")
    }

    @Test(arguments: ["b.k / 2 IN [1 / (a.k - 500)]", "1 / (b.k - 7) > a.k", "b.k + 0 > 1 / (a.k - 500)"])
    func anErrorInAJoinIsReported(condition: String) throws {
        let query = "MATCH (a:P) WITH a SKIP 0 MATCH (b:P) WHERE \(condition) RETURN count(*)"
        let message = try #require(try WholeGraphTests.makeGraph().error(query)).message
        #expect(message.contains("zero"), "\(message)")
    }

    @Test(arguments: [
        ("CALL (a) { MATCH (x:P) WHERE x.g = a.g RETURN avg(x.k) AS m, count(x.c) AS n }", true),
        ("CALL (a) { MATCH (x:P)-[r:R]->(y) WHERE x.c = a.c AND x.g = a.g RETURN sum(y.k) AS m, count(r) AS n }", true),
        ("WITH a, COUNT { MATCH (x:P) WHERE x.g = a.g AND x.k % 3 = 0 } AS m, 1 AS n", true),
        ("CALL (a) { MATCH (x:P) WHERE x.g = a.g RETURN sum(x.k - a.k) AS m, count(x) AS n }", false),
        ("WITH a, COUNT { MATCH (x:P) WHERE x.g = a.g AND x.k % 50 < a.k } AS m, 1 AS n", false),
        ("WITH a, COUNT { MATCH (x:P) WHERE x.g = a.g MATCH (a)-[r:R]->() WHERE r.w < x.k } AS m, 1 AS n", false),
    ])
    func rowsWithEqualKeysShareASubquery(clause: String, isShared: Bool) throws {
        let (graph, query) = (try WholeGraphTests.makeGraph(), "MATCH (a:P) \(clause) RETURN a.k, m, n")
        #expect((try profile(query, graph).hitCount < 30_000) == isShared)
        try SharedWorkTests.expectPlainAnswer(query, graph, batchRowCount: 50)
    }

    @Test func rowsDoNotShareRandomResults() throws {
        let query =
            "MATCH (a:P) CALL (a) { MATCH (x:P) WHERE x.g = a.g WITH rand() AS r RETURN sum(r) AS m } RETURN count(DISTINCT m)"
        #expect(try WholeGraphTests.makeGraph().lines(query) == ["600"])
    }

    /// Each condition with whether the walk tests it.
    @Test(
        arguments: [
            ("all(i IN range(0, size(r) - 2) WHERE r[i].w < r[i + 1].w)", true),
            ("all(i IN range(1, length(p) - 1) WHERE relationships(p)[i - 1].w + 0.25 >= r[i].w)", true),
            ("none(i IN range(0, size(r) - 2) WHERE r[i + 1].c = r[i].c)", true),
            ("all(i IN range(0, length(p) - 1) WHERE nodes(p)[i].i < nodes(p)[i + 1].i)", true),
            ("all(i IN range(1, size(nodes(p)) - 1) WHERE nodes(p)[i].c <> nodes(p)[i - 1].c)", true),
            ("all(i IN range(0, size(r) - 1) WHERE r[i].w < r[i + 1].w)", false),
            ("all(i IN range(1, size(r) - 2) WHERE r[i].w < r[i + 1].w)", false),
            ("all(i IN range(0, size(r) - 2) WHERE r[i].w < r[i + 1].w + i)", false),
            ("all(i IN range(0, size(r) - 2) WHERE r[i].w < r[i + 1].w + size(r))", false),
            ("all(i IN range(0, size(r) - 2) WHERE r[i].w < 0.6)", false),
            ("all(i IN range(0, size(r) - 2) WHERE r[i].w < nodes(p)[i + 1].i)", false),
            ("any(i IN range(0, size(r) - 2) WHERE r[i].w < r[i + 1].w)", false),
        ], ["(a:P {i: 6})-[r:R*0..4]->(b)", "(b)-[r*1..3]-(a:P {i: 6})"])
    func aWalkTestsEachTwoHops(test: (condition: String, isInWalk: Bool), pattern: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        for result in ["count(*), sum(a.k * b.k)", "count(DISTINCT b)"] {
            let plan = try profile("MATCH p = \(pattern) WHERE \(test.condition) RETURN \(result)", graph).plan
            #expect(plan.contains("IN range") != test.isInWalk, "\(plan)")
        }
    }

    /// The sign § stands for a condition on each two hops.
    @Test(
        arguments: [
            "(a:P {i: 6})-[r:R*3]->(b) WHERE § RETURN count(*), sum(a.k * b.k)",
            "(b)-[r*2]-(:P {i: 6})<-[s:R]-() WHERE § AND s.w < 1 RETURN count(*), count(DISTINCT b)",
            "(a:P)<-[r:R|S*4..4]-(b) WHERE a.i = 6 AND § WITH b RETURN sum(b.k)",
            "(a:P {i: 6})-[r:R*2..3]->(b) WHERE § RETURN count(*)",
            "(a:P {i: 6})-[r:R*3]->(b) WHERE § RETURN sum(r[0].w)",
            "(a:P {i: 6})-[r:R*3]->(b) WHERE § AND r[1].w < 1 RETURN count(*)",
            "(a:P {i: 6})-[r:R*3]->(b) WHERE § WITH DISTINCT * RETURN count(*)",
            "(a:P {i: 6})-[r:R*2]->(b) WHERE § MATCH (b)-[`r[0]`]->() RETURN count(*)",
        ],
        [
            "all(i IN range(0, size(r) - 2) WHERE r[i].w <= r[i + 1].w + 0.25)",
            "none(i IN range(1, size(r) - 1) WHERE r[i].c = r[i - 1].c)",
        ])
    func aFixedLengthTestsEachTwoHops(query: String, condition: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        let plan = try profile("MATCH " + query.replacing("§", with: condition), graph).plan
        #expect(!plan.contains("IN range"), "\(plan)")
    }

    @Test(arguments: ["{k: a.k, c: a.c}", "CASE WHEN a.k % 50 > 0 THEN {k: a.k / 2.0} END", "[a, {k: a.k}][a.k % 2]"])
    func entriesOfMapsAreReadForWholeBatches(map: String) throws {
        let rows = "MATCH (a:P) WITH collect([\(map)]) AS l UNWIND l AS one UNWIND one AS m UNWIND [1, 2] AS i"
        _ = try profile(
            "\(rows) WITH m WHERE m.k % 3 < 2 RETURN m.c, sum(m.k), count(m.none)", try WholeGraphTests.makeGraph())
    }
}
