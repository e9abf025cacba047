internal import FileSystem
internal import GraphModel

/// Holds the labels and properties of imported nodes until their adjacency is known. The nodes are encoded range by
/// range, in parts of bounded size, which are in memory or in a temporary file.
///
/// A node consists of a `UInt32` with the number of its label set, a `UInt32` count of properties, and for each
/// property a `UInt32` key and a value as in ``ValueCodec``. An id without a node has the label set `UInt32.max`.
struct ImportedRows: Sendable {
    enum Part: Sendable {
        case memory([UInt8])
        case spilled(SpillFile.Part)
    }
    /// A part ends with the node that takes it beyond this size.
    private static let partByteCountMaximum = 4 << 20

    /// The parts of each range that is complete, and of the one that is being filled.
    private var ranges: [[Part]] = []
    private var openParts: [Part] = []
    private(set) var heldByteCount = 0
    private var open = ByteWriter()
    private var openCount = 0
    private let rangeLength: Int
    private let heldByteCountMaximum: Int
    private(set) var file: SpillFile

    init(rangeLength: Int, heldByteCountMaximum: Int, file: SpillFile) {
        self.rangeLength = rangeLength
        self.heldByteCountMaximum = heldByteCountMaximum
        self.file = file
    }

    mutating func add(labelSet: UInt32, propertyCount: Int, _ properties: ByteWriter) throws(FileError) {
        open.write(labelSet)
        open.write(UInt32(propertyCount))
        open.write(raw: properties.bytes)
        openCount += 1
        if openCount == rangeLength { return try finish() }
        if open.byteCount >= Self.partByteCountMaximum { try endPart() }
    }

    mutating func addAbsent() throws(FileError) { try add(labelSet: .max, propertyCount: 0, ByteWriter()) }

    /// Ends the range that is being filled.
    mutating func finish() throws(FileError) {
        if openCount == 0 { return }
        try endPart()
        ranges.append(exchange(&openParts, with: []))
        openCount = 0
    }

    /// The part stays in memory or goes to the file.
    private mutating func endPart() throws(FileError) {
        if open.byteCount == 0 { return }
        if heldByteCount + open.bytes.capacity <= heldByteCountMaximum {
            openParts.append(.memory(open.bytes))
            heldByteCount += open.bytes.capacity
            open = ByteWriter(reservingByteCount: open.byteCount)
        } else {
            let part = try open.bytes.withRawBytes { bytes throws(FileError) in try file.append(bytes) }
            openParts.append(.spilled(part))
            open.removeAll()
        }
    }

    /// Returns the nodes of a range and forgets them, so that their memory is freed after use.
    mutating func take(_ range: Int) -> [Part] { exchange(&ranges[range], with: []) }

    mutating func remove() throws(FileError) {
        ranges = []
        try file.remove()
    }

    /// The encoded nodes of a part, read from the file if necessary.
    static func bytes(_ part: Part, _ file: SpillFile) throws(FileError) -> [UInt8] {
        switch part {
        case .memory(let bytes): return bytes
        case .spilled(let place):
            var bytes: [UInt8] = []
            try file.read(place, into: &bytes)
            return bytes
        }
    }

    /// Adds the ids of a part to a segment.
    ///
    /// - Parameter addRelationships: is called for each node, with its slot.
    static func add(
        _ bytes: [UInt8], labelSets: [[TokenID]], to builder: inout NodeSegmentBuilder,
        addRelationships: (Int, inout NodeSegmentBuilder) -> Void
    ) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        while !reader.isAtEnd {
            let (labelSet, count): (UInt32, UInt32) = (try reader.read(), try reader.read())
            if labelSet == .max {
                builder.addAbsent()
                continue
            }
            let slot = builder.slotCount
            for _ in 0..<count { try addProperty(&reader, of: bytes, slot: slot, to: &builder.columns) }
            builder.addEntity(labels: labelSets[Int(labelSet)], properties: [])
            addRelationships(slot, &builder)
            builder.endNode()
        }
    }

    /// Numbers and strings go to their columns without becoming values.
    private static func addProperty(
        _ reader: inout ByteReader, of bytes: [UInt8], slot: Int, to columns: inout ColumnSetBuilder
    ) throws(MalformedBytes) {
        let key: TokenID = try reader.read()
        switch reader.isAtEnd ? nil : bytes[reader.offset] {
        case ValueCodec.integerTag:
            let (_, number): (UInt8, Int64) = (try reader.read(), try reader.read())
            columns.fill(key, .integer) { $0.add(slot: slot, word: ColumnSetBuilder.Column.word(number)) }
        case ValueCodec.floatTag:
            let (_, bits): (UInt8, UInt64) = (try reader.read(), try reader.read())
            columns.fill(key, .float) { $0.add(slot: slot, word: bits) }
        case ValueCodec.stringTag:
            let (_, count): (UInt8, UInt32) = (try reader.read(), try reader.read())
            let text = try reader.readRaw(Int(count))
            columns.fill(key, .string) { $0.add(slot: slot, bytes: text) }
        default: columns.add(slot: slot, key, try ValueCodec.decode(&reader))
        }
    }
}
