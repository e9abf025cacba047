extension Value {
    /// A map as a struct, a list as an array, and so on. Throws `.typeError` with the path of a field that does not fit.
    public func decode<T: Decodable>(as type: T.Type = T.self) throws(GraphError) -> T {
        try ValueDecoder.decode(type, from: ValueDecoder(value: self))
    }
}

struct ValueDecoder: Decoder, SingleValueDecodingContainer {
    let value: Value
    /// Whether the value maps the names of columns to their values.
    var isRow = false
    var codingPath: [any CodingKey] = []
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    static func decode<T: Decodable>(_ type: T.Type, from decoder: ValueDecoder) throws(GraphError) -> T {
        do { return try decoder.decode(type) } catch {
            throw error as? GraphError ?? GraphError(.typeError, "\(type) cannot be decoded: \(error)")
        }
    }

    private var onlyColumn: (key: String, value: Value)? {
        if isRow, case .map(let map) = value, map.entries.count == 1 { map.entries[0] } else { nil }
    }

    private var content: Value { onlyColumn?.value ?? value }

    private func mismatch(_ wanted: String) -> GraphError {
        let place = codingPath.isEmpty ? "the value" : "`\(codingPath.map(\.stringValue).joined(separator: "."))`"
        let remedy = ["Node", "Relationship"].contains(content.kindName) ? ": return its properties, as in n {.*}" : ""
        return GraphError(.typeError, "\(place), of type \(content.kindName), does not fit \(wanted)\(remedy)")
    }

    func decodeNil() -> Bool { content.isNull }

    func decode<T: Decodable>(_ type: T.Type) throws -> T {
        let scalar: Any?
        switch type {
        case is Bool.Type: scalar = Bool.decode(content)
        case is String.Type: scalar = String.decode(content)
        case is Double.Type: scalar = Double.decode(content)
        case is Float.Type: scalar = Double.decode(content).map { Float($0) }
        case let integer as any FixedWidthInteger.Type:
            scalar = Int64.decode(content).flatMap { integer.init(exactly: $0) }
        default: return try T(from: self)
        }
        guard let result = scalar as? T else { throw mismatch("\(type)") }
        return result
    }

    func singleValueContainer() -> any SingleValueDecodingContainer { self }

    func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
        guard let elements = [Value].decode(content) else { throw mismatch("a list") }
        return List(elements: elements, codingPath: codingPath)
    }

    func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
        let isField = onlyColumn.flatMap { Key(stringValue: $0.key) } != nil
        guard case .map(let map) = isField ? value : content else { throw mismatch("a map") }
        return KeyedDecodingContainer(Map(map: map, codingPath: codingPath))
    }

    private struct Map<Key: CodingKey>: KeyedDecodingContainerProtocol {
        let map: MapValue
        let codingPath: [any CodingKey]
        var allKeys: [Key] { map.entries.compactMap { Key(stringValue: $0.key) } }

        private func field(_ key: Key) -> ValueDecoder {
            ValueDecoder(value: map[key.stringValue] ?? .null, codingPath: codingPath + [key])
        }

        func contains(_ key: Key) -> Bool { map[key.stringValue] != nil }
        func decodeNil(forKey key: Key) -> Bool { field(key).decodeNil() }
        func decode<T: Decodable>(_ type: T.Type, forKey key: Key) throws -> T { try field(key).decode(type) }
        func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key) throws -> KeyedDecodingContainer<
            Nested
        > { try field(key).container(keyedBy: type) }
        func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
            try field(key).unkeyedContainer()
        }
        func superDecoder() -> any Decoder { ValueDecoder(value: map["super"] ?? .null, codingPath: codingPath) }
        func superDecoder(forKey key: Key) -> any Decoder { field(key) }
    }

    private struct List: UnkeyedDecodingContainer {
        let elements: [Value]
        let codingPath: [any CodingKey]
        var currentIndex = 0
        var count: Int? { elements.count }
        var isAtEnd: Bool { currentIndex == elements.count }

        /// Moves on only if the element could be read.
        private mutating func next<T>(_ read: (ValueDecoder) throws -> T) throws -> T {
            if isAtEnd {
                throw GraphError(.typeError, "a list of \(elements.count) elements is too short for its type")
            }
            let result = try read(
                ValueDecoder(value: elements[currentIndex], codingPath: codingPath + [currentIndex.codingKey]))
            currentIndex += 1
            return result
        }

        mutating func decodeNil() throws -> Bool {
            isAtEnd || elements[currentIndex].isNull ? try next { _ in true } : false
        }
        mutating func decode<T: Decodable>(_ type: T.Type) throws -> T { try next { try $0.decode(type) } }
        mutating func nestedContainer<Nested>(keyedBy type: Nested.Type) throws -> KeyedDecodingContainer<Nested> {
            try next { try $0.container(keyedBy: type) }
        }
        mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
            try next { try $0.unkeyedContainer() }
        }
        mutating func superDecoder() throws -> any Decoder { try next { $0 } }
    }
}
