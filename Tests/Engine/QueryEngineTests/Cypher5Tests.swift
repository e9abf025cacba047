import GraphModel
import QueryTestSupport
import Testing

struct Cypher5Tests {
    private let graph: Graph

    init() throws {
        graph = try Graph(
            "CREATE (a:U {id: 1})-[:R {w: 1}]->(:F {id: 9})-[:S]->(:G {id: 8}), (:U {id: 2}), (:U {id: 3})")
    }

    @Test(
        arguments: [
            (
                "[1_000, 0x_FF, 2.5f, 1.0e1_0 > 0, Inf, -Infinity, isNaN(NaN)]",
                "[1000, 255, 2.5, true, inf, -inf, true]"
            ),
            ("[inf IN [1] | inf]", "[1]"),
            (
                "[1 IS :: INTEGER, 1 IS NOT :: FLOAT, 'a' IS TYPED VARCHAR, 1 :: STRING | INT]",
                "[true, true, true, true]"
            ),
            (
                "[null IS :: INTEGER, null IS :: INTEGER NOT NULL, null :: ANY!, null :: NOTHING, 1 :: NULL]",
                "[true, false, false, false, false]"
            ),
            (
                "[[1, null] :: LIST<INTEGER>, [1, null] :: LIST<INTEGER!>, [] :: LIST<NOTHING>, [[1]] :: INT LIST LIST]",
                "[true, false, true, true]"
            ),
            (
                "[[1, 'a'] :: LIST<INT> | LIST<STRING>, [1, 'a'] :: LIST<ANY<INT | STRING>>, {} :: PROPERTY VALUE]",
                "[false, true, false]"
            ),
            ("[datetime() :: TIMESTAMP WITH TIME ZONE, date() :: LOCAL DATETIME]", "[true, false]"),
            ("[x IN ['2020-01-02', 1] WHERE x IS :: STRING | date(x)]", "[2020-01-02]"),
            (
                "[x IN [2, 7, null, 'ab', 1.5, 0] | CASE x WHEN 2, 4 THEN 'a' WHEN > 5 THEN 'b' WHEN IS NULL THEN 'c' WHEN STARTS WITH 'a' THEN 'd' WHEN IS TYPED FLOAT THEN 'e' ELSE 'f' END]",
                "[a, b, c, d, e, f]"
            ),
            ("CASE count(*) WHEN > 0 THEN sum(2) END", "2"),
            ("none(i IN range(1, 200) WHERE CASE rand() WHEN < 0.5 THEN 1 WHEN >= 0.5 THEN 2 END IS NULL)", "true"),
            (
                "[trim(LEADING 'x' FROM 'xax'), trim(TRAILING 'x' FROM 'xax'), trim('x' FROM 'xax'), trim(BOTH FROM ' a '), trim(FROM ' a')]",
                "[ax, xa, a, a, a]"
            ),
            ("[from IN [' a'] | trim(from)]", "[a]"),
            ("date('2020-03-01').quarterDay", "61"),
            (
                "[vector.similarity.cosine([1, 0], [0, 2]), vector.similarity.euclidean([1, 0], [1, 1]), vector.similarity.cosine(null, [1])]",
                "[0.5, 0.5, null]"
            ),
            (
                "[coll.distinct([1, 1]), coll.flatten([[[1]], 2]), coll.indexOf([4, 5], 5), coll.max([1, 2]), coll.min([1, 2])]",
                "[[1], [[1], 2], 1, 2, 1]"
            ),
            ("[coll.insert([1], 1, 2), coll.remove([1, 2], 0), coll.sort([2, 1])]", "[[1, 2], [2], [1, 2]]"),
        ] as [(String, String)])
    func expressions(expression: String, expected: String) throws {
        #expect(try graph.value("RETURN " + expression).text == expected)
    }

    @Test(
        arguments: [
            ("MATCH (u:U) ORDER BY u.id DESC OFFSET 1 LIMIT 1 RETURN u.id", "2"),
            ("MATCH (u:U) WITH u WHERE u.id > 1 LIMIT 1 RETURN count(*)", "1"),
            (
                "USE neo4j MATCH (u:U) USING INDEX SEEK u:U(id) USING SCAN u:U USING JOIN ON u WHERE u.id = 2 RETURN u.id",
                "2"
            ),
            ("MATCH (u)—[:R]—>(f) RETURN f.id", "9"),
            ("MATCH ()-[r]->() WHERE r:% AND r:$(['R']) RETURN count(*)", "1"),
            ("MATCH (u:U) FINISH", ""),
            ("MATCH p = (n:F) RETURN [p = (n)-->() | length(p)], length(p)", "[1] | 0"),
            ("CALL db.labels() YIELD label FINISH", ""),
            ("MATCH (u:U) CALL (u) { INSERT (:N) FINISH } MATCH (n:N) RETURN count(*)", "9"),
            ("MATCH (u:U {id: 2}) NODETACH DELETE u WITH 1 AS x MATCH (u:U) RETURN count(*)", "2"),
            ("MATCH (u:U {id: 2}) SET u['a' + 'b'] = 1 REMOVE u['id'] RETURN properties(u)", "{ab: 1}"),
            ("WITH 1 AS a, 2 AS b WITH *, a + 5 AS a WITH *, b RETURN *", "6 | 2"),
            ("WITH 1 AS x CALL { WITH 2 AS x RETURN x AS y } RETURN x, y", "1 | 2"),
            (
                "MATCH (u:U) OPTIONAL CALL (u) { MATCH (u)-->(f) RETURN f } RETURN u.id, f.id ORDER BY u.id",
                "1 | 9; 2 | null; 3 | null"
            ),
            ("MATCH (u:U) OPTIONAL CALL (u) { MATCH (u)-->(f) RETURN f LIMIT 1 } RETURN count(*), count(f)", "3 | 1"),
            ("MATCH (u:U) OPTIONAL CALL () { MATCH (f:None) RETURN f } RETURN count(*)", "3"),
            ("UNWIND [[], [1]] AS l OPTIONAL CALL apoc.coll.partition(l, 1) YIELD value RETURN value", "null; [1]"),
            (
                "SHOW TRANSACTIONS YIELD transactionId AS t WHERE false TERMINATE TRANSACTIONS t YIELD message RETURN count(message)",
                "0"
            ),
            ("CYPHER 25 MATCH (u:U) LET a = u.id * 2, b = 1 FILTER a > 4 RETURN ALL a + b", "7"),
            ("CYPHER 25 OPTIONAL MATCH (n:None) FILTER n.id = 1 RETURN count(*)", "0"),
            ("CYPHER 25 CREATE (:N) MATCH (n:N) RETURN count(*)", "1"),
            ("CYPHER 25 MATCH (u:U) RETURN u ORDER BY u.id LIMIT 2 NEXT RETURN sum(u.id) AS s NEXT RETURN s + 1", "4"),
            ("CYPHER 25 MATCH (u:U) SET u.x = 1 NEXT MATCH (u {x: 1}) RETURN count(*)", "3"),
            (
                "CYPHER 25 RETURN 1 AS a UNION RETURN 2 AS a NEXT RETURN a UNION RETURN a + 1 AS a NEXT RETURN sum(a)",
                "6"
            ),
            ("CYPHER 25 { RETURN 1 AS a UNION RETURN 1 AS a } UNION ALL { RETURN 1 AS a }", "1; 1"),
            ("CYPHER 25 WHEN false THEN RETURN count(*) AS a WHEN true THEN RETURN 2 AS a ELSE RETURN 3 AS a", "2"),
            (
                "CYPHER 25 MATCH (u:U) RETURN u NEXT WHEN u.id = 1 THEN RETURN u, 'a' AS k WHEN u.id = 2 THEN RETURN u, 'b' AS k NEXT RETURN u.id, k ORDER BY k",
                "1 | a; 2 | b"
            ),
            (
                "CYPHER 25 MATCH (u:U) CALL (u) { WHEN u.id = 1 THEN SET u.id = 2 WHEN u.id = 2 THEN SET u.id = 10 } RETURN sum(u.id)",
                "15"
            ),
            ("CYPHER 25 MATCH REPEATABLE ELEMENTS (:U)-[:R]-()-[:R]-(b) RETURN b.id", "1"),
            ("CYPHER 25 MATCH DIFFERENT RELATIONSHIPS (:U)-[:R]-()-[:R]-(b) RETURN b.id", ""),
        ] as [(String, String)])
    func queries(query: String, expected: String) throws {
        #expect(try graph.lines(query).joined(separator: "; ") == expected)
    }

    @Test(
        arguments: [
            ("USE other RETURN 1", "DatabaseNotFound"),
            ("FINISH RETURN 1", "SyntaxError"),
            ("RETURN 1_", "SyntaxError"),
            ("RETURN 1 IS :: INTEGER NOT NULL | STRING", "SyntaxError"),
            ("MATCH (u:U) SET u[1] = 1", "TypeError"),
            ("MATCH (u:U) WITH u.id AS x MATCH (x)-->() RETURN 1", "SyntaxError"),
            ("WITH 1 AS a CALL { WITH a + 1 AS b RETURN b } RETURN b", "SyntaxError"),
            ("RETURN EXISTS { CALL apoc.create.node([], {}) YIELD node }", "SyntaxError"),
            ("RETURN vector.similarity.cosine([0], [1])", "ArgumentError"),
            ("RETURN vector.similarity.euclidean([1], [1, 2])", "ArgumentError"),
            ("LET a = count(*) RETURN a", "SyntaxError"),
            ("RETURN 1 AS a NEXT RETURN count(*) AS c UNION RETURN 1 AS d", "SyntaxError"),
            ("CREATE TEXT INDEX FOR (n:A) ON (n.a, n.b)", "SyntaxError"),
            ("CREATE CONSTRAINT FOR (n:A) REQUIRE n.a IS :: MAP", "SyntaxError"),
        ] as [(String, String)])
    func errors(query: String, code: String) { #expect(graph.error(query)?.code.name.hasSuffix("." + code) == true) }
}
