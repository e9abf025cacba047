internal import FileSystem
internal import SearchIndex

/// The table of a segment file's sections, in their order.
///
/// A short table is decoded. A long one belongs to a file with very many columns, and is read where it is mapped. The
/// sections of columns follow one another there, ascending by tag, so a binary search finds them.
struct SectionTable: RandomAccessCollection, Sendable {
    typealias Section = SegmentFile.Section

    static let rowByteCount: Int = 32
    private static let decodedCountMaximum: Int = 4096

    let endIndex: Int
    var startIndex: Int { 0 }

    // Safety: it leads into the mapping of the file that owns this value, and is empty for a decoded table.
    private nonisolated(unsafe) let rows: UnsafeRawBufferPointer
    private let fileByteCount: Int
    private var decoded: [Section] = []
    /// All sections but those in `searched`.
    private var indexes: [UInt32: Int] = [:]
    private var searched: Range<Int> = 0..<0

    /// - Parameter rows: their checksum must be right. More than a few thousand must lie in the file's mapping.
    init(_ rows: UnsafeRawBufferPointer, fileByteCount: Int) throws(MalformedBytes) {
        endIndex = rows.count / Self.rowByteCount
        let isDecoded = endIndex <= Self.decodedCountMaximum
        self.rows = isDecoded ? UnsafeRawBufferPointer(start: nil, count: 0) : rows
        self.fileByteCount = fileByteCount
        var lastRank: UInt32 = 0
        for index in 0..<endIndex {
            guard let section = Self.section(at: index, of: rows, fileByteCount: fileByteCount) else {
                let offset = SegmentFile.headerByteCount + index * Self.rowByteCount
                throw MalformedBytes(
                    offset: offset, detail: "section \(Self.tag(at: index, of: rows)) does not fit the file")
            }
            if isDecoded { decoded.append(section) }
            let rank = Self.rank(of: section.tag)
            let continuesRun = searched.isEmpty || searched.upperBound == index && rank >= lastRank
            if !isDecoded, rank >= ColumnSet.firstColumnTag, continuesRun {
                searched = (searched.isEmpty ? index : searched.lowerBound)..<index + 1
                lastRank = rank
            } else if indexes[section.tag] == nil {
                indexes[section.tag] = index
            }
        }
    }

    /// A row that has been damaged since the file was opened reads as an empty section with a wrong checksum.
    subscript(index: Int) -> Section {
        if rows.isEmpty { return decoded[index] }
        return Self.section(at: index, of: rows, fileByteCount: fileByteCount)
            ?? Section(tag: 0, width: 1, offset: 0, byteCount: 0, crc: 1)
    }

    func find(_ tag: UInt32) -> Section? {
        let rank = Self.rank(of: tag)
        if !searched.isEmpty, rank >= ColumnSet.firstColumnTag {
            // Where it is unless block checksums come before it.
            let likely = searched.lowerBound + Int(rank - ColumnSet.firstColumnTag)
            if searched.contains(likely), Self.tag(at: likely, of: rows) == tag { return self[likely] }
            let first = searched.lowerBound(isBefore: { Self.rank(of: Self.tag(at: $0, of: rows)) < rank })
            // A blob and its block checksums have the same rank.
            for index in (first..<searched.upperBound).prefix(2) where Self.tag(at: index, of: rows) == tag {
                return self[index]
            }
        }
        return indexes[tag].map { self[$0] }
    }

    /// The block checksums of a blob stand directly before it.
    private static func rank(of tag: UInt32) -> UInt32 { tag & ~LazySection.checksumTagOffset }

    private static func tag(at index: Int, of rows: UnsafeRawBufferPointer) -> UInt32 {
        rows.loadUnaligned(fromByteOffset: index * rowByteCount, as: UInt32.self)
    }

    /// nil for one that does not fit the file.
    private static func section(at index: Int, of rows: UnsafeRawBufferPointer, fileByteCount: Int) -> Section? {
        let start = index * rowByteCount
        let width = Int(rows.loadUnaligned(fromByteOffset: start + 4, as: UInt32.self))
        let offset = rows.loadUnaligned(fromByteOffset: start + 8, as: UInt64.self)
        let length = rows.loadUnaligned(fromByteOffset: start + 16, as: UInt64.self)
        let crc = rows.loadUnaligned(fromByteOffset: start + 24, as: UInt32.self)
        guard offset % 8 == 0, offset <= fileByteCount, length <= UInt64(fileByteCount) - offset,
            width == 0 || (width <= 8 && Int(length) % width == 0)
        else { return nil }
        return Section(
            tag: tag(at: index, of: rows), width: width, offset: Int(offset), byteCount: Int(length), crc: crc)
    }
}
