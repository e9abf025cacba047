import Cypher
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Whenever a refresh succeeds, the transaction must equal one that began on the new snapshot: the same rows, the same
/// graph. A read that an operator fails to record shows here.
@Suite struct SnapshotRefreshTests {
    private static let parameters: [String: Value] = [
        "one": .integer(1), "text": .string("a"), "numbers": .list([.integer(1), .null, .integer(2)]),
    ]

    /// Small changes, so that each kind of read has to be noticed by itself.
    private static let changes = [
        "SET n.x = $value", "SET n.s = 'b'", "REMOVE n.x", "SET n.y = $value", "SET n:A", "SET n:B", "REMOVE n:A",
        "REMOVE n:B", "CREATE (:A {x: $value})", "CREATE (:B {s: 'a'})", "CREATE (n)-[:T {x: $value}]->(m)",
        "CREATE (n)-[:U]->(m)", "DETACH DELETE n", "MATCH (n)-[r]->() SET r.x = $value",
        "MATCH (n)-[r]->() WITH r LIMIT 1 DELETE r", "SET n.unrelated = $value",
    ]

    @Test(arguments: [1, 1 << 17])
    func aRefreshedTransactionEqualsOneThatBeganLater(readSetSize: Int) throws {
        var (refreshedCount, refusedCount) = (0, 0)
        let limit = RunLimit()
        for seed in 1...1500 where limit.allowsMore(after: seed, atLeast: 60) {
            var generator = QueryGenerator(seed: UInt64(seed + readSetSize))
            let graph = try makeGraph(&generator)
            var options = QueryEngine.Options()
            options.vectorRowCountMinimum = seed % 2 == 0 ? 1 : .max
            let engine = QueryEngine(options)
            var random = SeededGenerator(seed: UInt64(seed))
            for number in 0..<20 {
                let text = generator.query(writes: number % 2 == 0).joined(separator: " ")
                // Some random patterns have more matches than can be listed.
                guard isFeasible(text, graph) else { continue }
                let early = begin(graph, readSetSize)
                guard let plan = try? engine.prepare(text, dialect: .cypher9, over: early),
                    let rows = try? Graph.run(plan, early, Self.parameters).sorted
                else { continue }
                early.finishStatement()
                let savepoint = early.savepoint
                if generator.chance(50) {
                    _ = try graph.lines(in: early, "MATCH (n) SET n:B, n.x = 9 CREATE (n)-[:T]->()")
                }
                let change = try commitChange(graph, &random)
                guard let refreshed = try early.refreshed(rollingBackTo: savepoint) else {
                    refusedCount += 1
                    continue
                }
                refreshedCount += 1
                let late = begin(graph, readSetSize)
                let context: Comment = "seed \(seed): \(text) beside \(change)"
                #expect((try? Graph.run(plan, late, Self.parameters).sorted) == rows, context)
                #expect(try content(refreshed, graph) == content(late, graph), context)
            }
        }
        #expect(refreshedCount > 100 && refusedCount > 100)
    }

    private func isFeasible(_ text: String, _ graph: Graph) -> Bool {
        let reference = ReferenceGraph(reading: graph.store.beginRead())
        let interpreter = ReferenceInterpreter(
            reference, dialect: .cypher9, parameters: Self.parameters, workMaximum: 5000)
        return (try? interpreter.run(Parser.parse(text, dialect: .cypher9))) != nil
    }

    private func makeGraph(_ generator: inout QueryGenerator) throws -> Graph {
        let (graph, reference) = (try Graph(), generator.graph())
        let transaction = graph.committer.begin(
            nodes: reference.nodes.count, relationships: reference.relationships.count)
        try reference.create(in: transaction)
        if generator.chance(70) {
            try transaction.createIndex(label: "A", keys: ["x"])
            try transaction.createIndex(label: "B", keys: ["s"])
            try transaction.createIndex(relationshipType: "T", keys: ["x"])
        }
        try graph.committer.commitAndWait(transaction)
        try graph.committer.finishSchemaWork()
        if generator.chance(50) { try graph.store.checkpoint() }
        return graph
    }

    /// All get the same ids for what they create, because none of them commits.
    private func begin(_ graph: Graph, _ readSetSize: Int) -> Transaction {
        let reserve = IDReserve()
        reserve.add(nodes: 200..<90_000, relationships: 200..<90_000, epoch: .zero)
        var options = WriteOptions()
        (options.tracksReads, options.readSetWordCountMaximum) = (true, readSetSize)
        return graph.store.beginWrite(reserve, options: options)
    }

    private func commitChange(_ graph: Graph, _ random: inout SeededGenerator) throws -> String {
        let change = try #require(Self.changes.randomElement(using: &random))
        let pairCount = max(1, graph.store.nodeCount * graph.store.nodeCount)
        try graph.run(
            "MATCH (n), (m) WITH n, m SKIP $skip LIMIT 1 " + change,
            [
                "skip": .integer(.random(in: 0..<Int64(pairCount), using: &random)),
                "value": .integer(.random(in: 0...3, using: &random)),
            ],
            reserve: 1)
        return change
    }

    private func content(_ transaction: Transaction, _ graph: Graph) throws -> [[String]] {
        try [
            "MATCH (n) UNWIND labels(n) + [''] AS label RETURN id(n), label",
            "MATCH (n) UNWIND keys(n) AS key RETURN id(n), key, n[key]",
            "MATCH (a)-[r]->(b) UNWIND keys(r) + ['none'] AS key RETURN id(a), id(r), type(r), id(b), key, r[key]",
            "MATCH (n:A) WHERE n.x >= 0 RETURN id(n)", "MATCH (n:B) RETURN count(n)",
        ].map { try graph.sorted(in: transaction, $0) }
    }
}
