import FileSystem
import GraphModel
import Storage
import Testing

@Suite struct LogHoldTests {
    private let holds = LogHolds(byteCountMaximum: 8192)
    private let history: History

    init() throws {
        var options = Store.Options.tiny
        options.logHolds = holds
        history = try History(Store.open("data/graph.db/", fileSystem: CrashableFileSystem(), options: options))
    }

    /// Returns the first transaction that the log still has.
    private func commitAndPrune(_ count: Int) throws -> UInt64 {
        for _ in 0..<count { try history.commit() }
        try history.store.checkpoint()
        return history.store.firstAvailable.rawValue
    }

    @Test func theLogStaysFromTheSlowestStandbyOn() throws {
        holds.replace(with: ["data/graph.db": [TransactionID(25), TransactionID(15)], "data/other": [.zero]])
        #expect((2...16).contains(try commitAndPrune(40)))
        holds.replace(with: [:])
        #expect(try commitAndPrune(1) > 26)
    }

    @Test func aHoldLapsesBeyondItsBoundAndLeavesTheOthers() throws {
        holds.replace(with: ["data/graph.db": [TransactionID(5), TransactionID(180)]])
        #expect((160...181).contains(try commitAndPrune(200)))
    }
}
