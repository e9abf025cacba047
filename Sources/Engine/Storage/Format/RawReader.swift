internal import FileSystem

/// Reads what a `ByteWriter` wrote, in place: data comes as a part of the memory that is read, and is never copied. Where
/// the bytes do not fit, reading throws.
struct RawReader {
    // Safety: every read checks the bounds. The caller keeps the memory for as long as it uses what was read.
    private let bytes: UnsafeRawBufferPointer
    var offset: Int

    init(_ bytes: UnsafeRawBufferPointer, from offset: Int = 0) {
        self.bytes = bytes
        self.offset = offset
    }

    var isAtEnd: Bool { offset >= bytes.count }

    /// What was read since the reader was at an offset.
    @inline(__always)
    func bytes(since start: Int) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(start: bytes.baseAddress?.advanced(by: start), count: offset - start)
    }

    mutating func skipRest() { offset = bytes.count }

    @inline(__always)
    mutating func skip(_ byteCount: Int) throws(MalformedBytes) {
        guard byteCount <= bytes.count &- offset else { throw missing(byteCount) }
        offset &+= byteCount
    }

    @inline(__always)
    mutating func read<Number: FixedWidthInteger & BitwiseCopyable>() throws(MalformedBytes) -> Number {
        let start = offset
        try skip(MemoryLayout<Number>.size)
        return Number(littleEndian: bytes.loadUnaligned(fromByteOffset: start, as: Number.self))
    }

    /// Reads a `UInt32` count, and so many elements of one size.
    @inline(__always)
    mutating func readData(elementByteCount: Int = 1) throws(MalformedBytes) -> UnsafeRawBufferPointer {
        let count: UInt32 = try read()
        let start = offset
        try skip(Int(count) * elementByteCount)
        return bytes(since: start)
    }

    @inline(never)
    private func missing(_ byteCount: Int) -> MalformedBytes {
        MalformedBytes(offset: offset, detail: "data needs \(byteCount) bytes, \(bytes.count - offset) left")
    }
}
