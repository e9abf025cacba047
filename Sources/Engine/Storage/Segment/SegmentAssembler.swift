internal import FileSystem
internal import GraphModel

/// Builds the bytes of a segment file from its sections.
struct SegmentAssembler {
    let kind: SegmentFile.Kind
    let firstID: UInt64
    let slotCount: Int
    let transactionID: TransactionID
    /// Set by whoever adds a section that format 2 lacks.
    var needsFormat3 = false
    /// See ``SegmentFile/analyzerFingerprint``.
    var analyzerFingerprint: UInt32 = 0
    private var isDelta = false
    private var sections: [(tag: UInt32, width: Int, bytes: [UInt8])] = []

    init(kind: SegmentFile.Kind, firstID: UInt64, slotCount: Int, transactionID: TransactionID) {
        self.kind = kind
        self.firstID = firstID
        self.slotCount = slotCount
        self.transactionID = transactionID
    }

    mutating func add(_ tag: UInt32, width: Int = 1, _ bytes: [UInt8]) { sections.append((tag, width, bytes)) }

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
        sections.insert((SegmentFile.supersededTag, 8, writer.bytes), at: 0)
    }

    func assemble() -> [UInt8] {
        let (head, offsets, byteCount) = layout(
            sections.map { ($0.tag, $0.width, $0.bytes.count, CRC32C.checksum($0.bytes)) }, alignment: 8)
        var bytes = head
        bytes.reserveCapacity(byteCount)
        for (section, offset) in zip(sections, offsets) {
            bytes += repeatElement(0, count: offset - bytes.count)
            bytes += section.bytes
        }
        bytes += repeatElement(0, count: byteCount - bytes.count)
        return bytes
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
