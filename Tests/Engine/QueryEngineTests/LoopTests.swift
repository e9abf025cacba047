import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import Testing

/// Loops over paths and lists give the same answers as columns, vectors or counts as they give element by element.
@Suite struct LoopTests {
    private static let patterns = [
        "(a:P {i: 6})-[r*1..3]->(b)", "(b)-[r:R*0..3]->(a:P {i: 6})", "(a:P {i: 6})-[r*2]-(b)",
        "(a:P {i: 6})-[:R]->()<-[r*..2]-()-[*0..1]->(b)", "(a:P {i: 6})-[r*..8 {c: 'x'}]->(b:P {g: 'x'})",
        "(a:P {k: 6})-[r*..4]-(b:P {k: 79})", "(a:P {i: 6})-[r]->{0,3}(b)",
        "(b)((u)-[r]-(v) WHERE u.i < v.i){1,2}(a:P {i: 6})",
    ]

    private static let pathLoops = [
        "any(x IN relationships(p) WHERE x.w > 1)", "all(x IN r WHERE x.w < 1)", "none(n IN nodes(p) WHERE n.c = 'ab')",
        "single(n IN nodes(p) WHERE n.rare = 'u' OR n.i > b.i)", "size([n IN nodes(p) WHERE n.g = a.g | n.t])",
        "all(n IN nodes(p) WHERE single(m IN nodes(p) WHERE m = n))", "any(a IN nodes(p) WHERE a.i > b.i)",
        "reduce(s = 0, x IN r | s + x.w)", "reduce(s = '', n IN nodes(p) | s + n.g)",
        "reduce(a = b.k, n IN nodes(p) | a * 2 - n.k)",
        "reduce(s = 0, n IN nodes(p) | CASE WHEN n.i > s THEN n.i ELSE s END)",
        "reduce(s = 1, n IN nodes(p) | reduce(t = s, x IN r | t + s % 3 + n.i))", "reduce(s = a.k, s IN r | s.c)",
        "[n IN nodes(p) | n.k]", "[p, r, length(p), relationships(p)]", "b IN nodes(p)[..-1]", "a IN nodes(p)",
        "length(p) * 100 + size(r) * 10 + size(nodes(p))",
        "COUNT { UNWIND nodes(p) AS n MATCH (n)-[:S]->() }",
    ]

    @Test(arguments: patterns, [1024, 16])
    func aLoopOverAPathReadsItsColumns(pattern: String, batchRowCount: Int) throws {
        let graph = try WholeGraphTests.makeGraph()
        for loop in Self.pathLoops {
            try SharedWorkTests.expectPlainAnswer(
                "MATCH p = \(pattern) RETURN \(loop) AS v, count(*), sum(b.k) ORDER BY v", graph,
                batchRowCount: batchRowCount)
        }
    }

    @Test(arguments: [
        "MATCH p = (a:P {i: 6})-[r*..3]->(b) WHERE any(x IN r WHERE x.w > 1) AND length(p) > 1 RETURN p, r ORDER BY p",
        "MATCH p = (a:P {i: 6})-[:R*..3]->(b) RETURN p, reduce(s = 0, n IN nodes(p) | s + n.k) AS s ORDER BY s, p LIMIT 5",
        "MATCH p = (a:P {i: 6})-[*..3]->(b) WHERE any(n IN nodes(p) WHERE n.i = 0) RETURN count(DISTINCT b), min(length(p))",
        "MATCH p = (a:P {i: 6})-[*..3]->(b) WITH DISTINCT p AS q WITH q, 1 AS p RETURN sum(size(nodes(q)))",
        "MATCH p = (a:P {i: 6})-[*..2]->(b) WITH p, count(*) AS n RETURN nodes(p) AS l ORDER BY l",
        "MATCH (a:P) OPTIONAL MATCH p = (a)-[r:S*..2]-() WHERE any(n IN nodes(p) WHERE n.i = 3) RETURN nodes(p) AS l, r ORDER BY l",
        "MATCH (a:P {i: 6}) RETURN [p = (a)-[*2]->() WHERE none(n IN nodes(p) WHERE n.i = 3) | p] ORDER BY a.k",
        "MATCH p = (a:P {i: 6})-[r*..4]->(b) WHERE length(p) <= 2 MATCH (a)-[r*..2]->(c) RETURN sum(c.k), sum(size(nodes(p)))",
    ])
    func pathsAreMadeFromColumns(query: String) throws {
        try SharedWorkTests.expectPlainAnswer(query, try WholeGraphTests.makeGraph())
    }

    @Test(arguments: ["(a:P {i: 6})((u)-[r]->(v)){0,3}(b)", "(b)((u)-[r]-(v) WHERE u.i < v.i){1,2}(a:P {i: 6})"])
    func theNodesOfARepetitionAreMadeFromColumns(pattern: String) throws {
        let query =
            "MATCH \(pattern) RETURN [u, r, v] AS lists, any(x IN u WHERE x.i > 20), any(x IN v WHERE x.i > 20) ORDER BY lists, a"
        let graph = try WholeGraphTests.makeGraph()
        #expect(try graph.lines("EXPLAIN " + query).joined().contains("VarLengthExpand"))
        try SharedWorkTests.expectPlainAnswer(query, graph)
    }

    @Test(
        arguments: ["tail(nodes(p))", "nodes(p)[1..]", "nodes(p)[..-1]", "nodes(p)[0..-1]", "nodes(p)[1..-1]"],
        [
            "(a:P {i: 6})-[*0..4]->(b)", "(b)-[:R*..3]-(a:P {i: 6})", "(b)-[*..5]->(a:P {k: 79})",
            "(a:P)-[*..3]-(a)-[*0]-(b)",
        ])
    func aWalkTestsNodesWithoutTheEnds(nodes: String, pattern: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        for condition in ["all(n IN \(nodes) WHERE n.i > 8)", "NOT any(n IN \(nodes) WHERE n.c = 'ab')"] {
            let match = "MATCH p = \(pattern) WHERE \(condition)"
            let plan = try graph.lines("EXPLAIN \(match) RETURN b").joined()
            #expect(plan.contains("(b) WHERE ") != pattern.contains("*0]"), "\(plan)")
            for result in ["count(*), sum(b.k)", "count(DISTINCT b)"] {
                try SharedWorkTests.expectPlainAnswer("\(match) RETURN \(result)", graph)
            }
        }
    }

    @Test func theLengthOfFixedHopsReadsNoColumn() throws {
        // Rows become a tally only where nothing reads their relationships.
        var options = QueryEngine.Options()
        options.sampledRowCountMinimum = 1
        let transaction = try WholeGraphTests.makeGraph().store.beginRead()
        let query = "EXPLAIN MATCH p = (a:P)-[:R]->()-[:R]->(c) RETURN length(p), size(nodes(p)), sum(c.k)"
        let plan = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
        #expect(try Graph.run(plan, transaction).lines.joined().contains("Tally"))
    }

    @Test func aPathIsMadeBehindTheConditions() throws {
        let query = "EXPLAIN MATCH p = (a:P)-[*..3]->(b) WHERE any(n IN nodes(p) WHERE n.i = 0) RETURN p"
        let operators = try #require(try WholeGraphTests.makeGraph().run(query).statistics.plan).operators
        #expect(operators.map(\.name) == ["NodeByLabelScan", "VarLengthExpand(All)", "Filter", "Projection"])
    }

    /// Each loop, and whether the aggregation can count for it.
    private static let listLoops = [
        ("any(x IN nodes WHERE x.i > 21)", true), ("all(x IN nodes WHERE x.c <> 'ab' OR x:Q)", true),
        ("single(x IN nodes WHERE x.rare = 'u')", true), ("none(x IN nodes WHERE x.g = g AND x.k < 9)", true),
        ("size([x IN nodes WHERE x.t ENDS WITH '7' | x.k])", true), ("'u' IN rare", true), ("null IN rare", true),
        ("size([x IN maps WHERE x.c IS NULL AND x.none IS NULL])", false), ("all(x IN maps WHERE x.c >= '')", true),
        ("any(x IN different WHERE x STARTS WITH 'ä')", true), ("size([x IN different WHERE x <> ''])", false),
        ("any(x IN nodes WHERE x.k = most)", false), ("[x IN nodes WHERE x.k % 3 = 0 | x.g + g]", false),
        ("[x IN maps | x.c]", false), ("reduce(s = 0.5, x IN nodes | s + x.k * most)", false),
        ("reduce(s = '', x IN rare | s + x)", false), ("[g IN nodes WHERE g.k > most - 90 | g]", false),
        ("[x IN nodes + [null, {k: 1.5}] | x.k]", false), ("any(x IN nodes + [{k: 0}] WHERE x.k = 0)", false),
    ]

    @Test(arguments: listLoops, ["a.i", "a.k % 200", "1"])
    func aLoopOverACollectedList(loop: (text: String, isCounted: Bool), key: String) throws {
        let graph = try WholeGraphTests.makeGraph()
        let query = """
            MATCH (a:P) OPTIONAL MATCH (a)-[:R]->(b) WITH a, b ORDER BY a.k, b.k
            WITH \(key) AS key, a.g AS g, collect(b) AS nodes, collect(b.rare) AS rare, collect({c: b.c}) AS maps,
                collect(DISTINCT b.c) AS different, max(b.k) AS most
            RETURN key, g, \(loop.text) ORDER BY key, g
            """
        try SharedWorkTests.expectPlainAnswer(query, graph)
        let plan = try graph.lines("EXPLAIN " + query).joined()
        #expect(plan.contains("collect(") != loop.isCounted, "\(plan)")
    }

    @Test(arguments: [
        "MATCH (a:P)-[:R]->(b) RETURN a.i AS i, size([x IN collect(b.k) WHERE x > 300]) ORDER BY i",
        "MATCH (a:P)-[:R]->(b) WITH a, collect(b) AS l MATCH (a)<-[:S]-(c) WHERE any(x IN l WHERE x.i > a.i) RETURN sum(c.k)",
        "MATCH (a:P) CALL (a) { MATCH (a)-[:R]->(b) RETURN collect(b.i) AS l } RETURN sum(size([x IN l WHERE x > 9]))",
        "MATCH (a:P) CALL (a) { MATCH (a)-[:R]->(b) WITH collect(b.i) AS l RETURN 9 IN l AS has } RETURN has, count(*) ORDER BY has",
        "MATCH (a:P)-[:R]->(b) WITH a, collect(b.i) AS l WHERE EXISTS { MATCH (a)--(c) WHERE 9 IN l } RETURN count(*)",
        "MATCH (a:P {i: 99}) WITH collect(a) AS l RETURN all(x IN l WHERE x.k = 1), any(x IN l WHERE x.k = 1), null IN l",
    ])
    func countsForACollectedListReachTheirReaders(query: String) throws {
        try SharedWorkTests.expectPlainAnswer(query, try WholeGraphTests.makeGraph())
    }

    @Test func aLoopSeesChangesSinceItsListWasCollected() throws {
        let query = """
            MATCH (a:P) WITH collect(a) AS l FOREACH (x IN l | SET x.i = -1) WITH l RETURN size([x IN l WHERE x.i = -1])
            """
        #expect(try WholeGraphTests.makeGraph().lines(query) == ["600"])
    }

    @Test func anErrorComesOnlyFromAnElementThatIsReached() throws {
        let graph = try Graph()
        #expect(try graph.lines("UNWIND [5] AS n RETURN any(x IN range(-20, 20) WHERE n / x < 0)") == ["true"])
        #expect(
            graph.error("UNWIND [5] AS n RETURN any(x IN range(-20, 20) WHERE n / x > 0)")?.code == .arithmeticError)
    }

    @Test func textsThatAreSharedKeepTheirValues() throws {
        let query = """
            UNWIND range(1, 30000) AS i WITH i, 'word ' + CASE WHEN i < 9000 THEN i % 300 ELSE i END AS text
            WITH collect(text) AS texts, collect(split(text + ',,ä', [' ', ','])) AS parts
            RETURN all(i IN range(1, 30000) WHERE texts[i - 1] = 'word ' + CASE WHEN i < 9000 THEN i % 300 ELSE i END
                AND parts[i - 1] = ['word', substring(texts[i - 1], 5), '', 'ä'])
            """
        #expect(try Graph().lines(query) == ["true"])
    }
}
