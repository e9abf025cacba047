package import NIOCore

/// Writes messages of the Bolt protocol: PackStream values in chunks, each byte once.
///
/// A message stands between ``beginMessage(_:fieldCount:)`` and ``endMessage()``. Containers are written by their header, and
/// then as many elements as that says.
package struct PackStreamWriter: Sendable {
    /// All finished messages, what there is of an unfinished one, and room for more. Not a `ByteBuffer`: a small write to
    /// that costs half of what the engine spends on a row.
    private var bytes: [UInt8] = []
    package private(set) var byteCount = 0
    /// The room that the first write makes, in bytes.
    private var capacity: Int
    /// Where the header of the first chunk of the message stands.
    private var messageStart = 0
    private var entriesStart = 0
    private var entryCount: UInt8 = 0

    private static let chunkByteCountMaximum = 0xFFFF

    package init(capacity: Int = 512) { self.capacity = capacity }

    /// Hands out what was written so far and goes on with an empty buffer.
    package mutating func take(nextCapacity: Int = 512) -> ByteBuffer {
        let taken = bytes.withUnsafeBytes { ByteBuffer(bytes: UnsafeRawBufferPointer(rebasing: $0[..<byteCount])) }
        byteCount = 0
        capacity = nextCapacity
        if bytes.count > 2 * nextCapacity { bytes = [] }
        return taken
    }

    /// Adds messages that another writer has finished.
    package mutating func append(_ messages: ByteBuffer) { messages.withUnsafeReadableBytes { put(contentsOf: $0) } }

    // MARK: Bytes

    /// Has `fill` write the next `count` bytes.
    @inline(__always)
    private mutating func put(count: Int, _ fill: (UnsafeMutableRawBufferPointer) -> Void) {
        let range = byteCount..<byteCount + count
        if range.upperBound > bytes.count { grow(by: count) }
        bytes.withUnsafeMutableBytes { fill(UnsafeMutableRawBufferPointer(rebasing: $0[range])) }
        byteCount = range.upperBound
    }

    @inline(never)
    private mutating func grow(by count: Int) { bytes += repeatElement(0, count: max(count, capacity, bytes.count)) }

    @inline(__always)
    private mutating func put<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number) {
        put(count: MemoryLayout<Number>.size) { $0.storeBytes(of: number.bigEndian, as: Number.self) }
    }

    @inline(__always)
    private mutating func put<Number: FixedWidthInteger & BitwiseCopyable>(_ marker: UInt8, _ number: Number) {
        put(count: 1 + MemoryLayout<Number>.size) {
            $0[0] = marker
            $0.storeBytes(of: number.bigEndian, toByteOffset: 1, as: Number.self)
        }
    }

    private mutating func put(contentsOf source: UnsafeRawBufferPointer) {
        put(count: source.count) { $0.copyMemory(from: source) }
    }

    // MARK: Messages

    package mutating func beginMessage(_ tag: UInt8, fieldCount: UInt8) {
        messageStart = byteCount
        // The first two bytes are for the length of the chunk, which is known at the end.
        put(UInt32(0xB0 | fieldCount) << 8 | UInt32(tag))
    }

    package mutating func endMessage() {
        let length = byteCount - messageStart - 2
        if length <= Self.chunkByteCountMaximum {
            bytes[messageStart] = UInt8(truncatingIfNeeded: length >> 8)
            bytes[messageStart + 1] = UInt8(truncatingIfNeeded: length)
        } else {
            divide()
        }
        put(0 as UInt16)
    }

    /// Takes back a message that was not finished.
    package mutating func dropMessage() { byteCount = messageStart }

    /// Gives a message that is too long for one chunk the headers of several.
    private mutating func divide() {
        let message = Array(bytes[messageStart + 2..<byteCount])
        byteCount = messageStart
        for start in stride(from: 0, to: message.count, by: Self.chunkByteCountMaximum) {
            let chunk = message[start...].prefix(Self.chunkByteCountMaximum)
            put(UInt16(truncatingIfNeeded: chunk.count))
            chunk.withUnsafeBytes { put(contentsOf: $0) }
        }
    }

    /// An empty chunk between two messages says that the server is still there.
    package mutating func keepAlive() { put(0 as UInt16) }

    // MARK: Scalars

    package mutating func null() { put(0xC0 as UInt8) }

    package mutating func value(_ value: Bool) { put(value ? 0xC3 : 0xC2 as UInt8) }

    package mutating func value(_ value: Double) { put(0xC1, value.bitPattern) }

    /// In as few bytes as it takes.
    package mutating func value(_ value: Int64) {
        switch value {
        case -16..<128: put(Int8(truncatingIfNeeded: value))
        case -128 ..< -16: put(0xC8, Int8(truncatingIfNeeded: value))
        case -0x8000..<0x8000: put(0xC9, Int16(truncatingIfNeeded: value))
        case -0x8000_0000..<0x8000_0000:
            put(0xCA, Int32(truncatingIfNeeded: value))
        default: put(0xCB, value)
        }
    }

    package mutating func string(_ text: String) {
        var text = text
        text.withUTF8 { utf8 in
            header(utf8.count, tiny: 0x80, long: 0xD0)
            put(contentsOf: UnsafeRawBufferPointer(utf8))
        }
    }

    package mutating func string(_ text: StaticString) {
        header(text.utf8CodeUnitCount, tiny: 0x80, long: 0xD0)
        text.withUTF8Buffer { put(contentsOf: UnsafeRawBufferPointer($0)) }
    }

    package mutating func data(_ data: [UInt8]) {
        switch data.count {
        case 0..<0x100: put(0xCC, UInt8(truncatingIfNeeded: data.count))
        case 0x100..<0x1_0000: put(0xCD, UInt16(truncatingIfNeeded: data.count))
        default: put(0xCE, UInt32(truncatingIfNeeded: data.count))
        }
        data.withUnsafeBytes { put(contentsOf: $0) }
    }

    // MARK: Containers

    /// Begins a list; its elements follow.
    package mutating func list(count: Int) { header(count, tiny: 0x90, long: 0xD4) }

    /// Begins a map; a string and a value follow for each entry.
    package mutating func map(count: Int) { header(count, tiny: 0xA0, long: 0xD8) }

    /// Begins a map whose entries, 15 at most, are counted as they come: each is a ``key(_:)`` and a value.
    package mutating func beginEntries() {
        entriesStart = byteCount
        entryCount = 0
        put(0xA0 as UInt8)
    }

    package mutating func key(_ name: StaticString) {
        entryCount += 1
        string(name)
    }

    package mutating func endEntries() { bytes[entriesStart] = 0xA0 | entryCount }

    /// Begins a structure; its fields follow.
    package mutating func structure(_ tag: UInt8, fieldCount: UInt8) {
        put(0xB0 | fieldCount, tag)
    }

    /// - Parameters:
    ///   - tiny: the marker up to 15, which are added to it.
    ///   - long: the marker before a length of one byte; the next two stand before two and four bytes.
    private mutating func header(_ count: Int, tiny: UInt8, long: UInt8) {
        switch count {
        case 0..<16: put(tiny | UInt8(truncatingIfNeeded: count))
        case 16..<0x100: put(long, UInt8(truncatingIfNeeded: count))
        case 0x100..<0x1_0000: put(long + 1, UInt16(truncatingIfNeeded: count))
        default: put(long + 2, UInt32(truncatingIfNeeded: count))
        }
    }
}
