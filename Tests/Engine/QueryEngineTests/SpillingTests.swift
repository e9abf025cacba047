import Cypher
import FileSystem
import GraphModel
import QueryEngine
import QueryTestSupport
import Storage
import Synchronization
import Testing

@Suite struct SpillingTests {
    private static let sort = "UNWIND range(1, 200000) AS i WITH 'row ' + (i * 7919 % 200000) AS s ORDER BY s RETURN s"

    private func control(
        _ spill: SpillDirectory?, _ budget: MemoryBudget = MemoryBudget(), helpers: CompetingHelpers? = nil
    ) -> ExecutionControl {
        ExecutionControl(
            statementInstant: nil, surroundings: helpers, memory: QueryMemory(budget: budget, spill: spill))
    }

    @Test(
        arguments: [
            "MATCH (n) RETURN n.i ORDER BY n.k DESC",
            "MATCH (n) RETURN n.i ORDER BY n.s, n.k DESC SKIP 700 LIMIT 1500",
            "MATCH p = (n)-[r]->() RETURN p, r, {n: n, l: [null, 0.5, [n.s]]}, date({year: n.i}), point({x: n.k, y: 1}) ORDER BY n.s",
            "MATCH (n) RETURN DISTINCT n.k, n.s",
            "MATCH (n) RETURN DISTINCT [CASE n.i % 2 WHEN 0 THEN n.k ELSE toFloat(n.k) END] LIMIT 900",
            "MATCH (n) RETURN n.k, collect(n.i), count(DISTINCT n.s), percentileDisc(n.i, 0.5)",
            "MATCH (n) RETURN n.k, count(*), sum(n.i), min(n.s)",
            "MATCH (n) WITH n, n.i * 2 AS v MATCH (n)-->(m) RETURN m, sum(v)",
            "MATCH (n) WITH n.k AS k, count(*) AS c RETURN max(c), count(*)",
            "UNWIND [1, 2] AS x CALL (x) { MATCH (n) RETURN n.k * x AS k, count(*) AS c ORDER BY c, k } RETURN k, c",
            "MATCH (n) RETURN count(DISTINCT n.k), sum(DISTINCT n.k), collect(DISTINCT n.s + n.k)",
            "MATCH (n) RETURN count(DISTINCT CASE n.i % 3 WHEN 0 THEN n.k WHEN 1 THEN toFloat(n.k) END)",
            "MATCH (n) RETURN n.s, count(DISTINCT n.k), collect(DISTINCT [n.k % 500, n.s]), avg(DISTINCT n.k % 900)",
            "MATCH (n)-->(m) RETURN n.i % 3, count(DISTINCT m), collect(DISTINCT m)",
            "UNWIND [1, -2, 3] AS z CALL (z) { MATCH (n) RETURN n.i AS i ORDER BY n.k * z } RETURN z, i",
            "UNWIND [1, -2] AS z CALL (z) { MATCH (n) RETURN n.i AS i ORDER BY n.k * z SKIP 70 LIMIT 900 } RETURN z, i",
            "UNWIND range(1, 9) AS z RETURN COLLECT { MATCH (n) RETURN n.i ORDER BY n.s DESC, n.k * z }",
        ], [false, true])
    func rowsAndTheirOrderAreTheSameAsInMemory(query: String, hasHelpers: Bool) throws {
        let graph = try Graph("UNWIND range(1, 3000) AS i CREATE (:N {i: i, k: i * 7919 % 1201, s: 's' + i % 7})")
        try graph.run("MATCH (a), (b) WHERE id(b) = a.k CREATE (a)-[:T]->(b)")
        var options = QueryEngine.Options()
        (options.batchRowCount, options.helpAfterNanoseconds) = (50, 0)
        let (transaction, helpers) = (graph.store.beginRead(), CompetingHelpers())
        defer { for thread in helpers.threads.withLock({ $0 }) { thread.join() } }
        let prepared = try QueryEngine(options).prepare(query, dialect: .cypher9, over: transaction)
        let (expected, spill) = (
            try Graph.run(prepared, transaction).lines, try SpillDirectory.inMemory(forcedByteCount: 4000)
        )
        // The second execution has the operators of the first.
        for _ in 0..<2 {
            #expect(
                try Graph.run(prepared, transaction, [:], control(spill, helpers: hasHelpers ? helpers : nil)).lines
                    .elementsEqual(expected))
        }
        #expect(spill.writtenByteCount > 0 && spill.byteCount == 0)
    }

    @Test(arguments: [
        sort, "UNWIND range(1, 200000) AS i RETURN DISTINCT 'row ' + i",
        "UNWIND range(1, 200000) AS i RETURN 'row ' + i, count(*)",
        "UNWIND range(1, 200000) AS i WITH DISTINCT 'row ' + i AS k RETURN max(k)",
        "UNWIND range(1, 200000) AS i RETURN i % 3, count(DISTINCT 'row ' + i)",
        "UNWIND range(1, 200000) AS i WITH randomUUID() AS k, count(*) AS c RETURN sum(c), max(size(k))",
        "UNWIND [1, 2] AS z CALL (z) { UNWIND range(1, 100000) AS j RETURN j ORDER BY 'k' + j * z } RETURN count(j)",
    ])
    func workLargerThanTheBudgetSucceedsBySpilling(query: String) throws {
        let (graph, budget, disk) = (try Graph(), MemoryBudget(limit: 4 << 20), CrashableFileSystem())
        let error = #expect(throws: GraphError.self) { try graph.run(query, control: control(nil, budget)) }
        #expect(error?.code == .queryMemory)
        #expect(try graph.run(query, control: control(.inMemory(disk), budget)).lines.elementsEqual(graph.lines(query)))
        #expect(budget.byteCount == 0)
        #expect(try disk.list("spill").isEmpty)
    }

    @Test func aFullBudgetRefusesOnlyLargeWorkAndOnlyForAWhile() throws {
        let (graph, budget) = (try Graph(), MemoryBudget(limit: 64 << 20))
        let (other, large) = (
            MemoryReservation(.transactions, in: budget), "UNWIND range(1, 99999) AS i RETURN collect('' + i)"
        )
        try other.resize(to: budget.clientLimit)
        let error = #expect(throws: GraphError.self) { try graph.run(large, control: control(nil, budget)) }
        #expect(error?.code == .memoryBudget && error?.isRetryable == true && budget.refusalCount == 1)
        #expect(
            try graph.run("UNWIND [2, 1] AS i RETURN i ORDER BY i", control: control(nil, budget)).lines == ["1", "2"])
        try other.resize(to: 0)
        #expect(try graph.run(large, control: control(nil, budget)).rows.count == 1)
        #expect(budget.byteCount == 0)
    }

    @Test func aFullDirectoryOrDiskEndsTheQueryAndFreesEverything() throws {
        let (graph, budget, disk) = (try Graph(), MemoryBudget(limit: 4 << 20), CrashableFileSystem())
        let directories = [try SpillDirectory.inMemory(limit: 100_000), try .inMemory(disk)]
        disk.inject(.noSpace, at: disk.operationCount + 10)
        for spill in directories {
            let error = #expect(throws: GraphError.self) { try graph.run(Self.sort, control: control(spill, budget)) }
            #expect(error?.code == .memoryBudget && spill.byteCount == 0 && budget.byteCount == 0)
        }
    }
}
