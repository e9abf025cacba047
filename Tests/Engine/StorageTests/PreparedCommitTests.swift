import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// Commits whose entries and layers are built before they are ordered. The reference is a second store that applies the
/// same log command by command.
@Suite struct PreparedCommitTests {
    private struct Fixture {
        let store: Store
        let committer: LocalCommitter
        let reference: Store

        init(_ disk: any FileSystem = CrashableFileSystem()) throws {
            var options = IndexModelTests.options
            options.logRetention = .bytes(1 << 30)
            options.preparedByteCountMinimum = 0
            options.storeID = StoreID(7)
            store = try Store.open("store", fileSystem: disk, options: options)
            reference = try Store.open("reference", fileSystem: CrashableFileSystem(), options: options)
            committer = try LocalCommitter(store)
            try commit {
                for label in RandomWorkload.labels { try $0.createIndex(label: label, keys: ["name"]) }
                try $0.createIndex(relationshipType: "KNOWS", keys: ["age"])
            }
            try committer.finishSchemaWork()
        }

        var splicedCount: Int { store.waitingLayers.splicedCount }

        func writeSet(_ body: (Transaction) throws -> Void) throws -> [UInt8] {
            let transaction = committer.begin()
            try body(transaction)
            return try transaction.finish()
        }

        func commit(_ body: (Transaction) throws -> Void) throws {
            try committer.commitAndWait(.encoded(try writeSet(body)))
        }

        func prepare(_ body: (Transaction) throws -> Void) throws -> Submission {
            committer.prepare(try writeSet(body))
        }

        /// Returns false after a conflict.
        func order(_ submission: Submission) throws -> Bool {
            do throws(GraphError) { try committer.commitAndWait(submission) } catch {
                try #require(error.code == .conflict)
                return false
            }
            return true
        }

        func expectSameGraphs(_ comment: Comment? = nil) throws {
            while reference.last != store.last {
                let records = try store.records(after: reference.last.transactionID, maximumByteCount: 1 << 20)
                try reference.append(try #require(records))
            }
            reference.flush()
            try reference.apply(upTo: store.applied.transactionID)
            let (found, wanted) = (store.beginRead(), ModelGraph(reading: reference.beginRead()))
            #expect(ModelGraph(reading: found) == wanted, comment)
            #expect(ModelGraph.adjacency(found, .both, type: nil) == wanted.adjacency(.both, type: nil), comment)
            #expect(found.graphChecksum() == reference.beginRead().graphChecksum(), comment)
            #expect(store.check().problems == [], comment)
        }
    }

    private static func person(_ name: String, key: String = "name") -> (Transaction) throws -> Void {
        { _ = try $0.createNode(labels: ["Person"], properties: [(key, .string(name))]) }
    }

    /// Other commits and checkpoints come between the snapshot, the draft, the layers and the order.
    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func splicedLayersGiveTheGraphOfTheLog(seed: UInt64) throws {
        let test = try Fixture()
        var workload = RandomWorkload(seed: seed)
        var snapshots: [(Transaction, ModelGraph)] = []
        var conflictCount = 0
        func randomWriteSet(stepCount: Int) throws -> [UInt8] {
            try test.writeSet { transaction in
                var model = ModelGraph(reading: transaction)
                for _ in 0..<stepCount { try workload.step(transaction, &model) }
            }
        }
        func interfere() throws {
            switch Int.random(in: 0..<8, using: &workload.generator) {
            case 0: try test.store.checkpoint()
            case 1: try test.committer.commitAndWait(writeSet: try randomWriteSet(stepCount: 2))
            case 2, 3, 4: try test.committer.commitAndWait(.encoded(try randomWriteSet(stepCount: 2)))
            default: break
            }
        }
        for round in 0..<60 {
            let bytes = try randomWriteSet(stepCount: 8)
            try interfere()
            let submission = Submission(preparing: bytes, for: test.store)
            try interfere()
            let snapshot = test.store.beginRead()
            snapshots.append((snapshot, ModelGraph(reading: snapshot)))
            try #require(submission.draft).buildLayers()
            try interfere()
            if try !test.order(submission) { conflictCount += 1 }
            try test.expectSameGraphs("seed \(seed), round \(round)")
        }
        for (snapshot, wanted) in snapshots { #expect(ModelGraph(reading: snapshot) == wanted, "seed \(seed)") }
        #expect(test.splicedCount > 20 && conflictCount > 0, "seed \(seed)")
    }

    @Test(arguments: ["mine", "theirs"])
    func aNameThatAnotherCommitIntroducesUndoesThePreparation(otherKey: String) throws {
        let test = try Fixture()
        let large = try test.prepare(Self.person("large", key: "mine"))
        try test.commit(Self.person("small", key: otherKey))
        #expect(try test.order(large) && test.splicedCount == 0)
        let found = ModelGraph(reading: test.store.beginRead()).nodes.values.map(\.properties)
        #expect(found.contains(["mine": .string("large")]) && found.contains([otherKey: .string("small")]))
        try test.expectSameGraphs()
    }

    @Test func anIndexThatComesMeanwhileGetsTheEntries() throws {
        let test = try Fixture()
        let large = try test.prepare(Self.person("large", key: "age"))
        try test.commit { _ = try $0.createIndex(label: "Person", keys: ["age"]) }
        try test.committer.finishSchemaWork()
        #expect(try test.order(large) && test.splicedCount == 0)
        try test.expectSameGraphs()
    }

    /// The checkpoint does not freeze the index, which it finds unchanged.
    @Test func aSpliceDuringACheckpointKeepsTheLayerBelowIt() throws {
        let disk = CrashableFileSystem()
        let test = try Fixture(disk)
        try test.commit { _ = try $0.createNode() }
        let small = try test.writeSet(Self.person("small"))
        let large = try test.prepare(Self.person("large"))
        disk.beforeNextOperation { [committer = test.committer] in
            #expect(throws: Never.self) {
                try committer.commitAndWait(.encoded(small))
                try committer.commitAndWait(large)
            }
        }
        try test.store.checkpoint()
        #expect(test.splicedCount == 1 && test.store.checkpointed < test.store.applied)
        try test.expectSameGraphs()
    }

    @Test func sealingDoesNotCopyTheEntry() throws {
        let test = try Fixture()
        let large = try test.prepare(Self.person("large"))
        let address = large.draft?.record?.bytes.withUnsafeBytes { UInt(bitPattern: $0.baseAddress) }
        let before = test.store.last.transactionID
        try #require(try test.order(large))
        let record = try #require(try test.store.records(after: before, maximumByteCount: 1)?.first)
        #expect(record.bytes.withUnsafeBytes { UInt(bitPattern: $0.baseAddress) } == address)
    }

    @Test func aDraftTakesOnlyTheHeaderOfItsOwnCommands() throws {
        let test = try Fixture()
        let large = try test.prepare(Self.person("large"))
        let other = try #require(try test.prepare(Self.person("other")).draft)
        let copy = try #require(large.draft?.record.flatMap { DraftEntry($0, for: test.reference) })
        let before = test.store.last.transactionID
        try #require(try test.order(large))
        let record = try #require(try test.store.records(after: before, maximumByteCount: 1)?.first)
        let header = Array(record.bytes.prefix(LogEntryHeader.byteCount))
        #expect(other.seal(header: header) == nil)
        #expect(copy.seal(header: header) == record)
        #expect(copy.seal(header: header) == nil)
    }
}
