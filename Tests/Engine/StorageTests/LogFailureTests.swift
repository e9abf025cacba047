import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

@Suite struct LogFailureTests {
    private static func writeSet(_ committer: LocalCommitter) throws -> [UInt8] {
        let transaction = committer.begin(nodes: 1, relationships: 1)
        _ = try transaction.createNode(labels: ["N"])
        return try transaction.finish()
    }

    /// The disk fails once and then works again, as a full one may.
    @Test(arguments: [false, true]) func entriesBehindAFailedWriteAreNotWritten(usesLogThread: Bool) throws {
        let disk = CrashableFileSystem()
        var options = CrashTests.options
        options.usesLogThread = usesLogThread
        let store = try Store.open("store", fileSystem: disk, options: options)
        let committer = try LocalCommitter(store)
        try committer.commitAndWait(writeSet: try Self.writeSet(committer))
        let before = store.applied
        let failing = try Self.writeSet(committer)
        let following = try Self.writeSet(committer)

        let outcome = Monitor<ErrorCode??>(nil)
        disk.failNextSync()
        disk.beforeNextOperation {
            _ = try? committer.commit(.encoded(following), wakesLog: true) { _, failure in
                outcome.change { $0 = .some(failure?.code) }
            }
        }
        #expect(throws: GraphError.self) { try committer.commitAndWait(writeSet: failing) }
        store.close()

        #expect(outcome.withLock { $0 } == .storageIO)
        #expect(store.durable == before)
        #expect(store.applied == before)
        let reopened = try Store.open("store", fileSystem: disk, options: options)
        defer { reopened.close() }
        #expect(reopened.last == before)
    }
}
