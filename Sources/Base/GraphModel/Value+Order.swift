extension Value: Hashable {
    /// Whether two values belong to the same group of an aggregation or of DISTINCT: null equals null, NaN equals NaN,
    /// and an integer equals a float of the same value. The query engine builds Cypher's three-valued `=` on this.
    public static func == (a: Value, b: Value) -> Bool { a.order(b) == 0 }

    public func hash(into hasher: inout Hasher) {
        switch self {
        case .null: hasher.combine(0 as UInt8)
        case .boolean(let value): hasher.combine(value)
        // An integer and a float of the same value must have the same hash, so both are hashed as the bits of a double.
        // -0 counts as 0, and all NaNs are one.
        case .integer(let value): hasher.combine(Double(value).bitPattern)
        case .float(let value):
            hasher.combine(value.isNaN ? Double.nan.bitPattern : (value == 0 ? 0 : value).bitPattern)
        case .string(let value):
            var text = value.text
            text.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
        case .bytes(let value): hasher.combine(value.bytes)
        case .temporal(let value): hasher.combine(value.content)
        case .point(let point):
            hasher.combine(point.system)
            for number in point.coordinates { Value.float(number).hash(into: &hasher) }
        case .list(let list): list.elements.forEach { hasher.combine($0) }
        case .map(let map):
            // Maps are equal whatever the order of their entries, so the hashes of the entries are added up.
            var sum: UInt = 0
            for entry in map.entries {
                var inner = Hasher()
                var key = entry.key
                key.withUTF8 { inner.combine(bytes: UnsafeRawBufferPointer($0)) }
                entry.value.hash(into: &inner)
                sum &+= UInt(bitPattern: inner.finalize())
            }
            hasher.combine(map.entries.count)
            hasher.combine(sum)
        case .node(let id): hasher.combine(id)
        case .relationship(let id): hasher.combine(id)
        case .path(let path): hasher.combine(path)
        }
    }

    /// The place of this kind when ORDER BY sorts values of different kinds: maps first, null last (openCypher 9).
    private var kindRank: Int {
        switch self {
        case .map: 0
        case .node: 1
        case .relationship: 2
        case .list: 3
        case .path: 4
        case .bytes: 5
        case .point: 6
        case .temporal: 7
        case .string: 8
        case .boolean: 9
        case .integer, .float: 10
        case .null: 11
        }
    }

    /// The total order of ORDER BY: -1, 0 or 1. Integers and floats compare by value, NaN comes after every other
    /// number, and lists compare element by element.
    ///
    /// - Parameter unit: the unit that strings are ordered by. Indexes and Cypher 1.8 order by UTF-16 units, openCypher
    ///   by code points.
    public func order(_ other: Value, by unit: TextUnit = .utf16) -> Int {
        func three<T: Comparable>(_ a: T, _ b: T) -> Int { a < b ? -1 : (a == b ? 0 : 1) }
        switch (self, other) {
        case (.null, .null): return 0
        case (.boolean(let a), .boolean(let b)): return three(a ? 1 : 0, b ? 1 : 0)
        case (.integer(let a), .integer(let b)): return three(a, b)
        case (.float(let a), .float(let b)): return Self.order(a, b)
        case (.integer(let a), .float(let b)): return Self.order(a, b)
        case (.float(let a), .integer(let b)): return -Self.order(b, a)
        case (.string(let a), .string(let b)): return a === b ? 0 : unit.order(a.text, b.text)
        case (.bytes(let a), .bytes(let b)):
            if a.bytes == b.bytes { return 0 }
            return a.bytes.lexicographicallyPrecedes(b.bytes) ? -1 : 1
        case (.temporal(let a), .temporal(let b)): return a === b ? 0 : a.content.order(b.content)
        case (.point(let a), .point(let b)): return a.order(b)
        case (.list(let a), .list(let b)):
            for (x, y) in zip(a.elements, b.elements) {
                let result = x.order(y, by: unit)
                if result != 0 { return result }
            }
            if a.elements.count != b.elements.count { return three(a.elements.count, b.elements.count) }
            return three(a.typeApart?.rawValue ?? 0, b.typeApart?.rawValue ?? 0)
        case (.map(let a), .map(let b)):
            if a === b { return 0 }
            // By their sizes, then by all keys, and then by the values.
            if a.entries.count != b.entries.count { return three(a.entries.count, b.entries.count) }
            if let result = a.orderWithSameKeys(b, by: unit) { return result }
            let x = a.entries.sorted { unit.order($0.key, $1.key) < 0 }
            let y = b.entries.sorted { unit.order($0.key, $1.key) < 0 }
            for (p, q) in zip(x, y) {
                let byKey = unit.order(p.key, q.key)
                if byKey != 0 { return byKey }
            }
            for (p, q) in zip(x, y) {
                let byValue = p.value.order(q.value, by: unit)
                if byValue != 0 { return byValue }
            }
            return 0
        case (.node(let a), .node(let b)): return three(a, b)
        case (.relationship(let a), .relationship(let b)): return three(a, b)
        case (.path(let a), .path(let b)):
            // Paths compare as lists in which nodes and relationships alternate. Once the first nodes are equal, the
            // relationships decide.
            if let x = a.nodes.first, let y = b.nodes.first, x != y { return three(x, y) }
            for (x, y) in zip(a.relationships, b.relationships) where x != y { return three(x, y) }
            return three(a.relationships.count, b.relationships.count)
        default: return three(kindRank, other.kindRank)
        }
    }

    static func order(_ a: Double, _ b: Double) -> Int {
        if a < b { return -1 }
        if a > b { return 1 }
        if a == b { return 0 }
        return a.isNaN ? (b.isNaN ? 0 : 1) : -1
    }

    /// Compares exactly: a large integer is not rounded to a double.
    private static func order(_ a: Int64, _ b: Double) -> Int {
        if b.isNaN { return -1 }
        if b >= 0x1p63 { return -1 }
        if b < -0x1p63 { return 1 }
        let whole = Int64(b)
        if a != whole { return a < whole ? -1 : 1 }
        let rest = b - Double(whole)
        return rest > 0 ? -1 : (rest < 0 ? 1 : 0)
    }
}

extension MapValue {
    /// Orders two maps that have the same keys in the same sequence; nil for other maps. Avoids sorting the entries:
    /// the least key whose values differ decides.
    fileprivate func orderWithSameKeys(_ other: MapValue, by unit: TextUnit) -> Int? {
        guard entries.count == other.entries.count else { return nil }
        var leastKey: String?
        var result = 0
        for index in entries.indices {
            let key = entries[index].key
            guard codeUnitsEqual(key, other.entries[index].key) else { return nil }
            if let leastKey, unit.order(leastKey, key) < 0 { continue }
            let byValue = entries[index].value.order(other.entries[index].value, by: unit)
            if byValue == 0 { continue }
            leastKey = key
            result = byValue
        }
        return result
    }
}
