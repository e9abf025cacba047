import FileSystem
import GraphModel
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// Checkpoints work through large values in pieces, and count the text that changes bring into search indexes.
@Suite struct LargeValueTests {
    /// Unique, repeated and empty strings, encoded values, floats and zones. Some blobs get block checksums.
    private static let create = """
        UNWIND range(1, 300) AS k
        CREATE (:Doc {k: k, unique: k + $text, repeated: k % 7 + $text, sparse: CASE WHEN k % 3 = 0 THEN '' END,
          words: [toString(k), 'b'], floats: [k / 3.0, 1.5], time: datetime({year: 2000, timezone: '+0' + k % 9 + ':00'})})
        """
    private static let parameters: [String: Value] = ["text": .string(String(repeating: "x", count: 4000))]

    private func open(_ disk: CrashableFileSystem, _ configure: (inout Store.Options) -> Void) throws -> Graph {
        var options = Store.Options()
        options.usesLogThread = false
        options.logPreallocationByteCount = 4096
        options.compaction.storeByteCountMinimum = 0
        configure(&options)
        return try Graph(Store.open("store", fileSystem: disk, options: options))
    }

    private func segments(on disk: CrashableFileSystem) throws -> [String] {
        try disk.list("store").filter { $0.hasSuffix(".seg") }
    }

    @Test func theFileDoesNotDependOnHowMuchIsHeld() throws {
        var files: Set<[UInt8]> = []
        for heldByteCount in [0, 5000, 70_000, .max] {
            let disk = CrashableFileSystem()
            let graph = try open(disk) { $0.compaction.heldByteCountMaximum = heldByteCount }
            try graph.run(Self.create, Self.parameters)
            try graph.store.checkpoint()
            try graph.run("MATCH (n:Doc) WHERE n.k % 2 = 0 DELETE n")
            let before = try graph.sorted("MATCH (n:Doc) RETURN properties(n)")
            try graph.store.checkpoint()
            #expect(try graph.sorted("MATCH (n:Doc) RETURN properties(n)") == before)
            #expect(graph.store.check().problems == [])
            files.insert(try disk.readAll("store/nodes.0.2.seg"))
        }
        #expect(files.count == 1)
        // Each repeated string is there once.
        #expect(try #require(files.first).count / 4000 < 150 + 7 + 5)
    }

    @Test func aFailureAtAnyStepLosesNothingAndLeavesNoTemporaryFile() throws {
        let total = "MATCH (n:Doc) RETURN sum(size(n.unique) + size(n.repeated))"
        var random = SeededGenerator(seed: 2)
        for step in 0... {
            let disk = CrashableFileSystem()
            let graph = try open(disk) { $0.compaction.heldByteCountMaximum = 700_000 }
            try graph.run(Self.create, Self.parameters)
            let expected = try graph.lines(total)
            disk.inject(step % 2 == 0 ? .crash : .noSpace, at: disk.operationCount + step)
            let isDone = (try? graph.store.checkpoint()) != nil

            let clone = disk.crashClone(using: &random)
            #expect(try open(clone) { _ in }.lines(total) == expected, "step \(step)")
            #expect(try segments(on: clone).allSatisfy { $0.hasPrefix("nodes.") })
            if isDone { return #expect(step > 20) }
        }
    }

    /// Batches read a property from columns, unless its key is rare in some range.
    @Test func queriesFindTheValuesOfRareKeys() throws {
        let graph = try open(CrashableFileSystem()) { _ in }
        try graph.run(
            """
            UNWIND range(1, 2500) AS k CREATE (n:Doc {k: k}) SET n += apoc.map.fromPairs([['own' + k, k]])
            WITH n WHERE n.k % 20 = 0 SET n.number = n.k, n.kind = 'kind' + n.k % 3, n.day = date('2020-01-01')
            """)
        let queries = [
            "MATCH (n:Doc) RETURN sum(n.number), sum(n.own77)", "MATCH (n:Doc) RETURN n.kind, count(*)",
            "MATCH (n:Doc) WHERE n.kind = 'kind1' RETURN count(*)", "MATCH (n:Doc) RETURN n.day.year, count(*)",
            "MATCH (n:Doc) WHERE n.day > date('2019-01-01') RETURN count(*)", "MATCH (n:Doc) RETURN keys(n)",
        ]
        let before = try queries.map { try graph.sorted($0) }
        try graph.store.checkpoint()
        #expect(try queries.map { try graph.sorted($0) } == before)
        #expect(before[0] == ["157500 | 77"])
    }

    @Test func textThatALabelBringsIntoAnIndexMakesACheckpointDue() throws {
        let disk = CrashableFileSystem()
        let graph = try open(disk) { options in
            options.checkpointByteCount = 1 << 20
            options.searchBuildByteCount = 40_000
        }
        try graph.run(
            "UNWIND range(1, 400) AS k CREATE (:Doc {text: k + $text})",
            ["text": .string(String(repeating: " a-rather-long-compound", count: 200))])
        try graph.run("CREATE FULLTEXT INDEX words FOR (n:Published) ON EACH [n.text]")
        try graph.store.populateIndexes()
        #expect(!graph.store.isCheckpointDue)

        try graph.run("MATCH (n:Doc) SET n:Published")
        #expect(graph.store.overlayByteCount < 1 << 20)
        #expect(graph.store.isCheckpointDue)
        let search = "CALL db.index.fulltext.queryNodes('words', 'compound') YIELD node RETURN count(node)"
        #expect(try graph.lines(search) == ["400"])
        try graph.store.checkpoint()
        #expect(!graph.store.isCheckpointDue)
        #expect(try segments(on: disk).count { $0.hasPrefix("index.") } > 10)
        #expect(try graph.lines(search) == ["400"])
    }
}
