internal import FileSystem
internal import GraphModel

/// The bytes of one record. Offsets must lie within it.
struct Record {
    let bytes: ArraySlice<UInt8>

    subscript(offset: Int) -> UInt64 { UInt64(bytes[bytes.startIndex + offset]) }

    func u16(_ offset: Int) -> UInt64 { self[offset] << 8 | self[offset + 1] }
    func u32(_ offset: Int) -> UInt64 { UInt64(load(UInt32.self, offset).bigEndian) }
    func u64(_ offset: Int) -> UInt64 { load(UInt64.self, offset).bigEndian }

    /// A pointer whose low 32 bits lie at the offset; nil where there is none.
    func pointer(_ offset: Int, high: UInt64) -> UInt64? {
        let pointer = high << 32 | u32(offset)
        return pointer == 0xFFFF_FFFF ? nil : pointer
    }

    private func load<T: BitwiseCopyable>(_ type: T.Type, _ offset: Int) -> T {
        precondition(offset + MemoryLayout<T>.size <= bytes.count)
        return bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: type) }
    }
}

/// One file of records with a fixed length. It is read page by page through a cache of bounded size, and never written.
final class RecordFile {
    /// What messages call it.
    let name: String
    let recordByteCount: Int
    let hasTrailer: Bool
    /// One more than the highest number of a record.
    private(set) var count: UInt64

    private let file: any File
    private let storedCount: UInt64
    private let recordsPerPage: UInt64
    private let pageByteCount: UInt64
    private var pages: [(number: UInt64, bytes: [UInt8])]
    /// Records from a replayed log, which take the place of the file's.
    private var replaced: [UInt64: [UInt8]] = [:]
    /// A bit for each record that a chain has used.
    private var claims: [UInt64] = []

    private static let usualPageByteCount = 8192
    private static let cacheByteCount = 16 << 20
    /// The length of ` v0.A.0`.
    private static let trailerVersionByteCount = 7

    init(_ kind: StoreFile, _ format: StoreFormat, _ place: StorePlace) throws(GraphError) {
        name = place.name(of: kind.rawValue)
        file = try place.open(kind.rawValue)
        var byteCount = try reading(file.byteCount())
        let trailerByteCount = kind.trailerWord.utf8.count + Self.trailerVersionByteCount
        let tail = try file.bytes(at: byteCount - min(byteCount, UInt64(trailerByteCount)), count: trailerByteCount)
        hasTrailer =
            format.hasTrailers && tail.count == trailerByteCount && tail.starts(with: "\(kind.trailerWord) v".utf8)
        if hasTrailer { byteCount -= UInt64(trailerByteCount) }
        recordByteCount =
            if let fixed = kind.recordByteCount(in: format) { fixed } else {
                try Self.dynamicRecordByteCount(file, name, format)
            }
        recordsPerPage = UInt64(max(1, Self.usualPageByteCount / recordByteCount))
        pageByteCount =
            format.layout == .aligned ? UInt64(Self.usualPageByteCount) : recordsPerPage * UInt64(recordByteCount)
        storedCount = byteCount / pageByteCount * recordsPerPage + byteCount % pageByteCount / UInt64(recordByteCount)
        count = storedCount
        pages = Array(repeating: (.max, []), count: Self.cacheByteCount / Int(pageByteCount))
    }

    private static func dynamicRecordByteCount(
        _ file: any File, _ name: String, _ format: StoreFormat
    ) throws(GraphError) -> Int {
        let head = try file.bytes(at: 0, count: 4)
        let byteCount = head.count == 4 ? Int(Record(bytes: head[...]).u32(0)) : 0
        let allowed = (format.dynamicHeaderByteCount + 1)...(format.hasTrailers ? 1 << 20 : usualPageByteCount)
        guard allowed.contains(byteCount) else {
            throw GraphError(.corrupt, "\(name): record 0: it gives \(byteCount) as the length of records")
        }
        return byteCount
    }

    func damage(_ id: UInt64, _ detail: String) -> GraphError {
        GraphError(.corrupt, "\(name): record \(id): \(detail)")
    }

    func offset(of id: UInt64) -> UInt64 {
        id / recordsPerPage * pageByteCount + id % recordsPerPage * UInt64(recordByteCount)
    }

    /// Throws `.corrupt` for a number beyond the file.
    func record(_ id: UInt64) throws(GraphError) -> Record {
        if !replaced.isEmpty, let bytes = replaced[id] { return Record(bytes: bytes[...]) }
        guard id < storedCount else {
            guard id < count else { throw damage(id, "something points to it, but the file has only \(count) records") }
            return Record(bytes: ArraySlice(repeating: 0, count: recordByteCount))
        }
        let (page, place) = id.quotientAndRemainder(dividingBy: recordsPerPage)
        let slot = Int(page % UInt64(pages.count))
        if pages[slot].number != page {
            pages[slot] = (page, try file.bytes(at: page * pageByteCount, count: Int(pageByteCount)))
        }
        let start = Int(place) * recordByteCount
        guard start + recordByteCount <= pages[slot].bytes.count else { throw damage(id, "the file ends within it") }
        return Record(bytes: pages[slot].bytes[start..<start + recordByteCount])
    }

    /// Reads a record of a chain. Each belongs to one chain, so a second claim throws. That ends loops, and bounds the work
    /// by the length of the file.
    func claim(_ id: UInt64) throws(GraphError) -> Record {
        let record = try record(id)
        if claims.isEmpty { claims = Array(repeating: 0, count: Int(count / 64) + 1) }
        let (word, bit) = (Int(id / 64), UInt64(1) << (id % 64))
        guard claims[word] & bit == 0 else { throw damage(id, "a chain runs in a circle here, or two chains meet") }
        claims[word] |= bit
        return record
    }

    /// Takes a record from a log, before the first claim. Shorter bytes are filled up with zeros.
    ///
    /// - Parameter growth: by how many records the log can have lengthened the file.
    func replace(_ id: UInt64, by bytes: [UInt8], growth: UInt64) throws(MalformedBytes) {
        guard id < storedCount + growth, bytes.count <= recordByteCount else {
            throw MalformedBytes("a command does not fit record \(id) of \(name)")
        }
        replaced[id] = bytes + repeatElement(0, count: recordByteCount - bytes.count)
        count = max(count, id + 1)
    }
}
