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
    private let shift: Int
    private let checksums: UnsafePointer<UInt32>?
    private let verified: UnsafeMutablePointer<Atomic<Bool>>

    static func isLazy(tag: UInt32, byteCount: Int) -> Bool {
        byteCount >= byteCountMinimum && (ColumnSet.firstColumnTag..<checksumTagOffset).contains(tag)
            && (tag - ColumnSet.firstColumnTag) % ColumnSet.sectionsPerColumn == 3
    }

    static func checksums(of bytes: [UInt8]) -> [UInt32] {
        bytes.withUnsafeBytes { bytes in
            stride(from: 0, to: bytes.count, by: 1 << blockShift).map {
                CRC32C.checksum(UnsafeRawBufferPointer(rebasing: bytes[$0...].prefix(1 << blockShift)))
            }
        }
    }

    init(_ section: SegmentFile.Section, of file: SegmentFile, damage: StoreDamage) throws(GraphError) {
        (self.file, self.section, self.damage) = (file, section, damage)
        let tag = section.tag + Self.checksumTagOffset
        shift = file.has(tag) ? Self.blockShift : 62
        let count = (section.byteCount - 1) >> shift + 1
        checksums = file.has(tag) ? try file.words(tag, count: count) : nil
        verified = .allocate(capacity: count)
        for block in 0..<count { (verified + block).initialize(to: Atomic(false)) }
    }

    deinit { verified.deallocate() }

    /// Whether these bytes of the blob may be read. Damage is recorded.
    @inline(never)
    func isIntact(from start: Int, to end: Int) -> Bool {
        guard start < end else { return true }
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
