import Database
import FileSystem
import GraphModel
import Testing

/// How the databases of a server divide its memory and its query threads.
@Suite struct SharesTests {
    private let noisy = DatabaseID(2)
    private let quiet = DatabaseID(3)
    private let budget = MemoryBudget(limit: 64 << 20)

    private func reserve(_ mebibytes: Int, in database: DatabaseID, for use: MemoryBudget.Use = .transactions)
        -> MemoryReservation?
    {
        let reservation = MemoryReservation(use, in: budget.used(by: database))
        return (try? reservation.resize(to: mebibytes << 20)).map { reservation }
    }

    @Test func onlyADatabaseBelowItsShareOverdrawsTheBudget() throws {
        var all = reserve(48, in: noisy)
        try #require(all != nil)
        #expect(reserve(1, in: noisy) == nil)
        #expect(budget.takeOverdraft() == 0)
        #expect(reserve(1, in: quiet, for: .graphs) == nil)
        #expect(reserve(17, in: quiet) == nil)
        let first = try #require(reserve(16, in: quiet))
        #expect(budget.takeOverdraft() == 16 << 20)
        #expect(budget.excesses.map(\.database) == [noisy])

        all = nil
        all = reserve(32, in: noisy)
        #expect(budget.takeOverdraft() == 0)
        let second = try #require(reserve(8, in: quiet))
        #expect(reserve(1, in: quiet) == nil)
        withExtendedLifetime((all, first, second)) {}
    }

    @Test func aLimitHoldsForOneDatabase() throws {
        let limited = budget.used(by: noisy)
        limited.shareLimit = 4 << 20
        let held = try #require(reserve(3, in: noisy))
        #expect(reserve(2, in: noisy, for: .queries) == nil)
        #expect(reserve(20, in: quiet) != nil)
        #expect(limited.shareByteCount == held.byteCount)
    }

    @Test func databasesTakeTurnsAtTheThreads() {
        var queue = JobQueue()
        let order = Notes()
        for number in 1...4 { queue.append(for: noisy) { order.note("n\(number)") } }
        #expect(!queue.hasRoom(for: noisy, of: 4))
        for number in 1...2 {
            #expect(queue.hasRoom(for: quiet, of: 4))
            queue.append(for: quiet) { order.note("q\(number)") }
        }
        #expect(!queue.hasRoom(for: quiet, of: 4))
        while let job = queue.takeJob(threadCount: 100) { job() }
        #expect(order.all == ["n1", "q1", "n2", "q2", "n3", "n4"])
    }

    @Test func longQueriesKeepToTheCoresOfTheirDatabase() {
        var queries = LongQueries()
        queries.change(noisy) { $0.long += 64 }
        #expect(queries.slowdown(of: noisy, coreCount: 8, isContended: false) == 1)
        #expect(queries.slowdown(of: noisy, coreCount: 8, isContended: true) == 8)
        #expect(!queries.hasPlace(for: noisy, of: 64) && queries.hasPlace(for: quiet, of: 64))

        queries.change(quiet) { $0.long += 1 }
        #expect(queries.slowdown(of: quiet, coreCount: 8, isContended: false) < 1)
        #expect(queries.slowdown(of: noisy, coreCount: 8, isContended: false) == 64.0 / 7)
        queries.change(quiet) { $0.long += 31 }
        #expect(queries.slowdown(of: noisy, coreCount: 8, isContended: false) == 16)
        #expect(!queries.hasPlace(for: quiet, of: 64))

        queries.coreLimits[quiet] = 2
        #expect(queries.slowdown(of: quiet, coreCount: 8, isContended: false) == 16)
    }
}
