import GraphModel
import QueryTestSupport
import Testing

/// Nodes and relationships that exist only in the result of a procedure.
@Suite struct VirtualEntityTests {
    let graph: Graph
    static let procedures = ["db.schema.visualization()", "apoc.meta.subGraph({})"]

    init() throws { graph = try Graph("UNWIND range(1, 100) AS k CREATE (:P {k: k})-[:T]->(:P)") }

    private func query(_ procedure: String, _ ending: String) -> String {
        "CALL \(procedure) YIELD nodes, relationships UNWIND nodes AS n UNWIND relationships AS r \(ending)"
    }

    @Test(arguments: procedures) func patternsRefuseThem(_ procedure: String) {
        for ending in [
            "MATCH (n)-->(m) RETURN DISTINCT m", "MATCH (n)-[*]-(m) RETURN count(DISTINCT m)",
            "MATCH (a)-[r]->() RETURN count(DISTINCT a)", "MATCH p = shortestPath((n)-[*]-(:P)) RETURN p",
            "START m = node(n) RETURN count(DISTINCT m)", "MERGE (n)-[:T]->()",
            "CALL apoc.create.addLabels(n, []) YIELD node RETURN count(DISTINCT node)",
            "CALL apoc.create.addLabels(4611686018427387904, []) YIELD node MATCH (node)-->(m) RETURN DISTINCT m",
        ] {
            #expect(graph.error(query(procedure, ending))?.code == .entityNotFound, "\(ending)")
        }
    }

    @Test(arguments: procedures) func noConditionFindsThem(_ procedure: String) throws {
        for condition in [
            "m = n", "m IN nodes", "id(m) = id(n)", "elementId(m) = elementId(n)",
            "elementId(m) = '18446744073709551614'", "m IN nodes + nodes + nodes + nodes + nodes OR m.k = 0",
        ] {
            let text = query(procedure, "MATCH (m) WHERE \(condition) RETURN count(DISTINCT m)")
            #expect(try graph.lines(text) == ["0"], "\(condition)")
        }
    }

    @Test(arguments: procedures) func expressionsReadThem(_ procedure: String) throws {
        let ending = "RETURN n:P, n:Q, r:T, n.name, n['name'], count(DISTINCT n), count(DISTINCT startNode(r))"
        #expect(try graph.lines(query(procedure, ending)) == ["true | false | true | P | P | 1 | 1"])
    }
}
