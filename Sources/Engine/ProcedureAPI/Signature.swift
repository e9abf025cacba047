package import GraphModel

/// The type of a parameter or a field, as Neo4j's signatures write it.
package enum SignatureType: String, Sendable {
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
package struct Field: Sendable {
    package enum Visibility: Sendable {
        /// It is part of every result.
        case always
        /// Only YIELD gives it.
        case yielded
        /// Only YIELD with its name gives it: clients of an earlier release know it.
        case named
    }
    package let name: String
    package let type: SignatureType
    package let visibility: Visibility

    package init(name: String, type: SignatureType, visibility: Visibility) {
        (self.name, self.type, self.visibility) = (name, type, visibility)
    }

    /// The fields in order. A name that ends with `*` is only for YIELD.
    package static func list(_ fields: KeyValuePairs<String, SignatureType>) -> [Field] {
        fields.map { name, type in
            name.hasSuffix("*")
                ? Field(name: String(name.dropLast()), type: type, visibility: .yielded)
                : Field(name: name, type: type, visibility: .always)
        }
    }

    package var text: String { "\(name) :: \(type.rawValue)" }
}

/// A parameter of a procedure.
package struct Parameter: Sendable {
    package let name: String
    package let type: SignatureType
    /// What the procedure gets when the argument is left out; nil when it cannot be left out.
    package let byDefault: Value?

    package init(_ name: String, _ type: SignatureType, byDefault: Value? = nil) {
        self.name = name
        self.type = type
        self.byDefault = byDefault
    }

    package var text: String {
        let value =
            switch byDefault {
            case nil: ""
            case .map?: " = {}"
            case .list?: " = []"
            case .string(let text)?: " = \(text.text)"
            case .null?: " = null"
            case let value?: " = \(value.scalarText)"
            }
        return "\(name)\(value) :: \(type.rawValue)"
    }
}

extension Parameter {
    package static func any(_ name: String, _ byDefault: Value? = nil) -> Parameter {
        Parameter(name, .any, byDefault: byDefault)
    }
    package static func list(_ name: String, _ byDefault: Value? = nil) -> Parameter {
        Parameter(name, .list, byDefault: byDefault)
    }
    package static func strings(_ name: String, _ byDefault: Value? = nil) -> Parameter {
        Parameter(name, .strings, byDefault: byDefault)
    }
    package static func map(_ name: String, _ byDefault: Value? = nil) -> Parameter {
        Parameter(name, .map, byDefault: byDefault)
    }
    package static func node(_ name: String, _ byDefault: Value? = nil) -> Parameter {
        Parameter(name, .node, byDefault: byDefault)
    }
    package static func relationship(_ name: String, _ byDefault: Value? = nil) -> Parameter {
        Parameter(name, .relationship, byDefault: byDefault)
    }
    package static func string(_ name: String, _ byDefault: String? = nil) -> Parameter {
        Parameter(name, .string, byDefault: byDefault.map { .string($0) })
    }
    package static func integer(_ name: String, _ byDefault: Int64? = nil) -> Parameter {
        Parameter(name, .integer, byDefault: byDefault.map { .integer($0) })
    }
    package static func boolean(_ name: String, _ byDefault: Bool? = nil) -> Parameter {
        Parameter(name, .boolean, byDefault: byDefault.map { .boolean($0) })
    }
    package static let config = map("config", .noOptions)
}

extension Value {
    /// An empty map, as the default of a parameter that has options.
    package static var noOptions: Value { .map(MapValue([])) }

    package static func map(_ entries: KeyValuePairs<String, Value>) -> Value {
        .map(MapValue(entries.map { ($0.key, $0.value) }))
    }

    package static func count(_ number: Int) -> Value { .integer(Int64(number)) }

    package static func strings(_ texts: some Sequence<String>) -> Value { .list(texts.map { .string($0) }) }
}
