import Database
import GraphModel
import QueryEngine
import Storage
import TestSupport
import Testing

@Suite struct AdmissionTests {
    private static let endless = "UNWIND range(1, 1000000) AS a UNWIND range(1, 1000000) AS b RETURN count(a + b)"

    private func rows(_ text: String, _ database: Database) async throws(GraphError) -> [[Value]] {
        try await database.query(Statement(text)) { RowCollector() }.consumer.rows
    }

    private func start(_ text: String, _ database: Database) -> Task<ErrorCode?, Never> {
        Task { await code { () async throws(GraphError) in try await rows(text, database) } }
    }

    @Test func aLongQueryWaitsForAPlaceAndIsRefusedAfterItsTime() async throws {
        let test = try TestDatabase {
            $0.admission.longCountMaximum = 1
            $0.admission.timeout = 2000
        }
        let database = test.database
        let first = start(Self.endless, database)
        try await eventually("it is long") {
            database.engine.running.list().first?.elapsedNanoseconds ?? 0 > 200_000_000
        }
        #expect(await start(Self.endless, database).value == .overloaded)
        #expect(try await rows("UNWIND [1, 2] AS i RETURN sum(i)", database) == [[.integer(3)]])
        for entry in database.engine.running.list() { _ = database.engine.running.terminate(entry.name) }
        #expect(await first.value == .executionLimit)
        await database.close()
    }

    @Test func transactionsCanBeListedWhileEveryThreadIsStuck() async throws {
        let test = try TestDatabase()
        let (database, stuck, release) = (test.database, Notes(), Gate())
        let jobs = (0..<3).map { _ in
            Task {
                try await database.compute {
                    stuck.note("stuck")
                    release.pass()
                }
            }
        }
        try await eventually("both threads are taken") { stuck.all.count == 2 }
        #expect(try await rows("/* first */ show Transactions YIELD status", database) == [[.string("Running")]])
        #expect(try await rows("TERMINATE TRANSACTIONS 'query-0'", database).count == 1)
        #expect(stuck.all.count == 2)
        release.arrive()
        for job in jobs { try await job.value }
        await database.close()
    }

    /// Calls a closure between the planning of a statement and its run, and another within the run.
    private struct Onlooker: ResultConsumer, Sendable {
        var whenPlanned: @Sendable () -> Void
        var whenRunning: @Sendable () -> Void = {}

        func begin(columns: [String], in transaction: Transaction) { whenPlanned() }
        func rows(_ batch: ResultBatch, in transaction: Transaction) { whenRunning() }
        func end(_ statistics: QueryStatistics, in transaction: Transaction) {}
    }

    @Test(arguments: ["RETURN 1", "CREATE (n) RETURN n"])
    func aStatementKeepsItsNameFromItsPlanningOn(text: String) async throws {
        let test = try TestDatabase()
        let (running, names) = (test.database.engine.running, Notes())
        let look: @Sendable () -> Void = { names.note(running.list().map(\.name).joined(separator: " ")) }
        _ = try await test.database.query(Statement(text)) { Onlooker(whenPlanned: look, whenRunning: look) }
        // The first write starts again when it has got ids.
        #expect(Set(names.all) == ["query-1"])
        #expect(running.list().isEmpty)
        await test.database.close()
    }

    @Test func aStatementCanBeEndedBetweenItsPlanningAndItsRun() async throws {
        let test = try TestDatabase()
        let (database, running) = (test.database, test.database.engine.running)
        let onlooker = Onlooker(whenPlanned: { #expect(running.terminate("query-1")) })
        let long = Statement("UNWIND range(1, 10000000) AS i RETURN sum(i)")
        let error = await code { () async throws(GraphError) in try await database.query(long) { onlooker } }
        #expect(error == .executionLimit)
        await database.close()
    }

    @Test func aStatementThatIsRefusedAfterItsPlanningIsNotListed() async throws {
        let test = try TestDatabase()
        var statement = Statement("CREATE ()")
        statement.refusalToWrite = GraphError(.forbidden, "no writes")
        let error = await code { [statement] () async throws(GraphError) in
            try await test.database.query(statement) { RowCollector() }
        }
        #expect(error == .forbidden)
        #expect(test.database.engine.running.list().isEmpty)
        await test.database.close()
    }

    @Test func eachDatabaseHasABudgetOfItsOwn() async throws {
        let (small, other) = (try TestDatabase(), try TestDatabase())
        small.database.context.memory.limit = 16 << 20
        let large = "UNWIND range(1, 500000) AS i RETURN collect('row ' + i)"
        #expect(await start(large, small.database).value == .queryMemory)
        #expect(await start(large, other.database).value == nil)
        #expect(small.store.memory === small.database.context.memory)
        await small.database.close()
        await other.database.close()
    }
}
