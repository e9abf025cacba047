// The type UUID of Cypher 25. `Value` is public and can get no further case, so a UUID is a map with one reserved key. As such
// it is compared, grouped and spilled, and no property takes it. A statement returns it as its text.
extension Value {
    private static let uuidKey: String = "\u{FFFF}uuid"

    package static func uuid(high: UInt64, low: UInt64) -> Value {
        .map(MapValue([(uuidKey, .string(uuidText(high: high, low: low)))]))
    }

    /// The usual text, in small letters; nil for any other value.
    package var uuid: StringValue? {
        guard case .map(let map) = self, map.entries.count == 1, codeUnitsEqual(map.entries[0].key, Self.uuidKey),
            case .string(let text) = map.entries[0].value
        else { return nil }
        return text
    }

    /// Also those within lists and maps.
    package var withUUIDsAsText: Value {
        if let uuid { return .string(uuid) }
        switch self {
        case .list(let list) where list.depth > 1: return .list(list.elements.map(\.withUUIDsAsText))
        case .map(let map) where map.depth > 1: return .map(MapValue(map.entries.map { ($0, $1.withUUIDsAsText) }))
        default: return self
        }
    }
}
