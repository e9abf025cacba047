import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// Errors that the operating system reports late, or once: whatever a store that was opened again gives out is still
/// there after the power failed.
@Suite struct LateErrorTests {
    /// Runs the workload of ``CrashTests`` with a fault at one operation, opens the store again on the same machine,
    /// commits to it, and lets the power fail.
    private func run(_ fault: CrashableFileSystem.Fault, at operation: Int, seed: UInt64) throws {
        let disk = CrashableFileSystem()
        disk.inject(fault, at: operation)
        var run = CrashTests.Run()
        do { try CrashTests.workload(disk, &run) } catch is GraphError {}
        disk.restartProcess()
        let comment: Comment = "\(fault) at operation \(operation) (\(disk.operationName(operation))), seed \(seed)"
        let store = try Store.open("store", fileSystem: disk, options: CrashTests.options)
        let served = ModelGraph(reading: store.beginRead())
        #expect(served.nodes.count - 1 >= run.acknowledged, comment)
        let committer = try LocalCommitter(store)
        let transaction = committer.begin()
        let node = try transaction.createNode(labels: ["After"])
        try committer.commitAndWait(transaction)
        store.close()

        var generator = SeededGenerator(seed: seed)
        let after = disk.crashClone(using: &generator)
        let reopened = try Store.open("store", fileSystem: after, options: CrashTests.options)
        defer { reopened.close() }
        let left = ModelGraph(reading: reopened.beginRead())
        #expect(left.nodes.count == served.nodes.count + 1, comment)
        #expect(left.relationships.count == served.relationships.count, comment)
        #expect(left.nodes[node.rawValue] != nil, comment)
        #expect(reopened.check().problems == [], comment)
    }

    @Test func whatIsReadAfterAFailedOperationAndARestartSurvivesAPowerFailure() throws {
        for operation in 0..<(try CrashTests.operationCount) {
            try run(.ioError, at: operation, seed: UInt64(operation))
        }
    }

    @Test func whatIsReadAfterTheProcessWasKilledSurvivesAPowerFailure() throws {
        for operation in 0..<(try CrashTests.operationCount) { try run(.crash, at: operation, seed: UInt64(operation)) }
    }

    /// A checkpoint whose very last step fails may be in force all the same.
    @Test func checkpointThatFailedAtItsEndIsNotOverwrittenByTheNext() throws {
        let measured = CrashableFileSystem()
        func prepare(_ disk: CrashableFileSystem) throws -> Store {
            let store = try Store.open("store", fileSystem: disk, options: CrashTests.options)
            let committer = try LocalCommitter(store)
            for _ in 0..<20 {
                let transaction = committer.begin()
                _ = try transaction.createNode(labels: ["N"])
                try committer.commitAndWait(transaction)
            }
            return store
        }
        let whole = try prepare(measured)
        let start = measured.operationCount
        try whole.checkpoint()
        let end = measured.operationCount
        whole.close()
        for failed in start..<end {
            for later in 1..<12 {
                let disk = CrashableFileSystem()
                let store = try prepare(disk)
                disk.inject(.ioError, at: failed)
                do { try store.checkpoint() } catch {}
                disk.inject(.crash, at: disk.operationCount + later)
                do { try store.checkpoint() } catch {}
                for seed in 0..<10 as Range<UInt64> {
                    let comment: Comment =
                        "\(disk.operationName(failed)) failed, crash \(later) operations later, seed \(seed)"
                    var generator = SeededGenerator(seed: seed)
                    let after = disk.crashClone(using: &generator)
                    let reopened = try Store.open("store", fileSystem: after, options: CrashTests.options)
                    #expect(reopened.nodeCount == 21, comment)
                    #expect(reopened.check().problems == [], comment)
                    reopened.close()
                }
            }
        }
    }

    @Test func sortingNoticesThatItsFilesLostWhatWasWritten() throws {
        for lost in [nil, 0, 1] {
            let disk = CrashableFileSystem()
            var sorter = EntrySorter(disk, path: "index", byteCountMaximum: 4096)
            for id in 0..<400 as Range<UInt64> { try sorter.add(Array("key \(id * 7919 % 400)".utf8), id) }
            #expect(disk.exists("index.2.sort.seg"))
            if let lost { disk.loseUnsynced("index.\(lost).sort.seg") }
            var count = 0
            do throws(FileError) {
                try sorter.finish { _, _ throws(FileError) in count += 1 }
                #expect(lost == nil && count == 400)
            } catch {
                #expect(lost != nil && error.kind == .io)
            }
        }
    }

    @Test func directoryThatCannotBeListedIsNotTakenForAnEmptyOne() throws {
        let disk = CrashableFileSystem()
        var run = CrashTests.Run()
        try CrashTests.workload(disk, &run)
        let names = try disk.list("store")
        disk.makeUnreadable(directory: "store")
        #expect { try Store.open("store", fileSystem: disk, options: CrashTests.options) } throws: {
            ($0 as? GraphError)?.code == .storageIO
        }
        for name in names { #expect(disk.exists("store/\(name)")) }
    }

    @Test func segmentThatTheDiskCannotReadIsDamaged() throws {
        let disk = CrashableFileSystem()
        var options = Store.Options()
        options.usesLogThread = false
        func fill() throws {
            let store = try Store.open("store", fileSystem: disk, options: options)
            let committer = try LocalCommitter(store)
            let transaction = committer.begin(nodes: 2000)
            for number in 0..<2000 as Range<Int64> {
                _ = try transaction.createNode(properties: [("text", .string("node \(number)"))])
            }
            try committer.commitAndWait(transaction)
            try store.checkpoint()
            store.close()
        }
        try fill()
        // The checkpoint's; that of the empty store may still be there.
        let name = try #require(try disk.list("store").last { $0.hasPrefix("nodes.") })
        let size = try disk.readAll("store/\(name)").count
        // Opening needs the beginning only; the rest is read when somebody asks for a node.
        disk.makeUnreadable("store/\(name)", size - 64..<size)
        func read() throws {
            let store = try Store.open("store", fileSystem: disk, options: options)
            defer { store.close() }
            let read = store.beginRead()
            #expect(!read.nodeExists(NodeID(7)))
            try read.requireIntact()
        }
        #expect { try read() } throws: {
            guard let error = $0 as? GraphError else { return false }
            return error.code == .corrupt && error.message.contains(name)
        }
        disk.makeUnreadable("store/\(name)", 0..<16)
        #expect { try Store.open("store", fileSystem: disk, options: options) } throws: {
            ($0 as? GraphError)?.code == .corrupt
        }
    }
}
