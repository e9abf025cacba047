import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import Testing

/// Work that each row would do on its own is done for many together, with the same answer.
@Suite struct RowsTogetherTests {
    private static let orders = [
        "r.w DESC, b.k LIMIT 1", "b.c, id(r) DESC SKIP 1 LIMIT 2", "b.g LIMIT 3", "b.rare DESC, b.t SKIP 2",
        "b LIMIT 1",
        "b.k LIMIT 0", "b.i % 3, [b.k]", "CASE WHEN b.k < 300 THEN b.k ELSE b.t END LIMIT 2", "b.k LIMIT 5000",
    ]

    @Test(arguments: orders, [1024, 16, 1])
    func aSubquerySortsTheRowsOfEachOuterRow(order: String, batchRowCount: Int) throws {
        let (graph, inner) = (try WholeGraphTests.makeGraph(), "MATCH (a)-[r]->(b)")
        let outer = "MATCH (a:P) WHERE a.k < 300 UNWIND [1, 1] AS twice"
        let call = "\(outer) CALL (a) { \(inner) RETURN b, r.w AS w ORDER BY \(order) }"
        #expect(try graph.lines("EXPLAIN \(call) RETURN *").joined().contains("for each"))
        for query in [
            "\(call) RETURN collect([a.k, b.k, w])", "\(call) WITH * LIMIT 70 RETURN collect([a.k, b.k])",
            "\(outer) RETURN COLLECT { \(inner) RETURN b.t ORDER BY \(order) }",
        ] {
            try SharedWorkTests.expectPlainAnswer(query, graph, batchRowCount: batchRowCount)
        }
    }

    @Test func theLimitOfASubqueryMayBeAParameter() throws {
        let graph = try WholeGraphTests.makeGraph()
        let query = "MATCH (a:P) CALL (a) { MATCH (a)-[:R]->(b) RETURN b ORDER BY b.k LIMIT $n } RETURN count(*)"
        #expect(try graph.lines(query, ["n": .integer(1)]) == ["514"])
        #expect(try graph.lines(query, ["n": .integer(.max)]) == ["1795"])
        #expect(graph.error(query, ["n": .integer(-1)])?.message.contains("LIMIT takes") == true)
    }

    @Test func aSubqueryWithALimitKeepsFewRows() throws {
        let query = """
            UNWIND [1, 2, 3] AS a CALL (a) { UNWIND range(1, 100000) AS i RETURN i ORDER BY [-i * a] LIMIT 1 } RETURN sum(i)
            """
        #expect(try Graph().run(query, control: ExecutionControl(byteCountMaximum: 1 << 20)).lines == ["300000"])
    }

    @Test(arguments: ["a.g", "a.rare DESC", "a.rare", "a.g DESC, a.rare", "a.g, a.rare DESC", "a.c DESC, a.g"])
    func ofEqualRowsTheFirstOnesStay(order: String) throws {
        let (graph, query) = (
            try WholeGraphTests.makeGraph(), "MATCH (a:P) UNWIND range(1, 9) AS i RETURN a.k, i ORDER BY \(order)"
        )
        let all = try graph.lines(query)
        for count in [1, 50, 700] { #expect(try graph.lines("\(query) LIMIT \(count)") == Array(all.prefix(count))) }
    }

    @Test(arguments: [
        "(a)-[:R*]->(b)", "(b)-[:R*]->(a)", "(a)-[*..3]-(b)", "(a)<-[:R|S*0..4]-(b)", "(a)-[:S*]-(b)",
    ])
    func manyRowsShareTheShortestPathsOfOneNode(pattern: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        func answer(orderedBy order: String) throws -> [String] {
            try graph.sorted(
                """
                MATCH (a:P), (b:P) WHERE a.k IN [13, 20, 7] WITH a, b ORDER BY \(order) MATCH p = shortestPath(\(pattern))
                RETURN a.k, b.k, length(p), head(nodes(p)).k, last(nodes(p)).k,
                    all(i IN range(0, length(p) - 1) WHERE nodes(p)[i] IN [startNode(relationships(p)[i]), endNode(relationships(p)[i])])
                """)
        }
        // In this order no two rows in a row have a node in common.
        let expected = try answer(orderedBy: "(b.k + a.k * 7) % 600, a.k")
        #expect(try !expected.isEmpty && answer(orderedBy: "a.k") == expected)
    }

    @Test(arguments: [
        "(a:P {i: 6})-[r*0..3]-(b)", "(a:P {i: 6})-->()<-[r:R*2]-(b)", "(a:P {i: 6})-[r*1 {c: 'x'}]->(b)",
    ])
    func theLastHopsOfAVariableLengthAreThoseOfSinglePaths(pattern: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        let result = "RETURN length(p) AS n, size(r) AS m, count(*), sum(a.k * b.k)"
        // A condition on the list makes each path on its own.
        let expected = try graph.sorted("MATCH p = \(pattern) WITH * WHERE r <> [1] \(result)")
        #expect(try !expected.isEmpty && graph.sorted("MATCH p = \(pattern) \(result)") == expected)
    }

    @Test(arguments: [
        "date({year: 2000 + b.i})", "(date('2010-01-01') + duration({days: b.i * b.i})).month", "size(split(b.c, 'b'))",
        "date('2020-01-' + (10 + r.n)) > date('2020-01-12')", "[toString(r.far)][0] + 'x'", "toBoolean(r.mixed)",
    ])
    func anExpressionOfOnePropertyIsRemembered(expression: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        try graph.run(
            """
            MATCH ()-[r]->(b) WHERE b.k % 9 > 0
            SET r.n = b.k % 5, r.far = (b.k % 5 - 2) * 30000, r.mixed = CASE WHEN id(r) < 900 THEN b.k % 2 ELSE 'true' END
            """)
        for ending in [
            "RETURN \(expression) AS x, count(*) ORDER BY x",
            "WHERE size(toString(\(expression))) % 2 = 0 RETURN count(*)",
        ] {
            try SharedWorkTests.expectPlainAnswer("MATCH (a)-[r]->(b) \(ending)", graph, batchRowCount: 64)
        }
    }

    /// Each ending with the number of optional matches that run only for the first of some rows.
    @Test(arguments: [
        ("RETURN a.k, count(DISTINCT b), collect(DISTINCT c.t)", 1), ("RETURN max(c.k), min(b.k + a.i)", 1),
        ("OPTIONAL MATCH (a)-[s:S]-() RETURN a.g, collect(DISTINCT c {.i}), count(DISTINCT s), max(b.k)", 2),
        ("OPTIONAL MATCH (b)-->(d) RETURN a.k, count(DISTINCT c), collect(DISTINCT d.i)", 2),
        ("OPTIONAL MATCH (c)-->(d) RETURN a.k, count(DISTINCT b), count(DISTINCT d)", 0),
        ("OPTIONAL MATCH (b)-->(d) RETURN d.k, count(DISTINCT c)", 0),
        ("RETURN a.k, count(b), count(DISTINCT c)", 0), ("RETURN b.g, count(DISTINCT c)", 0),
        ("RETURN c.g, count(DISTINCT b)", 0), ("RETURN a.k, count(DISTINCT [c.g])", 0), ("RETURN max(b.k - c.k)", 0),
    ])
    func optionalMatchesSideBySideMakeNoProduct(ending: String, count: Int) throws {
        let graph = try WholeGraphTests.makeGraph()
        for first in ["OPTIONAL MATCH (a)-[:R]->(b) WHERE b.i > 3", "WITH a SKIP 0 MATCH (a)-[:R]->(b)"] {
            let query = "MATCH (a:P) \(first) OPTIONAL MATCH (a)<--(c) WHERE c.i > a.i \(ending)"
            #expect(try graph.lines("EXPLAIN " + query).joined().split(separator: "First for each").count == count + 1)
            for size in [1024, 3] { try SharedWorkTests.expectPlainAnswer(query, graph, batchRowCount: size) }
        }
    }

    @Test(arguments: [
        "UNWIND [a, b] AS x", "UNWIND [a, r] AS x", "UNWIND [r, null] AS x", "UNWIND [b, {c: 'map'}] AS x",
        "WITH CASE WHEN a.i > b.i THEN a WHEN a.i < b.i THEN b END AS x",
    ])
    func entitiesAmongValuesAreReadAndGrouped(clause: String) throws {
        let (graph, query) = (
            try WholeGraphTests.makeGraph(),
            "MATCH (a)-[r]->(b) \(clause) RETURN x.c AS c, count(DISTINCT x), max(x.none)"
        )
        var options = QueryEngine.Options()
        options.vectorRowCountMinimum = .max
        let transaction = graph.store.beginRead()
        let plain = try Graph.run(
            try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction), transaction)
        #expect(try graph.sorted(query) == plain.sorted)
        #expect(
            try graph.lines(
                "MATCH (a)-[r]->() UNWIND [a, r] AS x RETURN count(DISTINCT x) - count(DISTINCT a) - count(DISTINCT r)")
                == ["0"])
    }

    @Test func listsAreCollectedFromTheirEnds() throws {
        let graph = try WholeGraphTests.makeGraph()
        let (match, ending) = ("MATCH (a:P)-[:R]->(b)", "WITH b, collect(a.k) AS l UNWIND l AS k RETURN b.k, k")
        #expect(try graph.lines("EXPLAIN \(match) \(ending)").joined().contains("<-["))
        #expect(try graph.sorted("\(match) \(ending)") == graph.sorted("\(match) RETURN b.k, a.k"))
    }

    @Test func anErrorInARememberedExpressionIsReported() throws {
        let query = "MATCH ()-->(b) RETURN date({year: 2000, month: 1 + b.k / 49}), count(*)"
        #expect(try WholeGraphTests.makeGraph().error(query)?.message.contains("13") == true)
    }
}
