internal import FileSystem
internal import GraphModel
internal import SearchIndex

/// The bytes of a column's values, one behind the other. The earlier ones may have gone to a ``SpillFile``.
///
/// It is read in chunks: the spilled parts, then the tail. No value spans two chunks.
struct Blob {
    /// With the offset in the blob at which each begins.
    private var spilled: [(start: Int, part: SpillFile.Part)] = []
    private var spilledByteCount = 0
    /// The bytes in memory. New values are appended here.
    var tail: [UInt8] = []

    var count: Int { spilledByteCount + tail.count }

    /// Call it between values. The tail's memory is freed even if the write fails.
    mutating func spill(to file: inout SpillFile) throws(FileError) {
        let bytes = exchange(&tail, with: [])
        guard !bytes.isEmpty else { return }
        let start = spilledByteCount
        spilledByteCount += bytes.count
        spilled.append((start, try bytes.withRawBytes { buffer throws(FileError) in try file.append(buffer) }))
    }

    /// Calls `body` with each chunk and its offset, until it returns false.
    func forEachChunk(in file: SpillFile, _ body: (Int, UnsafeRawBufferPointer) throws(FileError) -> Bool)
        throws(FileError)
    {
        var bytes: [UInt8] = []
        for (start, part) in spilled {
            try file.read(part, into: &bytes)
            guard try bytes.withRawBytes({ chunk throws(FileError) in try body(start, chunk) }) else { return }
        }
        _ = try tail.withRawBytes { chunk throws(FileError) in try body(spilledByteCount, chunk) }
    }

    /// Whether the value in this range has these bytes.
    func value(at range: Range<Int>, equals bytes: UnsafeRawBufferPointer, in file: SpillFile) throws(FileError) -> Bool
    {
        guard range.count == bytes.count else { return false }
        if range.lowerBound >= spilledByteCount {
            let start = range.lowerBound - spilledByteCount
            return tail.withUnsafeBytes { bytesEqual(bytes, .init(rebasing: $0[start..<start + range.count])) }
        }
        let following = spilled.indices.lowerBound { spilled[$0].start <= range.lowerBound }
        let (start, part) = spilled[following - 1]
        return try file.part(part, has: bytes, at: range.lowerBound - start)
    }
}

/// A blob, or some of its values, as the content of a section.
struct BlobSection {
    let blob: Blob
    let file: SpillFile
    /// The values that it has, ascending; nil for all.
    var selection: [Range<Int>]?
    /// What comes before the blob.
    var head: [UInt8] = []

    var byteCount: Int { head.count + (selection?.reduce(0) { $0 + $1.count } ?? blob.count) }

    func forEachPiece(_ body: (UnsafeRawBufferPointer) throws(FileError) -> Void) throws(FileError) {
        if !head.isEmpty { try head.withRawBytes(body) }
        var rest = (selection ?? [])[...]
        try blob.forEachChunk(in: file) { start, chunk throws(FileError) in
            guard selection != nil else {
                try body(chunk)
                return true
            }
            while let range = rest.first, range.upperBound <= start + chunk.count {
                try body(UnsafeRawBufferPointer(rebasing: chunk[range.lowerBound - start..<range.upperBound - start]))
                rest.removeFirst()
            }
            return !rest.isEmpty
        }
        invariant(rest.isEmpty, "each selected value lies within one chunk")
    }
}
