import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// A plan follows a hint, or a notification says why not.
@Suite struct HintTests {
    private static let authors = "MATCH (m:Message)-[:BY]->(p:Person)<-[r:KNOWS]-(q:Person)"
    private static let conditions = "WHERE m.day < 50 AND p.id = 7 AND r.since > 3 RETURN m.id, q.id"

    private static func descriptions(_ query: String, _ graph: Graph) throws -> [String] {
        let prepared = try graph.engine.prepare(query, dialect: .cypher9, over: graph.store.beginRead())
        return prepared.notifications.map { QueryNotification.Wording($0.subject).description }
    }

    @Test(arguments: [
        ("", "NodeIndexSeek p"), ("USING INDEX m:Message(day)", "NodeIndexSeek m"),
        ("USING RANGE INDEX SEEK m:Message(day)", "NodeIndexSeek m"), ("USING SCAN p:Person", "NodeByLabelScan p"),
        ("USING SCAN m:Message", "NodeByLabelScan m"), ("USING INDEX r:KNOWS(since)", "RelationshipIndexSeek r"),
        ("USING SCAN r:KNOWS", "RelationshipTypeScan r"),
        ("USING JOIN ON p USING INDEX m:Message(day) USING SCAN q:Person", "NodeIndexSeek m"),
    ])
    func thePatternStartsWhereTheHintSays(hints: String, start: String) throws {
        let graph = try ForumGraph.make()
        let query = "\(Self.authors) \(hints) \(Self.conditions)"
        let plan = try graph.plan(query)
        #expect(plan.firstMatch(of: /\w+(Seek|Scan) \w+/).map { String($0.0) } == start, "\(plan)")
        #expect(plan.contains("NodeHashJoin p") == hints.contains("JOIN"), "\(plan)")
        #expect(try Self.descriptions(query, graph) == [])
        #expect(try graph.sorted(query) == graph.sorted("\(Self.authors) \(Self.conditions)"))
    }

    @Test func aHintBelongsToItsOwnMatch() throws {
        let graph = try ForumGraph.make()
        let plan = try graph.plan(
            """
            MATCH (n:Tag {id: 1}) WITH n.id AS k MATCH (n:Tag) USING SCAN n:Tag WHERE n.id = 2 RETURN k, n
            """)
        #expect(plan.matches(of: /NodeIndexSeek|NodeByLabelScan/).map(\.0) == ["NodeIndexSeek", "NodeByLabelScan"])
    }

    @Test(arguments: [
        ("\(authors) USING INDEX m:Message(id)", "no condition that the index can serve"),
        ("\(authors) USING SCAN m:Person", "lacks this label"),
        ("\(authors) USING SCAN x:Person", "has no such node or relationship"),
        ("\(authors) USING SCAN r:BY", "does not have just this type"),
        ("\(authors) USING SCAN m:Message USING SCAN q:Person", "add USING JOIN ON"),
        ("\(authors) USING JOIN ON m", "does not divide the pattern"),
        ("\(authors) USING JOIN ON p, q", "must name one node"),
        ("MATCH (m:Message) WITH m LIMIT 1 \(authors) USING SCAN m:Message", "known already"),
        ("CREATE () WITH 1 AS one \(authors) USING JOIN ON p", "has written before"),
        ("MATCH (a)-[*..2]->(p)-[*..2]->(b) USING JOIN ON p", "variable length"),
        ("MATCH ANY SHORTEST (a:Tag)-[*]->(b) USING JOIN ON a", "selector"),
    ])
    func aHintThatIsNotFollowedGetsItsReason(match: String, reason: String) throws {
        let descriptions = try Self.descriptions(match + " RETURN count(*)", ForumGraph.make())
        #expect(descriptions.count == 1 && descriptions[0].contains(reason), "\(descriptions)")
    }
}
