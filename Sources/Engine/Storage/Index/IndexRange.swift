public import GraphModel

/// A range of an index, in the order of `Value.order`.
///
/// A range with bounds contains only values of the same kind as its bounds, like comparisons in queries: `> 5` finds
/// numbers but not NaN, `> "m"` finds strings.
public struct IndexRange: Sendable {
    /// A bound, and whether the value itself belongs to the range.
    public struct Bound: Sendable {
        public let value: Value
        public let isIncluded: Bool
        public init(_ value: Value, isIncluded: Bool) {
            self.value = value
            self.isIncluded = isIncluded
        }
    }

    /// The range as bytes of keys: from `lower` up to but not including `upper`. With a nil `upper` it has no end.
    let lower: [UInt8]
    let upper: [UInt8]?
    /// A scan leaves out the entries that do not pass it.
    var filter: KeyFilter?

    /// All entries of the index.
    public static let all = IndexRange(lower: [], upper: nil)
    /// No entries.
    public static let empty = IndexRange(lower: [], upper: [])

    /// All entries whose first keys have these values. There may be fewer values than the index has keys.
    ///
    /// The range is empty when no property can have one of the values. NaN finds NaN, unlike `=` in queries.
    public static func equal(_ values: [Value]) -> IndexRange {
        var key: [UInt8] = []
        for value in values where !IndexKey.append(value, to: &key) { return .empty }
        return IndexRange(lower: key, upper: key + [IndexKey.end])
    }

    /// All entries whose first keys have the values `leading` and whose next key lies between two bounds. One of the
    /// bounds may be nil.
    ///
    /// The range is empty when the bounds are of two kinds, when no property can have such a value, and for points and
    /// durations, which comparisons do not order.
    public static func between(_ lower: Bound?, _ upper: Bound?, after leading: [Value] = []) -> IndexRange {
        if lower == nil, upper == nil, leading.isEmpty { return .all }
        var prefix: [UInt8] = []
        for value in leading where !IndexKey.append(value, to: &prefix) { return .empty }
        var kind: UInt8?
        /// The prefix, with room for most keys.
        func begun() -> [UInt8] {
            var key: [UInt8] = []
            key.reserveCapacity(prefix.count + 32)
            key += prefix
            return key
        }
        func append(_ bound: Bound, isBehind: Bool, to key: inout [UInt8]) -> Bool {
            if case .float(let number) = bound.value, number.isNaN { return false }
            if case .point = bound.value { return false }
            if case .temporal(let temporal) = bound.value, temporal.content.sort == .duration { return false }
            guard IndexKey.append(bound.value, to: &key), kind ?? key[prefix.count] == key[prefix.count] else {
                return false
            }
            kind = key[prefix.count]
            if isBehind { key.append(IndexKey.end) }
            return true
        }
        var (from, to) = (begun(), begun())
        if let lower, !append(lower, isBehind: !lower.isIncluded, to: &from) { return .empty }
        if let upper, !append(upper, isBehind: upper.isIncluded, to: &to) { return .empty }
        if lower == nil, let kind { from.append(kind) }
        if upper == nil, kind == IndexKey.Tag.number {
            // NaN comes after all other numbers, and is not greater than any bound.
            to.append(IndexKey.Tag.number)
            to += repeatElement(0xFF, count: 8)
        } else if upper == nil {
            to.append(kind.map { $0 + 1 } ?? IndexKey.end)
        }
        return IndexRange(lower: from, upper: to)
    }

    /// All entries whose first keys have the values `leading` and whose next key is a string that begins with `text`.
    public static func prefix(_ text: String, after leading: [Value] = []) -> IndexRange {
        var key: [UInt8] = []
        for value in leading where !IndexKey.append(value, to: &key) { return .empty }
        IndexKey.append(textPrefix: text, to: &key)
        return IndexRange(lower: key, upper: key + [IndexKey.end])
    }
}
