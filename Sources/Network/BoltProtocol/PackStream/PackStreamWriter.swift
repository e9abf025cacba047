package import GraphModel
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
    /// Counts the buffer for callers of ``makeRoom(for:)``.
    package var meter = MemoryMeter(.results, in: nil)

    private static let chunkByteCountMaximum = 0xFFFF

    package init(capacity: Int = 512) { self.capacity = capacity }

    /// Hands out what was written so far and goes on with an empty buffer.
    package mutating func take(nextCapacity: Int = 512) -> ByteBuffer {
        let taken = bytes.withUnsafeBytes { ByteBuffer(bytes: UnsafeRawBufferPointer(rebasing: $0[..<byteCount])) }
        byteCount = 0
        capacity = nextCapacity
        if bytes.count > 2 * nextCapacity { bytes = [] }
        meter.release()
        return taken
    }

    /// Adds messages that another writer has finished.
    package mutating func append(_ messages: ByteBuffer) { messages.withUnsafeReadableBytes { put(contentsOf: $0) } }

    /// Reserves memory for what is written and for so many bytes more. After false the message is of no use: the caller
    /// leaves out what it was about to write, and ``requireRoom(for:)`` throws.
    ///
    /// It gives nothing back: a caller further up may have made room for what is still to come.
    package mutating func makeRoom(for moreByteCount: Int) -> Bool {
        reserve(for: moreByteCount, atLeast: meter.reservation?.byteCount ?? 0)
    }

    /// Reserves just that much. Throws `.memoryBudget`, also when there was no room before.
    package mutating func requireRoom(for moreByteCount: Int = 0) throws(GraphError) {
        if !reserve(for: moreByteCount, atLeast: 0), let refusal = meter.refusal { throw refusal }
    }

    private mutating func reserve(for moreByteCount: Int, atLeast minimum: Int) -> Bool {
        let needed = addSaturating(byteCount, moreByteCount)
        // What fits in a piece of a streamed result is not worth counting.
        if needed < MemoryReservation.granule, meter.refusal == nil { return true }
        // The buffer grows by doubling, and is copied when it is divided and when it is taken.
        let copyCount = 4
        return meter.admits(max(min(needed, .max / copyCount) * copyCount, minimum))
    }

    // MARK: Bytes

    /// Has `fill` write at most `room` bytes.
    @inline(__always)
    private mutating func write(room: Int = PackStreamCursor.scalarByteCount, _ fill: (inout PackStreamCursor) -> Void)
    {
        if byteCount + room > bytes.count { grow(by: room) }
        byteCount = bytes.withUnsafeMutableBytes { [byteCount] buffer in
            guard let start = buffer.baseAddress else { return byteCount }
            var cursor = PackStreamCursor(place: start + byteCount)
            fill(&cursor)
            return cursor.place - start
        }
    }

    @inline(never)
    private mutating func grow(by count: Int) { bytes += repeatElement(0, count: max(count, capacity, bytes.count)) }

    private mutating func put(_ number: some FixedWidthInteger & BitwiseCopyable) { write { $0.put(number) } }

    private mutating func put(_ marker: UInt8, _ number: some FixedWidthInteger & BitwiseCopyable) {
        write { $0.put(marker, number) }
    }

    private mutating func put(contentsOf source: UnsafeRawBufferPointer) {
        write(room: source.count) { $0.put(contentsOf: source) }
    }

    // MARK: Messages

    /// Writes the first rows as records, as long as they have only scalars and strings and need no new memory. Returns their
    /// number.
    @inline(never)
    package mutating func plainRecords(_ rows: Range<Int>, of columns: [UnsafeBufferPointer<Value>]) -> Int {
        let room = bytes.count - byteCount
        var row = rows.lowerBound
        columns.withUnsafeBufferPointer { columns in
            write(room: room) { cursor in
                let end = cursor.place + room
                while row < rows.upperBound, cursor.record(row, of: columns, room: end - cursor.place) { row += 1 }
            }
        }
        return row - rows.lowerBound
    }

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

    package mutating func null() { write { $0.null() } }
    package mutating func value(_ value: Bool) { write { $0.value(value) } }
    package mutating func value(_ value: Double) { write { $0.value(value) } }
    package mutating func value(_ value: Int64) { write { $0.value(value) } }

    package mutating func string(_ text: String) {
        var text = text
        text.withUTF8 { string(utf8: $0) }
    }

    package mutating func string(_ text: StaticString) { text.withUTF8Buffer { string(utf8: $0) } }

    private mutating func string(utf8: UnsafeBufferPointer<UInt8>) {
        write(room: PackStreamCursor.scalarByteCount + utf8.count) { $0.string(utf8) }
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
    package mutating func list(count: Int) { write { $0.list(count: count) } }

    /// Begins a map; a string and a value follow for each entry.
    package mutating func map(count: Int) { write { $0.map(count: count) } }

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

}
