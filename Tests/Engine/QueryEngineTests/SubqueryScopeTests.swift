import GraphModel
import QueryTestSupport
import Testing

/// The outer variables of a subquery stay in scope to its closing brace.
@Suite struct SubqueryScopeTests {
    let graph: Graph

    init() throws { graph = try Graph("CREATE (:U {id: 1})-[:R]->(:F), (:U {id: 2}), (:U {id: 3})") }

    /// Clauses that give one row and do not list `u`.
    static let projections = [
        "WITH 1 AS k", "WITH DISTINCT 1 AS k", "MATCH (f) WITH f ORDER BY f.id LIMIT 1", "MATCH (f) WITH count(f) AS k",
        "MATCH (f:None) WITH count(f) AS k", "MATCH (f:F) WITH f, count(*) AS k",
        "MATCH (f) WITH u, count(f) AS k WITH k", "MATCH (f) WITH u, count(f) AS k WITH sum(k) AS s WITH max(s) AS m",
        "MATCH (f) WITH collect(f.id) AS ids WHERE u.id IN ids", "MATCH (f) WITH u.id + count(f) AS k ORDER BY u.id",
        "MATCH (f) WITH u, collect(f.id) AS ids WHERE 1 IN ids WITH count(*) AS k",
    ]

    @Test(arguments: projections) func readsSeeTheOuterVariable(_ with: String) throws {
        let body = "\(with) MATCH (u)-[:R]->(x)"
        for clauses in [
            "WHERE EXISTS { \(body) }", "WHERE COUNT { \(body) } = 1", "WHERE size(COLLECT { \(body) RETURN x }) = 1",
            "CALL (u) { \(body) RETURN x }", "CALL (*) { \(body) RETURN x }", "CALL (u) { \(body) WITH x RETURN * }",
            "CALL (u) { \(body) RETURN x UNION \(body) RETURN x }",
            "WHERE EXISTS { WITH count(*) AS one WHERE EXISTS { \(body) } }",
            "CALL (u) { WITH count(*) AS one CALL (*) { \(body) RETURN x } RETURN x }",
            "WHERE any(u IN [u] WHERE EXISTS { \(body) })",
        ] {
            let query = "MATCH (u:U) \(clauses) RETURN u.id"
            #expect(try graph.lines(query) == ["1"], "\(query)")
            #expect(try graph.plainLines(query) == ["1"], "\(query)")
        }
    }

    @Test(arguments: projections) func writesChangeOnlyTheOuterVariable(_ with: String) throws {
        try graph.run("MATCH (u:U {id: 2}) CALL (u) { \(with) MATCH (u)-[r]->() DELETE r }")
        try graph.run("MATCH (u:U {id: 2}) CALL (u) { \(with) MERGE (u)-[:T]->(:G) CREATE (u)-[:S]->() }")
        #expect(try graph.sorted("MATCH (u)-[r]->() RETURN u.id, type(r)") == ["1 | R", "2 | S", "2 | T"])
        try graph.run("MATCH (u:U) WHERE EXISTS { \(with) MATCH (u)-[:R]->() } DETACH DELETE u")
        #expect(try graph.sorted("MATCH (u:U) RETURN u.id") == ["2", "3"])
    }

    @Test func valuesOutliveAnAggregation() throws {
        let query = "UNWIND [1, 2] AS a CALL (a) { MATCH (n:U) WITH count(n) AS c RETURN a + c AS b } RETURN b"
        #expect(try graph.lines(query) == ["4", "5"])
    }

    @Test func anOuterVariableCannotBeDeclaredAgain() {
        #expect(graph.error("WITH 1 AS a CALL (a) { WITH 2 AS a RETURN a AS b } RETURN b")?.code == .syntaxError)
        #expect(graph.error("WITH 1 AS a RETURN COUNT { WITH 2 AS b UNWIND [b] AS a }")?.code == .syntaxError)
    }

    @Test func anImportingWithMayDropItsVariables() throws {
        let query = "MATCH (u:U) CALL { WITH u WITH 1 AS k MATCH (u)-[:R]->(x) RETURN x } RETURN count(*)"
        #expect(try graph.lines(query) == ["3"])
    }

    @Test func thousandsOfAggregationsAreRefused() {
        let clauses = String(repeating: "WITH count(*) AS c ", count: 3000)
        #expect(graph.error("WITH 1 AS a RETURN COLLECT { \(clauses) RETURN a }")?.code == .syntaxError)
    }
}
