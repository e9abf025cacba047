internal import GraphModel

/// The type of a value in Cypher's normal form, as `valueType()` writes it.
struct ValueType: Comparable {
    private let rank: UInt32
    private var name: String
    /// For a list, the union of its elements' types. None of them is a subtype of another.
    private var elements: [ValueType]?
    private var hasNullElement = false

    /// nil for null.
    init?(of value: Value) {
        let kind = CypherType.Kind(of: value)
        if kind == .null { return nil }
        (rank, name) = (kind.rawValue, kind == .bytes ? "BYTEARRAY" : kind.name)
        guard case .list(let list) = value else { return }
        if let type = list.coordinateType {
            name = "VECTOR<\(type.name) NOT NULL>(\(list.elements.count))"
            return
        }
        var union: [ValueType] = []
        for type in list.elements.lazy.compactMap(ValueType.init(of:)) where !union.contains(where: type.isSubtype) {
            union = union.filter { !$0.isSubtype(of: type) } + [type]
        }
        (elements, hasNullElement) = (union.sorted(), list.elements.contains(where: \.isNull))
    }

    private func isSubtype(of other: ValueType) -> Bool {
        name == other.name && (!hasNullElement || other.hasNullElement)
            && (elements ?? []).allSatisfy { (other.elements ?? []).contains(where: $0.isSubtype) }
    }

    static func < (a: ValueType, b: ValueType) -> Bool {
        let (x, y) = (a.elements ?? [], b.elements ?? [])
        return (a.rank, x.count) == (b.rank, y.count)
            ? x.lexicographicallyPrecedes(y) : (a.rank, x.count) < (b.rank, y.count)
    }

    func text(isNullable: Bool = false) -> String {
        let suffix = isNullable ? "" : " NOT NULL"
        guard let elements else { return name + suffix }
        if elements.isEmpty { return "LIST<\(hasNullElement ? "NULL" : "NOTHING")>\(suffix)" }
        return "LIST<\(elements.map { $0.text(isNullable: hasNullElement) }.joined(separator: " | "))>\(suffix)"
    }
}
