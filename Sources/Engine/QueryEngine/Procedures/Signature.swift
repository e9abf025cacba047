internal import GraphModel

/// The type of a parameter or a field, as Neo4j's signatures write it.
enum SignatureType: String, Sendable {
    case any = "ANY"
    case boolean = "BOOLEAN"
    case integer = "INTEGER"
    case float = "FLOAT"
    case string = "STRING"
    case map = "MAP"
    case node = "NODE"
    case relationship = "RELATIONSHIP"
    case path = "PATH"
    case duration = "DURATION"
    case zonedDateTime = "ZONED DATETIME"
    case list = "LIST<ANY>"
    case strings = "LIST<STRING>"
    case maps = "LIST<MAP>"
    case nodes = "LIST<NODE>"
    case relationships = "LIST<RELATIONSHIP>"
}

/// A column of what a procedure or a command gives.
struct Field: Sendable {
    enum Visibility: Sendable {
        /// It is part of every result.
        case always
        /// Only YIELD gives it.
        case yielded
        /// Only YIELD with its name gives it: clients of an earlier release know it.
        case named
    }
    let name: String
    let type: SignatureType
    let visibility: Visibility

    /// The fields in order. A name that ends with `*` is only for YIELD.
    static func list(_ fields: KeyValuePairs<String, SignatureType>) -> [Field] {
        fields.map { name, type in
            name.hasSuffix("*")
                ? Field(name: String(name.dropLast()), type: type, visibility: .yielded)
                : Field(name: name, type: type, visibility: .always)
        }
    }

    var text: String { "\(name) :: \(type.rawValue)" }
}

/// A parameter of a procedure.
struct Parameter: Sendable {
    let name: String
    let type: SignatureType
    /// What the procedure gets when the argument is left out; nil when it cannot be left out.
    let byDefault: Value?

    init(_ name: String, _ type: SignatureType, byDefault: Value? = nil) {
        self.name = name
        self.type = type
        self.byDefault = byDefault
    }

    var text: String {
        let value =
            switch byDefault {
            case nil: ""
            case .map?: " = {}"
            case .list?: " = []"
            case .string(let text)?: " = \(text.text)"
            case .null?: " = null"
            case let value?: " = \(Converting.text(value))"
            }
        return "\(name)\(value) :: \(type.rawValue)"
    }
}

extension Value {
    /// An empty map, as the default of a parameter that has options.
    static var noOptions: Value { .map(MapValue([])) }

    static func map(_ entries: KeyValuePairs<String, Value>) -> Value {
        .map(MapValue(entries.map { ($0.key, $0.value) }))
    }

    static func strings(_ texts: some Sequence<String>) -> Value { .list(texts.map { .string($0) }) }
}
