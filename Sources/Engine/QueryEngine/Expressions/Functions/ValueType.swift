internal import GraphModel

/// The type of a value in Cypher's normal form, as `valueType()` writes it.
struct ValueType: Comparable {
    /// In the order of a normalised union.
    private static let names: KeyValuePairs<String, String> = [
        "Boolean": "BOOLEAN", "String": "STRING", "Integer": "INTEGER", "Float": "FLOAT", "Date": "DATE",
        "LocalTime": "LOCAL TIME", "Time": "ZONED TIME", "LocalDateTime": "LOCAL DATETIME",
        "DateTime": "ZONED DATETIME", "Duration": "DURATION", "Point": "POINT", "Node": "NODE",
        "Relationship": "RELATIONSHIP", "Map": "MAP", "List": "LIST", "ByteArray": "BYTEARRAY", "Path": "PATH",
    ]

    private let rank: Int
    /// For a list, the union of its elements' types. None of them is a subtype of another.
    private var elements: [ValueType]?
    private var hasNullElement = false

    /// nil for null.
    init?(of value: Value) {
        let kind = value.kindName
        guard let rank = Self.names.firstIndex(where: { $0.key == kind }) else { return nil }
        self.rank = rank
        guard case .list(let list) = value else { return }
        var union: [ValueType] = []
        for type in list.elements.lazy.compactMap(ValueType.init(of:)) where !union.contains(where: type.isSubtype) {
            union = union.filter { !$0.isSubtype(of: type) } + [type]
        }
        (elements, hasNullElement) = (union.sorted(), list.elements.contains(where: \.isNull))
    }

    private func isSubtype(of other: ValueType) -> Bool {
        rank == other.rank && (!hasNullElement || other.hasNullElement)
            && (elements ?? []).allSatisfy { (other.elements ?? []).contains(where: $0.isSubtype) }
    }

    static func < (a: ValueType, b: ValueType) -> Bool {
        let (x, y) = (a.elements ?? [], b.elements ?? [])
        return (a.rank, x.count) == (b.rank, y.count)
            ? x.lexicographicallyPrecedes(y) : (a.rank, x.count) < (b.rank, y.count)
    }

    func text(isNullable: Bool = false) -> String {
        let suffix = isNullable ? "" : " NOT NULL"
        guard let elements else { return Self.names[rank].value + suffix }
        if elements.isEmpty { return "LIST<\(hasNullElement ? "NULL" : "NOTHING")>\(suffix)" }
        return "LIST<\(elements.map { $0.text(isNullable: hasNullElement) }.joined(separator: " | "))>\(suffix)"
    }
}
