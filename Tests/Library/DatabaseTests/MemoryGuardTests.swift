import Database
import FileSystem
import GraphModel
import QueryEngine
import Storage
import TestSupport
import Testing

@Suite struct MemoryGuardTests {
    private let memory = MemoryBudget(limit: 32 << 20)
    private let running = RunningQueries()
    private let committer: LocalCommitter

    init() throws {
        var options = Store.Options()
        options.usesLogThread = false
        options.logPreallocationByteCount = 4096
        options.memory = memory
        committer = try LocalCommitter(try Store.open("store", fileSystem: MemoryFileSystem(), options: options))
    }

    @Test func nearTheLimitNothingGrowsAlthoughTheGuardHasNotLooked() throws {
        let reservation = MemoryReservation(.queries, in: memory)
        try reservation.resize(to: 2 << 20)
        memory.refuseGrowth { _ in true }
        let error = #expect(throws: GraphError.self) { try reservation.resize(to: 3 << 20) }
        #expect(error?.code == .memoryBudget && !memory.isExhausted)
        try reservation.resize(to: 1 << 20)
        #expect(memory.byteCount(of: .queries) == 1 << 20)
    }

    @Test func theBufferOfARequestDoublesOnlyIfItsNewBlockFits() throws {
        let roomByteCount = 12 << 20
        memory.refuseGrowth { $0 > roomByteCount }
        let buffer = MemoryReservation(.requests, in: memory)
        try buffer.resize(to: 4 << 20)
        try buffer.resize(to: 8 << 20)
        #expect(throws: GraphError.self) { try buffer.resize(to: 16 << 20) }
    }

    private func create(mebibytes: Int) throws {
        let transaction = committer.begin()
        let node = try transaction.createNode()
        try transaction.setProperty("text", to: .string(String(repeating: "x", count: mebibytes << 20)), ofNode: node)
        try committer.commitAndWait(transaction)
    }

    /// Its snapshot keeps changes of this size that a checkpoint has merged.
    private func reader(keeping mebibytes: Int) throws -> ListedTransaction {
        for _ in 0..<mebibytes { try create(mebibytes: 1) }
        let listed = ListedTransaction(in: running, origin: nil)
        listed.snapshot = committer.store.snapshot()
        try committer.store.checkpoint()
        return listed
    }

    private func look(_ watcher: inout MemoryGuard, mebibytes: Int = 0, atMilliseconds now: UInt64 = 0) {
        let reading = MemoryGauge.Reading(byteCount: mebibytes << 20, limit: 100 << 20)
        watcher.look(at: reading, now: now * 1_000_000, holders: { running.memoryHolders }, note: { _ in })
    }

    @Test func theOldestSnapshotsEndAndFreeTheirMemory() throws {
        let readers = try (0..<4).map { _ in try reader(keeping: 3) }
        #expect(memory.byteCount(of: .oldSnapshots) >= 12 << 20)
        var watcher = MemoryGuard(memory)
        look(&watcher)
        #expect(readers.map { code($0.requireNotTerminated) } == [.memoryBudget, .memoryBudget, nil, nil])
        #expect(memory.byteCount(of: .oldSnapshots) <= 8 << 20)
        for reader in readers { reader.close() }
        #expect(memory.byteCount(of: .oldSnapshots) == 0)
    }

    @Test func aSnapshotOfTheServerEndsNoClientsAndIsNotEnded() throws {
        for _ in 0..<12 { try create(mebibytes: 1) }
        let backup = committer.store.snapshot()
        try committer.store.checkpoint()
        let client = try reader(keeping: 3)
        var watcher = MemoryGuard(memory)
        look(&watcher)
        #expect(!client.isTerminated)
        #expect(backup.retainedMemory.map(\.byteCount).reduce(0, +) >= 12 << 20)
    }

    @Test func theNewestSnapshotStaysWhileTheBudgetHasRoom() throws {
        let client = try reader(keeping: 12)
        var watcher = MemoryGuard(memory)
        look(&watcher)
        #expect(!client.isTerminated)
        let others = MemoryReservation(.unmergedChanges, in: memory)
        others.force(to: 24 << 20)
        withExtendedLifetime(others) { look(&watcher) }
        #expect(client.isTerminated)
    }

    @Test func nearTheRealLimitTheLargestEndsFirstAndNothingLargeBegins() throws {
        let holders = [1, 3, 2, 0].map { mebibytes in
            ListedTransaction(in: running, origin: nil) {
                var activity = ListedTransaction.Activity()
                activity.byteCount = mebibytes << 20
                return activity
            }
        }
        var watcher = MemoryGuard(memory)
        look(&watcher, mebibytes: 80)
        #expect(holders.allSatisfy { !$0.isTerminated })

        look(&watcher, mebibytes: 90, atMilliseconds: 10)
        look(&watcher, mebibytes: 90, atMilliseconds: 20)
        #expect(holders.map(\.isTerminated) == [false, true, false, false])
        #expect((#expect(throws: GraphError.self) { try create(mebibytes: 1) })?.code == .memoryBudget)
        try create(mebibytes: 0)

        look(&watcher, mebibytes: 91, atMilliseconds: 30)
        look(&watcher, mebibytes: 91, atMilliseconds: 200)
        look(&watcher, mebibytes: 91, atMilliseconds: 400)
        #expect(holders.map(\.isTerminated) == [true, true, true, false])

        look(&watcher, mebibytes: 50, atMilliseconds: 500)
        try create(mebibytes: 1)
    }

    @Test func whatIsInTheOverflowFileCountsAndIsTold() {
        let holder = ListedTransaction(in: running, origin: nil) {
            var activity = ListedTransaction.Activity()
            activity.byteCount = 1 << 20
            return activity
        }
        var reading = MemoryGauge.Reading(byteCount: 30 << 20, limit: 100 << 20)
        reading.overflow.byteCount = 200 << 20
        reading.overflow.usedByteCount = 70 << 20
        reading.overflow.allocationCount = 1
        var watcher = MemoryGuard(memory)
        var notes: [String] = []
        let name = running.memoryHolders[0].name
        for seconds: UInt64 in [0, 5] {
            watcher.look(
                at: reading, now: seconds * 1_000_000_000, holders: { running.memoryHolders },
                note: { notes.append($0) })
        }
        #expect(holder.isTerminated)
        #expect(
            notes.filter { $0.hasPrefix("memory overflows") } == [
                "memory overflows to the disk, with 70 of the file's 200 MiB in use: the largest request is \(name)"
            ])
    }

    @Test func aHostsHeapIsTrimmedAfterGrowthAndNotAllTheTime() {
        var trimming = HeapTrimming()
        let answers = [500, 300, 400, 401].map { trimming.isDue(at: $0, budget: 800, now: 0) }
        #expect(answers == [false, false, false, true])
        trimming.didTrim(to: 350, during: 10...12)
        let later = [(450, 99), (451, 31), (451, 32)].map { trimming.isDue(at: $0, budget: 800, now: UInt64($1)) }
        #expect(later == [false, false, true])
    }

    @Test func shortCommandsBetweenLongOnesTakeLittleMemory() throws {
        let transaction = committer.begin(nodes: 100, relationships: 0)
        let text = Value.string(String(repeating: "x", count: 70_000))
        for _ in 0..<100 { try transaction.setProperty("text", to: text, ofNode: try transaction.createNode()) }
        #expect((6_500_000..<8_000_000).contains(memory.byteCount(of: .transactions)))
        withExtendedLifetime(transaction) {}
    }

    @Test func aCommitForWhichThereIsNoRoomChangesNothing() throws {
        let before = committer.store.last
        #expect((#expect(throws: GraphError.self) { try create(mebibytes: 8) })?.code == .memoryBudget)
        #expect(committer.store.last == before && memory.byteCount(of: .transactions) == 0)
    }
}
