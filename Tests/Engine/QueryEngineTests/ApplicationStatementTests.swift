import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import Testing

/// Details of Neo4j that its applications rely on.
struct ApplicationStatementTests {
    private let graph: Graph

    init() throws { graph = try Graph("CREATE (:P {k: 1, at: point({x: 1, y: 1})})-[:T]->(:P {k: 2, at: 'nowhere'})") }

    @Test(
        arguments: [
            ("MATCH (p)-[r]->(a) RETURN *", ["a", "p", "r"]),
            ("WITH 1 AS z, 2 AS a, 3 AS B RETURN *, 4 AS c, 5 AS a", ["B", "z", "c", "a"]),
            ("CALL dbms.components() YIELD versions, name RETURN *", ["name", "versions"]),
            ("CALL dbms.components() YIELD versions, name", ["versions", "name"]),
            ("SHOW INDEXES YIELD type, name RETURN *", ["type", "name"]),
            ("CYPHER 1.8 START z = node(*) MATCH z-->a RETURN *", ["z", "a"]),
        ] as [(String, [String])])
    func theColumnsOfAStarAreSortedByName(query: String, columns: [String]) throws {
        #expect(try graph.run(query).columns == columns)
    }

    @Test(
        arguments: [
            ("datetime('1970-01-01T00:01Z').epochseconds", "60"), ("date('2020-03-04').YEAR", "2020"),
            ("duration('PT90M').MINUTES", "90"), ("point({x: 1, y: 2}).X", "1.0"),
            ("date('2023-4-4')", "2023-04-04"), ("date('2023-4')", "2023-04-01"), ("date('2023-W1-2')", "2023-01-03"),
            ("date('2023-Q2-5')", "2023-04-05"), ("localtime('4:4:4')", "04:04:04"), ("time('9:30').hour", "9"),
            ("datetime('2023-4-4T4:05:00Z') = datetime('2023-04-04T04:05Z')", "true"),
            ("isNaN(toFloat('NaN'))", "true"), ("toFloat(' -Infinity') < -1e308", "true"), ("toFloat('nan')", "null"),
            ("toInteger('Infinity')", "null"),
            ("n {k: 5, .*}.k", "5"), ("n {.*, k: 5}.k", "5"), ("size(keys(n {k: 5, .*}))", "2"),
        ] as [(String, String)])
    func anExpressionHasNeo4jsValue(expression: String, value: String) throws {
        #expect(try graph.lines("MATCH (n {k: 1}) RETURN " + expression) == [value])
    }

    @Test(arguments: [
        "date('20234')", "date('2023-4-004')", "date('2023-13-1')", "localtime('930')", "localtime('9:3:60')",
    ])
    func aMalformedDateIsRefused(expression: String) {
        #expect(graph.error("RETURN " + expression)?.code == .argumentError)
    }

    @Test func aBoxLeavesOutWhatIsNoPointWithAndWithoutAnIndex() throws {
        let query = "MATCH (n:P) WHERE point.withinBBox(n.at, $corner, point({x: 2, y: 2})) RETURN n.k"
        let corner = try graph.value("RETURN point({x: 0, y: 0})")
        for _ in ["scan", "index"] {
            #expect(try graph.lines(query, ["corner": corner]) == ["1"])
            #expect(try graph.lines(query, ["corner": .integer(0)]) == [])
            try graph.run("CREATE POINT INDEX IF NOT EXISTS FOR (n:P) ON (n.at)")
        }
    }

    @Test func cypher25SortsByAnAggregateThatIsNotReturned() throws {
        let query = "UNWIND [[1, 9], [2, 5], [2, 7]] AS p RETURN p[0] AS key, count(*) AS c ORDER BY min(p[1])"
        #expect(try graph.lines("CYPHER 25 " + query) == ["2 | 2", "1 | 1"])
        #expect(graph.error(query)?.code == .syntaxError)
    }

    @Test(
        arguments: [
            ("CREATE CONSTRAINT ON (n:A) ASSERT n.k IS UNIQUE", nil, "An equivalent constraint already exists, '"),
            (
                "CREATE CONSTRAINT c FOR (n:A) REQUIRE n.k IS UNIQUE", nil,
                "An equivalent constraint already exists, 'c'."
            ),
            ("CREATE INDEX ON :A(k)", nil, "An equivalent index already exists, '"),
            (
                "CREATE BTREE INDEX i FOR (n:A) ON (n.k)", "CREATE INDEX i FOR (n:A) ON (n.k)",
                "An equivalent index already exists, 'i'."
            ),
            (
                "CREATE INDEX i FOR (n:A) ON (n.k)", "CREATE INDEX i FOR (n:B) ON (n.k)",
                "There already exists an index called 'i'."
            ),
            (
                "CREATE CONSTRAINT c FOR (n:A) REQUIRE n.k IS UNIQUE", "CREATE INDEX c FOR (n:B) ON (n.k)",
                "There already exists a constraint called 'c'."
            ),
        ] as [(String, String?, String)])
    func aSchemaErrorBeginsAsNeo4js(first: String, second: String?, opening: String) throws {
        try graph.run(first)
        let message = try #require(graph.error(second ?? first)).message
        #expect(message.hasPrefix(opening), "\(message)")
    }

    @Test(
        arguments: [
            ("MATCH (p:P) USING INDEX p:P(nosuch) RETURN p", ["Schema.HintedIndexNotFound"]),
            ("MATCH (p:P) USING INDEX p:P(k) RETURN p", ["Statement.DirectiveIgnored"]),
            ("MATCH (p:P) USING SCAN p:P RETURN p", []),
            ("CYPHER runtime=parallel RETURN 1", ["Statement.DirectiveIgnored"]),
            ("CREATE INDEX FOR (n:A) ON (n.k) OPTIONS {nonsense: 1}", ["Statement.UnknownOption"]),
            ("CREATE INDEX FOR (n:A) ON (n.k) OPTIONS {indexProvider: 'range-1.0'}", ["Statement.DirectiveIgnored"]),
            ("CREATE CONSTRAINT FOR (n:A) REQUIRE n.k IS UNIQUE OPTIONS $options", ["Statement.DirectiveIgnored"]),
            ("CREATE INDEX FOR (n:A) ON (n.k) OPTIONS {}", []),
            ("MATCH ()-[r:T&U]->() RETURN r", ["Statement.UnsatisfiableRelationshipTypeExpression"]),
            ("MATCH (()-[r:!%]->())+ RETURN r", ["Statement.UnsatisfiableRelationshipTypeExpression"]),
            ("MATCH ()-[r:T&!U]->() RETURN r", []),
        ] as [(String, [String])])
    func whatHasNoEffectGetsANotification(query: String, codes: [String]) throws {
        try graph.run("CREATE INDEX FOR (n:P) ON (n.k)")
        let prepared = try graph.engine.prepare(query, dialect: .cypher9, over: graph.store.beginRead())
        let found = prepared.notifications.map { QueryNotification.Wording($0.subject).code }
        #expect(found == codes.map { "Neo.ClientNotification." + $0 })
    }

    @Test func explainNamesTheParametersThatAreMissing() throws {
        let query = "EXPLAIN MATCH (p {k: $k}) RETURN $other"
        let statistics = try graph.run(query, ["other": .null]).statistics
        #expect(statistics.notifications.map(\.subject) == [.parametersNotProvided(["k"])])
        #expect(!statistics.containsUpdates)
        #expect(try graph.run(query, ["k": .null, "other": .null]).statistics.notifications.isEmpty)
    }
}
