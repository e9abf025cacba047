import GraphModel
import QueryTestSupport
import Testing

/// Names, values and error codes that programs for Neo4j 5 rely on.
@Suite struct Neo4jSemanticsTests {
    let graph: Graph

    init() throws { graph = try Graph("CREATE (:U {id: 1, rank: 2}), (:U {id: 2, rank: 1})") }

    static let keywords = """
        create set delete foreach match where with return skip limit order by asc ascending desc descending and or xor \
        not in is union unwind merge optional case when then else end detach remove distinct all any count exists \
        call as on contains starts yield
        """.split(separator: " ").map(String.init)

    @Test(arguments: keywords) func keywordsNameVariables(_ k: String) throws {
        for query in [
            "MATCH (\(k):U {id: 1}) WHERE \(k):U AND NOT \(k).id = 2 SET \(k).x = 1, \(k):V RETURN \(k).id",
            "MATCH (\(k) {id: 1}) WITH \(k) MATCH (\(k)) RETURN count(\(k))",
            "MATCH (\(k) IS U WHERE \(k).id = 1) WITH \(k) {.id} AS m RETURN m.id",
            "CREATE ()-[\(k):T {id: 1}]->() WITH \(k) MATCH ()-[\(k)]->() DELETE \(k) RETURN 1",
            "MATCH \(k) = (:U {id: 1}) RETURN size(nodes(\(k)))",
            "WITH 1 AS \(k) RETURN \(k) ORDER BY \(k) DESC LIMIT 1", "WITH [1] AS \(k) RETURN \(k)[0] AS x",
            "UNWIND [2] AS \(k) WITH DISTINCT \(k) WHERE \(k) IN [2] AND \(k) IS NOT NULL RETURN \(k) - 1",
            "WITH 1 AS \(k) RETURN CASE \(k) WHEN \(k) THEN \(k) ELSE \(k) END",
            "RETURN [\(k) IN [1] WHERE \(k) > 0 | \(k)][0]", "RETURN reduce(\(k) = 0, x IN [1] | \(k) + x)",
            "WITH 1 AS \(k) CALL (\(k)) { RETURN \(k) AS y } RETURN y",
        ] {
            #expect((try? graph.lines(query)) == ["1"], "\(query): \(graph.error(query)?.message ?? "")")
        }
    }

    @Test(arguments: ["\u{A0}", "\u{1680}", "\u{2003}", "\u{2028}", "\u{202F}", "\u{3000}"])
    func unicodeWhiteSpaceEndsAName(_ space: String) throws {
        let query = "CREATE (n:A ) SET n.näme = 1 RETURN keys(n) , labels(n)".replacing(" ", with: space)
        #expect(try graph.lines(query) == ["[näme] | [A]"])
    }

    @Test func aMapProjectionIsNamedAfterItsVariable() throws {
        #expect(try graph.run("MATCH (u:U) RETURN u {.id}").columns == ["u"])
        #expect(try graph.run("MATCH (u:U) RETURN u {.id}, u").columns == ["u {.id}", "u"])
        #expect(try graph.lines("MATCH (u:U) WITH u {.id} WHERE u.id = 1 RETURN u") == ["{id: 1}"])
        #expect(try graph.lines("CALL { MATCH (u {id: 1}) RETURN u {.id} } RETURN u") == ["{id: 1}"])
        #expect(try graph.lines("MATCH (u:U) RETURN u {id: -u.id} ORDER BY u.id LIMIT 1") == ["{id: -2}"])
        #expect(try graph.lines("MATCH (u:U) RETURN u {.id} ORDER BY u.rank, id(u) LIMIT 1") == ["{id: 2}"])
    }

    @Test(arguments: [
        ("duration('P1D') <= duration('P1D')", "true"), ("duration('P1D') < duration('P1D')", "null"),
        ("duration('P1D') <= duration('P2D')", "null"), ("point({x: 1, y: 1}) >= point({x: 1, y: 1})", "true"),
        ("{a: 1} < {a: 2}", "true"), ("{b: 1, a: 2} > {a: 1, b: 2}", "true"), ("{a: 1} < {a: null}", "null"),
        ("{z: 1} < {a: 1, b: 1}", "true"), ("valueType([1, 2.5, null])", "LIST<INTEGER | FLOAT> NOT NULL"),
        ("valueType([[], [1], [1, null], 'a'])", "LIST<STRING NOT NULL | LIST<INTEGER> NOT NULL> NOT NULL"),
        ("toString(localdatetime('2020-05-01T08:15'))", "2020-05-01T08:15:00"),
        ("toString(datetime('2020-01-01T00:00Z'))", "2020-01-01T00:00:00Z"),
        ("toString(localtime('10:30'))", "10:30:00"), ("toString(time('10:30+01:00'))", "10:30:00+01:00"),
        ("datetime().nanosecond % 1000000 + localtime.realtime().nanosecond % 1000000", "0"),
        ("datetime({year: 2020, timezone: 'UTC+02:00'}).offset", "+02:00"),
        ("datetime({year: 2020, timezone: 'GMT-5'}).offset", "-05:00"),
        ("datetime({year: 2020, timezone: 'SystemV/EST5'}).offset", "-05:00"),
        ("datetime({year: 2020, month: 7, timezone: 'SystemV/EST5EDT'}).offset", "-04:00"),
        ("toInteger('9007199254740993.0')", "9007199254740993"), ("toInteger('-0.99999999999999999999')", "0"),
        ("toInteger('9.007199254740993e15')", "9007199254740993"), ("toInteger('1e999999999999')", "null"),
        ("toInteger('-9223372036854775808.9')", "-9223372036854775808"), ("toInteger('1250e-2')", "12"),
    ])
    func expressionsGiveNeo4jsValues(_ expression: String, _ value: String) throws {
        #expect(try graph.lines("RETURN \(expression)") == [value])
    }

    @Test func integersBesideFloatsAreStoredAsFloats() throws {
        let query = "CREATE (n {a: $v})-[r:T {a: $v}]->() SET n.b = $v, r += {b: $v} RETURN n.a + n.b = r.a + r.b, r.b"
        #expect(try graph.lines(query, ["v": .list([.integer(1), .float(0.5)])]) == ["true | [1.0, 0.5]"])
        #expect(try graph.lines("UNWIND range(1, 50) AS i MERGE (n:M {v: [1, 0.5]}) RETURN count(DISTINCT n)") == ["1"])
        #expect(graph.error("CREATE ({v: [1, 0.5, 'a']})")?.code == .typeError)
    }

    @Test func proceduresTakeWhatNeo4jsTake() throws {
        for vector in ["null", "[]", "['1']", "[1.0, null]"] {
            #expect(graph.error("MATCH (n:U) CALL db.create.setNodeVectorProperty(n, 'e', \(vector))") != nil)
        }
        let query = "MATCH (n {id: 1}) CALL apoc.create.addLabels(elementId(n), ['L']) YIELD node RETURN labels(node)"
        #expect(try graph.lines(query) == ["[U, L]"])
        #expect(try graph.lines("CALL apoc.meta.data() YIELD label RETURN DISTINCT label") == ["U", "L"])
        #expect(try graph.run("CALL db.indexes()").columns.count == 10)
        #expect(try graph.run("CALL db.indexes() YIELD owningConstraint").columns == ["owningConstraint"])
    }

    @Test(
        arguments: [
            ("CREATE CONSTRAINT mine IF NOT EXISTS FOR (n:Q) REQUIRE n.i IS UNIQUE", "IndexAlreadyExists"),
            ("CREATE CONSTRAINT IF NOT EXISTS FOR (n:Q) REQUIRE n.i IS NODE KEY", "IndexAlreadyExists"),
            ("CREATE CONSTRAINT i IF NOT EXISTS FOR (n:Q) REQUIRE n.x IS UNIQUE", "IndexWithNameAlreadyExists"),
            ("CREATE CONSTRAINT c FOR (n:Q) REQUIRE n.c IS UNIQUE", "EquivalentSchemaRuleAlreadyExists"),
            ("CREATE CONSTRAINT c FOR (n:Q) REQUIRE n.x IS UNIQUE", "ConstraintWithNameAlreadyExists"),
            ("CREATE CONSTRAINT d FOR (n:Q) REQUIRE n.c IS UNIQUE", "ConstraintAlreadyExists"),
            ("CREATE CONSTRAINT d IF NOT EXISTS FOR (n:Q) REQUIRE n.c IS UNIQUE", nil),
            ("CREATE CONSTRAINT c IF NOT EXISTS FOR (n:Q) REQUIRE n.x IS UNIQUE", nil),
            ("CREATE INDEX i FOR (n:Q) ON (n.i)", "EquivalentSchemaRuleAlreadyExists"),
            ("CREATE INDEX FOR (n:Q) ON (n.u)", "EquivalentSchemaRuleAlreadyExists"),
            ("CREATE INDEX j FOR (n:Q) ON (n.i)", "IndexAlreadyExists"),
            ("CREATE INDEX i FOR (n:Q) ON (n.x)", "IndexWithNameAlreadyExists"),
            ("CREATE INDEX FOR (n:Q) ON (n.c)", "ConstraintAlreadyExists"),
            ("CREATE INDEX IF NOT EXISTS FOR (n:Q) ON (n.c)", nil), ("DROP INDEX nothing", "IndexDropFailed"),
            ("DROP CONSTRAINT nothing", "ConstraintDropFailed"),
            ("CREATE DATABASE x IF NOT EXISTS", "UnsupportedAdministrationCommand"),
            ("CREATE OR REPLACE DATABASE $x", "UnsupportedAdministrationCommand"),
            ("DROP DATABASE x", "UnsupportedAdministrationCommand"),
        ] as [(String, Substring?)])
    func schemaCommandsFailWithNeo4jsCodes(_ command: String, _ code: Substring?) throws {
        try graph.run("CREATE INDEX i FOR (n:Q) ON (n.i)")
        try graph.run("CREATE INDEX FOR (n:Q) ON (n.u)")
        try graph.run("CREATE CONSTRAINT c FOR (n:Q) REQUIRE n.c IS UNIQUE")
        #expect(graph.error(command)?.code.name.split(separator: ".").last == code)
    }

    @Test func generatedNamesDoNotCollide() throws {
        for _ in 0..<2 {
            try graph.run("CREATE CONSTRAINT IF NOT EXISTS FOR (n:P) REQUIRE (n.user, n.id) IS UNIQUE")
            try graph.run("CREATE CONSTRAINT IF NOT EXISTS FOR (n:P) REQUIRE n.user_id IS UNIQUE")
            try graph.run("CREATE INDEX IF NOT EXISTS FOR (n:Q) ON (n.k)")
            try graph.run("CREATE INDEX IF NOT EXISTS FOR ()-[n:Q]-() ON (n.k)")
        }
        #expect(
            try graph.sorted("SHOW INDEXES YIELD name")
                == ["index_Q_k", "index_Q_k_2", "unique_P_user_id", "unique_P_user_id_2"])
    }

    @Test func messagesNameTheRemedy() {
        #expect(graph.error("RETURN toUper('a')")?.message.contains("toUpper") == true)
        #expect(graph.error("CREATE (a)-[:T]->() DELETE a")?.message.contains("DETACH DELETE") == true)
    }
}
