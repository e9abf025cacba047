internal import GraphModel

/// The value of a part of an expression.
enum ExpressionValue: Sendable {
    case null
    case boolean(Bool)
    case integer(Int64)
    case float(Double)
    case string(String)
    case list([Value])
    /// Any other value, such as a date or a point. Expressions can only compare it.
    case other(Value)
    case node(NodeID)
    case relationship(RelationshipID)
    case relationshipType(String)
    /// The path to the current position of the traversal.
    case path

    init(_ value: Value) {
        switch value {
        case .null: self = .null
        case .boolean(let flag): self = .boolean(flag)
        case .integer(let number): self = .integer(number)
        case .float(let number): self = .float(number)
        case .string(let text): self = .string(text.text)
        case .list(let list): self = .list(list.elements)
        // In Java a byte is signed.
        case .bytes(let bytes): self = .list(bytes.bytes.map { .integer(Int64(Int8(bitPattern: $0))) })
        case .node(let id): self = .node(id)
        case .relationship(let id): self = .relationship(id)
        case .temporal, .point, .map, .path: self = .other(value)
        }
    }

    /// The type of the value, as messages show it.
    var kindName: String {
        switch self {
        case .null: "null"
        case .boolean: "a boolean"
        case .integer, .float: "a number"
        case .string: "a string"
        case .list: "a list"
        case .other(let value): "a \(value.kindName)"
        case .node: "a node"
        case .relationship: "a relationship"
        case .relationshipType: "a relationship type"
        case .path: "a path"
        }
    }

    /// The value as JavaScript writes it; nil for lists, paths and other values.
    var text: String? {
        switch self {
        case .null: "null"
        case .boolean(let flag): "\(flag)"
        case .integer(let number): "\(number)"
        case .float(let number):
            number == number.rounded() && number.magnitude < 0x1p53 ? "\(Int64(number))" : Self.text(number)
        case .string(let text), .relationshipType(let text): text
        case .node(let id): id.description
        case .relationship(let id): id.description
        case .list, .other, .path: nil
        }
    }

    private static func text(_ number: Double) -> String {
        number.isNaN ? "NaN" : number.isInfinite ? (number < 0 ? "-Infinity" : "Infinity") : "\(number)"
    }

    var number: Double? {
        switch self {
        case .integer(let number): Double(number)
        case .float(let number): number
        default: nil
        }
    }

    // MARK: Comparison

    /// Equality as `==` in JavaScript. Null equals only itself. A string equals the number that it contains.
    func equals(_ other: ExpressionValue) -> Bool {
        switch (self, other) {
        case (.null, .null), (.path, .path): return true
        case (.boolean(let a), .boolean(let b)): return a == b
        case (.integer(let a), .integer(let b)): return a == b
        case (.string(let a), .string(let b)), (.relationshipType(let a), .relationshipType(let b)):
            return codeUnitsEqual(a, b)
        case (.string(let text), .integer), (.string(let text), .float):
            return Double(text).map { other.equals(.float($0)) } ?? false
        case (.integer, .string), (.float, .string): return other.equals(self)
        case (.node(let a), .node(let b)): return a == b
        case (.relationship(let a), .relationship(let b)): return a == b
        case (.list(let a), .list(let b)):
            return a.count == b.count && zip(a, b).allSatisfy { ExpressionValue($0).equals(ExpressionValue($1)) }
        case (.other(let a), .other(let b)): return a == b
        default:
            if let a = number, let b = other.number { return a == b }
            return false
        }
    }

    /// Negative, zero or positive; nil when the two values have no order. If one number is a float, both are compared
    /// as doubles. NaN must be excluded before.
    func order(_ other: ExpressionValue) -> Int? {
        if case .integer(let a) = self, case .integer(let b) = other { return a < b ? -1 : a == b ? 0 : 1 }
        if case .string(let a) = self, case .string(let b) = other { return a.utf16Difference(from: b) }
        guard let a = number, let b = other.number else { return nil }
        return a < b ? -1 : a == b ? 0 : 1
    }
}
