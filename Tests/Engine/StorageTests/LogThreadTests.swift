import FileSystem
import GraphModel
import Storage
import Synchronization
import TestSupport
import Testing

/// The log's thread comes and goes.
@Suite(.timeLimit(.minutes(5))) struct LogThreadTests {
    private static func open(idleNanoseconds: UInt64) throws -> Store {
        var options = Store.Options()
        options.logPreallocationByteCount = 4096
        options.logIdleNanoseconds = idleNanoseconds
        return try Store.open("store", fileSystem: CrashableFileSystem(), options: options)
    }

    /// Leaves the writing to the log's thread, and calls `done` on it.
    private static func submit(_ committer: LocalCommitter, done: @escaping @Sendable () -> Void) throws {
        let transaction = committer.begin(nodes: 1, relationships: 1)
        _ = try transaction.createNode(labels: ["N"])
        _ = try committer.commit(.encoded(try transaction.finish()), wakesLog: true) { _, _ in done() }
    }

    /// The thread resigns after each batch, so entries arrive at every moment of its end.
    @Test func noEntryIsLeftBehindByAThreadThatEnds() throws {
        let store = try Self.open(idleNanoseconds: 0)
        defer { store.close() }
        let committer = try LocalCommitter(store)
        let doneCount = Monitor(0)
        for count in 1...300 {
            try Self.submit(committer) { doneCount.change { $0 += 1 } }
            let deadline = monotonicNanoseconds() + 60_000_000_000
            try #require(doneCount.wait(untilNanoseconds: deadline) { $0 == count ? true : nil } != nil)
        }
        #expect(store.durable == store.last)
    }

    @Test func closingWaitsForAThreadThatHasNotStartedYet() throws {
        for _ in 0..<20 {
            let store = try Self.open(idleNanoseconds: 3_600_000_000_000)
            let isDone = Atomic(false)
            let committer = try LocalCommitter(store)
            try Self.submit(committer) { isDone.store(true, ordering: .sequentiallyConsistent) }
            withExtendedLifetime(committer) { store.close() }
            #expect(isDone.load(ordering: .sequentiallyConsistent) == true)
        }
    }

    @Test func theLogsOwnThreadMayCloseTheStore() throws {
        let store = try Self.open(idleNanoseconds: 3_600_000_000_000)
        let isClosed = Monitor(false)
        let committer = try LocalCommitter(store)
        defer { extendLifetime(committer) }
        try Self.submit(committer) {
            store.close()
            isClosed.change { $0 = true }
        }
        try waitUntil("the store is closed") { isClosed.withLock { $0 } }
    }
}
