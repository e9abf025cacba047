public import GraphModel

/// A value in a named index.
///
/// Values of all types are stored and found by their text. So `1999` finds both the number and the string. In addition,
/// a number can be added for ranges. Such numbers are found by size, integers and floats separately.
public enum IndexedValue: Sendable {
    case text(String)
    /// A number that ranges of integers find.
    case integer(Int64)
    /// A number that ranges of floats find.
    case float(Double)

    /// Any value, by its text.
    public init(_ value: Value) { self = .text(Self.text(value)) }

    /// A number for ranges. Throws `.typeError` for other values.
    public init(numeric value: Value) throws(GraphError) {
        switch value {
        case .integer(let number): self = .integer(number)
        case .float(let number): self = .float(number)
        default:
            throw GraphError(
                .typeError, "a \(value.kindName) cannot be indexed as a number: give an integer or a float")
        }
    }

    /// The entries for the value of a property: its text, or for a list the text of each element.
    public static func values(of value: Value) -> [IndexedValue] {
        if case .list(let list) = value { return list.elements.map { IndexedValue($0) } }
        return [IndexedValue(value)]
    }

    /// The text of the value.
    public var text: String {
        switch self {
        case .text(let text): text
        case .integer(let number): String(number)
        case .float(let number): number.description
        }
    }

    static func text(_ value: Value) -> String {
        switch value {
        case .null: "null"
        case .boolean(let flag): flag ? "true" : "false"
        case .integer(let number): String(number)
        case .float(let number): number.description
        case .string(let string): string.text
        case .bytes(let bytes): "\(bytes.bytes)"
        case .temporal(let temporal): temporal.description
        case .point(let point): point.description
        case .list(let list): "[\(list.elements.map(text).joined(separator: ", "))]"
        case .map(let map): "{\(map.entries.map { "\($0.key)=\(text($0.value))" }.joined(separator: ", "))}"
        case .node(let node): node.description
        case .relationship(let relationship): relationship.description
        case .path: "path"
        }
    }

    /// The value in the form that commands in the log use.
    var stored: Value {
        switch self {
        case .text(let text): .string(text)
        case .integer(let number): .integer(number)
        case .float(let number): .float(number)
        }
    }

    /// nil for a value that cannot be in a named index.
    init?(stored: Value) {
        switch stored {
        case .string(let string): self = .text(string.text)
        case .integer(let number): self = .integer(number)
        case .float(let number): self = .float(number)
        default: return nil
        }
    }
}
