import Coordination
import FileSystem
import GraphModel
import Testing

/// Coordinators keep a register for each database.
@Suite struct RegisterTableTests {
    private let table = RaftCoreTests.Table(3)
    private let leader: String

    init() throws {
        table.run(milliseconds: 3000)
        leader = try #require(table.leaders.first)
    }

    private func send(_ operation: RegisterRequest.Operation, about database: UInt64, to name: String? = nil) {
        var request = RegisterRequest(id: database, operation: operation)
        request.database = DatabaseID(database)
        table.step(name ?? leader, .request(request, from: "m"))
    }

    private func ask(_ operation: RegisterRequest.Operation, about database: UInt64, at name: String? = nil)
        -> RegisterReply.Outcome?
    {
        table.replies = []
        send(operation, about: database, to: name)
        table.run(milliseconds: 100)
        return table.replies.last { $0.database == DatabaseID(database) }?.outcome
    }

    private func write(epoch: UInt64, over revision: UInt64 = 0) -> RegisterRequest.Operation {
        var register = ClusterRegister()
        register.epoch = Epoch(epoch)
        return .compareAndSet(expected: revision, register)
    }

    private func entry(at name: String) throws -> RaftEntry { try #require(table.disks[name]).entry }

    @Test func registersChangeIndependently() throws {
        let second = try #require(ask(write(epoch: 5), about: 2)?.written)
        #expect(second.revision == 1)
        #expect(ask(write(epoch: 6), about: 2) == .conflict(second))
        #expect(ask(write(epoch: 7), about: 3)?.written?.revision == 1)
        #expect(ask(.read, about: 2) == .value(second))
        #expect(ask(.read, about: 0) == .value(ClusterRegister()))
    }

    @Test func changesThatWaitShareOneEntry() throws {
        _ = ask(write(epoch: 1), about: 2)
        let index = try entry(at: leader).index
        table.replies = []
        for database: UInt64 in 10..<110 { send(write(epoch: 1), about: database) }
        // It is compared with the result of the first one.
        send(write(epoch: 2), about: 50)
        table.run(milliseconds: 100)
        #expect(table.replies.count { $0.outcome.written != nil } == 100)
        #expect(try entry(at: leader)[DatabaseID(50)].epoch == Epoch(1))
        #expect(try entry(at: leader).index == index + 2)
    }

    @Test func theTableOutlastsItsLeaderAndEveryRestart() throws {
        let written = try #require(ask(write(epoch: 5), about: 2)?.written)
        for name in table.names {
            table.disks[name] = try RaftHardState(decoding: try #require(table.disks[name]).encode())
            table.start(name)
        }
        table.run(milliseconds: 3000, down: [leader])
        let next = try #require(table.leaders.first)
        #expect(ask(.read, about: 2, at: next) == .value(written))
    }

    @Test func aRetiredDatabaseIsNeverFoundedAgainAndTakesNoRoom() throws {
        _ = ask(write(epoch: 1), about: 2)
        let byteCount = try #require(table.disks[leader]).encode().count
        for database in Array(stride(from: 3 as UInt64, to: 60, by: 2)) + stride(from: 4, to: 60, by: 2) {
            _ = ask(write(epoch: 1), about: database)
            #expect(ask(.retire, about: database) == .written(.retired))
        }
        let state = try #require(table.disks[leader])
        #expect(state.encode().count == byteCount + 16)
        #expect(try RaftHardState(decoding: state.encode()) == state)
        #expect(ask(write(epoch: 1), about: 30) == .conflict(.retired))
        #expect(ask(write(epoch: 1, over: ClusterRegister.retired.revision), about: 30) == .conflict(.retired))
        #expect(ask(write(epoch: 1), about: 60)?.written != nil)
    }

    @Test func theDefaultDatabaseCannotBeRetired() {
        #expect(ask(.retire, about: 0) == .conflict(ClusterRegister()))
    }

    @Test func aStateKeepsItsReleasedFormatUntilThereIsASecondDatabase() throws {
        func version() throws -> UInt8 { try #require(table.disks[leader]).encode()[4] }
        _ = ask(write(epoch: 1), about: 0)
        _ = ask(.read, about: 2)
        #expect(try version() == 2)
        _ = ask(write(epoch: 1), about: 2)
        #expect(try version() == 4)
    }

    /// It would drop every later entry. Here it drops the question, as it does all messages that it does not know.
    @Test func aCoordinatorOfAnEarlierReleaseHoldsTheTableBack() throws {
        let old = try #require(table.names.first { $0 != leader })
        table.loses = { $0 == .tableQuestion && $1 == old }
        send(write(epoch: 1), about: 2)
        table.run(milliseconds: 5000)
        #expect(try entry(at: leader)[DatabaseID(2)].revision == 0)
        #expect(ask(write(epoch: 1), about: 0)?.written != nil)
        table.loses = { _, _ in false }
        _ = ask(write(epoch: 1), about: 2)
        #expect(try entry(at: old)[DatabaseID(2)].revision == 1)
    }

    @Test func aCoordinatorThatIsDownDoesNot() throws {
        let down = try #require(table.names.first { $0 != leader })
        table.run(milliseconds: 1000, down: [down])
        send(write(epoch: 1), about: 2)
        table.run(milliseconds: 100, down: [down])
        #expect(table.replies.last?.outcome.written != nil)
    }
}
