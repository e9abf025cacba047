import Cypher
import GraphModel
import QueryTestSupport
import Testing

/// Syntax that the planner gets in another form: it must mean what was written.
struct LoweringTests {
    private let graph: Graph

    init() throws {
        graph = try Graph("CREATE (a:P {k: 1, x: 1, y: 2})-[:T]->(:P {k: 2})-[:T]->(c:P {k: 3}), (a)-[:U]->(c)")
    }

    private static let three = "UNWIND [1, 2, 3] AS i RETURN i NEXT "
    /// Too large to be copied.
    private static let large = "(n.k + 0 + 0 + 0 + 0 + 0 + 0 + 0 + 0)"

    @Test(
        arguments: [
            (three + "{ RETURN count(*) AS c UNION ALL RETURN sum(i) AS c }", ["3", "6"]),
            (three + "RETURN count(*) AS c UNION ALL RETURN sum(i) AS c", ["3", "6"]),
            (three + "RETURN i ORDER BY i DESC LIMIT 1 UNION RETURN i ORDER BY i LIMIT 1", ["1", "3"]),
            (three + "RETURN i % 2 AS c UNION RETURN 0 AS c", ["0", "1"]),
            (three + "{ RETURN i % 2 AS c UNION RETURN 0 AS c } UNION ALL RETURN 5 AS c", ["0", "1", "5", "5", "5"]),
            (three + "WITH DISTINCT * RETURN * UNION ALL FILTER i > 2 RETURN *", ["1", "2", "3", "3"]),
            (three + "FILTER i > 3 RETURN i NEXT RETURN count(*) AS c UNION ALL RETURN 7 AS c", ["0"]),
            (three + "RETURN i UNION ALL RETURN i + 10 AS i NEXT FILTER i = 11 RETURN i", ["11"]),
            (three + "WHEN i > 1 THEN RETURN i + 1 AS i ORDER BY i LIMIT 1", ["3", "4"]),
            (three + "WHEN i = 1 THEN RETURN * ELSE RETURN -i AS i", ["-2", "-3", "1"]),
            (three + "WHEN i > 1 THEN RETURN count(*) AS c", ["1", "1"]),
            (
                "MATCH (n) RETURN n NEXT MATCH (n)-->(m) RETURN count(m) AS c UNION ALL RETURN max(n.k) + 1 AS c",
                ["3", "4"]
            ),
            (
                "MATCH (n {k: 1}) RETURN n NEXT WITH 1 AS x MATCH (n) RETURN n.k AS k UNION RETURN 0 AS k",
                ["0", "1", "2", "3"]
            ),
            (
                "UNWIND [10, 20] AS z CALL (z) { \(three) RETURN sum(i) + z AS c UNION ALL RETURN z AS c ORDER BY c LIMIT 1 } RETURN c",
                ["10", "16", "20", "26"]
            ),
            ("MATCH (n {k: 1}) CALL { FILTER true MATCH (n) RETURN count(n) AS c } RETURN c", ["3"]),
            ("MATCH (n {k: 1}) CALL { LIMIT 1 MATCH (n) RETURN count(n) AS c } RETURN c", ["3"]),
            ("MATCH (n {k: 1}) CALL { LET x = 1 RETURN x } RETURN x", ["1"]),
            ("MATCH (n {k: 1}) CALL { WHEN true THEN MATCH (n) RETURN count(n) AS c } RETURN c", ["3"]),
            ("MATCH (n {k: 1}) CALL { { WITH n RETURN n.x AS v UNION WITH n RETURN n.y AS v } } RETURN v", ["1", "2"]),
            ("LET a = 1, b = a + 1 LET a = a + b RETURN *", ["3 | 2"]),
            ("MATCH (n:P) RETURN CASE 2 WHEN < count(*) THEN 'a' END", ["a"]),
            ("MATCH (n:P) RETURN CASE sum(\(large)) WHEN > count(*) THEN 'a' END", ["a"]),
            ("MATCH (n:P) RETURN 1 < sum(\(large)) <= count(*) * 2", ["true"]),
            (
                "MATCH (n) RETURN DISTINCT CASE n.k WHEN > 1 THEN 'b' ELSE 'a' END ORDER BY CASE n.k WHEN > 1 THEN 'b' ELSE 'a' END LIMIT 1",
                ["a"]
            ),
            (
                "MATCH (n) WITH CASE \(large) WHEN > 1 THEN 1 ELSE 2 END AS c, count(*) AS m ORDER BY CASE \(large) WHEN > 1 THEN 1 ELSE 2 END LIMIT 1 RETURN c, m",
                ["1 | 2"]
            ),
            ("MATCH (n) RETURN DISTINCT n:$('P') ORDER BY n:$('P')", ["true"]),
            ("MATCH (n) WHERE 0 < \(large) < \(large) + 1 <= 3 RETURN n.k", ["1", "2"]),
            (
                "MATCH ()-[r:U]->() RETURN endNode(r):P|Q, endNode(r):!P, coalesce(null, r) IS T|U",
                ["true | false | true"]
            ),
            ("UNWIND range(1, 200) AS i WITH i WHERE 0.5 < rand() <= 0.5 RETURN count(*)", ["0"]),
            ("RETURN 1 IS NORMALIZED, 'e\u{301}' IS NFD NORMALIZED, 'e\u{301}' IS NORMALIZED", ["null | true | false"]),
        ] as [(String, [String])])
    func aQueryMeansWhatIsWritten(query: String, rows: [String]) throws {
        #expect(try graph.sorted(query) == rows)
        #expect(try graph.plainLines(query).sorted() == rows)
    }

    @Test func aBranchAfterNextRunsForAllRowsBeforeTheNextBranch() throws {
        let query = Self.three + "CREATE (:New) RETURN 0 AS c UNION RETURN COUNT { (:New) } AS c"
        #expect(try graph.sorted(query) == ["0", "3"])
    }

    /// Each level once doubled the tree.
    @Test(
        arguments: [
            ("0 < toInteger(", "1", ") < 5", "true"),
            ("0 < size([x IN [1] WHERE ", "true", "]) < 5", "true"),
            ("0 < CASE WHEN ", "true", " THEN 1 END < 5", "true"),
            ("CASE ", "1", " WHEN 0, > 0 THEN 1 END", "1"),
            ("", "'a'", " IS NORMALIZED", "null"),
            ("coalesce(n, ", "n", "):P|Q", "true"),
        ] as [(String, String, String, String)])
    func nestedSharedOperandsTakeLinearTime(before: String, innermost: String, after: String, result: String) throws {
        let levelCount = 40
        let nested =
            String(repeating: before, count: levelCount) + innermost + String(repeating: after, count: levelCount)
        #expect(try graph.lines("MATCH (n {k: 1}) RETURN " + nested) == [result])
    }

    @Test func nestedSearchesAreBounded() {
        let search = "MATCH (n) SEARCH n IN (VECTOR INDEX v FOR [1] WHERE "
        let query =
            String(repeating: search + "EXISTS { ", count: 30) + "RETURN 1"
            + String(repeating: " } LIMIT 1) RETURN 1", count: 30)
        #expect(graph.error(query)?.message.contains("SEARCH clauses inside another") == true)
    }

    @Test func aChainOfSmallOperandsUsesAnIndex() throws {
        try graph.run("CREATE INDEX FOR (n:P) ON (n.k)")
        let chained = try graph.plan("MATCH (n:P) WHERE 1 < n.k <= 2 RETURN n")
        #expect(chained == (try graph.plan("MATCH (n:P) WHERE 1 < n.k AND n.k <= 2 RETURN n")))
    }

    @Test(arguments: [
        "MATCH (n) CALL { FILTER n.k = 1 RETURN 1 AS x } RETURN x", "RETURN `the subject`()",
        "RETURN `comparison chain`(1, 2)", "WHEN 1 THEN RETURN 1", "FILTER 1 RETURN 1",
        "CREATE (n) NEXT RETURN n", three + "WITH 1 AS k RETURN i UNION RETURN i",
    ])
    func aStatementIsRefused(query: String) { #expect(graph.error(query)?.code == .syntaxError) }
}
