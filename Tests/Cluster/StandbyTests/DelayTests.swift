import FileSystem
import GraphModel
import Security
import Standby
import Storage
import TestSupport
import Testing

/// What the simulation does not reach: refusals, damage, disks that fail, and the end of a delay.
@Suite struct DelayTests {
    private static let length: Milliseconds = 60_000

    private let primary: History
    private let disk = CrashableFileSystem()
    private let store: Store

    /// The standby's store is empty, and the primary has changed a password in each of 20 seconds.
    init() throws {
        primary = try History(hasSimulatedTimes: true)
        store = try primary.store.copy(to: "standby", on: disk)
        for second in 1...20 { try primary.changePassword(now: Instant(nanoseconds: UInt64(second) * 1_000_000_000)) }
    }

    private var records: [LogRecord] { primary.commits.map(\.record) }

    private func filled() throws -> DelayedEntries {
        let delayed = DelayedEntries(Delay(length: Self.length))
        #expect(try delayed.take(records, of: .system, store))
        return delayed
    }

    private func applyDue(_ delayed: DelayedEntries, to store: Store, at wallClock: Int64) throws -> UInt64 {
        while case let due = try delayed.due(of: .system, store, wallClock: wallClock), !due.isEmpty {
            try store.take(due)
        }
        return store.applied.transactionID.rawValue
    }

    private func received(_ delayed: DelayedEntries, _ store: Store) throws -> Int {
        var held = HeldDatabase(name: "system")
        held.position = store.applied
        try delayed.complete(&held, of: .system, store, wallClock: 0)
        return Int(held.position.transactionID.rawValue)
    }

    @Test func anEntryIsDueAfterTheDelayAndItsRevocationAtOnce() throws {
        let delayed = try filled()
        #expect(try applyDue(delayed, to: store, at: 60_999) == 0)
        #expect(try delayed.accountsInForce(of: .system, store)?.witnessed == TransactionID(20))
        #expect(try applyDue(delayed, to: store, at: 61_000) == 1)
        #expect(try applyDue(delayed, to: store, at: 75_500) == 15)
    }

    @Test func systemWaitsForTheOtherDatabases() throws {
        let delayed = try filled()
        let other = try store.copy(to: "other", on: disk)
        #expect(try delayed.take(records, of: .firstCreated, other))
        #expect(try applyDue(delayed, to: store, at: 63_000) == 0)
        try other.take(try delayed.due(of: .firstCreated, other, wallClock: 63_000))
        #expect(try applyDue(delayed, to: store, at: 63_000) == 3)
    }

    @Test func withoutTheSettingWhatWaitsIsAppliedAndTheFilesGo() throws {
        _ = try filled()
        let delayed = DelayedEntries(Delay())
        #expect(try applyDue(delayed, to: store, at: 0) == 20)
        #expect(!disk.exists("standby.delayed"))
        #expect(try delayed.accountsInForce(of: .system, store) == nil)
        try primary.changePassword()
        #expect(try !delayed.take(Array(records.suffix(1)), of: .system, store))
    }

    @Test func aDamagedQueueIsSetAsideAndItsRevocationsStay() throws {
        // The simulated disk renames no directory.
        let scratch = try ScratchDirectory(for: "delay")
        defer { scratch.remove() }
        let disk = POSIXFileSystem()
        let store = try store.copy(to: scratch.path + "/standby", on: disk)
        defer { store.close() }
        let delayed = DelayedEntries(Delay(length: Self.length))
        #expect(try delayed.take(records, of: .system, store))
        let name = try #require(try disk.list(store.directory + ".delayed").first)
        try disk.open(store.directory + ".delayed/" + name, .readWrite).write([0xFF, 0xFF], at: 200)
        let error = #expect(throws: GraphError.self) { try applyDue(delayed, to: store, at: 100_000) }
        #expect(error?.message.contains("standby.damaged-delayed-") == true)
        #expect(try received(delayed, store) == 0)
        #expect(try delayed.accountsInForce(of: .system, store)?.witnessed == TransactionID(20))
        #expect(try delayed.take(records, of: .system, store))
        #expect(try applyDue(delayed, to: store, at: 100_000) == 20)
    }

    /// The standby goes on from the position that it reports, as it does after any failure.
    @Test(arguments: [false, true]) func aFailureOfAnyOperationLosesNothing(crashes: Bool) throws {
        func fill(_ delayed: DelayedEntries, _ store: Store) throws {
            for part in [records[..<7], records[7...]] { _ = try delayed.take(Array(part), of: .system, store) }
        }
        let before = disk.operationCount
        try fill(DelayedEntries(Delay(length: Self.length)), store)
        let operationCount = disk.operationCount - before
        #expect(operationCount >= 8)
        for operation in 0..<operationCount {
            var disk = CrashableFileSystem()
            var store = try self.store.copy(to: "standby", on: disk)
            var delayed = DelayedEntries(Delay(length: Self.length))
            disk.inject(.ioError, at: disk.operationCount + operation)
            #expect(throws: GraphError.self, "operation \(operation)") { try fill(delayed, store) }
            let reported = try received(delayed, store)
            if crashes {
                var random = SeededGenerator(seed: UInt64(operation))
                disk = disk.crashClone(using: &random)
                store = try Store.open("standby", fileSystem: disk, options: .tiny)
                delayed = DelayedEntries(Delay(length: Self.length))
            }
            let kept = try received(delayed, store)
            #expect(kept >= reported, "operation \(operation)")
            #expect(try delayed.take(Array(records[kept...]), of: .system, store))
            #expect(try applyDue(delayed, to: store, at: 100_000) == 20, "operation \(operation)")
        }
    }

    @Test(arguments: [
        (Delay.Command.applyUpToTime(9001), "still to come"), (.applyUpToTime(4999), "cannot go back"),
        (.applyUpTo(TransactionID(4), in: .default), "cannot go back"),
        (.applyUpTo(TransactionID(9), in: .default), "nothing after tx 8"),
        (.applyUpTo(TransactionID(6), in: .system), "no store"),
    ])
    func aTargetThatCannotBeReachedChangesNothing(command: Delay.Command, cause: String) throws {
        let progress = Delay.Progress(
            name: "neo4j", applied: TransactionID(5), appliedAt: 5000, received: TransactionID(8))
        var delay = Delay(length: Self.length)
        let error = #expect(throws: GraphError.self) {
            try delay.obey(command, served: [.default: progress], received: [:], wallClock: 9000)
        }
        #expect(error?.message.contains(cause) == true)
        #expect(delay == Delay(length: Self.length))
    }
}
