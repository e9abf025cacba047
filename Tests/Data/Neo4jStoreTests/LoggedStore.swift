import FileSystem
import GraphModel
import Neo4jStore
import TestSupport

/// A store of Neo4j 5.26 whose record files are empty: its whole graph is in the log. Each transaction makes one node, with a
/// long string that says its number.
struct LoggedStore {
    static let headerByteCount = 128
    private static let version: UInt8 = 0x14
    private static let time: Int64 = 1_800_000_000_000
    private static let identity = joined([1], zeros(16), [6], Array("record".utf8), [7], Array("aligned".utf8), [1, 1])

    private let directory: TemporaryDirectory
    private(set) var log: [UInt8]
    /// Where each transaction ends.
    private(set) var ends: [Int] = []

    init(transactionCount: Int) throws {
        directory = try TemporaryDirectory()
        log = Self.header
        for number in 0..<transactionCount {
            log += Self.transaction(number)
            ends.append(log.count)
        }
        try POSIXFileSystem().createDirectory(directory.path + "/store")
        try write("neostore", Self.metadata)
        try write("checkpoint.0", Self.header + Self.checkpoint)
        for name in ["node", "relationship", "property", "relationshiptype", "labeltoken", "schema"] {
            try write("neostore.\(name)store.db", [])
        }
        try write("neostore.propertystore.db.index", [])
        let dynamicFiles = [
            "nodestore.db.labels", "propertystore.db.strings", "propertystore.db.arrays", "propertystore.db.index.keys",
            "relationshiptypestore.db.names", "labeltokenstore.db.names",
        ]
        for name in dynamicFiles { try write("neostore." + name, [0, 0, 0, 128]) }
    }

    static func text(_ number: Int) -> String { "the node of transaction \(number)" }

    /// The strings of all nodes that the store has with this log.
    func texts(withLog log: [UInt8]) throws -> [String] {
        try write("neostore.transaction.db.0", log)
        let store = try Neo4jStore(
            directory.path + "/store", database: nil, scratch: directory.path + "/scratch", whileRunning: false,
            zonedTime: { _, _, _ in nil }, onProgress: { _, _ in })
        var texts: [String] = []
        try store.readNodes { node in
            for case (_, .string(let value)) in node.properties { texts.append(value.text) }
        }
        return texts
    }

    /// The same for the nodes that a follower hears of, which has begun before the first transaction.
    func followedTexts(withLog log: [UInt8]) throws -> [String] {
        try write("neostore.transaction.db.0", Self.header)
        let stream = try ChangeStream(
            directory.path + "/store", database: nil, scratch: directory.path + "/scratch",
            zonedTime: { _, _, _ in nil })
        try write("neostore.transaction.db.0", log)
        guard let start = LogMark("0:\(Self.headerByteCount):1:0"), try stream.seek(behind: start) else { return ["?"] }
        var texts: [String] = []
        while let changes = try stream.next() ?? stream.next(isThorough: true) {
            for case .createdNode(let node) in changes {
                for case (_, .string(let value)) in node.properties { texts.append(value.text) }
            }
        }
        return texts
    }

    /// The log with other bytes in one transaction, and the checksum that fits them.
    func log(changing number: Int, _ change: (inout [UInt8]) -> Void) -> [UInt8] {
        let start = number == 0 ? Self.headerByteCount : ends[number - 1]
        var content = Array(log[start..<ends[number] - 4])
        change(&content)
        return Self.joined(Array(log[..<start]), Self.withChecksum(content), Array(log[ends[number]...]))
    }

    private func write(_ name: String, _ bytes: [UInt8]) throws {
        try POSIXFileSystem().open("\(directory.path)/store/\(name)", .createEmpty).write(bytes, at: 0)
    }

    // MARK: Files

    static func zeros(_ count: Int) -> [UInt8] { Array(repeating: 0, count: count) }

    /// A chain of `+` takes the compiler seconds.
    private static func joined(_ parts: [UInt8]...) -> [UInt8] { Array(parts.joined()) }

    private static func padded(_ bytes: [UInt8], to count: Int) -> [UInt8] { bytes + zeros(count - bytes.count) }

    private static func withChecksum(_ bytes: [UInt8]) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(raw: bytes)
        writer.write(CRC32C.checksum(bytes))
        return writer.bytes
    }

    private static var metadata: [UInt8] {
        let signOfVersion5: [UInt8] = [0xCF, 0x1B, 0xBC, 0xDC, 0xB7, 0xA5, 0x64, 0x63]
        let values = joined(zeros(32), signOfVersion5, padded(identity, to: 64))
        return stride(from: 0, to: values.count, by: 8).flatMap { joined([1], Array(values[$0...].prefix(8))) }
    }

    /// Of file 0, behind transaction 1.
    private static var header: [UInt8] {
        let one = joined(zeros(7), [1])
        return padded(joined([9], zeros(7), one, one, identity), to: headerByteCount)
    }

    private static var checkpoint: [UInt8] {
        let position = joined([version, 9], zeros(8), [UInt8(headerByteCount)])
        return withChecksum(padded(joined(padded(position, to: 106), [1]), to: 228))
    }

    // MARK: Entries

    private static func transaction(_ number: Int) -> [UInt8] {
        var entries = ByteWriter()
        entries.write(raw: padded([version, 1], to: 34))
        if number == 0 { writeKey(into: &entries) }
        writeProperty(number, into: &entries)
        writeNode(number, into: &entries)
        entries.write(raw: [version, 5])
        entries.write(Int64(number + 2))
        entries.write(time)
        return withChecksum(entries.bytes)
    }

    private static func writeKey(into entries: inout ByteWriter) {
        let idAndRecordBefore = zeros(4 + 13)
        entries.write(raw: joined([version, 3, 5], idAndRecordBefore, [1]))
        entries.write(Int32(0))
        entries.write(Int32(1))
        writeLongString("text", at: 1, into: &entries)
    }

    private static func writeProperty(_ number: Int, into entries: inout ByteWriter) {
        entries.write(raw: [version, 3, 24])
        entries.write(number)
        let inUseAndOfNode: UInt8 = 0x41
        entries.write(inUseAndOfNode)
        for pointer in [-1, -1, number] { entries.write(pointer) }
        entries.write(raw: [1, 8])
        let stringType = 9
        entries.write((number + 1) << 28 | stringType << 24)
        writeLongString(text(number), at: number + 1, into: &entries)
        entries.write(Int32(0))
    }

    private static func writeNode(_ number: Int, into entries: inout ByteWriter) {
        entries.write(raw: [version, 3, 22])
        entries.write(number)
        entries.write(raw: [1, 0])
        for field in [-1, number, 0] { entries.write(field) }
        entries.write(Int32(0))
    }

    private static func writeLongString(_ text: String, at id: Int, into entries: inout ByteWriter) {
        entries.write(Int32(1))
        entries.write(id)
        entries.write(Int32(9))
        entries.write(UInt8(33))
        entries.write(Int32(text.utf8.count))
        entries.write(-1)
        entries.write(raw: text.utf8)
    }
}
