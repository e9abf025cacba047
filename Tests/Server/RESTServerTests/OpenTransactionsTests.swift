import Database
import GraphModel
import RESTServer
import Storage
import Synchronization
import Testing

/// The open transactions by themselves, on a clock that the test moves.
@Suite struct OpenTransactionsTests {
    private final class Clock: Sendable {
        private let value = Atomic<UInt64>(0)
        var now: UInt64 { value.load(ordering: .relaxed) }
        func advance(_ milliseconds: UInt64) { value.wrappingAdd(milliseconds * 1_000_000, ordering: .relaxed) }
    }

    private func withTransactions(
        countMaximum: Int = 10, _ body: (OpenTransactions, Database, Clock) async throws -> Void
    ) async throws {
        let store = try storeInMemory()
        let database = Database(try SingleDatabase(store))
        let clock = Clock()
        let open = OpenTransactions(
            OpenTransactions.Limits(timeout: 1000, countMaximum: countMaximum), now: { clock.now })
        try await body(open, database, clock)
        open.close()
        await database.close()
    }

    private func code(_ body: () throws(GraphError) -> Void) -> ErrorCode? {
        do throws(GraphError) { try body() } catch { return error.code }
        return nil
    }

    @Test func whatIsLeftAloneIsRolledBack() async throws {
        try await withTransactions { open, database, clock in
            let store = try database.pipeline.readableStore()
            let (id, transaction) = try await open.begin(Database.RequestOptions(), in: database)
            try await transaction.run { tx throws(GraphError) in
                try tx.setProperty("p", to: .integer(1), ofNode: NodeID(0))
            }
            // A request that takes long is not one that stays away.
            clock.advance(5000)
            open.expire()
            #expect(open.count == 1)
            #expect(open.giveBack(id) == 1000)
            clock.advance(999)
            open.expire()
            _ = try open.use(id, in: database)
            _ = open.giveBack(id)
            clock.advance(999)
            #expect(store.locks.statistics.lockedCount > 0)
            _ = try open.use(id, in: database)
            _ = open.giveBack(id)
            clock.advance(1000)
            open.expire()
            #expect(open.count == 0)
            #expect(store.locks.statistics.lockedCount == 0)
            #expect(code { () throws(GraphError) in _ = try open.use(id, in: database) } == .transactionNotFound)
            #expect(code { () throws(GraphError) in _ = try open.use(nil, in: database) } == .transactionNotFound)
        }
    }

    @Test func aTransactionServesOneRequestAtATime() async throws {
        try await withTransactions { open, database, _ in
            let (id, _) = try await open.begin(Database.RequestOptions(), in: database)
            #expect(code { () throws(GraphError) in _ = try open.use(id, in: database) } == .transactionConfined)
            _ = open.giveBack(id)
            _ = try open.use(id, in: database)
            open.remove(id)
            #expect(code { () throws(GraphError) in _ = try open.use(id, in: database) } == .transactionNotFound)
        }
    }

    @Test func closingRollsBackAndBeginsNoMore() async throws {
        try await withTransactions { open, database, _ in
            let store = try database.pipeline.readableStore()
            let (idle, one) = try await open.begin(Database.RequestOptions(), in: database)
            let (busy, two) = try await open.begin(Database.RequestOptions(), in: database)
            try await one.run { tx throws(GraphError) in try tx.setProperty("p", to: .integer(1), ofNode: NodeID(0)) }
            try await two.run { tx throws(GraphError) in _ = try tx.createNode() }
            _ = open.giveBack(idle)
            open.close()
            #expect(open.count == 1)
            #expect(store.locks.statistics.lockedCount == 0)
            _ = open.giveBack(busy)
            #expect(open.count == 0)
            var refusal: ErrorCode?
            do { _ = try await open.begin(Database.RequestOptions(), in: database) } catch {
                refusal = (error as? GraphError)?.code
            }
            #expect(refusal == .unavailable)
        }
    }
}
