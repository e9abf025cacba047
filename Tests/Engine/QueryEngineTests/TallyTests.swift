import FileSystem
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// A row that stands for many equal ones gives the answer that all of them give.
@Suite struct TallyTests {
    /// Forty nodes with many relationships, among them loops and parallel ones. The floats add up without rounding.
    private static func makeGraph(_ generator: inout SeededGenerator) throws -> Graph {
        let graph = try Graph(
            """
            UNWIND range(0, 39) AS k CREATE (n:P {
                k: k, g: ['x', 'y', null][k % 3], i: k % 4, m: [1, 1.0, 2][k % 3], f: k / 4.0, d: duration({days: k % 2})})
            WITH n WHERE n.k % 5 > 0 SET n:Q
            """)
        let pairs = (0..<260).map { _ in
            Value.list((0..<3).map { _ in .integer(.random(in: 0..<40, using: &generator)) })
        }
        try graph.run(
            """
            UNWIND $pairs AS pair MATCH (a:P {k: pair[0]}), (b:P {k: CASE WHEN pair[2] < 3 THEN pair[0] ELSE pair[1] END})
            CREATE (a)-[:R {y: pair[2] % 3}]->(b)
            """, ["pairs": .list(pairs)])
        if Bool.random(using: &generator) { try graph.store.checkpoint() }
        return graph
    }

    private static func engine(batchRowCount: Int = 1024) -> QueryEngine {
        var options = QueryEngine.Options()
        (options.batchRowCount, options.sampledRowCountMinimum, options.forcedStart) = (batchRowCount, 1, 0)
        options.helpAfterNanoseconds = 0
        return QueryEngine(options)
    }

    private static func run(
        _ query: String, _ engine: QueryEngine, _ graph: Graph, _ control: ExecutionControl = ExecutionControl()
    ) throws -> Graph.Answer {
        let transaction = graph.store.beginRead()
        return try Graph.run(try engine.prepare(query, dialect: .cypher9, over: transaction), transaction, [:], control)
    }

    private static let patterns = [
        "(a)-[r:R]->(b)-[s:R]->(c)", "(a:Q)<-[r]-(b:Q)<-[s]-(c:Q)", "(a)-[r]->(b)<-[s]-(c)", "(a)-[r]-(b)-[s]->(c)",
        "(a)-[r]->(b) MATCH (b)-[s]-(c)", "(a)-[r]->()-->(b)-[s]->(c)",
        "(a)-[r]->(x) MATCH (x)<--(b) MATCH (b)-[s]->(c)",
        "(a)-[r]->(b)-[s]->(c)-->()", "(a) OPTIONAL MATCH (a)-[r]->(x:Q) MATCH (x)-->(b)-[s]->(c)",
    ]
    private static let conditions = [
        "true", "r.y < s.y", "a.g = c.g", "a <> c", "a.i + b.i > c.i", "c.k > 20", "NOT (a)-->(c)", "a.m / 2 * c.i > 0",
        "COUNT { (c)-->(z) WHERE z.i = a.i } > 1", "size(keys(a)) > c.i + 3", "r <> s",
    ]
    private static let endings = [
        "RETURN count(*)", "RETURN b.g, count(*)", "RETURN a.g, c.g, count(*), count(a.g), count(DISTINCT c)",
        "RETURN c.k, sum(a.i), sum(c.f), sum(DISTINCT s.y), min(a.g), count(c)",
        "RETURN avg(c.i * a.i), avg(c.f), max(r.y)",
        "RETURN toString(a.m), count(*)", "RETURN a, sum(c.m)",
        "RETURN sum(c.d), sum(CASE WHEN c.i > 1 THEN c.f ELSE 1 END)",
        "WITH a.i - c.i AS x, s RETURN x, sum(s.y), count([x])", "RETURN a:Q, stDev(0 * c.i), count(*)",
    ]

    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func theAnswersAreThoseOfThePlainestPlan(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let graph = try Self.makeGraph(&generator)
        var options = QueryEngine.Options()
        options.mergesRows = false
        let (plain, fast) = (QueryEngine(options), Self.engine(batchRowCount: [1024, 16, 3][Int(seed % 3)]))
        let helpers = CompetingHelpers()
        defer { for thread in helpers.threads.withLock({ $0 }) { thread.join() } }
        var talliedCount = 0
        for _ in 0..<40 {
            let parts = [Self.patterns, Self.conditions, Self.endings].compactMap {
                $0.randomElement(using: &generator)
            }
            let query = "MATCH \(parts[0]) WHERE \(parts[1]) \(parts[2])"
            let expected = try Self.run(query, plain, graph).sorted
            // The second execution has the operators of the first.
            for control in [ExecutionControl(), ExecutionControl(), ExecutionControl(surroundings: helpers)] {
                #expect(try Self.run(query, fast, graph, control).sorted == expected, "seed \(seed): \(query)")
            }
            if try Self.run("EXPLAIN " + query, fast, graph).lines.joined().contains("Tally") { talliedCount += 1 }
        }
        #expect(talliedCount > 8, "seed \(seed)")
    }

    @Test(arguments: [("count(*), sum(c.i)", 1), ("a.g, c.g, count(*)", 3)])
    func eachNodeIsExpandedOnceForEachValue(result: String, valueCount: Int) throws {
        var generator = SeededGenerator(seed: 1)
        let query = "PROFILE MATCH (a)-->(b) MATCH (b)-->(c) RETURN \(result)"
        let plan = try Self.run(query, Self.engine(), try Self.makeGraph(&generator)).statistics.plan
        #expect(try #require(plan?.operators.compactMap(\.rowCount).max()) <= 260 * valueCount)
    }

    @Test func theNodesOfAnOpenTransactionAreCountedToo() throws {
        var generator = SeededGenerator(seed: 1)
        let graph = try Self.makeGraph(&generator)
        let transaction = graph.committer.begin(nodes: 100, relationships: 200)
        func run(_ query: String, _ engine: QueryEngine) throws -> [String] {
            try Graph.run(try engine.prepare(query, dialect: .cypher9, over: transaction), transaction).sorted
        }
        _ = try run("MATCH (a:Q) CREATE (a)-[:R]->(n {g: 'z'})-[:R]->(a), (n)-[:R]->(n), (a)-[:R]->(n)", graph.engine)
        var options = QueryEngine.Options()
        options.mergesRows = false
        let query = "MATCH (a)-->()-->(c) RETURN a.g, c.g, count(*)"
        #expect(try run(query, Self.engine(batchRowCount: 16)) == run(query, QueryEngine(options)))
    }

    @Test func littleMemoryIsEnough() throws {
        var generator = SeededGenerator(seed: 1)
        let (graph, query) = (try Self.makeGraph(&generator), "MATCH (a)-->(b)-->(c) RETURN sum(a.i * c.k)")
        let expected = try graph.lines(query)
        for byteCount in [1000, 4000, 16000] {
            let control = ExecutionControl(byteCountMaximum: byteCount)
            #expect(try Self.run(query, Self.engine(batchRowCount: 4), graph, control).lines == expected)
        }
    }

    /// Four nodes, each with a relationship to all: 4 to the power of 31 walks have 30 hops.
    @Test func aCountIsExactOrAnError() throws {
        let graph = try Graph(
            "UNWIND range(1, 4) AS k CREATE (:P {k: k}) WITH count(*) AS n MATCH (a), (b) CREATE (a)-[:R]->(b)")
        func run(_ hopCount: Int, _ result: String) throws -> [String] {
            let hops = (0..<hopCount).map { "MATCH (n\($0))-->(n\($0 + 1))" }.joined(separator: " ")
            return try Self.run("\(hops) RETURN \(result)", Self.engine(), graph).lines
        }
        #expect(try run(30, "count(*), avg(n30.k), sum((n30.k * 2 - 5) * 1000)") == ["\(1 << 62) | 2.5 | 0"])
        for (hopCount, result) in [(31, "count(*)"), (40, "count(*)"), (31, "avg(n31.k)"), (30, "sum(n30.k)")] {
            #expect(#expect(throws: GraphError.self) { try run(hopCount, result) }?.code == .arithmeticError)
        }
    }
}
