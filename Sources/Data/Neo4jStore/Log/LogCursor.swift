internal import FileSystem
internal import GraphModel

/// Why a transaction could not be read from a log.
enum LogFault: Error {
    /// The file ends within it.
    case cut
    /// The bytes before the cursor cannot be right.
    case malformed(String)
    /// They may be right, in a release or an edition that was never seen.
    case unknown(String)
    /// A file cannot be read or written.
    case failed(GraphError)
}

/// Reads the little-endian fields of one log file through a window, so that a transaction of any size takes the same memory.
struct LogCursor {
    private static let windowByteCount: Int = 256 << 10

    let file: any File
    /// Of the next field, in the file.
    var offset: UInt64
    private var window: [UInt8] = []
    private var windowOffset: UInt64 = 0

    init(_ file: any File, at offset: UInt64) {
        self.file = file
        self.offset = offset
    }

    /// Has the next field read from the file. Neo4j may have written more since.
    mutating func forgetWindow() { window = [] }

    mutating func read<T: FixedWidthInteger & BitwiseCopyable>(_ type: T.Type = T.self) throws(LogFault) -> T {
        let start = try advance(by: MemoryLayout<T>.size)
        return window.withUnsafeBytes { T(littleEndian: $0.loadUnaligned(fromByteOffset: start, as: T.self)) }
    }

    mutating func byte() throws(LogFault) -> UInt8 { try read() }

    /// A length, or a number of elements.
    mutating func count(atMost maximum: Int = .max) throws(LogFault) -> Int {
        let count = Int(try read(Int32.self))
        guard (0...maximum).contains(count) else { throw .malformed("\(count) is no length") }
        return count
    }

    /// Appends a field that is far shorter than the window.
    mutating func append(_ byteCount: Int, to bytes: inout [UInt8]) throws(LogFault) {
        let start = try advance(by: byteCount)
        bytes += window[start..<start + byteCount]
    }

    /// The next field shows whether the file is that long.
    mutating func skip(_ byteCount: Int) { offset += UInt64(byteCount) }

    /// Moves on to `end`, and returns the CRC-32C of the bytes on the way.
    mutating func checksum(upTo end: UInt64) throws(LogFault) -> UInt32 {
        var checksum: UInt32 = 0
        while offset < end {
            let byteCount = Int(min(end - offset, UInt64(Self.windowByteCount)))
            let start = try advance(by: byteCount)
            checksum = window.withUnsafeBytes {
                CRC32C.checksum(UnsafeRawBufferPointer(rebasing: $0[start..<start + byteCount]), continuing: checksum)
            }
        }
        return checksum
    }

    /// Returns where the bytes begin in the window.
    private mutating func advance(by byteCount: Int) throws(LogFault) -> Int {
        let end = offset + UInt64(byteCount)
        if offset < windowOffset || end > windowOffset + UInt64(window.count) {
            do throws(GraphError) { window = try file.bytes(at: offset, count: Self.windowByteCount) } catch {
                throw .failed(error)
            }
            windowOffset = offset
            guard byteCount <= window.count else { throw .cut }
        }
        defer { offset = end }
        return Int(offset - windowOffset)
    }
}
