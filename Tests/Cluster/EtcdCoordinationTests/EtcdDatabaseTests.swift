import Coordination
import EtcdCoordination
import GraphModel
import JSON
import Testing

/// Each database has a key of its own.
@Suite struct EtcdDatabaseTests {
    private var etcd = FakeEtcd()
    private var bench = Bench()

    private mutating func ask(_ operation: RegisterRequest.Operation, about database: UInt64) {
        var request = RegisterRequest(id: database, operation: operation)
        request.database = DatabaseID(database)
        bench.step(.asked(request, from: "m"))
    }

    private mutating func outcome(_ operation: RegisterRequest.Operation, about database: UInt64) -> RegisterReply
        .Outcome?
    {
        bench.replies = []
        ask(operation, about: database)
        bench.serve(&etcd)
        return bench.replies.last { $0.database == DatabaseID(database) }?.outcome
    }

    private static let first = RegisterRequest.Operation.compareAndSet(expected: 0, .sample(epoch: 1))

    @Test mutating func registersChangeIndependently() {
        #expect(outcome(Self.first, about: 7) == .written(.sample(epoch: 1, revision: 1)))
        #expect(outcome(.read, about: 0) == .value(ClusterRegister()))
        #expect(outcome(Self.first, about: 8) == .written(.sample(epoch: 1, revision: 1)))
        #expect(outcome(Self.first, about: 7) == .conflict(.sample(epoch: 1, revision: 1)))
        #expect(etcd.values[Base64.encode(Array("/martlet/x/databases/7".utf8))] != nil)
    }

    @Test mutating func aRetiredDatabaseIsNeverFoundedAgain() {
        _ = outcome(Self.first, about: 7)
        #expect(outcome(.retire, about: 7) == .written(.retired))
        bench = Bench()
        #expect(outcome(Self.first, about: 7) == .conflict(.retired))
        #expect(outcome(.retire, about: 7) == .conflict(.retired))
    }

    @Test mutating func theDefaultDatabaseDoesNotWaitBehindTheOthers() {
        for database: UInt64 in 2..<200 { ask(.read, about: database) }
        ask(.read, about: 0)
        bench.serve(&etcd)
        #expect(bench.replies.count == 199 && bench.replies[1].database == .default)
    }

    @Test mutating func aKeyThatIsDeletedStopsOnlyItsDatabase() {
        _ = outcome(Self.first, about: 7)
        etcd.values = [:]
        #expect(outcome(.read, about: 7) == .redirect(nil))
        #expect(bench.notes.contains { $0.contains("/martlet/x/databases/7 is gone") })
        #expect(outcome(Self.first, about: 8) == .written(.sample(epoch: 1, revision: 1)))
    }
}
