internal import Cypher
internal import GraphModel

/// A truth value of three-valued logic. As a value, unknown is null.
enum Truth: UInt8, Sendable {
    case `false`, `true`, unknown

    @inline(__always) init(_ flag: Bool) { self = flag ? .true : .false }

    var value: Value {
        switch self {
        case .false: .boolean(false)
        case .true: .boolean(true)
        case .unknown: .null
        }
    }

    static prefix func ! (a: Truth) -> Truth {
        switch a {
        case .false: .true
        case .true: .false
        case .unknown: .unknown
        }
    }
}

extension Expression.Quantifier {
    /// The answer for some elements. A hit is one whose condition is true, or for `all` one whose condition is false.
    func truth(hitCount: Int, hasUnknown: Bool) -> Truth {
        if isDecided(hitCount: hitCount) { return Truth(self == .any) }
        return hasUnknown ? .unknown : Truth(self == .single ? hitCount == 1 : self != .any)
    }

    /// Whether further elements cannot change the answer.
    func isDecided(hitCount: Int) -> Bool { hitCount > (self == .single ? 1 : 0) }
}

/// The comparisons of values in both dialects.
enum Comparing {
    /// `a = b` in openCypher. Unknown when the answer depends on a null.
    static func equal(_ a: Value, _ b: Value) -> Truth {
        switch (a, b) {
        case (.null, _), (_, .null): return .unknown
        case (.integer(let x), .integer(let y)): return Truth(x == y)
        case (.float(let x), .float(let y)): return Truth(x == y)
        case (.integer, .float(let y)): return y.isNaN ? .false : Truth(a.order(b) == 0)
        case (.float(let x), .integer): return x.isNaN ? .false : Truth(a.order(b) == 0)
        case (.string(let x), .string(let y)): return Truth(x == y)
        case (.boolean(let x), .boolean(let y)): return Truth(x == y)
        case (.node(let x), .node(let y)): return Truth(x == y)
        case (.relationship(let x), .relationship(let y)): return Truth(x == y)
        case (.bytes(let x), .bytes(let y)): return Truth(x.bytes == y.bytes)
        case (.temporal(let x), .temporal(let y)): return Truth(x.content == y.content)
        case (.point, .point): return hasNaN(a) || hasNaN(b) ? .false : Truth(a.order(b) == 0)
        case (.path(let x), .path(let y)): return Truth(x == y)
        case (.list(let x), .list(let y)): return x.typeApart == y.typeApart ? equal(x.elements, y.elements) : .false
        case (.map(let x), .map(let y)): return equal(x, y)
        default: return .false
        }
    }

    private static func hasNaN(_ point: Value) -> Bool {
        if case .point(let point) = point { point.coordinates.contains { $0.isNaN } } else { false }
    }

    /// Whether comparing a value by `=` is never unknown, and agrees with DISTINCT.
    static func isPlain(_ value: Value) -> Bool {
        switch value {
        case .boolean, .integer, .string, .bytes, .node, .relationship: true
        case .float(let number): !number.isNaN
        case .list(let list): list.elements.allSatisfy(isPlain)
        case .map(let map): map.entries.allSatisfy { isPlain($0.value) }
        case .null, .temporal, .point, .path: false
        }
    }

    private static func equal(_ a: [Value], _ b: [Value]) -> Truth {
        guard a.count == b.count else { return .false }
        var result = Truth.true
        for (x, y) in zip(a, b) {
            switch equal(x, y) {
            case .false: return .false
            case .unknown: result = .unknown
            case .true: break
            }
        }
        return result
    }

    private static func equal(_ a: MapValue, _ b: MapValue) -> Truth {
        guard a.entries.count == b.entries.count else { return .false }
        var result = Truth.true
        for (index, entry) in a.entries.enumerated() {
            // The keys are mostly in the same order.
            let beside = b.entries[index]
            guard let other = codeUnitsEqual(beside.key, entry.key) ? beside.value : b[entry.key] else { return .false }
            switch equal(entry.value, other) {
            case .false: return .false
            case .unknown: result = .unknown
            case .true: break
            }
        }
        return result
    }

    /// -1, 0 or 1. nil when the two values have no order: values of different types, nulls, NaN, points and durations.
    ///
    /// - Parameter unit: the unit by which strings are compared.
    static func order(_ a: Value, _ b: Value, by unit: TextUnit) -> Int? {
        switch (a, b) {
        case (.integer(let x), .integer(let y)): return x < y ? -1 : (x == y ? 0 : 1)
        case (.float(let x), .float(let y)): return x < y ? -1 : (x == y ? 0 : (x > y ? 1 : nil))
        case (.integer, .float(let y)): return y.isNaN ? nil : a.order(b)
        case (.float(let x), .integer): return x.isNaN ? nil : a.order(b)
        case (.string, .string), (.boolean, .boolean): return a.order(b, by: unit)
        case (.temporal(let x), .temporal(let y)):
            // Only ORDER BY puts durations in an order: is a month less than 30 days?
            return x.content.sort == y.content.sort && x.content.sort != .duration ? x.content.order(y.content) : nil
        case (.list(let x), .list(let y)) where x.typeApart == nil && y.typeApart == nil:
            for (p, q) in zip(x.elements, y.elements) {
                guard let order = order(p, q, by: unit) else { return nil }
                if order != 0 { return order }
            }
            return x.elements.count < y.elements.count ? -1 : (x.elements.count == y.elements.count ? 0 : 1)
        case (.map, .map) where a.uuid != nil || b.uuid != nil: return nil
        case (.map(let x), .map(let y)): return order(sortKey(x), sortKey(y), by: unit)
        default: return nil
        }
    }

    /// Maps are ordered by their size, then by their sorted keys, then by the values of these.
    private static func sortKey(_ map: MapValue) -> Value {
        let entries = map.entries.sorted { codeUnitOrder($0.key, $1.key) < 0 }
        return .list([.integer(Int64(entries.count))] + entries.map { .string($0.key) } + entries.map(\.value))
    }

    static func holds(_ comparison: Expression.Comparison, _ order: Int) -> Bool {
        switch comparison {
        case .equal: order == 0
        case .notEqual: order != 0
        case .less: order < 0
        case .lessOrEqual: order <= 0
        case .greater: order > 0
        case .greaterOrEqual: order >= 0
        }
    }

    /// A comparison in openCypher. It is unknown when a value is null, or when the two types have no order. With NaN
    /// only `<>` is true.
    static func compare9(_ comparison: Expression.Comparison, _ a: Value, _ b: Value) -> Truth {
        switch comparison {
        case .equal: return equal(a, b)
        case .notEqual: return !equal(a, b)
        case .less, .lessOrEqual, .greater, .greaterOrEqual:
            if let order = order(a, b, by: .codePoint) { return Truth(holds(comparison, order)) }
            switch (a, b) {
            case (.integer, .float), (.float, .integer), (.float, .float): return .false
            // Points and durations have no order, but may be equal.
            default: return holds(comparison, 0) && equal(a, b) == .true ? .true : .unknown
            }
        }
    }

    /// A comparison in Cypher 1.8, which has no unknown. Null equals null, differs from everything else and comes last
    /// in order. An order between different types is an error.
    static func compare18(_ comparison: Expression.Comparison, _ a: Value, _ b: Value) throws(GraphError) -> Truth {
        switch comparison {
        case .equal: return Truth(a.isNull || b.isNull ? a.isNull && b.isNull : equal(a, b) == .true)
        case .notEqual: return Truth(!(a.isNull || b.isNull ? a.isNull && b.isNull : equal(a, b) == .true))
        case .less, .lessOrEqual, .greater, .greaterOrEqual:
            if a.isNull || b.isNull { return Truth(holds(comparison, a.order(b))) }
            if let order = order(a, b, by: .utf16) { return Truth(holds(comparison, order)) }
            switch (a, b) {
            case (.integer, .float), (.float, .integer), (.float, .float): return .false
            default:
                throw GraphError(
                    .typeError, "Don't know how to compare a value of type \(a.kindName) with one of type \(b.kindName)"
                )
            }
        }
    }
}
