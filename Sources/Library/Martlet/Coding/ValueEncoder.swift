extension Value {
    /// A struct as a map, an array as a list, and so on. Throws `.typeError` for an integer beyond 64 bits with sign.
    public init(encoding value: some Encodable) throws(GraphError) {
        let encoder = ValueEncoder(codingPath: [])
        do { try encoder.encode(value) } catch {
            throw error as? GraphError ?? GraphError(.typeError, "\(type(of: value)) cannot be encoded: \(error)")
        }
        self = encoder.value
    }
}

/// A tree with one encoder for each value.
private final class ValueEncoder: Encoder, SingleValueEncodingContainer {
    let codingPath: [any CodingKey]
    var userInfo: [CodingUserInfoKey: Any] { [:] }
    private var scalar: Value?
    private var elements: [ValueEncoder]?
    private var fields: [String: ValueEncoder] = [:]

    init(codingPath: [any CodingKey]) { self.codingPath = codingPath }

    var value: Value {
        if let elements { return .list(elements.map(\.value)) }
        return scalar ?? .map(MapValue(fields.sorted { $0.key < $1.key }.map { ($0, $1.value) }))
    }

    func encodeNil() { scalar = .null }

    func encode<T: Encodable>(_ value: T) throws {
        switch value {
        case let flag as Bool: scalar = .boolean(flag)
        case let text as String: scalar = .string(text)
        case let number as any BinaryFloatingPoint: scalar = .float(Double(number))
        case let number as any FixedWidthInteger:
            guard let exact = Int64(exactly: number) else {
                throw GraphError(.typeError, "\(number) is too large for an integer of Cypher")
            }
            scalar = .integer(exact)
        default: try value.encode(to: self)
        }
    }

    func singleValueContainer() -> any SingleValueEncodingContainer { self }
    func container<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
        KeyedEncodingContainer(Map(owner: self))
    }

    func unkeyedContainer() -> any UnkeyedEncodingContainer {
        elements = elements ?? []
        return List(owner: self)
    }

    private struct Map<Key: CodingKey>: KeyedEncodingContainerProtocol {
        let owner: ValueEncoder
        var codingPath: [any CodingKey] { owner.codingPath }

        private func field(_ key: any CodingKey) -> ValueEncoder {
            let field = owner.fields[key.stringValue] ?? ValueEncoder(codingPath: codingPath + [key])
            owner.fields[key.stringValue] = field
            return field
        }

        func encodeNil(forKey key: Key) { field(key).encodeNil() }
        func encode(_ value: some Encodable, forKey key: Key) throws { try field(key).encode(value) }
        func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key) -> KeyedEncodingContainer<Nested> {
            field(key).container(keyedBy: type)
        }
        func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer { field(key).unkeyedContainer() }
        func superEncoder() -> any Encoder { field("super".codingKey) }
        func superEncoder(forKey key: Key) -> any Encoder { field(key) }

        // A field that is nil becomes null, because a missing parameter is an error.
        func encodeIfPresent(_ value: (some Encodable)?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Bool?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: String?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Double?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Float?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Int?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Int8?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Int16?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Int32?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: Int64?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: UInt?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: UInt8?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: UInt16?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: UInt32?, forKey key: Key) throws { try field(key).encode(value) }
        func encodeIfPresent(_ value: UInt64?, forKey key: Key) throws { try field(key).encode(value) }
    }

    private struct List: UnkeyedEncodingContainer {
        let owner: ValueEncoder
        var codingPath: [any CodingKey] { owner.codingPath }
        var count: Int { owner.elements?.count ?? 0 }

        private func next() -> ValueEncoder {
            let element = ValueEncoder(codingPath: codingPath + [count.codingKey])
            owner.elements?.append(element)
            return element
        }

        func encodeNil() { next().encodeNil() }
        func encode(_ value: some Encodable) throws { try next().encode(value) }
        func nestedContainer<Nested>(keyedBy type: Nested.Type) -> KeyedEncodingContainer<Nested> {
            next().container(keyedBy: type)
        }
        func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { next().unkeyedContainer() }
        func superEncoder() -> any Encoder { next() }
    }
}
