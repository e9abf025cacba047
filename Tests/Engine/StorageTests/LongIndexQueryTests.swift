import FileSystem
import GraphModel
import LuceneQuery
import Storage
import TestSupport
import Testing

/// A query of a named index can end while it compares a single long value.
@Suite struct LongIndexQueryTests {
    private static let run = String(repeating: "a", count: 5000)
    private static let words = String(repeating: "a ", count: 200)

    @Test(arguments: [
        ("text:a*\(run)b", run + run + run), ("text:\(run)b~0.1", run), ("text:\"\(words)b\"~1", "b " + words + words),
    ])
    func itAsksManyTimesWhetherToGoOn(query: String, value: String) throws {
        let store = try Store.open("store", fileSystem: CrashableFileSystem(), options: IndexModelTests.options)
        defer { store.close() }
        let transaction = try LocalCommitter(store).begin(nodes: 1, relationships: 0)
        defer { transaction.close() }
        try transaction.createManualIndex(.node, named: "index", configuration: ["type": "fulltext"])
        try transaction.add(.node(transaction.createNode()), toIndex: "index", key: "text", value: .text(value))

        var checkCount = 0
        _ = try transaction.query(.node, index: "index", .parse(query)) { checkCount += 1 }
        #expect(checkCount >= 10)
    }
}
