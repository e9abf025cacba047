import FileSystem
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// The plans and shortcuts for questions about the whole graph answer as the plainest plan does, row by row.
@Suite struct WholeGraphTests {
    /// Segments of 128 nodes, in which `c` and `g` are repeated strings. A tenth of the nodes has `rare`.
    static func makeGraph() throws -> Graph {
        var options = Store.Options()
        (options.usesLogThread, options.nodeRangeBits, options.relationshipRangeBits) = (false, 7, 8)
        let graph = try Graph(try Store.open("store", fileSystem: CrashableFileSystem(), options: options))
        try graph.run("MATCH (n) DELETE n")
        try graph.run("CREATE CONSTRAINT FOR (n:P) REQUIRE n.k IS UNIQUE")
        try graph.run("CREATE INDEX FOR (n:P) ON (n.i)")
        try graph.run("CREATE INDEX FOR (n:P) ON (n.t)")
        try graph.run(
            """
            UNWIND range(0, 599) AS k CREATE (:P {
                k: k, i: k * 37 % 23, c: ['ab', 'Ab', '', 'äb', null][(k * k + k / 9) % 5], g: ['x', 'y'][k / 3 % 2],
                t: 'a rather long name ' + k * 7 % 250, rare: CASE k % 10 WHEN 3 THEN ['u', 'v'][k / 10 % 2] END})
            """)
        try graph.run(
            """
            MATCH (a:P) UNWIND range(1, a.k % 7) AS j MATCH (b:P {k: (a.k * j * 13 + j) % 600})
            CREATE (a)-[:R {w: j / 4.0, c: b.g}]->(b) FOREACH (x IN range(6, j) | CREATE (b)-[:S]->(a))
            """)
        try graph.committer.finishSchemaWork()
        try graph.store.checkpoint()
        return graph
    }

    /// Each query with a text that its plan has.
    private static let queries = [
        ("MATCH (a:P)-[:R]->(b) RETURN a.k, count(b) AS n ORDER BY n DESC, a.k LIMIT 9", "Projection degree"),
        ("MATCH (a:P)-[:R]->(b:P) WITH b, count(*) AS n RETURN n, count(*)", "by degree"),
        ("MATCH (a:P)-[r]-(b) WHERE a.i > 20 RETURN a.k, a.c, count(r)", "Projection degree"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-[:R]->(b:P) RETURN a.k, count(b)", "Projection degree"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-[:S]->(b) OPTIONAL MATCH (b)<-[r]-() RETURN a.c, count(r)", "from degree"),
        ("MATCH (a:P) OPTIONAL MATCH (a)<-[:S]-(b) RETURN a.i, count(b), count(*)", "Optional"),
        ("MATCH (a:P) OPTIONAL MATCH (a)<-[:S]-(b) RETURN a.i, count(a)", "Optional"),
        ("MATCH (a:P)-[:R]->() RETURN a.i, count(*)", "Aggregation"),
        ("MATCH (a:P) RETURN a.t AS t ORDER BY t SKIP 70 LIMIT 5", "in order"),
        ("MATCH (a:P) RETURN a.i, a.k ORDER BY a.i DESC, a.k LIMIT 40", "in descending order"),
        ("MATCH (a:P) RETURN a.k ORDER BY a.k DESC LIMIT 3", "in descending order"),
        ("MATCH (a:P) WHERE a.k IS NOT NULL RETURN a.k ORDER BY a.k DESC SKIP 9 LIMIT 3", "in descending order"),
        ("MATCH (a:P) WHERE a.rare IS NOT NULL RETURN a.t ORDER BY a.t LIMIT 3", "NodeByLabelScan"),
        ("MATCH (a:P) RETURN max(a.k)", "in descending order"), ("MATCH (a:P) RETURN min(a.t)", "in order"),
        ("MATCH (a:P) WITH a ORDER BY a.rare DESC, a.c, id(a) RETURN a.k SKIP 7 LIMIT 9", "Top 9 after 7"),
        ("MATCH (a:P) WITH a ORDER BY a.rare, id(a) DESC RETURN a.k LIMIT 70", "Top 70"),
        ("MATCH (a:P) WHERE a.k = 6 OR 13 = a.k OR a.k = 6.0 OR a.k = null RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P) WHERE any(x IN [7, 13, 7] WHERE a.k = x) RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P) WHERE any(a IN [{k: 7}] WHERE a.k = a) OR a.i = 1 RETURN a.k", "NodeByLabelScan"),
        ("MATCH (a) WHERE id(a) = 7 OR id(a) = 9 OR id(a) = 7 RETURN a.k", "NodeBy"),
        ("MATCH (a:P) WHERE a.i = 3 AND a.c = 'ab' OR a.k IN [6, 2, 25] OR a.i = 3 RETURN id(a)", "Union"),
        ("UNWIND [3, 4] AS x MATCH (a:P)-->(b) WHERE a.k = x OR a.i = x RETURN x, a.k, b.k", "Union"),
        ("MATCH (a:P) WHERE a.t =~ '^a rather long name 1+2?' RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P) WHERE a.t =~ 'b|a rather long name 1.' RETURN a.k", "NodeByLabelScan"),
        ("MATCH (a:P)-[r]->(b) WITH *, b.i AS i WHERE a.k = 13 AND i > 2 AND r.w < 1 RETURN b.k", "NodeIndexSeek"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-[:S]->(b) MATCH (a)-->(c) WHERE a.k < 30 RETURN b.k, c.k", "NodeIndexSeek"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-->(b) WHERE a.k = 13 RETURN a.k, b.k", "NodeByLabelScan"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-->(b) WITH a, b WHERE b.k = 14 OR b IS NULL RETURN a.k", "Optional"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-->(b:P) WITH a, b WHERE b.k = 14 RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P), (b:P {k: 14}) OPTIONAL MATCH (a)-->(b) WITH a, b WHERE b.i > 0 RETURN a.k", "Optional"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-[r:S]->() WITH a, r WHERE NOT r IN [] RETURN a.k", "Optional"),
        ("MATCH (a:P)-[r]->() WHERE type(r) IN ['S', 'T', 'S'] RETURN a.g, count(*)", "from degree"),
        ("MATCH (a)<-[r]-(:P) WHERE startNode(r).k = 13 RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P {i: 3})-[r]-() WHERE startNode(r).k > endNode(r).k RETURN a.k", "startnode(r)"),
        ("MATCH (a:P) WITH a.g AS g, collect(a) AS l UNWIND l AS x RETURN g, x.c, sum(x.i)", "Convert"),
        (
            """
            MATCH (a:P) OPTIONAL MATCH (a)-->(x:P) WITH a, count(x) AS o OPTIONAL MATCH (a)<--(y) WITH a, o, count(y) AS i
            RETURN max(o - i), min(o * i)
            """, "to a\nAggregation max"
        ),
        ("MATCH (a:P)-->(b) WITH a, count(*) AS n WHERE n < 3 RETURN count(*)", "> 0\nAggregation"),
        ("MATCH (a:P)-->(b)-->(c)-->(d:P) RETURN c.g, count(*)", "from degree"),
        ("MATCH (a:P) RETURN min(a.t), max(a.t), min(a.c), max(a.rare)", "Aggregation"),
        ("MATCH (a) RETURN labels(a), count(*)", "Aggregation"),
        ("MATCH (a:P)-->(b) WITH b AS a WHERE a.k = 14 RETURN a.k", "Filter b.k = 14"),
        ("MATCH (a:P) WITH a ORDER BY id(a) LIMIT 20 WHERE a.i = 5 RETURN a.k", "NodeByLabelScan"),
        ("MATCH (b:P) MATCH (a:P {k: 13})-->(b) RETURN b.k", "Expand(All)"),
        ("MATCH (a:P) OPTIONAL MATCH (a)<-[r:S]-(b:P) WITH a, r, b WHERE r IS NULL RETURN a.k, b", "= 0\nOptional"),
        ("MATCH (a:P)-[r]->(b) RETURN a.k, count(DISTINCT r)", "Projection degree"),
        ("MATCH (a:P)-[r]-(b) RETURN count(DISTINCT r), count(DISTINCT a)", "Aggregation"),
        ("MATCH (a:P) RETURN a.k, size([(a)-->(b) | b]), size([(a)-[r]-(b) WHERE r.w > 1 | b.i])", "Projection"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-[:S]->(b) RETURN a.k, isEmpty([(b)-[:R]->(:P) | 1])", "Projection"),
        (
            "MATCH (a:P) OPTIONAL MATCH (a)-[:S]->(b) RETURN b['c'], exists(b.rare), 'g' IN keys(b), exists((a)<-[:S]-())",
            "Projection"
        ),
        ("MATCH (a)-[r:R]-(b) WHERE id(r) IN [3, 9, 3, 77, 99999, -1] RETURN a.k, r.w, b.k", "RelationshipByIdSeek"),
        ("MATCH (a:P)<-[r]-(b)-[s]-(c) WHERE elementId(r) = '200' RETURN a.k, b.k, c.k", "RelationshipByIdSeek"),
        ("MATCH ()-[s:S]->() WITH collect(s) + [1] AS l MATCH (a)-[r]->() WHERE r IN l RETURN a.k", "RelationshipById"),
        (
            "MATCH (a:P {i: 3})-[r]->() WITH collect(a) + collect(r) AS l MATCH (b:P) WHERE b IN l RETURN b.k",
            "NodeById"
        ),
        ("MATCH (a:P {i: 3}) UNWIND [a, id(a), [a], null] AS x MATCH (b)-->(c) WHERE x = b RETURN c.k", "NodeById"),
        ("MATCH (a) WHERE 'P' IN labels(a) AND a['i'] = 3 RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P) CALL { WITH a MATCH (a)-[:R]->(b) RETURN count(b) AS n } RETURN a.k, n", "from degree"),
        ("MATCH (a:P {i: 3}) CALL (a) { MATCH (b:P) RETURN count(b) AS n } RETURN a.k, n", "Count"),
        ("MATCH (a:P) RETURN count(a) AS n UNION ALL MATCH ()-[r:S]->() RETURN count(r) AS n", "Count"),
        ("MATCH (a:P {i: 3}), (b:P {i: 3}) RETURN a.k, b.k, EXISTS { (a)-[:R*1..3]->(b) }", "Projection"),
        ("MATCH (a:P {i: 3}), (b:P {i: 3}) WHERE (a)-[:S*0..4]-(b) OR (b)-[*..2]-(a) RETURN a.k, b.k", "Filter"),
        ("MATCH (a:P {i: 3}) WHERE EXISTS { (a)<-[*..3]-(b {i: 5}) } RETURN a.k", "Filter"),
        ("MATCH (a:P {i: 3}), (b:P {i: 3}) MATCH (a)-[*..4]->(b) RETURN DISTINCT a.k, b.k", "Distinct"),
        ("MATCH (a:P {i: 3}) MATCH (b:P) WHERE (a)-[:R]-(b) AND b.g = 'x' RETURN a.k, b.k", "NodeByIdSeek"),
        ("MATCH (b)-->(c) WHERE EXISTS { (b:P)<-[r {c: 'x'}]-(:P {i: 3}) } RETURN b.k, c.k", "NodeByIdSeek"),
        ("MATCH (a:P {k: 13}), (b:P) WHERE NOT (a)-->(b) RETURN count(b)", "Filter"),
        ("MATCH (a:P)-->(b) WITH a, count(*) AS n WHERE a.k < 20 AND n > 1 RETURN a.k, n", "NodeIndexSeek"),
        ("MATCH (a:P)-->(b:P) WITH DISTINCT b WHERE b.i = 2 RETURN b.k", "NodeIndexSeek"),
        ("MATCH (a:P) WHERE a.k > 7 WITH DISTINCT a RETURN a.k ORDER BY a.k LIMIT 5", "in order"),
        ("MATCH (a:P {i: 3}) OPTIONAL MATCH (a)-[*1..3]->(b {g: 'x'}) RETURN a.k, count(DISTINCT b)", "Distinct"),
        ("MATCH (a:P {i: 3}) OPTIONAL MATCH (a)-[:S*0..2]-(b)-->(c) RETURN DISTINCT a.i, b.k, c.k", "Optional"),
        ("MATCH (a:P) WITH a, COUNT { (a)-->() } AS n RETURN a.k, n SKIP 3 LIMIT 4", "Limit 4\nProjection"),
        ("MATCH (a:P) WITH a.c AS c, a.k AS k WHERE k IN [6, 7] RETURN c, k", "NodeIndexSeek"),
        ("MATCH (a) WITH a AS b WHERE b:P WITH b.c AS c WHERE b.i = 3 RETURN c", "NodeIndexSeek"),
        ("UNWIND [{k: 7}] AS x MATCH (a:P) WITH a, x WHERE a.k = x.k RETURN a.t", "NodeIndexSeek"),
        ("MATCH (a:P) MATCH (b:P) WITH a, b WHERE a.rare = b.rare RETURN a.k, b.k", "ValueHashJoin"),
        ("MATCH (a:P) WHERE left(a.t, 21) = 'a rather long name 14' RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P) WHERE NOT a.k <> 7 RETURN a.t", "NodeIndexSeek"),
        ("MATCH (a:P)-[:R]->(b) WITH a, collect(b) AS l WHERE size(l) > 4 RETURN a.k, size(l)", "degree"),
        ("MATCH (a:P) RETURN a.g, size(collect(a.c)), size(collect(DISTINCT a.c))", "size of"),
        ("MATCH (a:P) RETURN sum(1), count(1)", "Count"), ("MATCH p = ()-[:R]->() RETURN count(p)", "Count"),
        ("RETURN COUNT { (:P) }, COUNT { ()-[:R]->() }, COUNT { MATCH (n) RETURN n }", "Projection"),
        ("MATCH (a:P)-[:R]->(b)-[:R]->(c) RETURN count(*)", "from degree"),
        ("MATCH (a:P)-[:R]->(b)<-[:R]-(c:P) RETURN a.k, count(c)", "from degree"),
        ("MATCH (a:P)-[:R]-(b)--(c:P) RETURN b.k, count(*)", "from degree"),
        ("MATCH (a:P)-->(b)<--(c)-->(d:P) RETURN a.i, count(*)", "from degree"),
        ("MATCH (a:P)-->(b), (a)-->(c), (a)--(d:P) RETURN a.i, count(*)", "from degree"),
        ("MATCH (a:P)-->(b)<-[:R]-(c) RETURN a.g, count(*)", "Aggregation"),
        ("MATCH (a:P)--(b)-->(c) RETURN a.g, count(*)", "Aggregation"),
        ("MATCH (a:P)--(b) RETURN a.k, count(DISTINCT b), count(DISTINCT b.c), count(DISTINCT b.rare)", "Aggregation"),
        ("MATCH (a:P) OPTIONAL MATCH (a)-[:S]-(b) RETURN a.k / 7, count(DISTINCT b), min(b.i), max(-b.k)", "Optional"),
        ("MATCH (a:P)-[:R]-(b) MATCH (b)-[:R]-(c:P) WHERE c.k = 13 RETURN a.k, b.k", "NodeIndexSeek"),
        ("MATCH (a:P)--(b) WITH b MATCH (b)--(c:P {k: 13}) RETURN b.k", "NodeIndexSeek"),
        ("MATCH (a:P {g: 'x'}) MATCH (b:P {k: 13}) MATCH (a)--(b) RETURN a.k", "NodeIndexSeek"),
        ("MATCH (a:P {i: 2})-->(b) WITH b MATCH (a:P {k: 13}) RETURN a.k, b.k", "NodeIndexSeek"),
        ("MATCH (a:P {i: 2})-[r]->() MATCH (b)-[r]-(c) RETURN a.k, b.k, c.k", "NodeIndexSeek"),
        ("MATCH (a:P), (b:P) WHERE a.i = b.i AND a.c = b.c RETURN count(*)", "ValueHashJoin"),
        ("MATCH (a:P)-[:S]->(:P) RETURN DISTINCT a.k", "Filter degree"),
        ("MATCH (a:P)-[:R]->(b)<-[:R]-() RETURN count(DISTINCT b), max(a.k)", "Filter degree"),
        ("MATCH (a:P)-[:S]->(b) RETURN count(*), min(a.k), count(DISTINCT a.i)", "from degree"),
        ("MATCH (a:P)-[:R]->(b:P) RETURN b.k, count(DISTINCT a.g), count(*)", "Aggregation"),
        ("MATCH (a:P) CALL (a) { MATCH (a)-[:S]->(b) RETURN count(b) AS n } RETURN a.k, n", "AggregateEach"),
        (
            "MATCH (a:P) CALL { WITH a MATCH (a)-[r]-(b) RETURN sum(r.w) + 1 AS s, min(b.c) AS c, avg(b.i - a.i) AS m } RETURN a.k, s, c, m",
            "AggregateEach"
        ),
        ("MATCH (a:P) CALL (a) { MATCH (a)-->(b) RETURN count(DISTINCT b.c) AS n } RETURN a.k, n", "Apply"),
        ("MATCH (a:P) CALL (a) { MATCH (a)-->(b) RETURN a AS c, b } RETURN c.k, count(b)", "degree"),
        ("CALL { MATCH (a:P) RETURN a ORDER BY a.k LIMIT 3 } RETURN a.k", "in order"),
        ("MATCH (a:P) WHERE COUNT { (a)-->({g: 'x'}) } > 0 RETURN a.k", "EXISTS"),
        ("MATCH (a:P {i: 3})-->(x), (b:P {i: 3})-[r]->(y) WHERE x.g = y.g RETURN a.k, x.k, b.k, r.w", "ValueHashJoin"),
        ("MATCH (a:P {i: 3})-->(x) MATCH (b:P {i: 3})-->(y) WHERE x.rare = y.rare RETURN a.k, b.k", "ValueHashJoin"),
        ("MATCH (a:P)-[r]-(b:P) RETURN a.g, b.c, count(*), sum(r.w)", "by start nodes"),
        ("MATCH (a:P)-[r:R]-(b) WHERE r.w > 0.3 AND a.k >= b.k RETURN a.k, count(r), max(b.k)", "by start nodes"),
        ("MATCH (a)<-[r:R|S]-(b:P) WITH a, b.i * r.w AS x RETURN a.c, sum(x)", "Expand"),
        ("MATCH (a)<-[r:R|S]-(b) RETURN a.c, r.c, max(b.k)", "by start nodes"),
        ("MATCH (:P)-[r:R]->(:P) RETURN count(r)", "Count"),
        ("MATCH (:P)<-[r:R]-(:P) WHERE r.w > 0.3 RETURN r.c, count(*), sum(r.w)", "RelationshipTypeScan"),
        ("MATCH ()-[r]->() RETURN r.c, min(r.w)", "AllRelationshipsScan"),
        (
            "MATCH (a:P) WITH a.i * 2 AS x, a.c AS c WHERE x > 9 AND c <> 'ab' RETURN c, sum(x)",
            "x > 9\nAggregation"
        ),
        ("MATCH (a:P) WITH DISTINCT a.c AS c RETURN count(c)", "of distinct values"),
        ("MATCH (a:P) WITH DISTINCT a.c AS c RETURN count(*)", "Distinct"),
        ("MATCH (a:P {g: 'x'}), (b:P {c: 'äb'}) WHERE a.k > b.k * 9 RETURN a.k, b.k", "SortedJoin"),
        ("MATCH (a:P {rare: 'u'}), (b:P {c: 'Ab'}) WHERE a.i - b.i < 0 RETURN count(*)", "CartesianProduct"),
        ("MATCH (a:P), (b:P) WHERE a.rare = b.rare AND b.g = 'y' AND a.c = b.c RETURN a.k, b.k", "ValueHashJoin"),
        ("MATCH (a:P), (b:P) WHERE a.t = b.t RETURN a.k, b.k", "NodeIndexSeek"),
        ("MATCH (a:P)-[r:R]->(b) RETURN toUpper(a.c), b.rare, r.c, count(*), count(DISTINCT b.c)", "Aggregation"),
        ("MATCH (a:P)-->(b) WHERE b.c IN ['ab', ''] AND a.rare IS NULL RETURN count(*)", "Filter"),
        ("MATCH (a:P) WHERE a.k >= 100 AND a.k % 2 = 0 AND a.i > 3 AND a.i <= 9.5 RETURN a.k", "Filter"),
        ("MATCH (a:P) WHERE NOT EXISTS { (a)-[r:R]->(b) WHERE b.c = a.c OR r.w > 1 } RETURN a.k", "Filter"),
        ("MATCH (a:P)-->(b)-->(c) WHERE (c)--(a) OR NOT (b)<-[:S]-(c) AND c.i < 2 RETURN a.k, c.k", "Filter"),
        ("MATCH (a:P) RETURN a.k, COUNT { (a)-->()-[:R]->(c {g: 'x'}) }, COUNT { (a)<-[:S]-() }", "Projection"),
    ]

    /// Each leaves the graph in another state. The last ones take away what some plans assume.
    private static let changes = [
        "MATCH (n:P) WHERE n.k % 13 = 0 SET n.c = 'new', n.rare = 'u', n.g = null",
        "MATCH (n:P) WHERE n.k % 97 = 1 CREATE (n)-[:R {w: 2.5}]->(n)",
        "MATCH (n:P)-[r]->() WHERE n.k % 17 = 0 SET r.c = 'new', r.w = null",
        "MATCH (n:P) WHERE n.k % 41 = 0 CREATE (:P {k: -1 - n.k, c: n.c})-[:R {w: 1.5}]->(:P {k: n.k + 1000}) DETACH DELETE n",
        "MATCH (n:P) WHERE n.k % 50 = 6 REMOVE n.k", "MATCH (n:P) WHERE n.k % 60 = 5 REMOVE n:P",
    ]

    @Test(arguments: queries.indices)
    func answersAsThePlainestPlan(number: Int) throws {
        let (graph, (query, step)) = (try Self.makeGraph(), Self.queries[number])
        let plan = try graph.plan(query)
        #expect(plan.contains(step), "\(plan)")
        var (fast, plain) = (QueryEngine.Options(), QueryEngine.Options())
        fast.batchRowCount = 40
        (plain.mergesRows, plain.usesIndexes, plain.vectorRowCountMinimum) = (false, false, .max)
        // Planned once, for the graph as it is now.
        let plans = try [fast, plain].map {
            try QueryEngine($0).prepare(query, dialect: .cypher9, over: graph.store.beginRead())
        }
        func compare(_ transaction: Transaction, _ comment: Comment) throws {
            let answers = try plans.map { try Graph.run($0, transaction).sorted }
            #expect(!answers[1].isEmpty && answers[0].elementsEqual(answers[1]), comment)
        }
        try compare(graph.store.beginRead(), "at first")
        for change in Self.changes {
            let (before, writer) = (graph.store.beginRead(), graph.committer.begin(nodes: 99, relationships: 99))
            _ = try Graph.run(try graph.engine.prepare(change, dialect: .cypher9, over: writer), writer)
            try compare(writer, "within \(change)")
            try graph.committer.commitAndWait(writer)
            try compare(before, "a snapshot before \(change)")
            try compare(graph.store.beginRead(), "after \(change)")
        }
        try graph.store.checkpoint()
        try compare(graph.store.beginRead(), "after a checkpoint")
    }

    /// Groups come one after the other until the last rows, which belong to earlier ones.
    @Test(arguments: [0, 1, 700, 3000])
    func pairsAreKnownAgainAfterTheirRun(lateCount: Int) throws {
        let pairs = (0..<5000).map { [$0 / 50, $0 * $0 % 37] } + (0..<lateCount).map { [$0 * 7 % 100, $0 % 41] }
        let list = Value.list(pairs.map { .list($0.map { .integer(Int64($0)) }) })
        let expected = Dictionary(grouping: Set(pairs)) { $0[0] }.map { "\($0) | \($1.count)" }.sorted()
        for ending in ["RETURN x[0], count(DISTINCT x[1])", "WITH DISTINCT x[0] AS a, x[1] AS b RETURN a, count(*)"] {
            #expect(try Graph().sorted("UNWIND $list AS x \(ending)", ["list": list]) == expected)
        }
    }

    /// The second query does not know the end while it walks.
    @Test(arguments: ["-[r:R*4]->", "<-[r*2..5]-", "-[r*0..3]-", "-[r:S*]->", "-[r*..5 {c: 'x'}]-"])
    func aWalkBetweenTwoNodesFindsAllTheirPaths(link: String) throws {
        let graph = try Self.makeGraph()
        let start = "MATCH (b:P {i: 5}) WITH b LIMIT 8 MATCH (a:P {i: 5}) WITH a, b LIMIT 999"
        let expected = try graph.sorted("\(start) MATCH (a)\(link)(c) WHERE [c][0] = b RETURN a.k, b.k, r")
        #expect(try graph.sorted("\(start) MATCH (a)\(link)(b) RETURN a.k, b.k, r") == expected)
        #expect(!expected.isEmpty || link.contains(":S"))
    }

    /// The trails between two nodes of this graph cannot be listed in a lifetime.
    @Test(arguments: [
        ("RETURN EXISTS { (a)-[*]-(b) }", "true"), ("RETURN EXISTS { (a)-[*]-(alone) }", "false"),
        ("MATCH (a)-[*]-(b) RETURN DISTINCT b.k", "20"), ("MATCH (a)-[*2..]-(alone) RETURN count(*)", "0"),
    ])
    func whetherThereIsAPathIsFoundWithoutTryingAll(ending: String, answer: String) throws {
        let graph = try Self.makeGraph()
        try graph.run("CREATE (:P {k: -1})-[:R]->()")
        let query = "MATCH (a:P {k: 13}), (b:P {k: 20}), (alone:P {k: -1}) \(ending)"
        #expect(try graph.lines(query) == [answer])
    }

    /// Without its bound the walk would not end.
    @Test(arguments: [
        ("length(p) <= $n", "1..3"), ("$n > size(r)", "1..2"), ("length(p) = 2", "2"), ("length(p) < -1", "9..0"),
    ])
    func aConditionOnTheLengthEndsTheWalk(condition: String, length: String) throws {
        let graph = try Self.makeGraph()
        let found = try graph.sorted(
            "MATCH p = (:P {k: 13})-[r*]-(b) WHERE \(condition) RETURN b.k", ["n": .integer(3)])
        let expected = length == "9..0" ? [] : try graph.sorted("MATCH (:P {k: 13})-[*\(length)]-(b) RETURN b.k")
        #expect(found == expected)
    }

    @Test func aPlanGivesWayWhereItsAssumptionFails() throws {
        let graph = try Self.makeGraph()
        let query = "EXPLAIN MATCH (a:P)-[:R]->(b) RETURN a.k, count(b)"
        try graph.run("CREATE (:P {k: -1})")
        #expect(try !graph.lines(query).joined().contains("Aggregation"))
        try graph.run("CREATE (:P)")
        #expect(try graph.lines(query).joined().contains("Aggregation"))
    }

    /// Rows with equal keys keep their order, whatever the limit.
    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func sortsAsAStableSortDoes(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let kinds: [[Value]] = [
            [.integer(.min), .integer(-1), .integer(0), .integer(7), .integer(.max)],
            [.integer(1), .float(1), .float(-0.0), .float(.nan), .integer(1 << 53 + 1), .float(0x1p53), .null],
            ["", "a", "a\0", "fifteen bytes..", "sixteen bytes..b", "sixteen bytes..c", "sixteen bytes..cc"].map {
                .string($0)
            }, [.string("a"), .integer(1), .boolean(true), .list([]), .null],
        ]
        let graph = try Graph()
        for limit in [0, 1, 5, 400, 5000, 5000, 3, 90] {
            let chosen = (0..<3).map { _ in kinds[Int.random(in: kinds.indices, using: &generator)] }
            let rows = (0..<2500).map { _ in chosen.map { $0[Int.random(in: $0.indices, using: &generator)] } }
            let expected = rows.indices.sorted { a, b in
                let orders = [rows[a][0].order(rows[b][0]), rows[b][1].order(rows[a][1]), rows[a][2].order(rows[b][2])]
                return orders.first { $0 != 0 }.map { $0 < 0 } ?? (a < b)
            }
            let found = try graph.lines(
                """
                UNWIND range(0, 2499) AS i WITH i, $rows[i][0] AS a, $rows[i][1] AS b, $rows[i][2] AS c
                RETURN i ORDER BY a, b DESC, c LIMIT \(limit)
                """, ["rows": .list(rows.map { .list($0) })])
            #expect(found.elementsEqual(expected.prefix(limit).map(String.init)), "seed \(seed), limit \(limit)")
        }
    }
}
