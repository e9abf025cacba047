import FileSystem
import GraphModel
import QueryTestSupport
import Storage
import TestSupport
import Testing

/// An index keeps the version of its analyzer, and its files are rebuilt when their fingerprint is not this process's.
@Suite struct AnalyzerRebuildTests {
    private static let create =
        "CREATE FULLTEXT INDEX words FOR (n:Doc) ON EACH [n.text] OPTIONS {indexConfig: {`fulltext.analyzer`: 'german'}}"
    private static let search = "CALL db.index.fulltext.queryNodes('words', $q) YIELD node RETURN count(node)"
    private static let state = "SHOW FULLTEXT INDEXES YIELD state, populationPercent"

    private func open(_ disk: CrashableFileSystem) throws -> Graph {
        var options = Store.Options()
        options.usesLogThread = false
        options.logPreallocationByteCount = 4096
        // Several files.
        options.searchBuildByteCount = 4000
        return try Graph(Store.open("store", fileSystem: disk, options: options))
    }

    private func count(_ query: String, in graph: Graph) throws -> [String] {
        try graph.lines(Self.search, ["q": .string(query)])
    }

    private func searchFiles(_ disk: CrashableFileSystem) throws -> Set<String> {
        Set(try disk.list("store").filter { $0.hasPrefix("index.") })
    }

    /// A closed store whose search files have this fingerprint.
    private func store(withFingerprint fingerprint: UInt32) throws -> CrashableFileSystem {
        let disk = CrashableFileSystem()
        let graph = try open(disk)
        try graph.run("UNWIND range(1, 100) AS k CREATE (:Doc {k: k, text: 'Müller Nummer' + k})")
        try graph.run(Self.create)
        try graph.store.populateIndexes()
        try graph.run("MATCH (n:Doc) WHERE n.k <= 10 DELETE n")
        try graph.store.checkpoint()
        graph.store.close()
        for name in try searchFiles(disk) {
            var writer = ByteWriter()
            let bytes = try disk.readAll("store/" + name)
            var sectionCount = ByteReader(bytes[20...])
            let tableEnd = 48 + 32 * Int(try sectionCount.read(UInt32.self))
            writer.write(raw: bytes)
            writer.patch(UInt32(0), at: 40)
            writer.patch(fingerprint, at: 44)
            writer.patch(CRC32C.checksum(Array(writer.bytes[..<tableEnd])), at: 40)
            try disk.replace("store/" + name, with: writer.bytes)
        }
        return disk
    }

    @Test(arguments: [false, true]) func theVersionSurvivesTheLogAndCheckpoints(isHeldBack: Bool) throws {
        let disk = CrashableFileSystem()
        var graph = try open(disk)
        graph.store.isHeldToFirstAnalyzers = isHeldBack
        try graph.run("CREATE (:Doc {text: 'Müller'})")
        let warnings = try graph.run(Self.create).statistics.warnings
        #expect(warnings.contains { $0.contains("ha.protocol_version=6") } == isHeldBack)
        for _ in 0..<2 {
            graph.store.close()
            graph = try open(disk)
            #expect(
                try graph.lines("CALL martlet.fulltext.analyzers()") == [
                    isHeldBack ? "words | german | 1 | false" : "words | german | 2 | true"
                ])
            #expect(try count("mueller", in: graph) == [isHeldBack ? "0" : "1"])
            #expect((graph.store.content == .analyzerVersions) == !isHeldBack)
            try graph.store.populateIndexes()
        }
        let manifestVersion = try disk.readAll("store/manifest")[4]
        #expect(manifestVersion == (isHeldBack ? 7 : 8))
    }

    @Test func anotherFingerprintIsReportedUntilTheIndexIsRebuilt() throws {
        let disk = try store(withFingerprint: 12345)
        let before = try searchFiles(disk)
        #expect(before.count > 2)
        var graph = try open(disk)
        #expect(graph.store.outdatedSearchIndexes == ["words"])
        #expect(try graph.lines(Self.state) == ["POPULATING | 0.0"])
        let meanwhile = try graph.run(Self.search, ["q": .string("mueller")])
        #expect(meanwhile.lines == ["90"])
        #expect(meanwhile.statistics.warnings.count == 1)

        try graph.run("CREATE (:Doc {text: 'Müller'})")
        try graph.store.mergeSearchIndexes()
        graph.store.close()
        graph = try open(disk)
        #expect(try searchFiles(disk).isDisjoint(with: before))
        #expect(try graph.lines(Self.state) == ["ONLINE | 100.0"])
        let afterwards = try graph.run(Self.search, ["q": .string("mueller")])
        #expect(afterwards.lines == ["91"])
        #expect(afterwards.statistics.warnings.isEmpty)
    }

    @Test func filesWithoutAFingerprintAreRebuiltOnceAndQuietly() throws {
        let disk = try store(withFingerprint: 0)
        let before = try searchFiles(disk)
        var graph = try open(disk)
        #expect(try graph.lines(Self.state) == ["ONLINE | 100.0"])
        try graph.store.mergeSearchIndexes()
        graph.store.close()
        graph = try open(disk)
        let rebuilt = try searchFiles(disk)
        #expect(rebuilt.isDisjoint(with: before))
        try graph.store.mergeSearchIndexes()
        #expect(try searchFiles(disk) == rebuilt)
        #expect(try count("mueller", in: graph) == ["90"])
    }

    @Test func aRebuildGoesOnAfterEveryCrash() throws {
        var random = SeededGenerator(seed: 4)
        var disk = try store(withFingerprint: 12345)
        var crashCount = 0
        while case let graph = try open(disk), !graph.store.outdatedSearchIndexes.isEmpty {
            #expect(try count("mueller", in: graph) == ["90"])
            crashCount += 1
            disk.inject(.crash, at: disk.operationCount + crashCount)
            try? graph.store.mergeSearchIndexes()
            disk = disk.crashClone(using: &random)
        }
        #expect(crashCount > 10)
        #expect(try count("mueller", in: open(disk)) == ["90"])
    }
}
