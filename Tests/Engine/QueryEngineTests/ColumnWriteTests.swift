import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// CREATE, SET and MERGE a batch at a time, compared with the same statements row by row.
@Suite struct ColumnWriteTests {
    private static let graph = """
        UNWIND range(0, 29) AS i CREATE (a:Item {id: i % 25, name: 'item ' + toString(i), n: i})
        WITH collect(a) AS all UNWIND range(0, 39) AS k WITH all[k % 6] AS a, all[k % 4] AS b, k
        CREATE (a)-[:LINK {n: k % 3}]->(b)
        WITH DISTINCT a, b CREATE (a)-[:SINGLE {n: 1}]->(b)
        """
    private static let rows = "UNWIND $rows AS r "
    private static let pairs = rows + "MATCH (a:Item {id: r.id % 8}), (b:Item {id: r.other}) "

    /// Their write sets are the same, byte for byte.
    private static let inColumns = [
        rows + "CREATE (x:Item:New {rare: r.rare, id: r.id, fresh: r.name, flag: r.n > 1, k: 7}) RETURN x.fresh",
        rows + "CREATE ({any: r.any, none: r.none, half: r.n / 2.0, text: $text})",
        rows + "CREATE ({mixed: CASE WHEN r.n > 1 THEN r.n ELSE 0.5 END, quotient: 100 / r.id})",
        pairs + "CREATE (a)-[l:NEW {n: a.n + b.n, rare: r.rare}]->(b) RETURN l.n, COUNT { (a)-->() }",
        rows + "MATCH (a:Item {id: 1}) OPTIONAL MATCH (b:Item {id: r.id}) CREATE (a)-[:NEW]->(b)",
        rows + "CREATE (:Item {n: r.n + COUNT { (:Item) }})",
        pairs + "CREATE (a)-[:LINK {n: COUNT { (a)-->() }}]->(b)",
        "MATCH (x:Item) SET x.n = x.n + 1 RETURN x.n",
        "MATCH (x:Item) SET x.n = x.id, x.id = x.n, x.name = x.name + '!'",
        "MATCH (a)-[l:LINK]->() SET l.n = l.n + a.n",
        rows + "MATCH (x:Item {id: r.id}) SET x.n = x.n + r.n",
        rows + "MATCH (x:Item {id: r.id}) SET x.name = r.name, x.n = r.n, x.seen = true",
        rows + "OPTIONAL MATCH (x:Item {id: r.id}) SET x.n = r.rare",
        pairs + "UNWIND [b, a] AS v SET a.n = v.n + 1",
        pairs + "DETACH DELETE b SET a.n = 1",
    ]

    private static let merged = [
        rows + "MERGE (x:Item {id: r.id}) SET x.name = r.name RETURN id(x)",
        rows + "MERGE (x:Item {id: r.id}) ON CREATE SET x.n = 1 ON MATCH SET x.n = x.n * 2 + r.n RETURN id(x), x.n",
        rows + "MERGE (x:Item:New {id: r.other, name: r.name}) RETURN id(x)",
        rows + "MERGE (x:Item {id: r.any}) RETURN id(x)",
        rows + "MERGE (x:Item {id: r.rare})",
        pairs + "MERGE (a)-[l:LINK]->(b) ON CREATE SET l.n = r.n ON MATCH SET a.n = b.id + l.n RETURN id(l)",
        pairs + "MERGE (a)-[l:SINGLE]->(b) ON CREATE SET l.n = r.n ON MATCH SET a.n = b.id + l.n RETURN id(l)",
        pairs + "MERGE (a)<-[l:NEW {n: r.n}]-(b) RETURN id(l)",
    ]

    /// A row may see what an earlier one has written.
    private static let byRows = [
        pairs + "SET a.n = b.n + 1",
        pairs + "SET a.n = COUNT { (:Item {n: a.n}) }",
        rows + "MERGE (x:Item {id: r.id}) ON MATCH SET x.id = r.other",
        rows + "MERGE (x:Item {id: r.id}) ON CREATE SET x.n = COUNT { (:Item) }",
        pairs + "MERGE (a)-[l:NEW]-(b) RETURN id(l)",
        pairs + "MERGE (a)-[l:LINK {n: a.n}]->(b) ON CREATE SET a.n = a.n + 1",
    ]

    private static func randomRows(seed: UInt64) -> Value {
        var random = SeededGenerator(seed: seed)
        func number(below end: Int64) -> Int64 { .random(in: 0..<end, using: &random) }
        let odd: [Value] = [.float(40), .string("40"), .list([.integer(40)]), .boolean(true)]
        return .list(
            (0..<60).map { _ in
                let entries: [(key: String, value: Value)] = [
                    ("id", .integer(number(below: 45))), ("other", .integer(number(below: 6))),
                    ("name", .string(["", "größe", "a text of more than fifteen bytes"][Int(number(below: 3))])),
                    ("n", .integer(number(below: 4))), ("rare", number(below: 3) == 0 ? .integer(5) : .null),
                    ("any", number(below: 20) == 0 ? odd[Int(number(below: 4))] : .integer(38 + number(below: 4))),
                ]
                return .map(MapValue(seed.isMultiple(of: 2) ? entries : entries.shuffled(using: &random)))
            })
    }

    private struct Outcome: Equatable {
        var lines: [String] = []
        var statistics = ""
        var error: ErrorCode?
        var graph: [String] = []
        var countedByteCount = 0
        var lockedCount = 0
        var writeSet: [UInt8] = []
    }

    private func run(_ query: String, seed: UInt64, disabling rules: Set<PlanRule>) throws -> (Outcome, Set<PlanRule>) {
        let graph = try Graph(Self.graph)
        try graph.run("CREATE INDEX FOR (x:Item) ON (x.id)")
        try graph.store.populateIndexes()
        if seed > 2 { try graph.run("MATCH (x:Item) WHERE x.n % 3 = 0 SET x:Marked, x.n = -x.n") }
        var options = QueryEngine.Options()
        options.batchRowCount = seed.isMultiple(of: 3) ? 1024 : 9
        options.vectorRowCountMinimum = rules.isEmpty ? 1 : .max
        options.disabledRules = rules
        options.tracesRules = true
        let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: graph.store.beginRead())
        // A batch needs several blocks of ids.
        graph.committer.reserve.removeAll()
        for _ in 0..<3 { graph.committer.reserveIDs(nodes: 4, relationships: 4) }
        let session = graph.store.locks.makeSession(.blocking, timeout: 1000)
        let transaction = graph.committer.begin(nodes: 500, relationships: 500, locks: session)
        var outcome = Outcome()
        do {
            let answer = try Graph.run(
                prepared, transaction, ["rows": Self.randomRows(seed: seed), "text": .string("ü")])
            outcome.lines = answer.lines
            outcome.statistics = "\(answer.statistics)"
            outcome.countedByteCount = transaction.changeByteCount
            outcome.lockedCount = graph.store.locks.statistics.lockedCount
            outcome.writeSet = try transaction.finish()
            try graph.committer.commitAndWait(writeSet: outcome.writeSet)
        } catch let error as GraphError {
            outcome.error = error.code
        }
        outcome.graph = try graph.sorted(
            "MATCH (n) OPTIONAL MATCH (n)-[l]->(m) RETURN id(n), labels(n), properties(n), id(l), properties(l), id(m)")
        return (outcome, Set(prepared.firedRules.keys).intersection([.columnWrites, .batchMerge]))
    }

    private func compare(_ query: String, fires rule: PlanRule?) throws {
        for seed in 1...6 as ClosedRange<UInt64> {
            var (found, fired) = try run(query, seed: seed, disabling: [])
            var (wanted, _) = try run(query, seed: seed, disabling: [.columnWrites, .batchMerge])
            if rule == .batchMerge {
                // Its commands have another order.
                found.writeSet.sort()
                wanted.writeSet.sort()
            }
            #expect(found == wanted, "seed \(seed)")
            #expect(rule.map(fired.contains) ?? fired.isEmpty)
        }
    }

    @Test(arguments: inColumns)
    func columnsGiveTheWriteSetOfRows(query: String) throws { try compare(query, fires: .columnWrites) }

    @Test(arguments: merged)
    func aMergedBatchGivesTheGraphOfRows(query: String) throws { try compare(query, fires: .batchMerge) }

    @Test(arguments: [
        rows + "MATCH (x:Item {id: r.id}) SET x += r RETURN x.any",
        rows
            + "OPTIONAL MATCH (x:Item {id: r.id}) SET x = r {.name, .rare, half: x.n / 2.0, day: date('2020-01-02'), .id}",
        pairs + "MATCH (a)-[l:LINK]->(b) SET l += r, a += properties(l)",
        pairs + "DETACH DELETE b SET a += r",
        rows + "MATCH (x:Item {id: r.id}) SET x += {fresh: 1, nested: r}",
    ])
    func mapsGiveTheWriteSetOfSingleProperties(query: String) throws { try compare(query, fires: nil) }

    @Test(arguments: [
        rows + "CREATE (x:Item) SET x = r RETURN x.any, COUNT { (:Item {n: 1}) }",
        rows + "CALL (r) { CREATE (x:Item) SET x += r }",
        rows + "WITH {all: r {.rare, .name, .none}} AS r CREATE (x) SET x += r.all RETURN keys(x)",
        rows + "WITH r, COUNT { (:Item {n: r.n}) } AS c WITH r {.n, c} AS m CREATE (x:Item) SET x = m",
        pairs + "CREATE (a)-[l:NEW]->(b) SET l = r RETURN l.name",
    ])
    func entitiesAreCreatedWithTheirMaps(query: String) throws {
        #expect(try savedByteCount(query) > 0)
    }

    @Test(arguments: ["{}", "null", "[r]", "a", "{nested: r}", "r {.id}"])
    func otherSourcesFillRowByRow(odd: String) throws {
        let maps = "WITH CASE WHEN r.id % 7 = 0 THEN \(odd) ELSE r END AS m "
        try savedByteCount(Self.pairs + maps + "CREATE (x) SET x = m RETURN properties(x)")
    }

    /// Compares all but the write sets, and tells by how much those from columns are shorter.
    @discardableResult
    private func savedByteCount(_ query: String) throws -> Int {
        var savedByteCount = 0
        for seed in 1...6 as ClosedRange<UInt64> {
            var (found, _) = try run(query, seed: seed, disabling: [])
            let (wanted, _) = try run(query, seed: seed, disabling: [.columnWrites])
            savedByteCount += wanted.writeSet.count - found.writeSet.count
            found.writeSet = wanted.writeSet
            found.countedByteCount = wanted.countedByteCount
            #expect(found == wanted, "seed \(seed)")
        }
        return savedByteCount
    }

    @Test(arguments: byRows)
    func dependentRowsGoOneByOne(query: String) throws { try compare(query, fires: nil) }

    /// These nodes have no drafts, so their keys are read from the commands.
    @Test(arguments: [
        ("100 + i", true), ("100 + i % 19", false), ("28 + i", false), ("CASE WHEN i = 3 THEN 100 END", true),
    ])
    func keysOfNodesFromColumnsAreUnique(key: String, isAllowed: Bool) throws {
        let graph = try Graph(Self.graph)
        try graph.run("CREATE CONSTRAINT FOR (x:Item) REQUIRE x.n IS UNIQUE")
        try graph.committer.finishSchemaWork()
        var code: ErrorCode?
        do { try graph.run("UNWIND range(1, 20) AS i CREATE (:New:Item {id: i, n: \(key)})") } catch let error
            as GraphError
        { code = error.code }
        #expect(code == (isAllowed ? nil : .constraintViolation))
        #expect(graph.store.check().problems == [])
    }

    @Test(arguments: ["MATCH (x:Item) SET x.n = 0", "MATCH (x:Item) CREATE (x)-[:NEW]->(x)"])
    func aBatchWaitsForTheLockOfOneNode(query: String) throws {
        let graph = try Graph(Self.graph)
        func begin() -> Transaction {
            graph.committer.begin(locks: graph.store.locks.makeSession(.blocking, timeout: 1))
        }
        let holder = begin()
        try holder.acquireWriteLock(on: NodeID(20))
        let prepared = try graph.engine.prepare(query, dialect: .cypher9, over: graph.store.beginRead())
        let error = #expect(throws: GraphError.self) { try Graph.run(prepared, begin()) }
        #expect(error?.code == .lockTimeout)
        withExtendedLifetime(holder) {}
    }
}
