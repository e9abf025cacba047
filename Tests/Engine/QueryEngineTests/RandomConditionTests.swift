import QueryTestSupport
import Testing

/// A condition with `rand()` is drawn for each match. The bounds are more than seven standard deviations wide.
@Suite struct RandomConditionTests {
    /// Two nodes `A` with relationships to each of 2000 nodes `B`.
    private static func makeGraph() throws -> Graph {
        let graph = try Graph("CREATE (:A {k: 1}), (:A {k: 2}) FOREACH (k IN range(1, 2000) | CREATE (:B {k: k}))")
        try graph.run("MATCH (a:A), (b:B) CREATE (a)-[:R]->(b)", reserve: 4000)
        return graph
    }

    /// Each has 2000 matches without its condition.
    @Test(arguments: [
        "MATCH (b:B) WHERE § RETURN count(*)", "MATCH (b:B) WHERE b.k > 0 AND § RETURN count(b)",
        "MATCH (b:B WHERE §) RETURN count(*)", "MATCH (a:A {k: 1})-[:R]->(b) WHERE § RETURN count(DISTINCT b)",
        "MATCH (a:A {k: 1})-[:R]->() WHERE § OR a.k = 7 RETURN count(*)",
        "MATCH (a:A {k: 1})-[:R]->(b) WITH a, b WHERE § RETURN count(*)",
        "MATCH (a:A)-[:R]->(b) WHERE b.k <= 1000 AND § WITH a, count(*) AS n RETURN sum(n)",
        "MATCH (b:B)<-[:R]-(a:A)-[:R]->(c) WHERE b.k = 1 AND c.k > 1000 AND § RETURN count(*)",
        "MATCH (a:A {k: 1})-[*1..3]->(b) WHERE § RETURN count(DISTINCT b)",
        "MATCH (a:A {k: 1})-->()<--(c) WHERE § RETURN count(*)",
        "MATCH (a:B), (b:B) WHERE a.k = b.k AND § RETURN count(*)",
        "MATCH (a:A), (b:B) WHERE b.k <= 1000 AND § RETURN count(*)",
        "MATCH (a:A {k: 1}) MATCH (a)-[:R]->(b) WHERE § RETURN count(*)",
        "MATCH (a:A {k: 1}) OPTIONAL MATCH (a)-[:R]->(b) WHERE § RETURN count(b)",
        "MATCH (a:A {k: 1}) RETURN COUNT { (a)-[:R]->() WHERE § }",
        "MATCH (a:A {k: 1}) RETURN size([(a)-[:R]->(b) WHERE § | b.k + 1])",
        "MATCH (b:B) WHERE EXISTS { MATCH (:A {k: 1}) WHERE § } RETURN count(*)",
        "MATCH (a:A {k: 1})-[:R]->(b) WHERE EXISTS { MATCH (a) WHERE § } RETURN count(*)",
        "MATCH (b:B) WHERE EXISTS { (b)<-[:R]-(:A {k: 1}) WHERE § } RETURN count(*)",
        "MATCH ANY SHORTEST (a:A {k: 1})-->+(b:B) WHERE § RETURN count(*)",
        "MATCH (a:A {k: 1}) (()-->() WHERE §){1,2} (b) RETURN count(*)",
        "MATCH (a:A {k: 1}), (b:B), p = shortestPath((a)-[*]->(b)) WHERE § RETURN count(*)",
        "MATCH (b:B) WHERE § SET b.isSample = true RETURN count(*)",
    ])
    func aboutHalfOfTheMatchesAreLeft(query: String) throws {
        let counts = try Self.makeGraph().lines(query.replacing("§", with: "rand() < 0.5")).compactMap { Int($0) }
        #expect(counts.count == 1 && 840...1160 ~= counts[0], "\(counts)")
    }

    @Test(arguments: ["a-[:R]->b WHERE § AND a.k = 1", "a-[?:R]->b WHERE a.k = 1 AND b.k > 0 AND §"])
    func theManualsLanguageDrawsOnceForEachMatch(match: String) throws {
        let graph = try Self.makeGraph()
        let ids = try graph.lines("MATCH (a:A) RETURN id(a)").joined(separator: ", ")
        let query = "START a=node(\(ids)) MATCH \(match.replacing("§", with: "rand() < 0.5")) RETURN count(*)"
        let counts = try graph.lines(query, dialect: .cypher18).compactMap { Int($0) }
        #expect(counts.count == 1 && 840...1160 ~= counts[0], "\(counts)")
    }

    @Test func anIndexIsAskedForARandomValueButNotForARandomRange() throws {
        let graph = try Self.makeGraph()
        try graph.run("CREATE INDEX FOR (b:B) ON (b.k)")
        try graph.committer.finishSchemaWork()
        for _ in 0..<20 {
            #expect(try graph.lines("MATCH (b:B) WHERE b.k = 1 + toInteger(rand() * 2000) RETURN count(*)") == ["1"])
            let count = try Int(graph.lines("MATCH (b:B) WHERE rand() * 2000 < b.k RETURN count(*)")[0])
            #expect((840...1160).contains(count ?? 0))
        }
    }
}
