import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// The keys of a hash join drop rows before the expansions that come between.
@Suite struct SidewaysFilterTests {
    /// 12,000 rows, of which few have a person who wrote one of the first five messages.
    private static func query(_ condition: String) -> String {
        """
        UNWIND range(1, 10) AS i MATCH (:Forum)-[:MEMBER]->(p) WITH p SKIP 0
        MATCH (q)<-[:KNOWS]-(p)<-[:BY]-(m:Message) USING JOIN ON p WHERE m.id < 5 AND \(condition) RETURN p.id, q.id, m.id
        """
    }

    @Test func rowsWithoutAMatchAreNotExpanded() throws {
        let graph = try ForumGraph.make()
        let query = Self.query("q.id >= 0")
        #expect(try graph.plan(query).contains("SidewaysFilter p"))
        let isSame = try graph.sorted(query) == graph.plainLines(query).sorted()
        #expect(isSame)
        // Without the filter, the expansion to `q` makes 96,000 rows. The first batch comes before the table, and makes 15,000.
        #expect(try graph.largestRowCount(query) <= 20_000)
    }

    @Test func aConditionThatMayFailKeepsItsRows() throws {
        let graph = try ForumGraph.make()
        let query = Self.query("100 / (q.id - 150) < 1000")
        #expect(try !graph.plan(query).contains("SidewaysFilter"))
        #expect(graph.error(query)?.code == .arithmeticError)
    }

    @Test func keysHoldOnlyForTheArgumentsOfTheirTable() throws {
        let graph = try ForumGraph.make()
        let query = """
            UNWIND [0, 1, 2, 1] AS day CALL (day) {
                MATCH (:Forum)-[:MEMBER]->(p) WITH day, p SKIP 0
                MATCH (q)<-[:KNOWS]-(p)<-[:BY]-(m:Message) USING JOIN ON p WHERE m.day = day
                RETURN p, q, m ORDER BY m.id }
            RETURN day, p.id, q.id, m.id
            """
        #expect(try graph.plan(query).contains("SidewaysFilter p"))
        let isSame = try graph.sorted(query) == graph.plainLines(query).sorted()
        #expect(isSame)
    }
}
