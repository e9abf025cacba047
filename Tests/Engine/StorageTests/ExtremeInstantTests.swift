import FileSystem
import GraphModel
import Storage
import TestSupport
import Testing

/// Java's `OffsetDateTime.MAX` and `MIN` are stored, in formats that programs without them refuse.
@Suite struct ExtremeInstantTests {
    private static let largest = "+999999999-12-31T23:59:59.999999999-18:00"
    private static let smallest = "-999999999-01-01T00:00+18:00"

    private static func dateTime(_ text: String) throws -> Value {
        let content = try #require(Temporal(text, .dateTime))
        return .temporal(try #require(TemporalValue(content)))
    }

    private static func versionsOfNodeSegments(_ disk: CrashableFileSystem) throws -> [UInt8] {
        try disk.list("store").filter { $0.hasPrefix("nodes.") }.map { try disk.readAll("store/" + $0)[4] }
    }

    @Test(arguments: [(largest, true), (smallest, true), ("+999999999-12-31T23:59:59Z", false)], [false, true])
    func onlyTheyNeedTheNewFormats(sample: (text: String, isExtreme: Bool), isInList: Bool) throws {
        let single = try Self.dateTime(sample.text)
        let value: Value = isInList ? .list([try Self.dateTime("2024-02-29T12:30Z"), single]) : single
        let disk = CrashableFileSystem()
        let store = try Store.open("store", fileSystem: disk, options: RequestIDTests.options)
        let committer = try LocalCommitter(store)
        let transaction = committer.begin()
        let node = try transaction.createNode()
        try transaction.setProperty("at", to: value, ofNode: node)
        let writeSet = try transaction.finish()
        #expect(WriteSet.content(of: writeSet) == (sample.isExtreme ? .extremeInstants : .graph))
        try committer.commitAndWait(writeSet: writeSet)
        try store.checkpoint()
        store.close()

        let stored = try ImportTests.read(disk) { ImportTests.property($0, node.rawValue, "at") }
        #expect(stored == value)
        // Opening has removed the files that only the transaction's snapshot still needed.
        let versions = try Self.versionsOfNodeSegments(disk)
        #expect(versions == [sample.isExtreme ? 4 : 2])
    }

    @Test func anImportNeedsTheNewFormatToo() throws {
        let disk = CrashableFileSystem()
        try ImportTests.write(disk, "nodes.csv", "at:datetime\n\(Self.largest)\n")
        _ = try ImportTests.load(disk, nodes: [.init(path: "in/nodes.csv")])
        #expect(try Self.versionsOfNodeSegments(disk) == [4])
    }

    @Test func theYearOnTheClockStillHasNineDigits() {
        let last = Temporal.instants.upperBound
        #expect(Temporal.dateTime(seconds: last, nanoseconds: 0, offsetSeconds: -64800, zone: nil).isValid)
        #expect(!Temporal.dateTime(seconds: last, nanoseconds: 0, offsetSeconds: -64799, zone: nil).isValid)
        #expect(!Temporal.dateTime(seconds: .max, nanoseconds: 0, offsetSeconds: 64800, zone: nil).isValid)
    }
}
