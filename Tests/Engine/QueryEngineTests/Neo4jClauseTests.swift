import GraphModel
import QueryTestSupport
import Testing

/// Forms of clauses that Neo4j takes, with and without the rules of the planner.
@Suite struct Neo4jClauseTests {
    private let graph: Graph

    init() throws { graph = try Graph("CREATE (:P {k: 1, x: 1})-[:R]->(:P {k: 2, x: 1})-[:R]->(:P {k: 3, x: 2})") }

    @Test(arguments: [
        ("MATCH (n) WITH n.x AS x, count(*) + 1 AS c WHERE count(*) > 1 RETURN *", ["3 | 1"]),
        ("CYPHER 25 MATCH (n) WITH n.x AS x, count(*) AS c WHERE sum(n.k) = 3 AND x > 1 RETURN *", ["1 | 2"]),
        ("MATCH (a)-[r]->(), (b)-[r]->() RETURN count(*)", ["0"]),
        ("MATCH REPEATABLE ELEMENTS p = SHORTEST 2 ({k: 1})--{1,5}({k: 2}) RETURN length(p)", ["1", "3"]),
        ("MATCH REPEATABLE ELEMENTS p = ANY SHORTEST (a {k: 1})--{1,5}(a) RETURN length(p)", ["2"]),
        (
            "MATCH (a) OPTIONAL MATCH REPEATABLE ELEMENTS (a)-->(b), p = ANY (b)--{1,2}(a) WHERE b.k = 2 RETURN a.k, length(p)",
            ["1 | 1", "2 | null", "3 | null"]
        ),
        (
            "CYPHER 25 CALL { SHOW FUNCTIONS YIELD name WHERE name = 'pi' RETURN name } MATCH ({k: 1}) RETURN name",
            ["pi"]
        ),
        ("CYPHER 25 MATCH (n) WITH n.x AS x RETURN *, count(*) AS c GROUP BY x", ["1 | 2", "2 | 1"]),
        (
            "RETURN allReduce(t = 0, x IN [1, 2] | t + x, t < 4), allReduce(t = 0, x IN [5, 'a'] | t + x, t < 4)",
            ["true | false"]
        ),
    ])
    func readingGives(query: String, rows: [String]) throws {
        #expect(try graph.sorted(query) == rows)
        #expect(try graph.plainLines(query).sorted() == rows)
    }

    @Test(arguments: [
        "MATCH (n) WITH n.x AS x, count(*) AS c WHERE sum(n.k) > 1 RETURN x",
        "SHOW INDEXES YIELD name MATCH (n) RETURN n",
        "CYPHER 25 MATCH (n) SHOW USERS YIELD user RETURN user", "CYPHER 25 MATCH (n) SHOW INDEXES RETURN n",
        "RETURN allReduce(t = 0, x IN [1] | t + x, 1)",
    ])
    func othersStayRefused(query: String) { #expect(graph.error(query)?.code == .syntaxError) }

    @Test func aSubqueryInCreateDoesNotFindWhatThatMakes() throws {
        let text =
            "MATCH (p:P) CREATE (p)-[:T]->(d:D {all: COUNT { (:D) }, own: COUNT { (p)-[:T]->() }}) RETURN DISTINCT d.all, d.own"
        #expect(try graph.lines(text) == ["0 | 0"])
    }

    /// With so many rows, SET would go by columns.
    @Test(arguments: [
        "SET n.seen = true", "SET n += {seen: true}", "SET n = {seen: true}", "REMOVE n.k SET n.seen = true",
    ])
    func propertiesOfWhatIsDeletedArePassedOver(clause: String) throws {
        try graph.run("UNWIND range(1, 50) AS k CREATE (:Q {k: k})")
        try graph.run("MATCH (n:Q) CALL (n) { WITH n WHERE n.k % 2 = 0 DELETE n } \(clause)")
        #expect(try graph.lines("MATCH (n:Q) RETURN n.seen, count(*)") == ["true | 25"])
    }

    @Test func aDeletedNodeListsNoProperties() throws {
        #expect(
            try graph.lines("MATCH (n {k: 3}) DETACH DELETE n RETURN size(keys(n)), size(keys(n {.*}))") == ["0 | 0"])
        #expect(graph.error("MATCH (n {k: 2}) DETACH DELETE n RETURN n.k")?.code == .entityNotFound)
        #expect(graph.error("MATCH ()-[r]->() DELETE r RETURN properties(r)")?.code == .entityNotFound)
    }
}
