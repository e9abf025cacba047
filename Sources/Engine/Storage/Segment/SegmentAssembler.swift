internal import FileSystem
internal import GraphModel

/// Writes a segment file from its sections. Blobs, which may be of any size, pass through in chunks.
struct SegmentAssembler {
    private enum Content {
        case bytes([UInt8])
        case blob(BlobSection, crc: UInt32)
        /// Stands for many sections, which have their own tags.
        case packed(PackedSections, SpillFile)

        var byteCount: Int {
            switch self {
            case .bytes(let bytes): bytes.count
            case .blob(let section, _): section.byteCount
            case .packed(let packed, _): packed.content.count
            }
        }

        var sectionCount: Int { if case .packed(let packed, _) = self { packed.count } else { 1 } }
    }

    /// A row of the table, without the offset.
    typealias Row = (tag: UInt32, width: Int, byteCount: Int, crc: UInt32)

    static let alignment = 8
    private static let tablePieceByteCount = 64 << 10

    let kind: SegmentFile.Kind
    let firstID: UInt64
    let slotCount: Int
    let transactionID: TransactionID
    /// Set by whoever adds a section that format 2 lacks.
    var needsFormat3 = false
    /// Set by whoever adds a value that format 3 lacks.
    var needsFormat4: Bool = false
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

    mutating func add(_ packed: PackedSections, in file: SpillFile) { sections.append((0, 1, .packed(packed, file))) }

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

    private var sectionCount: Int { sections.reduce(0) { $0 + $1.content.sectionCount } }

    /// The length of the file.
    var byteCount: Int {
        sections.reduce(Self.tableEnd(sectionCount: sectionCount)) { $0 + Self.aligned($1.content.byteCount) }
    }

    static func aligned(_ offset: Int, to alignment: Int = alignment) -> Int { (offset + alignment - 1) & -alignment }

    private static func tableEnd(sectionCount: Int) -> Int {
        SegmentFile.headerByteCount + sectionCount * SectionTable.rowByteCount
    }

    /// Writes and syncs the file. Its name is durable once the directory is synced.
    ///
    /// ``SlicedWriter`` explains the last two parameters.
    func write(
        to path: String, _ fileSystem: any FileSystem, syncByteCount: Int? = nil,
        isCancelled: @escaping () -> Bool = { false }
    ) throws(FileError) {
        let checksums = sections.map { section -> UInt32 in
            if case .bytes(let bytes) = section.content { CRC32C.checksum(bytes) } else { 0 }
        }
        // The header has the checksum of the table, which may be too large to hold. So the table is made twice.
        var header = header(sectionCount: sectionCount, byteCount: byteCount)
        var crc = CRC32C.checksum(header.bytes)
        try forEachPieceOfTable(checksums) { crc = CRC32C.checksum($0, continuing: crc) }
        header.patch(crc, at: SegmentFile.checksumOffset)
        let file = try fileSystem.open(path, .createEmpty)
        defer { file.close() }
        var writer = SlicedWriter(file, syncByteCount: syncByteCount, isCancelled: isCancelled)
        try writer.append(header.bytes)
        try forEachPieceOfTable(checksums) { piece throws(FileError) in try writer.append(piece) }
        for section in sections {
            let offset = writer.byteCount
            switch section.content {
            case .bytes(let bytes): try writer.append(bytes)
            case .blob(let blob, _): try blob.forEachPiece { piece throws(FileError) in try writer.append(piece) }
            case .packed(let packed, let spill):
                let content = BlobSection(blob: packed.content, file: spill)
                try content.forEachPiece { piece throws(FileError) in try writer.append(piece) }
            }
            invariant(writer.byteCount == offset + section.content.byteCount, "a section has the length in its table")
            try writer.pad(to: Self.aligned(writer.byteCount))
        }
        invariant(writer.byteCount == byteCount, "a file has the length in its header")
        try writer.finish()
    }

    /// - Parameter checksums: of those sections that are plain bytes.
    private func forEachPieceOfTable(_ checksums: [UInt32], _ body: ([UInt8]) throws(FileError) -> Void)
        throws(FileError)
    {
        var piece = ByteWriter()
        var offset = Self.tableEnd(sectionCount: sectionCount)
        func add(_ row: Row) throws(FileError) {
            Self.write(row, at: offset, to: &piece)
            offset = Self.aligned(offset + row.byteCount)
            if piece.bytes.count >= Self.tablePieceByteCount { try body(piece.takeBytes()) }
        }
        for (section, checksum) in zip(sections, checksums) {
            switch section.content {
            case .bytes(let bytes): try add((section.tag, section.width, bytes.count, checksum))
            case .blob(let blob, let crc): try add((section.tag, section.width, blob.byteCount, crc))
            case .packed(let packed, let spill): try packed.forEachRow(in: spill, add)
            }
        }
        try body(piece.bytes)
    }

    /// The header with the table of some sections, where each begins, and the length of the file.
    func layout(_ sections: [Row], alignment: Int) -> (head: [UInt8], offsets: [Int], byteCount: Int) {
        var offsets: [Int] = []
        var offset = Self.aligned(Self.tableEnd(sectionCount: sections.count), to: alignment)
        var table = ByteWriter()
        for section in sections {
            Self.write(section, at: offset, to: &table)
            offsets.append(offset)
            offset = Self.aligned(offset + section.byteCount, to: alignment)
        }
        var writer = header(sectionCount: sections.count, byteCount: offset)
        writer.write(raw: table.bytes)
        writer.patch(CRC32C.checksum(writer.bytes), at: SegmentFile.checksumOffset)
        return (writer.bytes, offsets, offset)
    }

    private static func write(_ row: Row, at offset: Int, to table: inout ByteWriter) {
        table.write(row.tag)
        table.write(UInt32(row.width))
        table.write(UInt64(offset))
        table.write(UInt64(row.byteCount))
        table.write(row.crc)
        table.write(UInt32(0))
    }

    /// With 0 for its checksum.
    private func header(sectionCount: Int, byteCount: Int) -> ByteWriter {
        let isFormat4 = needsFormat4 || sectionCount >= SegmentFile.sectionCountLimitOfFormat3
        let version: UInt16 = isFormat4 ? 4 : needsFormat3 ? 3 : 2
        var writer = ByteWriter(reservingByteCount: SegmentFile.headerByteCount)
        writer.write(raw: SegmentFile.magic)
        writer.write(version)
        writer.write(kind.rawValue)
        writer.write(isDelta)
        writer.write(firstID)
        writer.write(UInt32(slotCount))
        writer.write(UInt32(sectionCount))
        writer.write(UInt64(byteCount))
        writer.write(transactionID.rawValue)
        writer.write(UInt32(0))
        writer.write(analyzerFingerprint)
        return writer
    }
}
