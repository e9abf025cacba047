internal import FileSystem
package import GraphModel
package import NIOCore

/// Reads PackStream values from one message. Whatever a client sends, it throws or returns: lengths are held against the
/// bytes that are there before anything is reserved for them, and nesting has a limit.
package struct PackStreamReader {
    /// Containers within containers: as many as in JSON.
    package static let depthMaximum = 200

    private var bytes: ByteBuffer
    private var depth = 0
    /// Whether dates with a time zone hold an instant; before, they hold what a clock shows.
    private let usesUTC: Bool

    /// For clients: makes a value of a structure that only results have, such as a node.
    package var readEntity: ((_ tag: UInt8, _ fields: [Value]) throws(GraphError) -> Value)?

    /// For clients: gives a substitute for a well-formed value that Martlet cannot hold, such as one in an unknown time zone.
    package var replaceUnsupported: ((GraphError) -> Value)?

    private var meter: GrowthMeter

    /// - Parameter meter: is told of the memory of values before they are made.
    package init(_ bytes: ByteBuffer, usesUTC: Bool = true, meter: GrowthMeter = GrowthMeter()) {
        self.meter = meter
        self.bytes = bytes
        self.usesUTC = usesUTC
    }

    package var isAtEnd: Bool { bytes.readableBytes == 0 }

    /// The header of the structure that every message is.
    package mutating func message() throws(GraphError) -> (tag: UInt8, fieldCount: Int) {
        let marker = try byte()
        guard marker & 0xF0 == 0xB0 else { throw Self.error("a message is a structure, and begins with 0xB0 to 0xBF") }
        return (try byte(), Int(marker & 0x0F))
    }

    /// - Throws: `.invalidRequest` for what is no value, or none that a parameter can be.
    package mutating func value() throws(GraphError) -> Value { try value(like: []) }

    /// - Parameter model: a map whose keys this one probably has, if it is a map: rows of a list mostly have the same.
    private mutating func value(like model: [(key: String, value: Value)]) throws(GraphError) -> Value {
        let marker = try byte()
        switch marker {
        case 0x00...0x7F, 0xF0...0xFF: return .integer(Int64(Int8(bitPattern: marker)))
        case 0x80...0x8F: return .string(try string(byteCount: Int(marker & 0x0F)))
        case 0x90...0x9F: return try list(count: Int(marker & 0x0F))
        case 0xA0...0xAF: return .map(try map(count: Int(marker & 0x0F), like: model))
        case 0xB0...0xBF: return try structure(fieldCount: Int(marker & 0x0F))
        case 0xC0: return .null
        case 0xC1: return .float(Double(bitPattern: try integer()))
        case 0xC2: return .boolean(false)
        case 0xC3: return .boolean(true)
        case 0xC8: return .integer(Int64(try integer() as Int8))
        case 0xC9: return .integer(Int64(try integer() as Int16))
        case 0xCA: return .integer(Int64(try integer() as Int32))
        case 0xCB: return .integer(try integer())
        case 0xCC...0xCE: return .bytes(BytesValue(try data(byteCount: try length(marker - 0xCC))))
        case 0xD0...0xD2: return .string(try string(byteCount: try length(marker - 0xD0)))
        case 0xD4...0xD6: return try list(count: try length(marker - 0xD4))
        case 0xD8...0xDA: return .map(try map(count: try length(marker - 0xD8), like: model))
        default: throw Self.error("no value begins with 0x\(String(marker, radix: 16))")
        }
    }

    package static func error(_ detail: String) -> GraphError {
        GraphError(.invalidRequest, "malformed message: \(detail)")
    }

    // MARK: Parts

    private mutating func byte() throws(GraphError) -> UInt8 { try integer() }

    private mutating func integer<Number: FixedWidthInteger>(
        _ type: Number.Type = Number.self
    ) throws(GraphError) -> Number {
        guard let number = bytes.readInteger(as: type) else { throw Self.error("it ends in the middle of a value") }
        return number
    }

    /// - Parameter size: 0, 1 and 2 for lengths of one, two and four bytes.
    private mutating func length(_ size: UInt8) throws(GraphError) -> Int {
        switch size {
        case 0: Int(try integer() as UInt8)
        case 1: Int(try integer() as UInt16)
        default: Int(try integer() as UInt32)
        }
    }

    /// Refuses more than can follow: so nothing is reserved for a length that lies.
    private func require(_ byteCount: Int, _ what: @autoclosure () -> String) throws(GraphError) {
        guard byteCount <= bytes.readableBytes else {
            throw Self.error("\(what()) is announced, and \(bytes.readableBytes) bytes follow")
        }
    }

    private mutating func text(byteCount: Int) throws(GraphError) -> String {
        try require(byteCount, "a string of \(byteCount) bytes")
        try meter.add(ValueFootprint.text(byteCount: byteCount))
        let text = bytes.withUnsafeReadableBytes { bytes in
            let raw = UnsafeRawBufferPointer(rebasing: bytes[..<byteCount])
            // Nearly all strings are ASCII, and finding that out is much faster than validating UTF-8.
            return raw.isASCII ? String(decoding: raw, as: UTF8.self) : String(validating: raw, as: UTF8.self)
        }
        guard let text else { throw Self.error("a string is not valid UTF-8") }
        bytes.moveReaderIndex(forwardBy: byteCount)
        return text
    }

    private mutating func string(byteCount: Int) throws(GraphError) -> StringValue {
        try meter.add(ValueFootprint.object)
        return StringValue(try text(byteCount: byteCount))
    }

    private mutating func data(byteCount: Int) throws(GraphError) -> [UInt8] {
        try require(byteCount, "data of \(byteCount) bytes")
        try meter.add(ValueFootprint.container + byteCount)
        return bytes.readBytes(length: byteCount) ?? []
    }

    // MARK: Containers

    private mutating func enter() throws(GraphError) {
        depth += 1
        if depth > Self.depthMaximum { throw Self.error("more than \(Self.depthMaximum) lists and maps are nested") }
    }

    private mutating func list(count: Int) throws(GraphError) -> Value {
        // Each element takes a byte at least.
        try require(count, "a list of \(count) elements")
        try enter()
        try meter.add(ValueFootprint.container + count * ValueFootprint.element)
        var elements: [Value] = []
        elements.reserveCapacity(count)
        var model: [(key: String, value: Value)] = []
        for _ in 0..<count {
            let element = try value(like: model)
            if model.isEmpty, case .map(let map) = element { model = map.entries }
            elements.append(element)
        }
        depth -= 1
        return .list(elements)
    }

    private mutating func map(count: Int, like model: [(key: String, value: Value)]) throws(GraphError) -> MapValue {
        try require(2 * count, "a map of \(count) entries")
        try enter()
        // A large map also has a table of its keys.
        try meter.add(ValueFootprint.container + count * ValueFootprint.entry * (count > 16 ? 3 : 1))
        var entries: [(key: String, value: Value)] = []
        entries.reserveCapacity(count)
        // The keys of the model are distinct, valid and made already.
        while entries.count < min(count, model.count), skip(key: model[entries.count].key) {
            entries.append((model[entries.count].key, try value()))
        }
        var keys = KnownKeys()
        for _ in entries.count..<count {
            let key = try self.key()
            // Of a repeated key the last value counts.
            if let index = keys.insert(key, among: entries) {
                entries[index].value = try value()
            } else {
                entries.append((key, try value()))
            }
        }
        depth -= 1
        return MapValue(entries)
    }

    /// Reads a key only if it is this one.
    private mutating func skip(key: String) -> Bool {
        var key = key
        let byteCount: Int? = key.withUTF8 { wanted in
            bytes.withUnsafeReadableBytes { next in
                guard let text = Self.placeOfText(in: next) else { return nil }
                return bytesEqual(UnsafeRawBufferPointer(rebasing: next[text]), UnsafeRawBufferPointer(wanted))
                    ? text.upperBound : nil
            }
        }
        if let byteCount { bytes.moveReaderIndex(forwardBy: byteCount) }
        return byteCount != nil
    }

    /// nil unless the bytes begin with a whole string.
    private static func placeOfText(in bytes: UnsafeRawBufferPointer) -> Range<Int>? {
        guard let marker = bytes.first else { return nil }
        var start = 1
        var length = 0
        switch marker {
        case 0x80...0x8F: length = Int(marker & 0x0F)
        case 0xD0...0xD2:
            start += 1 << Int(marker - 0xD0)
            for index in 1..<min(start, bytes.count) { length = length << 8 | Int(bytes[index]) }
        default: return nil
        }
        return start + length <= bytes.count ? start..<start + length : nil
    }

    private mutating func key() throws(GraphError) -> String {
        let marker = try byte()
        switch marker {
        case 0x80...0x8F: return try text(byteCount: Int(marker & 0x0F))
        case 0xD0...0xD2: return try text(byteCount: try length(marker - 0xD0))
        default: throw Self.error("the key of a map is a string")
        }
    }

    /// Finds keys that come again, without a set for small maps.
    private struct KnownKeys {
        private static let countOfSmallMap = 12
        private var indexes: [CodeUnitKey: Int] = [:]

        /// The index of the entry that has the key; nil for a new key, which the caller must append.
        mutating func insert(_ key: String, among entries: [(key: String, value: Value)]) -> Int? {
            if entries.count < Self.countOfSmallMap { return entries.firstIndex { codeUnitsEqual($0.key, key) } }
            for index in indexes.count..<entries.count { indexes[CodeUnitKey(entries[index].key)] = index }
            return indexes[CodeUnitKey(key)]
        }
    }

    // MARK: Structures

    private mutating func structure(fieldCount: Int) throws(GraphError) -> Value {
        let tag = try byte()
        guard let structure = ValueStructure(rawValue: tag) else {
            if let readEntity, case .list(let fields) = try list(count: fieldCount) {
                return try readEntity(tag, fields.elements)
            }
            throw Self.error("a structure 0x\(String(tag, radix: 16)) cannot be a parameter")
        }
        guard structure.fieldCount == fieldCount else {
            throw Self.error("\(structure) has \(structure.fieldCount) fields, not \(fieldCount)")
        }
        try enter()
        var fields: [Value] = []
        fields.reserveCapacity(fieldCount)
        for _ in 0..<fieldCount { fields.append(try value()) }
        depth -= 1
        try meter.add(ValueFootprint.container)
        if structure == .vector, case .bytes(let packed)? = fields.last {
            try meter.add(packed.bytes.count * ValueFootprint.element / Self.coordinateByteCount(fields[0]))
        }
        do throws(GraphError) { return try structure.value(of: fields, usesUTC: usesUTC) } catch {
            guard error.code == .argumentError, let replaceUnsupported else { throw error }
            return replaceUnsupported(error)
        }
    }

    private static func coordinateByteCount(_ marker: Value) -> Int {
        guard case .bytes(let type) = marker else { return 1 }
        return type.bytes.first.flatMap(CoordinateType.init(rawValue:))?.byteCount ?? 1
    }
}
