import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// A query that is planned in other words gives what it gives as it is written.
@Suite struct RewordingTests {
    /// What may stand for each mark. `§` is a node, `¿` a condition, `→` a relationship, `¶` a clause.
    private static let forms: [Character: [String]] = [
        "§": ["a", "b"], "№": ["3", "5.0", "13", "20", "null", "'ab'", "-1"],
        "→": ["-[:R]->", "<--", "-[:S]-", "-[:S*1..2]-", "-[*0..2]->", "<-[:R*2]-"],
        "¿": [
            "§.k = №", "§.i = №", "№ > §.k", "§.k IN [№, №]", "(¿ OR ¿)", "(¿ OR ¿ OR §.k = №)", "¿ AND ¿", "NOT (¿)",
            "(a.k = № OR a.i = №)", "(b.k = № OR b.k = №)", "id(§) = №", "§.t =~ 'a rather long name 1.?'", "§ IS NULL",
            "any(x IN [№, №] WHERE §.i = x)", "(a)→(b)", "EXISTS { (§)→(:P {k: №}) }", "a = b", "§ IN [a, b]",
            "size([(§)→(x) | x]) > №", "isEmpty([(§)→(x) WHERE x.i > № | x.k])", "'P' IN labels(§)", "§['i'] = №",
            "§.i >= №", "§.i < № AND §.i > №", "§.k > №", "§.t < 'a rather long name 12'",
            "§.t STARTS WITH 'a rather long name 1'", "left(§.t, 20) = 'a rather long name 1'", "NOT §.k <> №",
            "'a r' = substring(§.t, 0, 3)", "a.i = b.i", "§.c CONTAINS 'b'", "§:P", "(§:P OR §:Q)", "§.rare IS NULL",
            "(£ IS NULL OR ¿)", "(£ IS NOT NULL AND ¿)", "§.k = coalesce(£, §.k)", "§.i = £",
            "EXISTS { (§)-->(x)-[:R]-(y) WHERE y.k = № OR y.i = 4 AND x.g = 'x' }", "(§)<-[:R]-({k: №})",
            "EXISTS { (§:P)-[r]->(x {rare: 'u', i: 8}) WHERE r.w > 0.3 }",
            "CASE WHEN £ IS NULL THEN §.k > № ELSE §.i = £ END", "№ IN [(§)↔(x) WHERE ¿ | x.i]",
            "§.i IN [x IN range(1, 9) | x * £]", "§ IN COLLECT { MATCH (x:P) WHERE x.i > № RETURN x }",
            "COUNT { MATCH (x:P) WHERE x.c = §.c AND x.i = № } > 4", "EXISTS { MATCH (x:P {rare: §.rare, i: №}) }",
            "any(x IN §.k WHERE x = №)", "none(x IN £ WHERE §.i = x)", "[(§)→(x) WHERE x.i > № | x.k]",
            "property_exists(§, rare)", "allReduce(t = 0, x IN [§.i, 3] | t + x, t < №)",
            "EXISTS { ACYCLIC (§)→(:P {k: №}) }",
        ],
        "‡": [
            "type(r) = 'S'", "'R' = type(r)", "type(r) IN ['R', 'T', 'R']", "type(r) IN ['S', null]", "type(r) <> 'R'",
            "startNode(r).k = №", "endNode(r) = §", "NOT endNode(r):P", "r IS NOT NULL", "NOT r IN []", "r.w > 0.3",
            "(type(r) = 'S' OR type(r) = 'R')", "¿ AND startNode(r).i > endNode(r).i", "(r IS NULL OR ¿)", "¿",
            "any(r IN [] WHERE startNode(r) = a)", "type(r) = 'S' AND type(r) = 'R'",
        ],
        "⇒": ["-[r]->", "<-[r]-", "-[r]-", "-[r:S]->"],
        "↔": ["--", "-->", "<-[:S]-", "-[:R|S]-"], "£": ["$some", "$none"],
        "¶": [
            "WITH a, b", "WITH * WHERE ¿", "WITH a, b WHERE ¿", "WITH DISTINCT a, b WHERE ¿",
            "WITH b AS a, a AS b WHERE ¿",
            "WITH a, b, count(*) AS m WHERE ¿", "WITH a, b ORDER BY id(b) DESC, id(a)", "MATCH (a) WHERE ¿",
            "WITH a, b ORDER BY id(a), id(b) SKIP 2 LIMIT 90 WHERE ¿", "MATCH (a)→(b) WHERE ¿", "MATCH (b:P)",
            "MATCH (§)↔(x {g: 'x'}) WITH a, b", "MATCH (a)↔(b)", "WITH a CALL (a) { MATCH (a)↔(b) WHERE ¿ RETURN b }",
            "CALL (a, b) { MATCH (a)↔(z) WHERE ¿ RETURN max(z.k) AS o, count(*) AS n } WITH a, b WHERE o > n",
            "WITH a MATCH p = (a)-[:S*..3]-(b) WHERE length(p) < № WITH a, b",
            "MATCH (x:P {k: №}) MATCH (x)↔()↔(b) WITH a, b",
            "OPTIONAL MATCH (a)→(b) WHERE ¿", "WITH a OPTIONAL MATCH (a)→(b) WITH a, b WHERE ¿",
            "WITH b MATCH (a)-[:S]->(b) WHERE ¿", "UNWIND [1, 2] AS x WITH a, b",
            "CALL (a) { MATCH (a)→(x) RETURN count(x) AS n } WITH a, b WHERE n > 1",
            "WITH a, b, §.k AS v WHERE v IN [№, №] OR ¿ WITH a, b",
            "WITH DISTINCT a, b, §.i AS v WITH a, b, v WHERE v > № WITH a, b",
            "WITH a AS c, b, b.i AS a WHERE a = № OR c.k = № WITH c AS a, b",
            "WITH a, b, № AS v WHERE §.i = v WITH a, b",
            "UNWIND [{k: №}, {k: 6}] AS v MATCH (c:P) WITH a, b, c, v WHERE c.k = v.k AND ¿ WITH a, c AS b",
            "WITH a, b, collect(§.rare) AS x WITH DISTINCT a, b, x WHERE size(x) > 0 WITH a, b",
            "WITH a, collect(DISTINCT b) AS x WHERE size(x) > 1 UNWIND x AS b WITH a, b",
            "WITH a MATCH (a)⇒(b) WHERE ‡ WITH a, b", "WITH a OPTIONAL MATCH (a)⇒(b) WHERE ‡ WITH a, b",
            "WITH a OPTIONAL MATCH (a)⇒(b) WITH a, b, r WHERE ‡ WITH a, b",
            "OPTIONAL MATCH (a)⇒(b) WITH DISTINCT a, b, r WHERE ‡ WITH a, b",
            "WITH a, b ORDER BY b.i DESC, id(b) WITH a, collect(b)[..2] AS first UNWIND first AS b WITH a, b",
            "CALL () { MATCH (x:P) WHERE x.i = № RETURN max(x.k) AS o } WITH a, b WHERE §.k < o",
            "WITH a MATCH p = (a)⇒(b) WITH a, b WHERE endNode(r).i > startNode(r).i OR last(nodes(p)).k < №",
            "WITH a MATCH ACYCLIC (a)→(b) WHERE ¿", "MATCH ACYCLIC (a)-[:S]-()→(b)", "FOR x IN [1, 2] WITH a, b",
            "WITH a MATCH REPEATABLE ELEMENTS (a)-[:S]-{1,2}(b) WHERE ¿ WITH DISTINCT a, b",
            "WITH a, b, count(*) AS m GROUP BY a, b, §.k WHERE ¿",
            "WITH a, b ORDER BY id(b) WITH a, collect(b)[1..] AS rest UNWIND rest AS b WITH a, b WHERE ¿",
        ],
    ]
    private static let starts = [
        "MATCH (a:P)-[:S]->(b:P)", "MATCH (a:P)-[:S]-(b:P) WHERE ¿", "MATCH (b:P) MATCH (a:P {i: 6})→(b)",
        "MATCH (a:P {k: 13}), (b:P) WHERE ¿",
        "MATCH (:P {i: 6})-[:S]-(a), (:P {i: 6})↔(b) WHERE a.g = b.g AND ¿",
        "MATCH (a:P {i: 6}) OPTIONAL MATCH (a)→(b)",
    ]
    private static let endings = [
        "RETURN id(a), id(b)", "RETURN DISTINCT id(a), toFloat(b.i)", "RETURN toFloat(a.i), count(b)",
        "RETURN count(DISTINCT §), max(toFloat(§.i))",
        "WITH a, b ORDER BY id(a), id(b) RETURN id(a), id(b) SKIP 1 LIMIT 7",
        "MATCH (a)-[:S]-(x)↔(y:P) RETURN id(b), count(*)", "RETURN id(a), sum(1), count(1), count(null)",
        "WITH DISTINCT a MATCH (a)-[:S]-(x) WITH a, count(x) AS n WHERE n < 3 RETURN id(a), n",
        "WITH a, count(b) AS n OPTIONAL MATCH (a)↔(x:P) WITH a, n, count(x) AS m RETURN n - m, count(*), max(n * m)",
        "WITH a.k AS x, b.k AS y, COUNT { (b)-->() } AS n RETURN x > y, sum(x * n), count(DISTINCT y + n)",
        "RETURN id(a), size(collect(b.rare)) + 1, size(collect(DISTINCT [b.g])), size(collect(b {.k}))",
        "WITH a, collect({k: b.k}) AS l, count(b) AS n RETURN id(a), size(l), [l IN [[]] | size(l)] ORDER BY size(l)",
        "WITH a, collect(id(b)) AS l WITH l AS m, a RETURN id(a), size(m), COUNT { UNWIND range(1, size(m)) AS x RETURN x }",
    ]

    private static func filled(_ text: String, _ generator: inout SeededGenerator, depth: Int = 0) -> String {
        text.map { mark in
            let choices = forms[mark]?.filter { depth < 3 || !$0.contains("¿") }
            return choices?.randomElement(using: &generator).map { filled($0, &generator, depth: depth + 1) }
                ?? String(mark)
        }.joined()
    }

    /// The index serves one of the conditions on a key, and the others are still tested.
    @Test(arguments: [
        ("a.k < 5 AND a.k IN [1, 7]", 1), ("a.k > 5 AND a.k <= 7 AND (a.k = 1 OR a.k = 7 OR a.k = 9)", 1),
        ("a.t > 'b' AND a.t STARTS WITH 'a'", 0), ("a.k IN [1, 2] AND a.k IN [2, 3] AND a.k >= 0", 1),
    ])
    func allConditionsOnAnIndexedPropertyHold(condition: String, count: Int) throws {
        #expect(try WholeGraphTests.makeGraph().lines("MATCH (a:P) WHERE \(condition) RETURN a.k").count == count)
    }

    @Test func eachWayOfNullParametersHasItsPlan() throws {
        let graph = try WholeGraphTests.makeGraph()
        let query = "MATCH (a:P) WHERE ($k IS NULL OR a.k = $k) AND ($i IS NULL OR a.i = $i + $more) RETURN count(*)"
        let ways: [(k: Value, i: Value, step: String, count: Int)] = [
            (.null, .null, "Count", 600), (.integer(7), .null, "NodeIndexSeek", 1),
            (.null, .integer(6), "NodeIndexSeek", 26), (.integer(7), .integer(5), "NodeIndexSeek", 0),
        ]
        for way in ways + ways {
            let parameters = ["k": way.k, "i": way.i, "more": .integer(0)]
            #expect(try graph.lines("EXPLAIN " + query, parameters).joined().contains(way.step))
            #expect(try graph.lines(query, parameters) == ["\(way.count)"])
        }
        #expect(graph.error(query, ["k": .null, "i": .null])?.code == .parameterMissing)
        #expect(graph.error("MATCH (a) WHERE $k IS NULL OR b.k = 1 RETURN a", ["k": .null])?.code == .syntaxError)
    }

    @Test func moreWaysThanPlansAreAnsweredToo() throws {
        let graph = try WholeGraphTests.makeGraph()
        let query =
            "MATCH (a:P) WHERE \((0..<6).map { "($p\($0) IS NULL OR a.k <> $p\($0))" }.joined(separator: " AND "))"
        for bits in 0..<64 {
            let values = (0..<6).map { ("p\($0)", bits >> $0 & 1 == 0 ? Value.null : .integer(Int64($0))) }
            let found = try graph.lines(query + " RETURN count(*)", Dictionary(uniqueKeysWithValues: values))
            #expect(found == ["\(600 - bits.nonzeroBitCount)"])
        }
    }

    @Test(arguments: [
        "WITH a, x WHERE x <> 5 AND a.k = x.k", "WITH a, x WHERE x <> 5 WITH a, x WHERE a.k = x.k",
        "WHERE x <> 5 WITH a, x WHERE a.k = x.k",
    ])
    func aConditionStaysBehindItsGuard(ending: String) throws {
        let query = "UNWIND [5, {k: 7}] AS x MATCH (a:P) \(ending) RETURN a.k"
        #expect(try WholeGraphTests.makeGraph().lines(query) == ["7"])
    }

    @Test(arguments: [
        "MATCH (a) WHERE b.k = 1 MATCH (b) RETURN a", "MATCH (a)-->(b) WITH a MATCH (c) WHERE b.k = 1 RETURN c",
        "MATCH (a)-->(b) WITH a MATCH (a)-->(c) RETURN b", "MATCH (a) WITH a, a MATCH (b) RETURN b",
        "MATCH (a) WITH c MATCH (c) RETURN c",
    ])
    func joinedClausesKeepTheirErrors(query: String) throws {
        #expect(try Graph().error(query)?.code == .syntaxError)
    }

    /// People with an `i` of 0 or 1 have no relationship of this type, so no row has these values.
    @Test(arguments: ["a, 1 / a.i AS x, count(b) AS n WHERE n > 0", "a, count(b) AS n WHERE 5 / n > 0"])
    func aNodeWithoutRowsCausesNoError(items: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        try graph.run("MATCH (a:P) WHERE a.i > 1 CREATE (a)-[:T]->(a)")
        let count = try graph.lines("MATCH (a:P) WHERE a.i > 1 RETURN count(*)")
        #expect(try graph.lines("MATCH (a:P)-[:T]->(b) WITH \(items) RETURN count(*)") == count)
    }

    @Test(arguments: ["WITH 1 / a.i AS x", "WITH collect(1 / a.i) AS x", "WITH sum(a.t) AS x"])
    func anUnreadValueStillFails(clause: String) throws {
        #expect(try WholeGraphTests.makeGraph().error("MATCH (a:P) \(clause) RETURN 1") != nil)
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func randomQueries(seed: UInt64) throws {
        let graph = try WholeGraphTests.makeGraph()
        if seed % 2 == 0 { try graph.run("MATCH (n:P) WHERE n.k % 19 = 0 SET n.i = 5.0 REMOVE n.k") }
        try graph.run("MATCH (n:P) WHERE n.i = 5 SET n:Q")
        var generator = SeededGenerator(seed: seed)
        var (fast, plain) = (QueryEngine.Options(), QueryEngine.Options())
        if seed % 3 == 0 { fast.sampledRowCountMinimum = 1 }
        (plain.mergesRows, plain.usesIndexes) = (false, false)
        var answeredCount = 0
        let parameters: [String: Value] = ["some": .integer(13), "none": .null]
        for _ in 0..<250 {
            let parts = [Self.starts, ["¶", "¶ ¶", "¶ ¶ ¶"], Self.endings].compactMap {
                $0.randomElement(using: &generator)
            }
            let query = Self.filled(parts.joined(separator: " "), &generator)
            let transaction = graph.store.beginRead()
            let answers = try [fast, plain].map { options in
                let prepared = try? QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
                return try Graph.run(try #require(prepared, "seed \(seed): \(query)"), transaction, parameters).sorted
            }
            #expect(answers[0].elementsEqual(answers[1]), "seed \(seed): \(query)")
            if answers[1].count > 1 { answeredCount += 1 }
        }
        #expect(answeredCount > 25)
    }
}
