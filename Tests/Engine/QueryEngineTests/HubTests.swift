import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import Testing

/// An expansion hands on batches in the middle of a node.
@Suite struct HubTests {
    enum State: CaseIterable { case unmerged, stored, changedSinceCheckpoint, changedByTheTransaction }

    /// Two hubs with loops, parallel relationships between them, and common neighbours of two types.
    private static let creation = """
        CREATE (a:Hub {k: 0}), (b:Hub {k: 1})
        FOREACH (i IN range(1, 150) | CREATE (a)-[:T]->(b))
        FOREACH (i IN range(1, 5) | CREATE (a)-[:T]->(a))
        FOREACH (i IN range(2, 201) | CREATE (n {k: i})-[:T]->(a), (a)-[:U]->(n), (b)-[:T]->(n))
        """
    private static let changes = [
        "MATCH (:Hub)-[r]-(n) WHERE n.k % 7 = 3 DELETE r",
        "MATCH (a:Hub {k: 0}) FOREACH (i IN range(300, 400) | CREATE (a)<-[:T]-({k: i})) CREATE (a)-[:U]->(a)",
    ]
    private static let queries = [
        "MATCH (a:Hub)-[r]-(n) RETURN a.k, type(r), n.k",
        "MATCH (a:Hub)<-[:T]-(n) WITH a.k AS k, n RETURN k, n.k",
        "MATCH (m {k: 2})-[:T]-(a)-[:T]-(n) RETURN a.k, n.k",
        "MATCH (m {k: 2})-[r]-(a)-[s]-(n) RETURN type(r), type(s), n.k",
        "MATCH (m {k: 2})-[:T*1..2]-(n) RETURN n.k",
        "MATCH p = (m {k: 2})-[*2]->(n) WHERE all(r IN relationships(p) WHERE type(r) = 'T') RETURN [x IN nodes(p) | x.k]",
        "MATCH (a:Hub {k: 0}), (b:Hub {k: 1}) WITH a, b LIMIT 1 MATCH (a)-[r]-(b) RETURN type(r)",
        "MATCH (a:Hub {k: 0}), (b:Hub {k: 1}) WITH a, b LIMIT 1 MATCH (a)-[:U]->(n)<-[:T]-(b) RETURN n.k",
    ]

    @Test(arguments: State.allCases)
    func theRowsAreTheSameAndNoBatchHoldsAWholeNode(state: State) throws {
        let graph = try Graph(Self.creation)
        if state != .unmerged { try graph.store.checkpoint() }
        let transaction: Transaction
        if state == .changedByTheTransaction {
            transaction = graph.committer.begin(nodes: 200, relationships: 200)
            for change in Self.changes {
                _ = try Graph.run(graph.engine.prepare(change, dialect: .cypher9, over: transaction), transaction)
            }
        } else {
            for change in Self.changes where state == .changedSinceCheckpoint { try graph.run(change) }
            transaction = graph.store.beginRead()
        }
        var options = QueryEngine.Options()
        options.batchRowCount = 4
        for query in Self.queries {
            let whole = try Graph.run(graph.engine.prepare(query, dialect: .cypher9, over: transaction), transaction)
                .sorted
            var lines: [String] = []
            var largestRowCount = 0
            let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
            _ = try prepared.run(in: transaction, parameters: [:], control: ExecutionControl()) { batch in
                largestRowCount = max(largestRowCount, batch.rowCount)
                for row in 0..<batch.rowCount {
                    let values = (0..<batch.columnCount).map { batch.value(row: row, column: $0).text }
                    lines.append(values.joined(separator: " | "))
                }
            }
            #expect(lines.sorted() == whole, "\(query)")
            #expect(whole.count > 100, "\(query)")
            #expect(largestRowCount <= 64, "\(query)")
        }
    }
}
