internal import FileSystem

/// Sections that follow one another in a file that is being built. However many they are, they can wait in a ``SpillFile``.
struct PackedSections {
    /// Tag, length and checksum.
    private static let rowByteCount: Int = 12

    /// Each section with its padding.
    private(set) var content: Blob = Blob()
    private var rows: Blob = Blob()
    private(set) var count: Int = 0

    /// Returns how much memory it has taken.
    mutating func add(_ tag: UInt32, _ bytes: [UInt8]) -> Int {
        let paddedByteCount = SegmentAssembler.aligned(bytes.count)
        content.tail += bytes
        content.tail += repeatElement(0, count: paddedByteCount - bytes.count)
        withUnsafeBytes(of: (tag, UInt32(bytes.count), CRC32C.checksum(bytes))) { rows.tail += $0 }
        count += 1
        return paddedByteCount + Self.rowByteCount
    }

    mutating func spill(to file: inout SpillFile) throws(FileError) {
        try content.spill(to: &file)
        try rows.spill(to: &file)
    }

    func forEachRow(in file: SpillFile, _ body: (SegmentAssembler.Row) throws(FileError) -> Void) throws(FileError) {
        try rows.forEachChunk(in: file) { _, chunk throws(FileError) in
            for start in stride(from: 0, to: chunk.count, by: Self.rowByteCount) {
                let (tag, length, crc) = chunk.loadUnaligned(fromByteOffset: start, as: (UInt32, UInt32, UInt32).self)
                try body((tag: tag, width: 1, byteCount: Int(length), crc: crc))
            }
            return true
        }
    }
}
