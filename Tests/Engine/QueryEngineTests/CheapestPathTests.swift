import GraphModel
import QueryTestSupport
import Testing

@Suite struct CheapestPathTests {
    private let graph: Graph

    init() throws {
        graph = try Graph(
            """
            CREATE (a:A)-[:R {w: 1}]->()-[:R {w: 2.5}]->(b:B), (a)-[:R {w: 9}]->(b), (a)-[:S {w: 3}]->(b),
                (b)-[:R {w: 0.5}]->(a)
            """)
    }

    private func query(_ arguments: String) -> String {
        "MATCH (a:A), (b:B) CALL martlet.cheapestPath(\(arguments)) YIELD path, cost RETURN length(path), cost"
    }

    @Test(arguments: [false, true])
    func typesAndDirectionsChooseTheWay(isStored: Bool) throws {
        if isStored { try graph.store.checkpoint() }
        #expect(try graph.lines(query("a, b, 'w'")) == ["1 | 3.0"])
        #expect(try graph.lines(query("a, b, 'w', ['R']")) == ["2 | 3.5"])
        #expect(try graph.lines(query("a, b, 'w', [], 'both'")) == ["1 | 0.5"])
        #expect(try graph.lines(query("b, a, 'w', ['S']")) == [])
        #expect(try graph.lines(query("a, null, 'w'")) == [])
    }

    @Test func errorsNameWhatIsWrong() {
        #expect(graph.error(query("a, b, 'w', [], 'up'"))?.message.contains("not up") == true)
        #expect(graph.error(query("a, b, 'weight'"))?.message.contains("weight") == true)
    }
}
