/// Encodes data for files and for the network: little-endian integers of fixed width, and data with its length in
/// front. Every format on disk and on the wire is written by it and read by ``ByteReader``.
public struct ByteWriter: Sendable {
    @usableFromInline var storage: [UInt8]
    @inlinable public var bytes: [UInt8] { storage }

    public init(reservingByteCount count: Int = 0) {
        storage = []
        storage.reserveCapacity(count)
        guard count >= Self.hugeByteCountMinimum else { return }
        storage.withUnsafeBytes { if let start = $0.baseAddress { preferHugePages(start, byteCount: count) } }
    }

    /// From this size on, the faults of small pages take longer than the writing.
    private static var hugeByteCountMinimum: Int { 8 << 20 }

    @inlinable public var byteCount: Int { storage.count }

    @inlinable public mutating func write<T: FixedWidthInteger>(_ value: T) {
        #if compiler(>=6.3)
        if T.bitWidth <= 64 { return write(lowest: MemoryLayout<T>.size, of: UInt64(truncatingIfNeeded: value)) }
        #endif
        withUnsafeBytes(of: value.littleEndian) { storage.append(contentsOf: $0) }
    }

    #if compiler(>=6.3)
    /// Stores the whole word, and keeps some of its bytes. So no number needs a call of `memmove`.
    @usableFromInline mutating func write(lowest byteCount: Int, of word: UInt64) {
        storage.append(addingCapacity: 8) {
            $0.withUnsafeMutableBufferPointer { bytes, count in
                UnsafeMutableRawBufferPointer(bytes).storeBytes(of: word.littleEndian, as: UInt64.self)
                count = byteCount
            }
        }
    }
    #endif

    @inlinable public mutating func write(_ value: Bool) { storage.append(value ? 1 : 0) }

    @inlinable public mutating func write(raw data: some Sequence<UInt8>) { storage.append(contentsOf: data) }

    /// Writes a `UInt32` byte count, then the bytes.
    public mutating func write(data: [UInt8]) {
        write(UInt32(data.count))
        storage.append(contentsOf: data)
    }

    /// Writes a `UInt32` byte count, then the string as UTF-8.
    public mutating func write(string: String) {
        var string = string
        string.withUTF8 { utf8 in
            write(UInt32(utf8.count))
            storage.append(contentsOf: utf8)
        }
    }

    /// Overwrites an integer that was written earlier: for lengths and checksums that are known only at the end.
    @inlinable public mutating func patch<T: FixedWidthInteger>(_ value: T, at offset: Int) {
        withUnsafeBytes(of: value.littleEndian) { source in
            for (index, byte) in source.enumerated() { storage[offset + index] = byte }
        }
    }

    /// Returns what was written, and forgets it. So the caller can change it without a copy.
    package mutating func takeBytes() -> [UInt8] { exchange(&storage, with: []) }

    /// Removes the last bytes that were written.
    public mutating func removeLast(byteCount: Int) { storage.removeLast(byteCount) }

    public mutating func removeAll(keepingCapacity: Bool = true) { storage.removeAll(keepingCapacity: keepingCapacity) }
}

/// The data cannot be decoded: it ends too early, or holds a value that is impossible there.
public struct MalformedBytes: Error, Sendable, Equatable, CustomStringConvertible {
    /// Where the fault is, in bytes from the beginning of the data.
    public let offset: Int
    public let detail: String
    public init(offset: Int, detail: String) {
        self.offset = offset
        self.detail = detail
    }
    public var description: String { "malformed data at byte \(offset): \(detail)" }
}

/// Decodes what ``ByteWriter`` wrote. Data from files and from the network may be damaged: where it does not fit,
/// reading throws and never traps.
public struct ByteReader: Sendable {
    @usableFromInline let bytes: ArraySlice<UInt8>
    @usableFromInline var cursor: Int
    /// The index of the next byte. For a slice it counts like the slice's own indices, not from 0.
    @inlinable public var offset: Int { cursor }

    public init(_ bytes: [UInt8]) { self.init(bytes[...]) }
    public init(_ bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
        cursor = bytes.startIndex
    }

    @inlinable public var remainingByteCount: Int { bytes.endIndex - cursor }
    @inlinable public var isAtEnd: Bool { cursor == bytes.endIndex }

    @usableFromInline func need(_ count: Int, _ what: @autoclosure () -> String) throws(MalformedBytes) {
        guard count >= 0, remainingByteCount >= count else {
            throw MalformedBytes(
                offset: offset - bytes.startIndex, detail: "\(what()) needs \(count) bytes, \(remainingByteCount) left")
        }
    }

    @inlinable public mutating func read<T: FixedWidthInteger>(_ type: T.Type = T.self) throws(MalformedBytes) -> T {
        let size = MemoryLayout<T>.size
        if remainingByteCount < size { try need(size, "integer") }
        let position = cursor - bytes.startIndex
        cursor += size
        return bytes.withUnsafeBytes { T(littleEndian: $0.loadUnaligned(fromByteOffset: position, as: T.self)) }
    }

    /// Reads a `UInt64` that the program will raise, such as a transaction id. It must be below 2^62, so that this cannot
    /// overflow.
    package mutating func readCounter() throws(MalformedBytes) -> UInt64 {
        let value: UInt64 = try read()
        guard value < 1 << 62 else {
            throw MalformedBytes(
                offset: offset - 8, detail: "\(value) is too high for a counter, which stays below 2^62")
        }
        return value
    }

    public mutating func readBool() throws(MalformedBytes) -> Bool {
        let value: UInt8 = try read()
        guard value <= 1 else { throw MalformedBytes(offset: offset - 1, detail: "\(value) is not a boolean") }
        return value == 1
    }

    public mutating func readRaw(_ count: Int) throws(MalformedBytes) -> ArraySlice<UInt8> {
        try need(count, "data")
        defer { cursor += count }
        return bytes[cursor..<cursor + count]
    }

    public mutating func readData() throws(MalformedBytes) -> [UInt8] {
        let count: UInt32 = try read()
        return Array(try readRaw(Int(count)))
    }

    public mutating func readString() throws(MalformedBytes) -> String {
        let start = offset
        let count: UInt32 = try read()
        try need(Int(count), "data")
        let position = cursor - bytes.startIndex
        cursor += Int(count)
        let string = bytes.withUnsafeBytes { bytes in
            let raw = UnsafeRawBufferPointer(rebasing: bytes[position..<position + Int(count)])
            // Nearly all strings are ASCII, and finding that out is much faster than validating UTF-8.
            return raw.isASCII ? String(decoding: raw, as: UTF8.self) : String(validating: raw, as: UTF8.self)
        }
        guard let string else { throw MalformedBytes(offset: start, detail: "a string is not valid UTF-8") }
        return string
    }

    /// Reads the number of elements that follow. Throws when the remaining bytes cannot hold that many, so that a
    /// damaged count reserves no memory.
    public mutating func readCount(minimumByteCountOfElement: Int) throws(MalformedBytes) -> Int {
        let count: UInt32 = try read()
        try need(Int(count) * minimumByteCountOfElement, "\(count) elements")
        return Int(count)
    }
}

extension UnsafeRawBufferPointer {
    package var isASCII: Bool {
        var seen: UInt64 = 0
        var index = 0
        while index + 8 <= count {
            seen |= loadUnaligned(fromByteOffset: index, as: UInt64.self)
            index += 8
        }
        while index < count {
            seen |= UInt64(self[index])
            index += 1
        }
        return seen & 0x8080_8080_8080_8080 == 0
    }
}
