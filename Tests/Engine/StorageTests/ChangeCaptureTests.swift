import FileSystem
import GraphModel
import Storage
import Testing

/// What readers of changes rely on, below the procedures: `IntegrationTests/operation/test_changes.py` tests those.
@Suite struct ChangeCaptureTests {
    private let disk = CrashableFileSystem()

    private func open() throws -> Store { try Store.open("store", fileSystem: disk, options: RequestIDTests.options) }

    @discardableResult
    private func commit<R>(_ committer: LocalCommitter, _ body: (Transaction) throws -> R) throws -> R {
        let transaction = committer.begin()
        let result = try body(transaction)
        try committer.commitAndWait(transaction)
        return result
    }

    private func changes(_ store: Store) throws -> [Change] {
        var reader = try ChangeReader(store, behind: store.earliestChange())
        var changes: [Change] = []
        while !reader.hasReached(store.applied.transactionID) {
            if let change = try reader.advance(in: store) { changes.append(change) }
        }
        return changes
    }

    @Test(arguments: [false, true])
    func aReopenedStoreHasItsModeAndTheSameChanges(checkpoint: Bool) throws {
        var before: [Change] = []
        do {
            let store = try open()
            let committer = try LocalCommitter(store)
            try commit(committer) { _ = try $0.createNode(labels: ["Before"]) }
            try commit(committer) { try $0.setCaptureMode(.full) }
            let node = try commit(committer) { try $0.createNode(labels: ["N"]) }
            try commit(committer) { try $0.deleteNode(node) }
            before = try changes(store)
            if checkpoint { try store.checkpoint() }
            store.close()
        }
        #expect(before.map(\.operation) == [.creation, .deletion])
        let store = try open()
        #expect(store.beginRead().captureMode == .full)
        #expect(try changes(store).map(\.position) == before.map(\.position))
        #expect(store.check().problems == [])
        store.close()
    }

    @Test func onlyAStoreThatHasCapturedNeedsTheNewManifest() throws {
        let store = try open()
        let committer = try LocalCommitter(store)
        for (mode, version) in [(CaptureMode.off, 3), (.diff, 6)] {
            try commit(committer) {
                try $0.setCaptureMode(mode)
                _ = try $0.createNode(labels: [])
            }
            try store.checkpoint()
            #expect(try disk.readAll("store/manifest")[4] == version)
        }
        store.close()
    }

    @Test func aTransactionThatBeganBeforeCapturingIsRunAgain() throws {
        let store = try open()
        let committer = try LocalCommitter(store)
        let early = committer.begin()
        _ = try early.createNode(labels: [])
        try commit(committer) { try $0.setCaptureMode(.diff) }
        #expect(throws: GraphError.self) { try committer.commitAndWait(early) }
        #expect(try changes(store).isEmpty)
        store.close()
    }

    @Test func aRelationshipNeverNamesLabelsThatItsNodeHasLost() throws {
        let store = try open()
        let committer = try LocalCommitter(store)
        try commit(committer) { try $0.setCaptureMode(.diff) }
        let node = try commit(committer) { try $0.createNode(labels: ["Old"]) }
        let late = committer.begin()
        _ = try late.createRelationship(type: "T", from: node, to: node)
        try commit(committer) { try $0.removeLabel("Old", from: node) }
        #expect(#expect(throws: GraphError.self) { try committer.commitAndWait(late) }?.code == .conflict)
        store.close()
    }
}
