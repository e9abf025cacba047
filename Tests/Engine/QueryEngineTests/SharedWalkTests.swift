import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Walks up a forest share what they find above the same node.
@Suite struct SharedWalkTests {
    private static let roots =
        "MATCH (n:N) WITH n SKIP 0 MATCH (n)-[:UP*0..]->(r) WHERE r.id % 100 = 0 RETURN n.id, r.id"
    private static let ancestors = "MATCH (n:N) WITH n SKIP 0 OPTIONAL MATCH (n)-[:UP*]->(r:Even) RETURN n.id, r.id"

    /// Each of 2,500 nodes but the first has the one with half its number as its parent.
    private static func makeTree() throws -> Graph {
        let graph = try Graph(
            """
            UNWIND range(0, 2499) AS i CREATE (n:N {id: i}) WITH collect(n) AS nodes
            UNWIND range(1, 2499) AS i WITH nodes[i] AS child, nodes[i / 2] AS parent CREATE (child)-[:UP]->(parent)
            """)
        try graph.run("MATCH (n:N) WHERE n.id % 2 = 0 SET n:Even")
        try graph.store.checkpoint()
        return graph
    }

    @Test func aWalkGivesOnlyTheEndsThatPass() throws {
        let graph = try Self.makeTree()
        #expect(try graph.plan(Self.roots).contains("as SharedWalk"))
        let expected = try graph.plainLines(Self.roots)
        #expect(try graph.lines(Self.roots) == expected)
        // The plain walk makes 28,000 rows.
        #expect(try graph.largestRowCount(Self.roots) == expected.count)
    }

    /// The last two concern only rows of the third batch.
    @Test(arguments: [
        "MATCH (n {id: 9})-[r:UP]->() DELETE r",
        "MATCH (a {id: 0}), (b {id: 5}) CREATE (a)-[:UP]->(b)",
        "MATCH (a {id: 0}) CREATE (a)-[:UP]->(a)",
        "MATCH (a {id: 2400}), (b {id: 100}) CREATE (a)-[:UP]->(b)",
        "MATCH (a {id: 2400})-[r:UP]->() DELETE r CREATE (a)-[:UP]->(:Even {id: 0})-[:UP]->(a)",
    ])
    func cyclesAndSecondParentsChangeNoAnswer(change: String) throws {
        let graph = try Self.makeTree()
        _ = try graph.lines(Self.roots)
        try graph.run(change)
        for query in [Self.roots, Self.ancestors] {
            let isSame = try graph.lines(query) == graph.plainLines(query)
            #expect(isSame, "\(query)")
        }
    }

    @Test func aConditionGivesItsErrorOnlyForAnEnd() throws {
        let graph = try Self.makeTree()
        let walk = "MATCH (n:N) WITH n SKIP 0 MATCH (n)-[:UP*]->(r) WHERE"
        // Node 2,000 is a start, but the end of no walk.
        let query = "\(walk) 5000 / (2000 - r.id) > 5 RETURN n.id, r.id"
        #expect(try graph.plan(query).contains("as SharedWalk"))
        #expect(try graph.lines(query) == graph.plainLines(query))
        #expect(
            graph.error("\(walk) 5000 / (1000 - r.id) > 5 AND r.id % 2 = 1 RETURN n.id, r.id")?.code == .arithmeticError
        )
    }

    @Test(arguments: [20_000, 1_200_000, 2_000_000])
    func theListsKeepToTheMemoryOfTheQuery(byteCount: Int) throws {
        let graph = try Self.makeTree()
        let answer = try graph.run(Self.roots, control: ExecutionControl(byteCountMaximum: byteCount))
        let isSame = try answer.lines == graph.plainLines(Self.roots)
        #expect(isSame)
    }

    /// One by one, the walks would take 200 million steps.
    @Test func aLongChainIsWalkedOnce() throws {
        let graph = try Graph(try makeSmallStore(nodeRangeBits: 12))
        try graph.run(
            """
            UNWIND range(0, 19999) AS i CREATE (n:N {id: i}) WITH collect(n) AS nodes
            UNWIND range(1, 19999) AS i WITH nodes[i] AS child, nodes[i - 1] AS parent CREATE (child)-[:UP]->(parent)
            """, reserve: 20000)
        let query = "MATCH (n:N) WITH n SKIP 0 MATCH (n)-[:UP*]->(r) WHERE r.id < 1 RETURN sum(n.id + r.id)"
        #expect(try graph.value(query) == .integer(199_990_000))
        #expect(try graph.largestRowCount(query) == 20000)
    }
}
