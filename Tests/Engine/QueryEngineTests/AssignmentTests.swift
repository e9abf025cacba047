import Cypher
import QueryTestSupport
import Testing

/// Which changes of a SET its later items see.
struct AssignmentTests {
    @Test(
        arguments: [
            ("SET n.x = n.y, n.y = n.x", "2 | 1"),
            ("SET n.x = n.x + 1, n.y = (n.y * n.x + 4) / (n.x + 1)", "2 | 3"),
            ("SET n.x = 5, n.y = n.x <> 5", "5 | true"),
            ("SET n.x = null, n.y = n.x", "null | 1"),
            ("SET n.x = 3, n.x = n.x + 1", "2 | 2"),
            ("SET n.x = 7, n.y = COUNT { (o {x: 1}) }, n.z = COUNT { (o:Other) }", "7 | 1"),
            ("SET r.x = r.y, r.y = r.x SET n.x = r.x, n.y = r.y", "4 | 3"),
            ("FOREACH (i IN [1, 2, 3] | SET n.x = n.y, n.y = n.x)", "2 | 1"),
            ("CALL (n) { SET n.x = n.y, n.y = n.x }", "2 | 1"),
            ("MERGE (o:N) ON MATCH SET o.x = o.y, o.y = o.x", "2 | 1"),
            // Only consecutive assignments of one clause to one entity are joined.
            ("SET n.x = n.y SET n.y = n.x", "2 | 2"),
            ("SET n.x = n.y, r.x = 0, n.y = n.x", "2 | 2"),
            ("SET n += {x: 9}, n.y = n.x", "9 | 9"),
            ("MERGE (o:N) ON MATCH SET o.x = o.y ON MATCH SET o.y = o.x", "2 | 2"),
        ] as [(String, String)])
    func valuesAreComputedBeforeTheyAreStored(update: String, row: String) throws {
        let graph = try Graph("CREATE (:N {x: 1, y: 2})-[:T {x: 3, y: 4}]->()")
        #expect(try graph.lines("MATCH (n:N)-[r]->() \(update) RETURN n.x, n.y") == [row])
    }

    @Test func inCypher18EachAssignmentSeesThoseBeforeIt() throws {
        let graph = try Graph("CREATE ({x: 1, y: 2})")
        let query = "START n = node(*) WHERE has(n.x) SET n.x = n.y, n.y = n.x RETURN n.x, n.y"
        #expect(try graph.lines(query, dialect: .cypher18) == ["2 | 2"])
    }
}
