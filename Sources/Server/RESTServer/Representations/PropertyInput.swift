internal import GraphModel

/// Checks what a client wants to store, with the manual's messages.
enum PropertyInput {
    /// Throws the manual's `PropertyValueException` for a value that no property can hold.
    ///
    /// An array has a type (3.3), of which an empty one says nothing.
    /// - Parameter current: what the property holds; an array gives its type to an empty one.
    static func requireStorable(
        _ value: Value, _ key: String, current: @autoclosure () -> Value? = nil
    ) throws(GraphError) {
        guard value.isStorable else { throw refusal(of: value, key) }
        guard case .list(let list) = value, list.elements.isEmpty else { return }
        switch current() {
        case .list?, .bytes?: return
        default:
            throw refusal(of: value, key, ": an empty array has no type, and the property holds none to take it from")
        }
    }

    private static func refusal(of value: Value, _ key: String, _ reason: String = "") -> GraphError {
        GraphError(.propertyValue, "Could not set property \"\(key)\", unsupported type: \(javaText(value))\(reason)")
    }

    /// - Parameter current: what the entity holds by now; a new one holds nothing.
    static func storable(
        _ map: MapValue, current: (String) -> Value? = { _ in nil }
    ) throws(GraphError) -> [(key: String, value: Value)] {
        for (key, value) in map.entries { try requireStorable(value, key, current: current(key)) }
        return map.entries
    }

    /// A value as Java prints it, which is what the manual's messages hold: `{bar=baz}`, `[1, two]`. Cut where it gets
    /// long.
    static func javaText(_ value: Value) -> String {
        var text = ""
        append(value, to: &text)
        return text.count > 500 ? text.prefix(500) + "…" : text
    }

    private static func append(_ value: Value, to text: inout String) {
        if text.utf8.count > 4096 { return }
        switch value {
        case .null: text += "null"
        case .boolean(let value): text += value ? "true" : "false"
        case .integer(let value): text += String(value)
        case .float(let value): text += value.description
        case .string(let value): text += value.text
        case .bytes(let value): text += "\(value.bytes)"
        case .temporal(let value): text += value.description
        case .point(let value): text += value.description
        case .list(let list):
            text += "["
            for (index, element) in list.elements.enumerated() {
                if index > 0 { text += ", " }
                append(element, to: &text)
            }
            text += "]"
        case .map(let map):
            text += "{"
            for (index, entry) in map.entries.enumerated() {
                if index > 0 { text += ", " }
                text += entry.key + "="
                append(entry.value, to: &text)
            }
            text += "}"
        case .node(let id): text += id.description
        case .relationship(let id): text += id.description
        case .path: text += "Path"
        }
    }
}
