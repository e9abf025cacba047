internal import FileSystem
internal import GraphModel
internal import Synchronization

/// A large blob of a column, verified block by block as values are read. In format 2 it is a single block.
final class LazySection: @unchecked Sendable {
    // Safety: what `verified` points to is atomic. `checksums` leads into the file, whose eager sections readers verify first.
    private static let byteCountMinimum = 512 << 10
    private static let blockShift = 16
    /// Added to the tag of a blob, it gives that of its block checksums.
    static let checksumTagOffset: UInt32 = 1 << 31

    private let file: SegmentFile
    private let section: SegmentFile.Section
    private let damage: StoreDamage
    private let readAhead: ReadAhead
    private let shift: Int
    private let checksums: UnsafePointer<UInt32>?
    private let verified: UnsafeMutablePointer<Atomic<Bool>>

    static func isLazy(tag: UInt32, byteCount: Int) -> Bool {
        byteCount >= byteCountMinimum && (ColumnSet.firstColumnTag..<checksumTagOffset).contains(tag)
            && (tag - ColumnSet.firstColumnTag) % ColumnSet.sectionsPerColumn == 3
    }

    /// The block checksums of a blob that comes in pieces.
    struct Checksums {
        private(set) var words: [UInt32] = []
        private var freeByteCount = 0

        mutating func add(_ piece: UnsafeRawBufferPointer) {
            var rest = piece[...]
            while !rest.isEmpty {
                if freeByteCount == 0 {
                    words.append(0)
                    freeByteCount = 1 << blockShift
                }
                let part = UnsafeRawBufferPointer(rebasing: rest.prefix(freeByteCount))
                words[words.count - 1] = CRC32C.checksum(part, continuing: words[words.count - 1])
                freeByteCount -= part.count
                rest = rest.dropFirst(part.count)
            }
        }
    }

    init(_ section: SegmentFile.Section, of file: SegmentFile, damage: StoreDamage) throws(GraphError) {
        (self.file, self.section, self.damage) = (file, section, damage)
        // The column's other sections, with the offsets of its values, come directly before the blob.
        let columnStart = try file.section(section.tag - (ColumnSet.sectionsPerColumn - 1)).offset
        readAhead = ReadAhead(for: file.bytes(of: section), leadByteCount: max(0, section.offset - columnStart))
        let tag = section.tag + Self.checksumTagOffset
        shift = file.has(tag) ? Self.blockShift : 62
        let count = (section.byteCount - 1) >> shift + 1
        checksums = file.has(tag) ? try file.words(tag, count: count) : nil
        verified = .allocate(capacity: count)
        for block in 0..<count { (verified + block).initialize(to: Atomic(false)) }
    }

    deinit { verified.deallocate() }

    /// Whether these bytes of the blob may be read. Damage is recorded. Every read asks here, so it also tells scans from scattered reads.
    @inline(never)
    func isIntact(from start: Int, to end: Int) -> Bool {
        guard start < end else { return true }
        readAhead.note(from: start, to: end)
        return (start >> shift...(end - 1) >> shift).allSatisfy {
            verified[$0].load(ordering: .acquiring) || verify($0)
        }
    }

    private func verify(_ block: Int) -> Bool {
        guard damage.error == nil else { return false }
        let range = section.range.dropFirst(block << shift).prefix(1 << shift)
        let part = SegmentFile.Section(
            tag: section.tag, width: 1, offset: range.lowerBound, byteCount: range.count,
            crc: checksums?[block] ?? section.crc)
        readAhead.willLoad(at: block << shift)
        do throws(GraphError) {
            try file.requireReadable(range)
            try file.verify(part, CRC32C.checksum(file.bytes(of: part)))
        } catch {
            damage.record(error)
            return false
        }
        verified[block].store(true, ordering: .releasing)
        return true
    }
}
