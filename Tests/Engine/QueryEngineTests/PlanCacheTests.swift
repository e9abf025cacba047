import QueryEngine
import QueryTestSupport
import Storage
import Testing

@Suite struct PlanCacheTests {
    @Test func aPlanIsReplacedWhenItsLabelsDrift() throws {
        let graph = try Graph("UNWIND range(1, 2900) AS i CREATE (:B)")
        try graph.run("CREATE (:A)-[:T]->(:B)")
        let query = "MATCH (a:A)-[:T]->(b:B) RETURN a, b"
        #expect(try graph.plan(query).hasPrefix("NodeByLabelScan a"))
        try graph.run("CREATE (:A)")
        #expect(graph.engine.prepared("EXPLAIN " + query, dialect: .cypher9, over: graph.store.beginRead()) != nil)
        try graph.run("MATCH (n:B) WHERE NOT (n)--() REMOVE n:B SET n:A")
        #expect(try graph.plan(query).hasPrefix("NodeByLabelScan b"))
    }

    @Test func largePlansTakeTheRoomOfManySmallOnes() throws {
        let transaction = try Graph().store.beginRead()
        func keptCount(clauseCount: Int) throws -> Int {
            var options = QueryEngine.Options()
            options.planCacheByteCountMaximum = 16 << 20
            let engine = QueryEngine(options)
            let texts = (0..<30).map { number in (0..<clauseCount).map { "MERGE (n\($0):A {i: \(number)})" }.joined() }
            for text in texts { _ = try engine.prepare(text, dialect: .cypher9, over: transaction) }
            return texts.count { engine.prepared($0, dialect: .cypher9, over: transaction) != nil }
        }
        #expect(try keptCount(clauseCount: 1) == 30)
        #expect(try 1...10 ~= keptCount(clauseCount: 100))
    }

    /// Beyond 64 variables a clause gets a narrow scope, and beyond 512 slots a batch has sparse columns.
    @Test func aScriptKeepsAllItsVariables() throws {
        let graph = try Graph()
        let nodes = (0..<600).map { "(n\($0):A {i: \($0)})" }.joined(separator: ", ")
        let links = (0..<20).map { "MERGE (n\($0))-[r\($0):T]->(n\(599 - $0))" }.joined(separator: " ")
        #expect(
            try graph.lines("CREATE \(nodes) \(links) WITH * MATCH (n7)-->(x) RETURN x.i, endNode(r3).i") == [
                "592 | 596"
            ])
    }
}
