import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// What checkpoints write, with the default policy and ranges.
@Suite struct DeltaTests {
    /// 1,000 documents of 6 KB, after a checkpoint.
    private struct Documents {
        let disk = CrashableFileSystem()
        var options = Store.Options()
        let store: Store
        let committer: LocalCommitter

        init(isClustered: Bool = false) throws {
            (options.usesLogThread, options.createsReferenceNode, options.isClustered) = (false, false, isClustered)
            store = try Store.open("store", fileSystem: disk, options: options)
            committer = try LocalCommitter(store)
            try change { for id in 0..<1000 { _ = try $0.createNode(properties: [("embedding", Self.embedding(id))]) } }
        }

        static func embedding(_ id: Int) -> Value { .list((0..<768).map { .float(Double(id * $0) / 7 + 0.1) }) }

        var files: [StoreCopySource.FileDescription] { store.beginCopy().files }

        /// Returns the bytes that the checkpoint after it writes.
        @discardableResult
        func change(_ body: (Transaction) throws -> Void) throws -> Int {
            let (transaction, before) = (committer.begin(nodes: 1000, relationships: 1000), files)
            try body(transaction)
            try committer.commitAndWait(transaction)
            try store.checkpoint()
            return files.filter { !before.contains($0) }.reduce(0) { $0 + Int($1.byteCount) }
        }

        func version(of name: String) throws -> UInt8 { try disk.readAll("store/" + name)[4] }
    }

    @Test func smallChangesNeverRewriteLargeValues() throws {
        let documents = try Documents()
        let first = documents.files[0]
        for round in 0..<60 as Range<UInt64> {
            let written = try documents.change {
                _ = try $0.createRelationship(type: "T", from: NodeID(round), to: NodeID(round * 13))
                try $0.setProperty("seen", to: .boolean(true), ofNode: NodeID(round * 7))
                try $0.addLabel("L", to: NodeID(round))
            }
            #expect(written < 10_000 && documents.files.count <= 6 && documents.files[0] == first)
        }
        #expect(documents.store.check().isConsistent)
    }

    @Test func deletedValuesGiveTheirSpaceBack() throws {
        let documents = try Documents()
        for part in 0..<10 as Range<UInt64> {
            try documents.change { for id in part * 100..<part * 100 + 100 { try $0.deleteNode(NodeID(id)) } }
            #expect(documents.files.reduce(0) { $0 + $1.byteCount } <= (9 - part) * 100 * 6200 * 3 / 2)
        }
    }

    @Test func aMemberKeepsTheOldFormatUntilTheClusterAllowsTheNewOne() throws {
        let documents = try Documents(isClustered: true)
        try documents.change { try $0.addLabel("L", to: NodeID(1)) }
        #expect(try documents.files.map { try documents.version(of: $0.name) } == [2])
        #expect(try documents.version(of: "manifest") == 3)
        documents.store.allowsFormat3 = true
        try documents.change { try $0.setProperty("embedding", to: Documents.embedding(7), ofNode: NodeID(2)) }
        #expect(try documents.files.map { try documents.version(of: $0.name) } == [2, 3])
        #expect(try documents.version(of: "manifest") == 7)
        let read = documents.store.beginRead()
        #expect([2, 3].map { read.property(0, ofNode: NodeID($0)) } == [7, 3].map(Documents.embedding))
    }

    @Test(arguments: ["read", "scrub", "compaction"])
    func damageInALargeValueIsFoundByWhoeverNeedsItsBlock(finder: String) throws {
        let documents = try Documents()
        let file = documents.files[0]
        documents.store.close()
        documents.disk.corrupt("store/" + file.name, at: Int(file.byteCount) / 2, xor: 1)
        let store = try Store.open("store", fileSystem: documents.disk, options: documents.options)
        let read = store.beginRead()
        #expect(read.property(0, ofNode: NodeID(5)) == Documents.embedding(5) && store.foundDamage == nil)
        switch finder {
        case "read": _ = ModelGraph(reading: read)
        case "scrub":
            var scrubber = Scrubber(store)
            while scrubber.verifyNext() != nil {}
        default:
            let committer = try LocalCommitter(store)
            let transaction = committer.begin()
            for id in 0..<400 as Range<UInt64> { try transaction.deleteNode(NodeID(id)) }
            try committer.commitAndWait(transaction)
            #expect(throws: GraphError.self) { try store.checkpoint() }
        }
        #expect(store.foundDamage?.message.contains(file.name) == true)
    }

    @Test func floatsReadBackBitForBit() throws {
        let lists: [[Double]] = [
            [0.5, -0.0, .infinity], [0.1], [1e300, .leastNonzeroMagnitude],
            [.signalingNaN, Double(nan: 7, signaling: false)],
        ]
        let documents = try Documents()
        try documents.change {
            for (id, list) in lists.enumerated() {
                try $0.setProperty("embedding", to: .list(list.map(Value.float)), ofNode: NodeID(UInt64(id)))
            }
        }
        for (id, list) in lists.enumerated() {
            var (written, read) = (ByteWriter(), ByteWriter())
            ValueCodec.encode(.list(list.map(Value.float)), into: &written)
            ValueCodec.encode(
                try #require(documents.store.beginRead().property(0, ofNode: NodeID(UInt64(id)))), into: &read)
            #expect(read.bytes == written.bytes)
        }
    }

    @Test func aByteIsRewrittenALogarithmicNumberOfTimes() {
        var (sizes, written) = ([4 << 20], 0)
        for _ in 0..<1000 {
            let kept = CompactionPolicy().keptFileCount(sizes: sizes, deltaSize: 10_000, garbage: 0)
            sizes[kept...] = [sizes[kept...].reduce(10_000, +)]
            written += sizes[kept]
            #expect(sizes.count <= 5)
        }
        #expect(written < 1000 * 10_000 * 12)
    }

    /// Each change is followed by a checkpoint, so that deltas are written, merged and compacted.
    @Test(arguments: [CrashableFileSystem.Fault.crash, .noSpace, .ioError])
    func aFaultAtAnyOperationOfACompactionLosesNothing(fault: CrashableFileSystem.Fault) throws {
        func run(_ disk: CrashableFileSystem) -> (possible: [ModelGraph], depths: [Int]) {
            var (workload, model, depths) = (RandomWorkload(seed: 5), ModelGraph(), [Int]())
            model.nodes[0] = .init()
            var attempt = model
            do {
                let store = try Store.open("store", fileSystem: disk, options: CrashTests.options)
                defer { store.close() }
                let committer = try LocalCommitter(store)
                for count in [80, 4, 4, 4, 4, 4, 30, 80] {
                    let transaction = committer.begin()
                    for _ in 0..<count { try workload.step(transaction, &attempt) }
                    try committer.commitAndWait(transaction)
                    model = attempt
                    // After a failure the next one merges two overlays.
                    _ = try? store.checkpoint()
                    depths.append(store.beginCopy().files.count { $0.name.hasPrefix("nodes.0.") })
                }
            } catch {}
            return ([model, attempt], depths)
        }
        let intact = CrashableFileSystem()
        let depths = run(intact).depths
        #expect(depths.contains { $0 > 2 } && zip(depths, depths.dropFirst()).contains { $0 > $1 }, "\(depths)")
        for operation in 0..<intact.operationCount {
            let disk = CrashableFileSystem()
            disk.inject(fault, at: operation)
            let possible = run(disk).possible
            var generator = SeededGenerator(seed: UInt64(operation))
            let store = try Store.open(
                "store", fileSystem: disk.crashClone(using: &generator), options: CrashTests.options)
            #expect(possible.contains(ModelGraph(reading: store.beginRead())), "operation \(operation)")
            #expect(store.check().isConsistent, "operation \(operation)")
        }
    }

    @Test func checkpointsComeAfterAPauseOrAfterTheInterval() {
        func firstDue(writesUntil end: UInt64, byteCount: Int, interval: Milliseconds = 900_000) -> UInt64? {
            var schedule = CheckpointSchedule()
            return (0..<2000).first { second in
                schedule.isDue(
                    applied: TransactionID(1 + min(second, end)), checkpointed: .zero, byteCount: byteCount,
                    readerLoss: 0, interval: interval, now: second * 1000)
            }
        }
        #expect(firstDue(writesUntil: 10, byteCount: 8 << 20) == 11)
        #expect(firstDue(writesUntil: 10, byteCount: 100) == 40)
        #expect(firstDue(writesUntil: 5000, byteCount: 100) == 900)
        #expect(firstDue(writesUntil: 10, byteCount: 8 << 20, interval: 0) == nil)
    }
}
