/// A type of Cypher 5, such as `INTEGER | LIST<STRING NOT NULL>`: a set of values.
package struct CypherType: Sendable, Equatable {
    /// In the order of a normalised union. Property type constraints store these numbers.
    package enum Kind: UInt32, CaseIterable, Sendable {
        case boolean, string, integer, float, date, localTime, zonedTime, localDateTime, zonedDateTime, duration, point
        case node, relationship, map, list, bytes, path, vector, uuid, null

        package static let storable = allCases.prefix { $0 != .node }

        var bit: UInt32 { 1 << rawValue }

        package var name: String {
            switch self {
            case .localTime: "LOCAL TIME"
            case .zonedTime: "ZONED TIME"
            case .localDateTime: "LOCAL DATETIME"
            case .zonedDateTime: "ZONED DATETIME"
            default: "\(self)".uppercased()
            }
        }

        package init(of value: Value) {
            self =
                switch value {
                case .null: .null
                case .boolean: .boolean
                case .integer: .integer
                case .float: .float
                case .string: .string
                case .bytes: .bytes
                case .point: .point
                case .list(let list): list.coordinateType == nil ? .list : .vector
                case .map: value.uuid == nil ? .map : .uuid
                case .node: .node
                case .relationship: .relationship
                case .path: .path
                case .temporal(let temporal):
                    switch temporal.content {
                    case .date: .date
                    case .localTime: .localTime
                    case .time: .zonedTime
                    case .localDateTime: .localDateTime
                    case .dateTime: .zonedDateTime
                    case .duration: .duration
                    }
                }
        }
    }

    /// A bit for each kind of which it has all values.
    let kinds: UInt32
    /// The element types of the other lists that it has.
    let elements: [CypherType]
    /// The other vectors that it has.
    var vectors: [VectorShape] = []

    /// nil stands for any.
    struct VectorShape: Sendable, Equatable {
        let coordinateType: CoordinateType?
        let dimension: Int64?

        /// A list that begins with null, which tells it from the literal of a type.
        var literal: Value {
            .list([.null, coordinateType.map { .string($0.name) } ?? .null, dimension.map(Value.integer) ?? .null])
        }

        static func matches(_ vector: ListValue, _ literal: Value) -> Bool {
            guard case .list(let list) = literal, list.elements.count == 3, list.elements[0].isNull else {
                return false
            }
            let (name, dimension) = (list.elements[1], list.elements[2])
            return (name.isNull || name.scalarText == vector.coordinateType?.name)
                && (dimension.isNull || dimension == .integer(Int64(vector.elements.count)))
        }
    }

    package static let nothing = CypherType([])
    package static let any = CypherType(Kind.allCases)
    package static let propertyValue = Kind.storable.reduce(CypherType([.bytes, .vector])) {
        $0.union(CypherType([$1])).union(.list(of: CypherType([$1])))
    }

    /// It has null too, as all types do that are written without NOT NULL.
    package static func list(of element: CypherType) -> CypherType {
        CypherType(kinds: Kind.null.bit, elements: [element])
    }

    /// `VECTOR<type>(dimension)`, with null.
    package static func vector(of type: CoordinateType?, dimension: Int64?) -> CypherType {
        CypherType(
            kinds: Kind.null.bit, elements: [], vectors: [VectorShape(coordinateType: type, dimension: dimension)])
    }

    package var isNullable: Bool { kinds & Kind.null.bit != 0 }
    package var notNull: CypherType { CypherType(kinds: kinds & ~Kind.null.bit, elements: elements, vectors: vectors) }

    package func union(_ other: CypherType) -> CypherType {
        CypherType(kinds: kinds | other.kinds, elements: elements + other.elements, vectors: vectors + other.vectors)
    }

    /// The type as a constant of a query.
    package var literal: Value { .list([.integer(Int64(kinds))] + elements.map(\.literal) + vectors.map(\.literal)) }

    /// Whether a value has the type that a ``literal`` stands for.
    package static func matches(_ value: Value, _ literal: Value) -> Bool {
        guard case .list(let parts) = literal, case .integer(let kinds)? = parts.elements.first else { return false }
        if kinds & Int64(Kind(of: value).bit) != 0 { return true }
        guard case .list(let list) = value else { return false }
        return parts.elements.dropFirst().contains { type in
            if list.coordinateType != nil { return VectorShape.matches(list, type) }
            guard case .list(let inner) = type, inner.elements.first?.isNull == false else { return false }
            return list.elements.allSatisfy { matches($0, type) }
        }
    }
}

extension CypherType {
    package init(_ kinds: [Kind]) { self.init(kinds: kinds.reduce(0) { $0 | $1.bit }, elements: []) }
}

/// A type that a constraint can require of a property: a union of scalar types and of lists of one such type.
package struct PropertyType: Sendable, Equatable, CustomStringConvertible {
    /// The lower half has the kinds of scalars, the upper half those of lists.
    package let rawValue: UInt32

    private static let scalars = CypherType(Array(CypherType.Kind.storable)).kinds

    package init(rawValue: UInt32) { self.rawValue = rawValue }

    package init?(_ type: CypherType) {
        let isStorable = type.elements.allSatisfy {
            $0.elements.isEmpty && $0.vectors.isEmpty && $0.kinds.nonzeroBitCount == 1 && $0.kinds & Self.scalars != 0
        }
        rawValue = type.elements.reduce(type.notNull.kinds) { $0 | $1.kinds << 16 }
        guard isStorable, type.vectors.isEmpty, type.isNullable, type.notNull.kinds & ~Self.scalars == 0, rawValue != 0
        else { return nil }
    }

    package func contains(_ property: Value) -> Bool {
        guard case .list(let list) = property else {
            return rawValue & Self.scalars & CypherType.Kind(of: property).bit != 0
        }
        return rawValue >> 16 & (list.elements.first.map { CypherType.Kind(of: $0).bit } ?? .max) != 0
    }

    package var description: String {
        func names(_ bits: UInt32) -> [String] { CypherType.Kind.storable.filter { bits & $0.bit != 0 }.map(\.name) }
        return (names(rawValue) + names(rawValue >> 16).map { "LIST<\($0) NOT NULL>" }).joined(separator: " | ")
    }
}
