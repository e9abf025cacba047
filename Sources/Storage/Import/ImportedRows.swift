internal import FileSystem
internal import GraphModel

/// Holds the labels and properties of imported nodes until their adjacency is known. The nodes are encoded range by
/// range, in memory or in a temporary file.
///
/// A node consists of a `UInt32` with the number of its label set, a `UInt32` count of properties, and for each
/// property a `UInt32` key and a value as in ``ValueCodec``. An id without a node has the label set `UInt32.max`.
struct ImportedRows: Sendable {
    enum Part: Sendable {
        case memory([UInt8])
        case spilled(SpillFile.Part)
    }
    private(set) var parts: [Part] = []
    private(set) var heldByteCount = 0
    private var open = ByteWriter()
    private var openCount = 0
    private let rangeLength: Int
    private let heldByteCountMaximum: Int
    private(set) var file: SpillFile

    init(rangeLength: Int, heldByteCountMaximum: Int, file: SpillFile) {
        self.rangeLength = rangeLength
        self.heldByteCountMaximum = heldByteCountMaximum
        self.file = file
    }

    mutating func add(labelSet: UInt32, propertyCount: Int, _ properties: ByteWriter) throws(FileError) {
        open.write(labelSet)
        open.write(UInt32(propertyCount))
        open.write(raw: properties.bytes)
        openCount += 1
        if openCount == rangeLength { try finish() }
    }

    mutating func addAbsent() throws(FileError) { try add(labelSet: .max, propertyCount: 0, ByteWriter()) }

    /// Ends the range that is being filled. It stays in memory or goes to the file.
    mutating func finish() throws(FileError) {
        if openCount == 0 { return }
        if heldByteCount + open.byteCount <= heldByteCountMaximum {
            parts.append(.memory(open.bytes))
            heldByteCount += open.byteCount
            open = ByteWriter(reservingByteCount: open.byteCount)
        } else {
            var outcome: Result<SpillFile.Part, FileError>?
            open.bytes.withUnsafeBytes { bytes in
                do throws(FileError) { outcome = .success(try file.append(bytes)) } catch { outcome = .failure(error) }
            }
            if let outcome { parts.append(.spilled(try outcome.get())) }
            open.removeAll()
        }
        openCount = 0
    }

    /// Returns the nodes of a range and forgets them, so that their memory is freed after use.
    mutating func take(_ range: Int) -> Part {
        defer { parts[range] = .memory([]) }
        return parts[range]
    }

    mutating func remove() throws(FileError) {
        parts = []
        try file.remove()
    }

    /// The encoded nodes of a part, read from the file if necessary.
    static func bytes(_ part: Part, _ file: SpillFile) throws(FileError) -> [UInt8] {
        switch part {
        case .memory(let bytes): return bytes
        case .spilled(let place):
            var failure: FileError?
            let bytes = [UInt8](unsafeUninitializedCapacity: place.byteCount) { buffer, count in
                do throws(FileError) {
                    try file.read(place, into: UnsafeMutableRawBufferPointer(buffer))
                    count = place.byteCount
                } catch { failure = error }
            }
            if let failure { throw failure }
            return bytes
        }
    }

    /// Decodes a part and calls `body` for each of its ids; with nil for one without a node.
    static func forEach(
        _ bytes: [UInt8], _ body: (_ labelSet: Int?, _ properties: [Property]) -> Void
    ) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        var properties: [Property] = []
        while !reader.isAtEnd {
            let labelSet: UInt32 = try reader.read()
            let count = try reader.readCount(minimumByteCountOfElement: 5)
            properties.removeAll(keepingCapacity: true)
            for _ in 0..<count {
                properties.append(Property(key: try reader.read(), value: try ValueCodec.decode(&reader)))
            }
            body(labelSet == .max ? nil : Int(labelSet), properties)
        }
    }
}
