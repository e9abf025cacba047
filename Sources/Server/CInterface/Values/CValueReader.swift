internal import CHeader
internal import GraphModel

/// Copies what a caller has passed. It throws `.argumentError` for all that is malformed, a value that contains itself too.
enum CValueReader {
    /// No value of the store can be longer.
    private static let countMaximum: Int = Int(Int32.max)

    static func datum(_ value: martlet_value, depth: Int = 0) throws(GraphError) -> Datum {
        guard depth <= Datum.depthMaximum else {
            throw GraphError(.argumentError, "more than \(Datum.depthMaximum) lists and maps are nested")
        }
        switch Int(value.type) {
        case MARTLET_NULL: return .null
        case MARTLET_BOOLEAN: return .boolean(value.integer != 0)
        case MARTLET_INTEGER: return .integer(value.integer)
        case MARTLET_FLOAT: return .float(value.real)
        case MARTLET_STRING: return .string(try String(validatingText: try bytes(of: value)))
        case MARTLET_BYTES: return .bytes(BytesValue(Array(try bytes(of: value))))
        case MARTLET_LIST: return .list(try data(try items(of: value), depth: depth + 1))
        case MARTLET_MAP: return .map(try entries(of: value, depth: depth + 1))
        case MARTLET_TABLE: return .list(try ArrowTable(value.table).allRows())
        default:
            guard let type = UInt8(exactly: value.type).flatMap(RecordType.init(rawValue:)) else {
                throw GraphError(.argumentError, "\(value.type) is no type of martlet.h")
            }
            guard value.count == type.fieldNames.count else {
                throw GraphError(
                    .argumentError, "a \(type.name) has \(type.fieldNames.count) fields, not \(value.count)")
            }
            return .record(type, try data(try items(of: value), depth: depth + 1))
        }
    }

    static func parameters(_ map: UnsafePointer<martlet_value>?) throws(GraphError) -> [String: Value] {
        guard let map = map?.pointee else { return [:] }
        guard Int(map.type) == MARTLET_MAP else { throw GraphError(.argumentError, "the parameters must be a map") }
        let items = try items(of: map, perCount: 2)
        var parameters: [String: Value] = [:]
        for entry in 0..<map.count {
            let name = try key(items[2 * entry])
            do throws(GraphError) { parameters[name] = try datum(items[2 * entry + 1]).value() } catch {
                throw GraphError(error.code, "parameter \(name): \(error.message)")
            }
        }
        return parameters
    }

    /// - Parameter what: names the argument in an error.
    static func text(_ text: UnsafePointer<CChar>?, _ what: String) throws(GraphError) -> String {
        guard let text = String(validatingCString: try required(text, what)) else {
            throw GraphError(.argumentError, "\(what) is not valid UTF-8")
        }
        return text
    }

    /// The strings up to the first NULL.
    static func texts(_ list: UnsafePointer<UnsafePointer<CChar>?>?, _ what: String) throws(GraphError) -> [String] {
        var texts: [String] = []
        while let next = list?[texts.count] { texts.append(try text(next, what)) }
        return texts
    }

    private static func data(_ items: UnsafeBufferPointer<martlet_value>, depth: Int) throws(GraphError) -> [Datum] {
        try items.map { item throws(GraphError) in try datum(item, depth: depth) }
    }

    private static func entries(of map: martlet_value, depth: Int) throws(GraphError) -> [(key: String, value: Datum)] {
        let items = try items(of: map, perCount: 2)
        let entries = try (0..<map.count).map { entry throws(GraphError) in
            (key: try key(items[2 * entry]), value: try datum(items[2 * entry + 1], depth: depth))
        }
        try requireDistinct(entries.map(\.key), "a map has the key")
        return entries
    }

    private static func key(_ value: martlet_value) throws(GraphError) -> String {
        guard Int(value.type) == MARTLET_STRING else {
            throw GraphError(.argumentError, "the key of a map must be a string")
        }
        return try String(validatingText: try bytes(of: value))
    }

    private static func bytes(of value: martlet_value) throws(GraphError) -> UnsafeRawBufferPointer {
        try requireCount(of: value)
        return UnsafeRawBufferPointer(start: value.bytes, count: value.count)
    }

    private static func items(of value: martlet_value, perCount: Int = 1) throws(GraphError) -> UnsafeBufferPointer<
        martlet_value
    > {
        try requireCount(of: value)
        return UnsafeBufferPointer(start: value.items, count: perCount * value.count)
    }

    private static func requireCount(of value: martlet_value) throws(GraphError) {
        guard (0...countMaximum).contains(value.count) else {
            let count = UInt(bitPattern: value.count)
            throw GraphError(.argumentError, "a value has the count \(count); the most is \(countMaximum)")
        }
        if value.count > 0, value.bytes == nil {
            throw GraphError(.argumentError, "a value has the count \(value.count), and points to NULL")
        }
    }
}

/// - Parameter what: names the argument in an error.
func required<Pointer>(_ pointer: Pointer?, _ what: String) throws(GraphError) -> Pointer {
    guard let pointer else { throw GraphError(.argumentError, "\(what) must not be NULL") }
    return pointer
}

/// - Parameter subject: begins the message of the error.
func requireDistinct(_ names: [String], _ subject: String) throws(GraphError) {
    // For a few names a set costs more than it saves.
    let comparedCountMaximum = 12
    var known: Set<CodeUnitKey> = []
    for (index, name) in names.enumerated() {
        let isRepeated =
            names.count <= comparedCountMaximum
            ? names[..<index].contains { codeUnitsEqual($0, name) } : !known.insert(CodeUnitKey(name)).inserted
        if isRepeated { throw GraphError(.argumentError, "\(subject) \"\(name)\" twice") }
    }
}

extension String {
    init(validatingText bytes: UnsafeRawBufferPointer) throws(GraphError) {
        guard let text = String(validating: bytes.assumingMemoryBound(to: UInt8.self), as: UTF8.self) else {
            throw GraphError(.argumentError, "a string is not valid UTF-8")
        }
        self = text
    }
}
