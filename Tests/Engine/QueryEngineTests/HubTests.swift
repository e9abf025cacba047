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

    /// These go through a hub's relationships, and keep few of them.
    private static let summaries = [
        "MATCH (m)-[:T]->(a)-[:U]->(n) WHERE n.k > 50 RETURN count(*)",
        "MATCH (m)-[:T]-(a)-[:T]-(n) WHERE n.k % 2 = 0 RETURN m.k, count(*)",
        "MATCH (m)-[:T]->(a)-[:U]->(n) WHERE m <> n AND NOT (m)-[:T]->(n) RETURN count(*)",
        "MATCH (a) RETURN a.k, size([(a)-[:T]-(:Hub) | 1]), COUNT { (a)-[:T]->(:Hub) }",
        "MATCH (a:Hub), (b:Hub) WHERE (a)-[:T]->(b) RETURN a.k, b.k",
        "MATCH (m {k: 2})-[:T]-()-[:T]-()-[:T]-(n) RETURN DISTINCT n.k",
        "MATCH (m {k: 2})-[*1..3]-(n) RETURN DISTINCT n.k",
        "MATCH (m {k: 2}), (n) WHERE n.k > 2 MATCH p = shortestPath((m)-[*]-(n)) RETURN n.k, length(p)",
        "MATCH p = allShortestPaths((m {k: 2})-[*]->(n {k: 1})) RETURN count(p)",
        "MATCH p = shortestPath((m {k: 2})-[*]-(n {k: 200})) WHERE all(r IN relationships(p) WHERE type(r) = 'T') RETURN length(p)",
    ]

    private func begin(_ state: State, _ graph: Graph) throws -> Transaction {
        if state != .unmerged { try graph.store.checkpoint() }
        guard state == .changedByTheTransaction else {
            for change in Self.changes where state == .changedSinceCheckpoint { try graph.run(change) }
            return graph.store.beginRead()
        }
        let transaction = graph.committer.begin(nodes: 200, relationships: 200)
        for change in Self.changes { _ = try sortedRows(change, graph.engine, transaction) }
        return transaction
    }

    private func sortedRows(_ query: String, _ engine: QueryEngine, _ transaction: Transaction) throws -> [String] {
        try Graph.run(engine.prepare(query, dialect: .cypher9, over: transaction), transaction).sorted
    }

    private var smallBatches: QueryEngine.Options {
        var options = QueryEngine.Options()
        options.batchRowCount = 4
        return options
    }

    @Test(arguments: State.allCases)
    func countsAndSearchesAreTheSameInPieces(state: State) throws {
        let graph = try Graph(Self.creation)
        let transaction = try begin(state, graph)
        for query in Self.summaries {
            let whole = try sortedRows(query, graph.engine, transaction)
            #expect(try sortedRows(query, QueryEngine(smallBatches), transaction) == whole, "\(query)")
            #expect(!whole.isEmpty && whole != ["0"], "\(query)")
        }
    }

    @Test(arguments: [State.unmerged, .stored, .changedSinceCheckpoint])
    func aHubIsDetachedInPieces(state: State) throws {
        let graph = try Graph(Self.creation)
        _ = try begin(state, graph)
        let transaction = graph.committer.begin(nodes: 1, relationships: 1)
        let others = try sortedRows("MATCH (:Hub {k: 1})-[r]->() RETURN count(r)", graph.engine, transaction)
        _ = try sortedRows("MATCH (a:Hub {k: 0}) DETACH DELETE a", QueryEngine(smallBatches), transaction)
        #expect(try sortedRows("MATCH ()-[r]->() RETURN count(r)", graph.engine, transaction) == others)
    }

    @Test func aSearchInBothDirectionsReachesEveryPiece() throws {
        let count = 2 * NeighbourPieces.defaultPieceCount + 1
        let graph = try Graph()
        try graph.run("CREATE (a) FOREACH (i IN range(1, \(count)) | CREATE (a)-[:T]->({k: i}))", reserve: count + 1)
        try graph.store.checkpoint()
        let query = "MATCH ({k: 1})-[*1..2]-(n) RETURN count(DISTINCT n)"
        #expect(try sortedRows(query, graph.engine, graph.store.beginRead()) == ["\(count)"])
    }

    @Test(arguments: State.allCases)
    func theRowsAreTheSameAndNoBatchHoldsAWholeNode(state: State) throws {
        let graph = try Graph(Self.creation)
        let transaction = try begin(state, graph)
        for query in Self.queries {
            let whole = try sortedRows(query, graph.engine, transaction)
            var lines: [String] = []
            var largestRowCount = 0
            let prepared = try QueryEngine(smallBatches).prepare(query, dialect: .cypher9, over: transaction)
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
