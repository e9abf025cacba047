internal import FileSystem
internal import GraphModel
internal import Synchronization

#if _endian(big)
#error("segments are mapped as they are: they need a little-endian machine")
#endif

/// A segment file: a header, a table of sections, and the sections, each with a checksum. It never changes once it is
/// written. All numbers are little-endian; sections begin at multiples of 8 bytes.
///
/// Opening reads the header, the table and the small sections that describe the others. The rest is compared with its
/// checksums when the first reader comes (``verify(_:)``). So a large store opens quickly and takes little memory.
///
/// | offset | field |
/// | --- | --- |
/// | 0 | magic `MSEG`, `UInt16` format version, `UInt8` kind, `UInt8` 1 for a delta |
/// | 8 | `UInt64` first id, `UInt32` number of slots, `UInt32` number of sections |
/// | 24 | `UInt64` length of the file, `UInt64` transaction id of the checkpoint |
/// | 40 | `UInt32` CRC-32C of the header (with this field 0) and the section table, `UInt32` analyzer |
/// | 48 | per section: `UInt32` tag, `UInt32` element width, `UInt64` offset and length, `UInt32` CRC-32C, `UInt32` 0 |
final class SegmentFile: Sendable {
    enum Kind: UInt8, Sendable {
        case nodes = 1
        case relationships = 2
        case index = 3
        case search = 4
    }
    /// What a verification reads.
    enum Extent {
        case whole
        /// All but the large blobs, which ``LazySection`` verifies.
        case eagerSections
    }
    struct Section: Sendable {
        let tag: UInt32
        let width: Int
        let offset: Int
        let byteCount: Int
        let crc: UInt32

        var range: Range<Int> { offset..<offset + byteCount }
    }

    static let magic: [UInt8] = Array("MSEG".utf8)
    /// A file has the lowest version that can hold it. Version 3 adds deltas, typed columns and block checksums.
    /// Version 4 has more sections than earlier releases read, or an extreme instant.
    static let formatVersions: ClosedRange<UInt16> = 2...4
    /// Release 0.4.0 wrote files of version 3 with more, so it is no bound for reading.
    static let sectionCountLimitOfFormat3 = 1 << 20
    /// The section of a delta that says how many bytes of older files it supersedes.
    static let supersededTag: UInt32 = 80
    static let headerByteCount = 48
    static let checksumOffset = 40

    let name: String
    let path: String
    let kind: Kind
    let firstID: UInt64
    let slotCount: Int
    /// Whether it holds only changes to older files of its range.
    let isDelta: Bool
    /// That of the analyzer in a file of a full-text index, otherwise 0. Earlier releases write 0 and ignore it.
    let analyzerFingerprint: UInt32
    let sections: SectionTable
    private let mapped: MappedFile
    /// The first bytes of the file. They are read, not mapped, because touching a mapped page makes the system load
    /// many pages around it.
    private let head: [UInt8]
    private static let headByteCountMaximum = 4096
    private let fileSystem: any FileSystem
    private let obsoleteIn = Mutex<FileOwnership?>(nil)
    private let wasVerified = Atomic<Bool>(false)

    /// Maps the file, and verifies its header and its table of sections.
    init(directory: String, name: String, _ fileSystem: any FileSystem) throws(GraphError) {
        self.name = name
        self.fileSystem = fileSystem
        let path = directory + "/" + name
        self.path = path
        do {
            mapped = try fileSystem.map(path)
            var bytes = [UInt8](repeating: 0, count: min(mapped.bytes.count, Self.headByteCountMaximum))
            let file = try fileSystem.open(path, .readOnly)
            defer { file.close() }
            let count = try file.read(at: 0, into: &bytes)
            bytes.removeLast(bytes.count - count)
            let fileByteCount = mapped.bytes.count
            guard bytes.count >= Self.headerByteCount else {
                throw MalformedBytes(offset: 0, detail: "too short for a header")
            }
            var reader = ByteReader(Array(bytes[..<Self.headerByteCount]))
            guard Array(try reader.readRaw(4)) == Self.magic else {
                throw GraphError(.foreignStore, "\(path): not a Martlet segment")
            }
            let version: UInt16 = try reader.read()
            guard Self.formatVersions.contains(version) else {
                throw GraphError(
                    .formatVersion,
                    "\(path): expected segment format \(Self.formatVersions.upperBound), found \(version)")
            }
            let kindNumber: UInt8 = try reader.read()
            guard let kind = Kind(rawValue: kindNumber) else {
                throw MalformedBytes(offset: 6, detail: "\(kindNumber) is no kind of segment")
            }
            isDelta = try reader.readBool()
            self.kind = kind
            firstID = try reader.read()
            slotCount = Int(try reader.read(UInt32.self))
            let sectionCount = Int(try reader.read(UInt32.self))
            let byteCount: UInt64 = try reader.read()
            _ = try reader.read(UInt64.self)
            let crc: UInt32 = try reader.read()
            analyzerFingerprint = try reader.read()
            guard byteCount == UInt64(fileByteCount) else {
                throw MalformedBytes(
                    offset: 24, detail: "the header says \(byteCount) bytes, the file has \(fileByteCount)")
            }
            let tableEnd = Self.headerByteCount + sectionCount * SectionTable.rowByteCount
            guard tableEnd <= fileByteCount else {
                throw MalformedBytes(offset: 20, detail: "\(sectionCount) sections do not fit")
            }
            head = bytes
            let mapping = mapped
            if tableEnd > bytes.count { try Self.requireReadable(0..<tableEnd, of: mapping, path) }
            sections = try bytes.withUnsafeBytes { head in
                let source = tableEnd <= head.count ? head : mapping.bytes
                let table = UnsafeRawBufferPointer(rebasing: source[Self.headerByteCount..<tableEnd])
                var header = Array(head[..<Self.headerByteCount])
                header.replaceSubrange(Self.checksumOffset..<Self.checksumOffset + 4, with: [0, 0, 0, 0])
                guard CRC32C.checksum(table, continuing: CRC32C.checksum(header)) == crc else {
                    throw MalformedBytes(offset: Self.checksumOffset, detail: "the header's checksum does not match")
                }
                return try SectionTable(table, fileByteCount: fileByteCount)
            }
        } catch let error as GraphError {
            throw error
        } catch let error as FileError {
            throw GraphError(error)
        } catch {
            throw GraphError(.corrupt, "\(path): \(error)")
        }
    }

    deinit {
        obsoleteIn.withLock { $0 }?.whileHeld { _ = try? fileSystem.remove(path) }
    }

    /// Tells this file from other segments with the same name. It is a hash of the header and the table, which contain
    /// the checksums of everything else.
    ///
    /// - Source: FNV-1a, 64 bits.
    var fingerprint: UInt64 {
        bytes[..<(Self.headerByteCount + sections.count * SectionTable.rowByteCount)].reduce(0xCBF2_9CE4_8422_2325) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
    }

    /// Makes the file disappear when its last reader ends. If the process ends before that, the next opening of the
    /// store removes the file.
    func markObsolete(in ownership: FileOwnership) { obsoleteIn.withLock { $0 = ownership } }

    var byteCount: Int { mapped.bytes.count }
    var bytes: UnsafeRawBufferPointer { mapped.bytes }

    /// Whether all but its lazy sections have been compared with their checksums since it was opened.
    @inline(__always)
    var isVerified: Bool { wasVerified.load(ordering: .acquiring) }

    /// Compares every section with its checksum. Then calls `isSound`, which must check that offsets in the sections
    /// stay within them. Any thread may call this; every call checks again.
    func verify(_ extent: Extent = .whole, _ isSound: () -> Bool) throws(GraphError) {
        try verifyBytes(extent)
        guard isSound() else {
            throw GraphError(.corrupt, "\(path): the checksums are right, but the content is not that of a segment")
        }
        wasVerified.store(true, ordering: .releasing)
    }

    /// Throws `.corrupt` when the first bytes are no longer those that were read when the file was opened.
    func verifyHeader() throws(GraphError) {
        let count = min(head.count, Self.headerByteCount + sections.count * SectionTable.rowByteCount)
        if bytes.prefix(count).elementsEqual(head.prefix(count)) { return }
        throw GraphError(.corrupt, "\(path): the header has changed since the file was opened")
    }

    /// Compares every section with its checksum, also when that was done before: the kernel reads mapped pages anew.
    func verifyBytes(_ extent: Extent = .whole) throws(GraphError) {
        func isSkipped(_ section: Section) -> Bool {
            extent == .eagerSections && LazySection.isLazy(tag: section.tag, byteCount: section.byteCount)
        }
        // Few calls, because each takes as long as the checksum of many kilobytes.
        var start = 0
        for section in sections where isSkipped(section) && section.offset >= start {
            try requireReadable(start..<section.offset)
            start = section.range.upperBound
        }
        try requireReadable(start..<byteCount)
        try verifyHeader()
        for section in sections where !isSkipped(section) { try verify(section, CRC32C.checksum(bytes(of: section))) }
    }

    /// Throws `.corrupt` when the disk cannot read a part of the file. The system would end a process that touches it.
    func requireReadable(_ range: Range<Int>) throws(GraphError) { try Self.requireReadable(range, of: mapped, path) }

    private static func requireReadable(_ range: Range<Int>, of mapped: MappedFile, _ path: String) throws(GraphError) {
        if mapped.isReadable(range) { return }
        throw GraphError(
            .corrupt, "\(path): the disk cannot read all of the \(range.count) bytes at offset \(range.lowerBound)")
    }

    /// Throws `.corrupt` when `actual` is not the checksum that the section must have.
    func verify(_ section: Section, _ actual: UInt32) throws(GraphError) {
        guard actual == section.crc else {
            throw GraphError(
                .corrupt,
                "\(path): section \(section.tag) at offset \(section.offset) is damaged (CRC-32C \(String(actual, radix: 16)), expected \(String(section.crc, radix: 16)))"
            )
        }
    }

    /// The content of a small section that is needed before the whole segment is verified.
    func verifiedBytes(_ tag: UInt32) throws(GraphError) -> [UInt8] {
        let section = try section(tag)
        let end = section.offset + section.byteCount
        if end > head.count { try requireReadable(section.offset..<end) }
        let bytes = end <= head.count ? Array(head[section.offset..<end]) : Array(bytes(of: section))
        try verify(section, CRC32C.checksum(bytes))
        return bytes
    }

    func bytes(of section: Section) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: mapped.bytes[section.offset..<section.offset + section.byteCount])
    }

    func has(_ tag: UInt32) -> Bool { sections.find(tag) != nil }

    func section(_ tag: UInt32) throws(GraphError) -> Section {
        guard let section = sections.find(tag) else {
            throw GraphError(.corrupt, "\(path): section \(tag) is missing")
        }
        return section
    }

    /// The address of a section, which must have `count` elements of `width` bytes. For an empty section it is some
    /// valid address.
    func pointer(_ tag: UInt32, width: Int, count: Int) throws(GraphError) -> UnsafeRawPointer {
        try pointer(to: section(tag), width: width, count: count)
    }

    func pointer(to section: Section, width: Int, count: Int) throws(GraphError) -> UnsafeRawPointer {
        let tag = section.tag
        guard section.byteCount == count * width else {
            throw GraphError(
                .corrupt,
                "\(path): section \(tag) has \(section.byteCount) bytes, \(count) elements of \(width) are expected")
        }
        guard let base = bytes(of: section).baseAddress ?? UnsafeRawPointer(bitPattern: 8) else {
            throw GraphError(.corrupt, "\(path): section \(tag) has no address")
        }
        return base
    }

    /// The address of a section of 32-bit words.
    func words(_ tag: UInt32, count: Int) throws(GraphError) -> UnsafePointer<UInt32> {
        try pointer(tag, width: 4, count: count).assumingMemoryBound(to: UInt32.self)
    }

    /// A section of ``BlockIntegers``.
    func blocks(_ tag: UInt32, count: Int) throws(GraphError) -> BlockIntegers {
        try blocks(in: section(tag), count: count)
    }

    func blocks(in section: Section, count: Int) throws(GraphError) -> BlockIntegers {
        guard let result = BlockIntegers(bytes(of: section), count: count) else {
            throw GraphError(.corrupt, "\(path): section \(section.tag) is too short for \(count) integers")
        }
        return result
    }
}

/// Whether the files in a store's directory still belong to this store. After a store is closed, a copy may take its
/// place in the directory, with files of the same names. The closed store must not remove these.
final class FileOwnership: Sendable {
    private let isHeld = Mutex(true)

    func whileHeld(_ body: () -> Void) {
        isHeld.withLock { if $0 { body() } }
    }

    func end() { isHeld.withLock { $0 = false } }
}
