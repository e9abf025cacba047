import FileSystem
import GraphModel
import Storage
import Testing

/// A closed store leaves its directory alone: a copy may lie there by then, with files of the same names.
@Suite struct ClosedStoreTests {
    private static func commit(_ committer: LocalCommitter) throws {
        let transaction = committer.begin(nodes: 1, relationships: 1)
        _ = try transaction.createNode(labels: ["N"])
        try committer.commitAndWait(transaction)
    }

    @Test func aCheckpointAfterClosingChangesNothing() throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        try Self.commit(LocalCommitter(store))
        store.close()
        let names = try disk.list("store")
        let manifest = try disk.readAll("store/" + Store.manifestName)
        try store.checkpoint()
        #expect(try disk.list("store") == names)
        #expect(try disk.readAll("store/" + Store.manifestName) == manifest)
    }

    @Test func aCheckpointThatIsCancelledForAStopLosesNothingAndLeavesNoFile() throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        let committer = try LocalCommitter(store)
        for _ in 0..<100 { try Self.commit(committer) }
        func segmentNames() throws -> [String] { try disk.list("store").filter { $0.hasSuffix(".seg") } }
        let before = try segmentNames()
        let checkpointed = store.checkpointed
        try store.checkpoint { (try? segmentNames()) != before }
        #expect(try segmentNames().count == before.count + 1)
        #expect(store.checkpointed == checkpointed)
        store.close()
        let again = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        defer { again.close() }
        #expect(again.applied == store.applied)
        #expect(try segmentNames() == before)
    }

    @Test func theDirectoryOpensAgainWhileSomethingStillRefersToTheClosedStore() throws {
        let disk = CrashableFileSystem()
        let first = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        try Self.commit(LocalCommitter(first))
        first.close()
        let second = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        defer { second.close() }
        #expect(second.applied == first.applied)
        // The lock that the first store gave up is not the one that the second holds.
        first.close()
        #expect { try Store.open("store", fileSystem: disk, options: CrashTests.options) } throws: {
            ($0 as? GraphError)?.code == .storeLocked
        }
    }

    @Test func aClosedStoreTakesNoCommit() throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        let committer = try LocalCommitter(store)
        store.close()
        #expect(throws: GraphError.self) { try Self.commit(committer) }
        let again = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        defer { again.close() }
        #expect(again.last == store.applied)
    }

    @Test func aReaderThatOutlivesTheStoreRemovesNoFile() throws {
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        let before = try disk.list("store").filter { $0.hasSuffix(".seg") }
        #expect(!before.isEmpty)
        var reader: Transaction? = store.beginRead()
        try Self.commit(LocalCommitter(store))
        try store.checkpoint()
        store.close()
        #expect(reader?.nodeExists(NodeID(0)) ?? false)
        reader = nil
        for name in before { #expect(disk.exists("store/" + name), "\(name)") }
    }
}
