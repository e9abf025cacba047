internal import FileSystem
internal import GraphModel

// Nearly all commands create an entity or set a property, with booleans, numbers and strings. The size of such a plain
// command is known beforehand, so it is written straight to its place. The bytes are those of ``Command/encode(into:)``.
extension Command {
    private static var headByteCount: Int { 1 + MemoryLayout<UInt64>.size }
    private static var tokenByteCount: Int { MemoryLayout<TokenID>.size }
    private static var countByteCount: Int { MemoryLayout<UInt32>.size }

    /// The sizes of commands without their properties.
    static func plainNodeByteCount(labelCount: Int) -> Int {
        headByteCount + 2 * countByteCount + labelCount * tokenByteCount
    }
    static var plainRelationshipByteCount: Int {
        headByteCount + tokenByteCount + 2 * MemoryLayout<UInt64>.size + countByteCount
    }
    static var plainAssignmentByteCount: Int { headByteCount }

    /// The size of a boolean, a number or a string, with its key.
    @inline(__always)
    static func plainByteCount(of property: PackedProperty) -> Int {
        switch property.content {
        case .integer, .float: tokenByteCount + 1 + MemoryLayout<UInt64>.size
        case .text(let text): tokenByteCount + 1 + countByteCount + text.count
        default: tokenByteCount + 1
        }
    }

    /// nil for a command that is not plain.
    @inline(__always)
    var plainByteCount: Int? {
        switch self {
        case .createNode(_, let labels, let properties):
            return Self.plainByteCount(of: properties).map { Self.plainNodeByteCount(labelCount: labels.count) + $0 }
        case .createRelationship(_, _, _, _, let properties):
            return Self.plainByteCount(of: properties).map { Self.plainRelationshipByteCount + $0 }
        case .setNodeProperty(_, _, let value?), .setRelationshipProperty(_, _, let value?):
            return Self.plainByteCount(of: value).map { Self.headByteCount + Self.tokenByteCount + $0 }
        case .deleteNode, .deleteRelationship: return Self.headByteCount
        default: return nil
        }
    }

    @inline(__always)
    private static func plainByteCount(of properties: [Property]) -> Int? {
        var byteCount = 0
        for index in properties.indices {
            guard let valueByteCount = plainByteCount(of: properties[index].value) else { return nil }
            byteCount += tokenByteCount + valueByteCount
        }
        return byteCount
    }

    @inline(__always)
    private static func plainByteCount(of value: Value) -> Int? {
        switch value {
        case .boolean: 1
        case .integer, .float: 1 + MemoryLayout<UInt64>.size
        case .string(let string): 1 + countByteCount + string.text.utf8.count
        default: nil
        }
    }

    /// - Parameter place: has ``plainByteCount`` bytes.
    @inline(__always)
    func encodePlain(into place: UnsafeMutableRawBufferPointer) {
        var writer = PlainWriter(rest: place)
        switch self {
        case .createNode(let id, let labels, let properties):
            writer.write(newNode: id, labels: labels)
            writer.write(properties)
        case .createRelationship(let id, let type, let start, let end, let properties):
            writer.write(newRelationship: id, type: type, start: start, end: end)
            writer.write(properties)
        case .setNodeProperty(let id, let key, let value?):
            writer.write(.setNodeProperty, id)
            writer.write(key, value)
        case .setRelationshipProperty(let id, let key, let value?):
            writer.write(.setRelationshipProperty, id)
            writer.write(key, value)
        case .deleteNode(let id): writer.write(.deleteNode, id)
        case .deleteRelationship(let id): writer.write(.deleteRelationship, id)
        default: break
        }
        invariant(place.elementsEqual(encoded), "\(self) has other bytes as a plain command")
    }

    private var encoded: [UInt8] {
        var writer = ByteWriter(reservingByteCount: plainByteCount ?? 0)
        encode(into: &writer)
        return writer.bytes
    }
}

/// Writes into memory whose size is known beforehand, such as that of a plain command.
struct PlainWriter {
    var rest: UnsafeMutableRawBufferPointer

    @inline(__always)
    private mutating func take(_ byteCount: Int) -> UnsafeMutableRawBufferPointer {
        precondition(byteCount <= rest.count, "a plain command is longer than its place")
        defer { rest = UnsafeMutableRawBufferPointer(rebasing: rest[byteCount...]) }
        return UnsafeMutableRawBufferPointer(rebasing: rest[..<byteCount])
    }

    @inline(__always)
    mutating func write<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number) {
        take(MemoryLayout<Number>.size).storeBytes(of: number.littleEndian, as: Number.self)
    }

    @inline(__always)
    mutating func write(raw bytes: UnsafeRawBufferPointer) { take(bytes.count).copyMemory(from: bytes) }

    @inline(__always)
    mutating func write(_ tag: Command.Tag, _ id: UInt64) {
        write(tag.rawValue)
        write(id)
    }

    /// Its properties follow, behind their number.
    @inline(__always)
    mutating func write(newNode id: UInt64, labels: [TokenID]) {
        write(.createNode, id)
        write(UInt32(labels.count))
        for label in labels { write(label) }
    }

    /// Likewise.
    @inline(__always)
    mutating func write(newRelationship id: UInt64, type: TokenID, start: UInt64, end: UInt64) {
        write(.createRelationship, id)
        write(type)
        write(start)
        write(end)
    }

    @inline(__always)
    mutating func write(_ properties: [Property]) {
        write(UInt32(properties.count))
        for index in properties.indices { write(properties[index].key, properties[index].value) }
    }

    @inline(__always)
    mutating func write(_ key: TokenID, _ value: Value) {
        switch value {
        case .boolean(let flag): write(key, content: .boolean(flag))
        case .integer(let number): write(key, content: .integer(number))
        case .float(let number): write(key, content: .float(number))
        case .string(let string):
            var text = string.text
            text.withUTF8 { write(key, content: .text(UnsafeRawBufferPointer($0))) }
        default: break
        }
    }

    @inline(__always)
    mutating func write(_ key: TokenID, content: PackedProperty.Content) {
        write(key)
        switch content {
        case .boolean(let flag): write(flag ? ValueCodec.trueTag : ValueCodec.falseTag)
        case .integer(let number):
            write(ValueCodec.integerTag)
            write(number)
        case .float(let number):
            write(ValueCodec.floatTag)
            write(number.bitPattern)
        case .text(let bytes):
            write(ValueCodec.stringTag)
            write(UInt32(bytes.count))
            write(raw: bytes)
        case .null, .encoded: break
        }
    }
}
