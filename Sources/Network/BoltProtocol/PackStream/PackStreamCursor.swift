internal import GraphModel

/// Writes PackStream into memory that is known to have room for it.
struct PackStreamCursor {
    /// The longest scalar or header, in bytes.
    static let scalarByteCount = 9

    var place: UnsafeMutableRawPointer

    @inline(__always)
    mutating func put<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number) {
        place.storeBytes(of: number.bigEndian, as: Number.self)
        place += MemoryLayout<Number>.size
    }

    @inline(__always)
    mutating func put(_ marker: UInt8, _ number: some FixedWidthInteger & BitwiseCopyable) {
        put(marker)
        put(number)
    }

    @inline(__always)
    mutating func put(contentsOf bytes: UnsafeRawBufferPointer) {
        if let start = bytes.baseAddress { place.copyMemory(from: start, byteCount: bytes.count) }
        place += bytes.count
    }

    mutating func null() { put(0xC0 as UInt8) }
    mutating func value(_ value: Bool) { put(value ? 0xC3 : 0xC2 as UInt8) }
    mutating func value(_ value: Double) { put(0xC1, value.bitPattern) }

    /// In as few bytes as it takes.
    @inline(__always)
    mutating func value(_ value: Int64) {
        switch value {
        case -16..<128: put(Int8(truncatingIfNeeded: value))
        case -128 ..< -16: put(0xC8, Int8(truncatingIfNeeded: value))
        case -0x8000..<0x8000: put(0xC9, Int16(truncatingIfNeeded: value))
        case -0x8000_0000..<0x8000_0000: put(0xCA, Int32(truncatingIfNeeded: value))
        default: put(0xCB, value)
        }
    }

    @inline(__always)
    mutating func string(_ utf8: UnsafeBufferPointer<UInt8>) {
        header(utf8.count, tiny: 0x80, long: 0xD0)
        put(contentsOf: UnsafeRawBufferPointer(utf8))
    }

    @inline(__always)
    mutating func list(count: Int) { header(count, tiny: 0x90, long: 0xD4) }
    mutating func map(count: Int) { header(count, tiny: 0xA0, long: 0xD8) }

    /// - Parameters:
    ///   - tiny: the marker up to 15, which are added to it.
    ///   - long: the marker before a length of one byte; the next two stand before two and four bytes.
    @inline(__always)
    private mutating func header(_ count: Int, tiny: UInt8, long: UInt8) {
        switch count {
        case 0..<16: put(tiny | UInt8(truncatingIfNeeded: count))
        case 16..<0x100: put(long, UInt8(truncatingIfNeeded: count))
        case 0x100..<0x1_0000: put(long + 1, UInt16(truncatingIfNeeded: count))
        default: put(long + 2, UInt32(truncatingIfNeeded: count))
        }
    }

    /// Writes a whole record of scalars and strings as one chunk. Returns false, and stays in its place, when the row has
    /// other values or may not fit.
    @inline(__always)
    mutating func record(_ row: Int, of columns: UnsafeBufferPointer<UnsafeBufferPointer<Value>>, room: Int) -> Bool {
        var textRoom = min(room, 0xFFFF) - Self.scalarByteCount * (columns.count + 2)
        guard textRoom >= 0 else { return false }
        var body = PackStreamCursor(place: place + 2)
        body.put(0xB171 as UInt16)
        body.list(count: columns.count)
        for column in columns {
            switch column[row] {
            case .null: body.null()
            case .boolean(let flag): body.value(flag)
            case .integer(let number): body.value(number)
            case .float(let number): body.value(number)
            case .string(let string):
                let fits = string.text.utf8.withContiguousStorageIfAvailable { utf8 in
                    textRoom -= utf8.count
                    if textRoom >= 0 { body.string(utf8) }
                    return textRoom >= 0
                }
                if fits != true { return false }
            default: return false
            }
        }
        put(UInt16(truncatingIfNeeded: body.place - place - 2))
        body.put(0 as UInt16)
        self = body
        return true
    }
}
