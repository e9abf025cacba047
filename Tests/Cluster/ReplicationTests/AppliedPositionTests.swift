import FileSystem
import GraphModel
import Replication
import Storage
import Testing

/// What a member serves after a restart, before it has a master.
@Suite struct AppliedPositionTests {
    private let disk = CrashableFileSystem()
    private let store: Store

    /// Three entries of epoch 2, none of which says that another one is committed.
    init() throws {
        var options = Store.Options()
        options.usesLogThread = false
        options.createsReferenceNode = false
        store = try Store.open("store", fileSystem: disk, options: options)
        for _ in 0..<3 {
            let record = LogEntryHeader.encode(
                kind: .transaction, epoch: Epoch(2), following: store.last, wallClockMilliseconds: 1,
                commitPoint: .zero, commandCount: 0, commands: [])
            try store.append([record])
        }
        store.flush()
    }

    private func applied(afterNoting position: LogPosition) throws -> UInt64 {
        var noted = try AcknowledgedPosition("member.applied", disk)
        try noted.note(position)
        try AppliedPosition.restore(store, hardStatePath: "member", disk)
        let left = try AcknowledgedPosition.latest("member.applied", disk)
        #expect(left.transactionID == store.applied.transactionID)
        return store.applied.transactionID.rawValue
    }

    @Test func aLogThatHasThePositionIsAppliedUpToIt() throws {
        #expect(try applied(afterNoting: #require(store.knownPosition(of: TransactionID(2)))) == 2)
    }

    @Test func aLogThatHasLostItsEndIsAppliedAsFarAsItGoes() throws {
        let lost = LogPosition(epoch: Epoch(2), transactionID: TransactionID(5), checksum: 7)
        #expect(try applied(afterNoting: lost) == 3)
    }

    @Test(arguments: [(epoch: 3, transaction: 5), (2, 3), (1, 5)] as [(epoch: UInt64, transaction: UInt64)])
    func aLogThatMayHaveAnotherHistoryIsNotApplied(epoch: UInt64, transaction: UInt64) throws {
        let other = LogPosition(epoch: Epoch(epoch), transactionID: TransactionID(transaction), checksum: 7)
        #expect(try applied(afterNoting: other) == 0)
    }
}
