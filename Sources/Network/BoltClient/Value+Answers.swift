package import GraphModel

// The parts of a server's answer; empty where it has something else.
extension Value {
    package var integer: Int64 { if case .integer(let number) = self { number } else { 0 } }
    package var string: String { if case .string(let text) = self { text.text } else { "" } }
    package var isTrue: Bool { if case .boolean(true) = self { true } else { false } }
    package var elements: [Value] { if case .list(let list) = self { list.elements } else { [] } }
    package var strings: [String] { elements.map(\.string) }
    package var entries: [(key: String, value: Value)] { if case .map(let map) = self { map.entries } else { [] } }

    package subscript(field name: String) -> Value { entries.first { $0.key == name }?.value ?? .null }

    package init(fields: [String: Value]) { self = .map(MapValue(fields.sorted { $0.key < $1.key })) }
}
