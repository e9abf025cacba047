import GraphModel
import QueryTestSupport
import Testing

/// A join by a sum or a difference of both sides finds its nodes in a sorted table, and gives what a scan gives.
@Suite struct FormulaJoinTests {
    /// Tenths are not exact as floats, so many sums and differences of them are rounded.
    private func makeGraph(with odd: String = "null") throws -> Graph {
        let graph = try Graph()
        try graph.run(
            """
            UNWIND range(-100, 100) AS i
            CREATE (:N {k: i, x: CASE WHEN i % 7 = 1 THEN null WHEN i % 10 = 0 THEN i / 10 ELSE i / 10.0 END})
            """)
        try graph.run("CREATE (:N {k: 101, x: -0.0}), (:N {k: 102, x: 1e-20}), (:N {k: 103, x: \(odd)})")
        return graph
    }

    /// The query, and the same with a condition that the planner does not see through.
    private func queries(_ condition: String, rows: String = "MATCH (a:N) WHERE a.k < 103") -> [String] {
        [condition, "head([\(condition)])"].map { "\(rows) MATCH (b:N) WHERE \($0) RETURN a.k, b.k ORDER BY a.k, b.k" }
    }

    @Test(arguments: [
        "abs(a.x - b.x) < 0.3", "abs(b.x - a.x) <= 0.1", "0.2 >= abs(a.x - b.x)", "abs(a.x - b.x) = 0.2",
        "abs(a.x - b.x) <= 0", "abs(b.x - a.x) < a.x / 20.0", "abs(b.k - 5) < a.x", "a.x - b.x = 0.7", "b.x - a.x = 1",
        "a.x + b.x = 0.3", "0 = b.x + a.x", "b.k * 2 - a.k = 8", "abs(a.x - b.x) < 0.3 AND a.k < b.k",
    ])
    func aFormulaFindsWhatAScanFinds(condition: String) throws {
        let (graph, queries) = (try makeGraph(), queries(condition))
        let answers = try queries.map { try graph.lines($0) }
        #expect(!answers[0].isEmpty && answers[0] == answers[1])
        let plans = try queries.map { try graph.lines("EXPLAIN " + $0).joined() }
        #expect(plans.map { $0.contains("Join") } == [true, false], "\(plans)")
    }

    @Test(arguments: ["abs(a.x - b.x) > 19", "abs(a.x + b.x) < 0.2", "a.x - b.x < -19", "abs(a.x - b.x) < b.x / 20.0"])
    func otherCalculationsAreNotTakenForOne(condition: String) throws {
        let graph = try makeGraph()
        let answers = try queries(condition).map { try graph.lines($0) }
        #expect(!answers[0].isEmpty && answers[0] == answers[1])
    }

    @Test(arguments: [
        ("'b'", "a.x + b.x = '7b'"), ("[1]", "a.x + b.x = [7, 1]"), ("1 / 0.0", "b.x + a.x = 1 / 0.0"),
        ("9007199254740993", "b.x - a.x = 9007199254740986"), ("0 / 0.0", "abs(a.x - b.x) < 0.2"),
    ])
    func otherValuesAreJoinedAsByAScan(odd: String, condition: String) throws {
        let graph = try makeGraph(with: odd)
        let answers = try queries(condition).map { try graph.lines($0) }
        #expect(!answers[0].isEmpty && answers[0] == answers[1])
    }

    /// Only the last of the rows fails, so the table is there by then.
    @Test(arguments: [("'b'", "1"), ("9223372036854775807", "-1"), ("1", "'b'"), ("1", "-9223372036854775807")])
    func aCalculationThatFailsIsReported(odd: String, last: String) throws {
        let graph = try makeGraph(with: odd)
        let rows = "UNWIND range(1, 100) AS k WITH {k: k, x: CASE k WHEN 100 THEN \(last) END} AS a"
        let codes = queries("abs(a.x - b.x) < 0.2", rows: rows).map { graph.error($0)?.code }
        #expect(codes[0] != nil && codes[0] == codes[1])
    }
}
