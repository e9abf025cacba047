import Cypher
import Testing

@Suite struct StatementTargetTests {
    @Test(
        arguments: [
            ("", .session), ("MATCH (user) RETURN user", .session), ("CREATE (:User)", .session),
            ("CREATE user = (a)-[:R]->(b)", .session), ("START database = node(0) RETURN database", .session),
            ("CREATE INDEX user FOR (n:N) ON n.k", .session), ("DROP INDEX database", .session),
            ("SHOW USERS", .session),
            ("RETURN 'USE shop'", .session), ("/* USE shop", .session), ("USE", .session), ("USE `", .session),
            ("use Shop match (n) return n", .named("Shop")), ("USE a.`b-c`.d RETURN 1", .named("a.b-c.d")),
            ("// why\n /* so */ USE shop RETURN 1", .named("shop")), ("USE shop CREATE (n)", .named("shop")),
            ("USE GRAPH shop RETURN 1", .named("shop")), ("USE GRAPH `return` RETURN 1", .named("return")),
            ("USE graph RETURN 1", .named("graph")), ("USE graph INSERT (n)", .named("graph")),
            ("USE graph.eu RETURN 1", .named("graph.eu")), ("USE graph STOP DATABASE a", .administration),
            ("EXPLAIN CYPHER 25 runtime = parallel USE shop RETURN 1", .named("shop")),
            ("CYPHER 5 PROFILE USE shop RETURN 1", .named("shop")), ("USE shop DROP USER ada", .administration),
            ("create user ada set password 'x'", .administration), ("CREATE OR REPLACE USER $u", .administration),
            ("ALTER CURRENT USER SET PASSWORD FROM 'a' TO 'b'", .administration),
            ("RENAME USER a TO b", .administration),
            ("GRANT ROLE reader TO a", .administration), ("REVOKE ROLE reader FROM a", .administration),
            ("CREATE DATABASE `a-b`", .administration), ("CREATE OR REPLACE DATABASE $0", .administration),
            ("CALL dbms.recreateDatabase('a')", .administration), ("CALL dbms.info()", .session),
            ("USE shop call dbms.cluster.recreateDatabase('a')", .administration),
            ("USE shop CALL db.ping()", .named("shop")),
            ("UNDROP DATABASE a", .administration), ("START DATABASE a", .administration),
            ("STOP DATABASE a", .administration), ("ALTER DATABASE a SET ACCESS READ ONLY", .administration),
            ("ALTER DATABASE a IF EXISTS SET OPTION txLogEnrichment 'FULL'", .named("a")),
            ("ALTER DATABASE $db REMOVE OPTION txLogEnrichment", .parameter("db")),
        ] as [(String, StatementTarget)])
    func theFirstWordsTell(text: String, expected: StatementTarget) {
        #expect(StatementTarget(of: text) == expected)
    }
}
