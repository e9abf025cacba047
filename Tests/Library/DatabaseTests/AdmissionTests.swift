import Database
import GraphModel
import QueryEngine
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
