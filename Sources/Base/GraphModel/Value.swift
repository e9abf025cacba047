/// A value of a query, a parameter or a property.
///
/// A value takes 9 bytes (stride 16): cases that need more than a word hold a reference to an immutable class. Only
/// some kinds can be stored in a property, see ``isStorable``. Null is never stored: setting a property to null removes
/// it.
public enum Value: Sendable {
    case null
    case boolean(Bool)
    case integer(Int64)
    case float(Double)
    case string(StringValue)
    case bytes(BytesValue)
    case temporal(TemporalValue)
    case point(PointValue)
    case list(ListValue)
    case map(MapValue)
    case node(NodeID)
    case relationship(RelationshipID)
    case path(Path)

    public static func string(_ text: String) -> Value { .string(StringValue(text)) }
    public static func list(_ elements: [Value]) -> Value { .list(ListValue(elements)) }

    public var isNull: Bool {
        if case .null = self { return true }
        return false
    }

    /// Whether a property may hold this value: a boolean, a number, a string, a byte array, a date or time, a point, or
    /// a list whose elements are all of one of these kinds.
    public var isStorable: Bool {
        switch self {
        case .boolean, .integer, .float, .string, .bytes, .temporal, .point: true
        case .list(let list): list.isStorable
        case .null, .map, .node, .relationship, .path: false
        }
    }

    /// The value as a property holds it; nil when none can. In a list with floats, integers become floats.
    package var asProperty: Value? {
        if isStorable { return self }
        guard case .list(let list) = self else { return nil }
        let floats = list.elements.compactMap { element -> Value? in
            switch element {
            case .integer(let number): .float(Double(number))
            case .float: element
            default: nil
            }
        }
        return floats.count == list.elements.count ? .list(floats) : nil
    }

    /// The name of the value's kind in error messages.
    public var kindName: String {
        switch self {
        case .null: "null"
        case .boolean: "Boolean"
        case .integer: "Integer"
        case .float: "Float"
        case .string: "String"
        case .bytes: "ByteArray"
        case .temporal(let temporal):
            switch temporal.content.sort {
            case .date: "Date"
            case .localTime: "LocalTime"
            case .time: "Time"
            case .localDateTime: "LocalDateTime"
            case .dateTime: "DateTime"
            case .duration: "Duration"
            }
        case .point: "Point"
        case .list: "List"
        case .map: uuid == nil ? "Map" : "UUID"
        case .node: "Node"
        case .relationship: "Relationship"
        case .path: "Path"
        }
    }
}

/// Immutable text. It is compared, hashed and ordered by code units, never by canonical equivalence.
public final class StringValue: Sendable {
    public let text: String

    public init(_ text: String) {
        var text = text
        text.makeContiguousUTF8()
        self.text = text
    }

    public static func == (a: StringValue, b: StringValue) -> Bool { a === b || codeUnitsEqual(a.text, b.text) }
}

/// Immutable bytes.
public final class BytesValue: Sendable {
    public let bytes: [UInt8]
    public init(_ bytes: [UInt8]) { self.bytes = bytes }
}

/// An immutable list.
public final class ListValue: Sendable {
    public let elements: [Value]
    /// How many lists and maps are nested in each other here, this list included: at least 1.
    public var depth: Int { Int(shortDepth) }
    /// Roughly the memory that the list takes, in bytes, with everything that it refers to; `Int.max` when that does
    /// not fit. An element that occurs twice counts twice, because code that goes through the whole list meets it
    /// twice.
    public let byteCount: Int

    private let shortDepth: Int32
    /// Set for Cypher's VECTOR, which to all other code is a list of numbers.
    package let coordinateType: CoordinateType?

    public convenience init(_ elements: [Value]) { self.init(elements, coordinateType: nil) }

    package init(_ elements: [Value], coordinateType: CoordinateType?) {
        self.coordinateType = coordinateType
        self.elements = elements
        var size = ContainerSize()
        for element in elements { size.add(element) }
        (shortDepth, byteCount) = (Int32(clamping: size.depth), size.byteCount)
    }

    /// Whether a property may hold this list: it is empty, or all elements are of one storable kind. Dates and times
    /// must also be of one sort, points of one coordinate system.
    var isStorable: Bool {
        func kind(_ value: Value) -> UInt32? {
            switch value {
            case .boolean: 1
            case .integer: 2
            case .float: 3
            case .string: 4
            case .bytes: 5
            case .temporal(let temporal): 10 + UInt32(temporal.content.sort.rawValue)
            case .point(let point): 1000 + point.system.rawValue
            case .null, .list, .map, .node, .relationship, .path: nil
            }
        }
        guard let first = elements.first else { return true }
        guard let wanted = kind(first) else { return false }
        return elements.allSatisfy { kind($0) == wanted }
    }
}

/// An immutable path: nodes and relationships in turn, with a node at both ends.
public final class Path: Sendable, Hashable {
    public let nodes: [NodeID]
    public let relationships: [RelationshipID]

    public init(nodes: [NodeID], relationships: [RelationshipID]) {
        precondition(
            nodes.count == relationships.count + 1,
            "a path of \(relationships.count) relationships has \(nodes.count) nodes")
        self.nodes = nodes
        self.relationships = relationships
    }

    public static func == (a: Path, b: Path) -> Bool { a.nodes == b.nodes && a.relationships == b.relationships }
    public func hash(into hasher: inout Hasher) {
        hasher.combine(nodes)
        hasher.combine(relationships)
    }
}

extension Path {
    /// Nodes and relationships in turn.
    package var elements: [Value] {
        var result: [Value] = []
        for (index, node) in nodes.enumerated() {
            result.append(.node(node))
            if index < relationships.count { result.append(.relationship(relationships[index])) }
        }
        return result
    }
}
