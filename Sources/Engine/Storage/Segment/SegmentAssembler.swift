internal import FileSystem
internal import GraphModel

/// Writes a segment file from its sections. Blobs, which may be of any size, pass through in chunks.
struct SegmentAssembler {
    private enum Content {
        case bytes([UInt8])
        case blob(BlobSection, crc: UInt32)

        var byteCount: Int {
            switch self {
            case .bytes(let bytes): bytes.count
            case .blob(let section, _): section.byteCount
            }
        }

        var crc: UInt32 {
            switch self {
            case .bytes(let bytes): CRC32C.checksum(bytes)
            case .blob(_, let crc): crc
            }
        }
    }

    private static let alignment = 8

    let kind: SegmentFile.Kind
    let firstID: UInt64
    let slotCount: Int
    let transactionID: TransactionID
    /// Set by whoever adds a section that format 2 lacks.
    var needsFormat3 = false
    /// See ``SegmentFile/analyzerFingerprint``.
    var analyzerFingerprint: UInt32 = 0
    private var isDelta = false
    private var sections: [(tag: UInt32, width: Int, content: Content)] = []

    init(kind: SegmentFile.Kind, firstID: UInt64, slotCount: Int, transactionID: TransactionID) {
        self.kind = kind
        self.firstID = firstID
        self.slotCount = slotCount
        self.transactionID = transactionID
    }

    mutating func add(_ tag: UInt32, width: Int = 1, _ bytes: [UInt8]) { sections.append((tag, width, .bytes(bytes))) }

    /// - Parameter allowsFormat3: whether a large one may get block checksums.
    mutating func add(_ tag: UInt32, width: Int = 1, blob: BlobSection, allowsFormat3: Bool) throws(FileError) {
        let isLazy = allowsFormat3 && LazySection.isLazy(tag: tag, byteCount: blob.byteCount)
        var crc: UInt32 = 0
        var blocks = LazySection.Checksums()
        try blob.forEachPiece { piece in
            crc = CRC32C.checksum(piece, continuing: crc)
            if isLazy { blocks.add(piece) }
        }
        if isLazy {
            add(tag + LazySection.checksumTagOffset, words: blocks.words)
            needsFormat3 = true
        }
        sections.append((tag, width, .blob(blob, crc: crc)))
    }

    mutating func add(_ tag: UInt32, blocks values: some RandomAccessCollection<UInt64>) {
        add(tag, BlockIntegers.encode(values))
    }

    mutating func add(_ tag: UInt32, words: [UInt32]) {
        add(tag, width: 4, words.withUnsafeBytes(Array.init))
    }

    /// Makes the file a delta that supersedes so many bytes of older ones.
    mutating func markAsDelta(superseding byteCount: Int) {
        (isDelta, needsFormat3) = (true, true)
        var writer = ByteWriter()
        writer.write(UInt64(byteCount))
        sections.insert((SegmentFile.supersededTag, 8, .bytes(writer.bytes)), at: 0)
    }

    /// The length of the file.
    var byteCount: Int {
        layout(sections.map { ($0.tag, $0.width, $0.content.byteCount, 0) }, alignment: Self.alignment).byteCount
    }

    /// Writes and syncs the file. Its name is durable once the directory is synced.
    ///
    /// - Parameter syncByteCount: see ``SlicedWriter``.
    func write(to path: String, _ fileSystem: any FileSystem, syncByteCount: Int? = nil) throws(FileError) {
        let table = sections.map { ($0.tag, $0.width, $0.content.byteCount, $0.content.crc) }
        let (head, offsets, byteCount) = layout(table, alignment: Self.alignment)
        let file = try fileSystem.open(path, .createEmpty)
        defer { file.close() }
        var writer = SlicedWriter(file, syncByteCount: syncByteCount)
        try writer.append(head)
        for (section, offset) in zip(sections, offsets) {
            try writer.pad(to: offset)
            switch section.content {
            case .bytes(let bytes): try writer.append(bytes)
            case .blob(let blob, _): try blob.forEachPiece { piece throws(FileError) in try writer.append(piece) }
            }
            invariant(writer.byteCount == offset + section.content.byteCount, "a section has the length in its table")
        }
        try writer.pad(to: byteCount)
        try writer.finish()
    }

    /// The header with the table of some sections, where each begins, and the length of the file.
    func layout(_ sections: [(tag: UInt32, width: Int, byteCount: Int, crc: UInt32)], alignment: Int) -> (
        head: [UInt8], offsets: [Int], byteCount: Int
    ) {
        var offsets: [Int] = []
        let tableEnd = SegmentFile.headerByteCount + sections.count * SegmentFile.sectionByteCount
        var offset = (tableEnd + alignment - 1) & -alignment
        var table = ByteWriter()
        for section in sections {
            table.write(section.tag)
            table.write(UInt32(section.width))
            table.write(UInt64(offset))
            table.write(UInt64(section.byteCount))
            table.write(section.crc)
            table.write(UInt32(0))
            offsets.append(offset)
            offset = (offset + section.byteCount + alignment - 1) & -alignment
        }
        var writer = ByteWriter(reservingByteCount: tableEnd)
        writer.write(raw: SegmentFile.magic)
        writer.write(UInt16(needsFormat3 ? 3 : 2))
        writer.write(kind.rawValue)
        writer.write(isDelta)
        writer.write(firstID)
        writer.write(UInt32(slotCount))
        writer.write(UInt32(sections.count))
        writer.write(UInt64(offset))
        writer.write(transactionID.rawValue)
        writer.write(UInt32(0))
        writer.write(analyzerFingerprint)
        writer.write(raw: table.bytes)
        writer.patch(CRC32C.checksum(writer.bytes), at: 40)
        return (writer.bytes, offsets, offset)
    }
}
