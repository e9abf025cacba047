import GraphModel
import QueryTestSupport
import Testing

/// GROUP BY, the shorthands of Cypher 25, and the values that Neo4j coerces.
struct Cypher25FormTests {
    private let graph: Graph

    init() throws {
        graph = try Graph(
            """
            CREATE (:M {genre: 'drama', year: 2016, rating: 4}), (:M {genre: 'drama', year: 2022, rating: 2}),
                   (:M {genre: 'horror', year: 2019, rating: 3, tags: ['a']}), (:M {genre: 'horror', year: 2019, rating: 3, tags: []})
            """)
    }

    @Test(
        arguments: [
            ("RETURN m.genre AS genre, sum(m.rating) GROUP BY genre", ["drama | 6", "horror | 6"]),
            ("RETURN m.genre, count(*) GROUP BY m.genre, m.year", ["drama | 1", "drama | 1", "horror | 2"]),
            ("RETURN m.genre GROUP BY m.genre, m", ["drama", "drama", "horror", "horror"]),
            ("RETURN DISTINCT count(*) GROUP BY m.year", ["1", "2"]),
            ("RETURN m.year + 1 + count(*) GROUP BY m.year + 1", ["2018", "2022", "2024"]),
            ("RETURN toUpper(m.genre) GROUP BY m.genre", ["DRAMA", "HORROR"]),
            ("RETURN m.genre, m.rating GROUP BY ALL", ["drama | 2", "drama | 4", "horror | 3"]),
            ("RETURN m.genre, max(m.year) GROUP BY ALL", ["drama | 2022", "horror | 2019"]),
            ("RETURN count(*), 7 GROUP BY ()", ["4 | 7"]), ("RETURN 7 GROUP BY ()", ["7"]),
            ("RETURN m.genre GROUP BY m.genre, m.year ORDER BY m.year DESC, count(*) LIMIT 2", ["drama", "horror"]),
            ("WITH count(*) AS c GROUP BY m.genre WHERE m.genre = 'drama' RETURN *", ["2"]),
            ("RETURN [m IN [{genre: m.genre + '!'}] | m.genre] GROUP BY m.genre", ["[drama!]", "[horror!]"]),
            ("RETURN m {.year}, COUNT { (m) } GROUP BY m ORDER BY m.year LIMIT 1", ["{year: 2016} | 1"]),
            ("CALL (m) { UNWIND [1, 1] AS i RETURN m.year + sum(i) AS s GROUP BY i } RETURN max(s)", ["2024"]),
        ] as [(String, [String])])
    func groupsByTheListedKeys(ending: String, rows: [String]) throws {
        #expect(try graph.sorted("CYPHER 25 MATCH (m:M) " + ending) == rows)
    }

    @Test(
        arguments: [
            ("RETURN m.year, count(*) GROUP BY m.genre", "no key of GROUP BY"),
            ("RETURN m.year GROUP BY ()", "no key of GROUP BY"),
            ("RETURN count(*) AS c GROUP BY c", "cannot be a key"),
        ])
    func whatIsNoKeyIsRefused(ending: String, message: String) {
        #expect(graph.error("CYPHER 25 MATCH (m:M) " + ending)?.message.contains(message) == true)
    }

    @Test(
        arguments: [
            ("allReduce(t = 0, x IN [1, 2] | t + x, t < 4)", "true"),
            ("allReduce(t = 0, x IN [3, -3] | t + x, t < 3)", "false"),
            ("allReduce(t = 9, x IN [] | t + x, t < 4)", "true"),
            ("allReduce(t = 0, x IN null | t + x, t < 4)", "null"),
            ("allReduce(t = 0, x IN [null, 1] | coalesce(x, 0), x > 0)", "null"),
            ("allReduce(t = 1, x IN [1, 0] | t / x, t > 1)", "false"),
            ("allReduce(t = [], x IN [1, 2] | t + x, allReduce(t = 0, y IN t | t + y, t < 4))", "true"),
            (
                "format(datetime('2024-06-27T14:30:45.123+02:00'), \"yyyy-MM-dd'T'HH:mm:ss.SSSZ\")",
                "2024-06-27T14:30:45.123+0200"
            ),
            (
                "[format(date('2020-01-02')), format(null), format(date('2020-01-02'), null)]",
                "[2020-01-02, null, null]"
            ),
            ("[p IN ['h:mm', 'm', 's.SS'] | format(duration('PT100M0.129S'), p)]", "[1:40, 100, 6000.12]"),
            ("format(duration('P1Y4M9D'), \"y 'years' q M, w d\")", "1 years 1 1, 1 2"),
            ("format(duration('P1Y4M'), 'M')", "16"),
        ])
    func shorthands(expression: String, result: String) throws {
        #expect(try graph.lines("CYPHER 25 RETURN " + expression) == [result])
    }

    @Test func forAndPropertyExists() throws {
        #expect(try graph.lines("CYPHER 25 FOR x IN [1, 2] FOR y IN [x] RETURN sum(y)") == ["3"])
        #expect(try graph.lines("MATCH (m:M) WHERE property_exists(m, tags) RETURN count(*)") == ["2"])
        #expect(try graph.lines("OPTIONAL MATCH (m:None) RETURN property_exists(m, tags)") == ["null"])
    }

    @Test func aListIsAConditionAndASingleValueAList() throws {
        #expect(try graph.lines("MATCH (m:M) WHERE m.tags RETURN m.tags") == ["[a]"])
        #expect(
            try graph.lines("RETURN true AND $full, NOT $empty", ["full": .list([.null]), "empty": .list([])]) == [
                "true | true"
            ])
        #expect(try graph.lines("CYPHER 1.8 CREATE (n) FOREACH(x in 3 : SET n.x = x) WITH n RETURN n.x") == ["3"])
        #expect(try graph.lines("MATCH (m:M) WHERE any(g IN m.genre WHERE g = 'drama') RETURN count(*)") == ["2"])
        #expect(graph.error("RETURN true AND [1]")?.code == .syntaxError)
    }

    @Test func aComputedKeyMayFollowAnExpression() throws {
        try graph.run("CREATE (:A {old: 1})-[:R]->(:B)")
        try graph.run(
            "MATCH ()-[r:R]->() SET startNode(r).x = 1, startNode(r)[$k] = 2, startNode(r).y = 3", ["k": .string("k")])
        try graph.run("MATCH ()-[r:R]->() REMOVE startNode(r)['old']")
        #expect(try graph.lines("MATCH (a:A) RETURN a.old, a.x, a.k, a.y, size(keys(a))") == ["null | 1 | 2 | 3 | 3"])
    }

    @Test func mergeReadsWhatItsPatternGives() throws {
        let merge = "UNWIND [1, 1, 2] AS i MERGE (a:A {v: i})-[r:R {w: a.v + 1}]->(b:B {v: a.v}) RETURN r.w, b.v"
        #expect(try graph.lines(merge) == ["2 | 1", "2 | 1", "3 | 2"])
        #expect(try graph.lines("RETURN COUNT { (:A)-->(:B) }") == ["2"])
        #expect(graph.error("MERGE (a:A {v: rand()})-[:R]->(b {v: a.v})")?.code == .syntaxError)
    }
}
