internal import FileSystem
internal import GraphModel

/// A ``Command`` that changes a node or a relationship, read in place. It allocates nothing and counts no references, and
/// it is valid only as long as the bytes that it was read from.
///
/// Transactions, the sequencer and the overlay work on these, so a write set stays in its bytes from the statement to the
/// checkpoint. See decision 0046.
enum EntityCommand {
    case createNode(UInt64, labels: EncodedTokens, properties: EncodedProperties)
    case deleteNode(UInt64)
    case createRelationship(UInt64, type: TokenID, start: UInt64, end: UInt64, properties: EncodedProperties)
    case deleteRelationship(UInt64)
    /// Null removes the property.
    case setNodeProperty(UInt64, PackedProperty)
    case setRelationshipProperty(UInt64, PackedProperty)
    case addLabel(UInt64, TokenID)
    case removeLabel(UInt64, TokenID)

    /// Reads the next command. Returns nil, and reads nothing, when that is of another kind.
    ///
    /// - Parameter validates: whether it checks values as ``Command/decode(_:)`` does. If not, the reader must end where the
    ///   command ends.
    @inline(__always)
    static func read(_ reader: inout RawReader, validates: Bool) throws(MalformedBytes) -> EntityCommand? {
        @inline(__always) func property(_ reader: inout RawReader) throws(MalformedBytes) -> PackedProperty {
            try PackedProperty(key: try reader.read(), &reader, validates: validates)
        }
        switch Command.Tag(rawValue: try reader.read()) {
        case .createNode:
            return .createNode(
                try reader.read(), labels: try EncodedTokens(&reader),
                properties: try EncodedProperties(&reader, validates: validates))
        case .deleteNode: return .deleteNode(try reader.read())
        case .createRelationship:
            return .createRelationship(
                try reader.read(), type: try reader.read(), start: try reader.read(), end: try reader.read(),
                properties: try EncodedProperties(&reader, validates: validates))
        case .deleteRelationship: return .deleteRelationship(try reader.read())
        case .setNodeProperty: return .setNodeProperty(try reader.read(), try property(&reader))
        case .removeNodeProperty: return .setNodeProperty(try reader.read(), .init(removing: try reader.read()))
        case .setRelationshipProperty: return .setRelationshipProperty(try reader.read(), try property(&reader))
        case .removeRelationshipProperty:
            return .setRelationshipProperty(try reader.read(), .init(removing: try reader.read()))
        case .addLabel: return .addLabel(try reader.read(), try reader.read())
        case .removeLabel: return .removeLabel(try reader.read(), try reader.read())
        default:
            reader.offset -= 1
            return nil
        }
    }

    /// The same of the bytes of one command that has been validated. The time does not depend on its properties.
    @inline(__always)
    static func read(valid bytes: UnsafeRawBufferPointer) -> EntityCommand? {
        var reader = RawReader(bytes)
        do throws(MalformedBytes) { return try read(&reader, validates: false) } catch {
            invariant(false, "a validated command cannot be read: \(error)")
            return nil
        }
    }

    /// The number of the properties that it carries, and about the bytes of their values.
    var propertySize: (count: Int, byteCount: Int) {
        switch self {
        case .createNode(_, _, let properties), .createRelationship(_, _, _, _, let properties):
            (properties.count, properties.byteCount)
        case .setNodeProperty(_, let property), .setRelationshipProperty(_, let property): (1, property.byteCount)
        case .deleteNode, .deleteRelationship, .addLabel, .removeLabel: (0, 0)
        }
    }
}

/// The labels of an ``EntityCommand``.
struct EncodedTokens: RandomAccessCollection {
    private let bytes: UnsafeRawBufferPointer
    private static var size: Int { MemoryLayout<TokenID>.size }

    @inline(__always)
    fileprivate init(_ reader: inout RawReader) throws(MalformedBytes) {
        bytes = try reader.readData(elementByteCount: Self.size)
    }

    var startIndex: Int { 0 }
    var endIndex: Int { bytes.count / Self.size }

    subscript(index: Int) -> TokenID {
        TokenID(littleEndian: bytes.loadUnaligned(fromByteOffset: index * Self.size, as: TokenID.self))
    }
}

/// The properties of an ``EntityCommand``, in the order in which they were written. A key may come more than once.
struct EncodedProperties: Sequence {
    struct Iterator: IteratorProtocol {
        fileprivate var reader: RawReader

        @inline(__always)
        mutating func next() -> PackedProperty? {
            reader.isAtEnd ? nil : try? PackedProperty(key: try reader.read(), &reader, validates: false)
        }
    }

    private let bytes: UnsafeRawBufferPointer
    let count: Int
    var byteCount: Int { bytes.count }

    @inline(__always)
    fileprivate init(_ reader: inout RawReader, validates: Bool) throws(MalformedBytes) {
        count = Int(try reader.read() as UInt32)
        let start = reader.offset
        if validates {
            for _ in 0..<count { _ = try PackedProperty(key: try reader.read(), &reader, validates: true) }
        } else {
            reader.skipRest()
        }
        bytes = reader.bytes(since: start)
    }

    func makeIterator() -> Iterator { Iterator(reader: RawReader(bytes)) }
}
