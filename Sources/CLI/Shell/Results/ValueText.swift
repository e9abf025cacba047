internal import BoltClient
internal import GraphModel
internal import JSON

/// The values of a row as text.
struct ValueText {
    let row: Row
    /// As cypher-shell prints them; otherwise as the manual's shell does.
    var isPlain = false

    func text(_ value: Value) -> String {
        switch value {
        case .null: isPlain ? "NULL" : "<null>"
        case .boolean(let flag): isPlain ? "\(flag)".uppercased() : "\(flag)"
        case .integer(let number): "\(number)"
        case .float(let number):
            number.isFinite ? "\(number)" : number.isNaN ? "NaN" : number < 0 ? "-Infinity" : "Infinity"
        case .string(let text): Self.quoted(text.text)
        case .temporal(let temporal): temporal.description
        case .point(let point): point.description
        case .bytes(let bytes): "[\(joined(bytes.bytes.map { "\(Int8(bitPattern: $0))" }))]"
        case .list(let list): "[\(joined(list.elements.map(text)))]"
        case .map(let map): text(map.entries)
        case .node, .relationship: row.entity(value).map(text) ?? ""
        case .path(let path):
            isPlain ? Self.chain(row.entities(of: path), text) : "[\(joined(row.entities(of: path).map(text)))]"
        }
    }

    private static func quoted(_ text: String) -> String {
        var json = JSONWriter(.compact)
        json.string(text)
        return json.text
    }

    private func joined(_ texts: [String]) -> String { texts.joined(separator: isPlain ? ", " : ",") }

    private func text(_ entries: [(key: String, value: Value)]) -> String {
        "{\(joined(entries.map { $0.key + (isPlain ? ": " : ":") + text($0.value) }))}"
    }

    private func text(_ entity: Entity) -> String {
        let (names, properties) = (entity.names.map { ":" + $0 }.joined(), text(entity.properties))
        guard isPlain else {
            return entity.isNode ? "Node[\(entity.id)]\(names)\(properties)" : "\(names)[\(entity.id)] \(properties)"
        }
        let inner = entity.properties.isEmpty ? names : "\(names) \(properties)".trimmed
        return entity.isNode ? "(\(inner))" : "[\(inner)]"
    }

    /// Nodes and relationships in turns, with arrows.
    static func chain(_ entities: [Entity], _ text: (Entity) -> String) -> String {
        zip(entities.prefix(1) + entities, entities).map { before, entity in
            entity.isNode ? text(entity) : entity.ends.start == before.id ? "-\(text(entity))->" : "<-\(text(entity))-"
        }.joined()
    }

    func json(_ value: Value, _ layout: JSONWriter.Layout = .compact) -> String {
        var json = JSONWriter(layout)
        write(value, &json)
        return json.text
    }

    private func write(_ value: Value, _ json: inout JSONWriter) {
        switch value {
        case .null: json.null()
        case .boolean(let flag): json.value(flag)
        case .integer(let number): json.value(number)
        case .float(let number): json.value(number)
        case .string, .temporal, .point: json.string(value.bare)
        case .bytes(let bytes): write(.list(bytes.bytes.map { .integer(Int64(Int8(bitPattern: $0))) }), &json)
        case .node, .relationship: write(row.entity(value)?.fields ?? .null, &json)
        case .path(let path): write(.list(row.entities(of: path).map(\.fields)), &json)
        case .list(let list):
            json.beginList()
            for element in list.elements { write(element, &json) }
            json.endList()
        case .map(let map):
            json.beginObject()
            for (key, element) in map.entries {
                json.key(key)
                write(element, &json)
            }
            json.endObject()
        }
    }
}

extension Entity {
    fileprivate var fields: Value {
        let own: [(key: String, value: Value)] =
            isNode
            ? [("labels", .list(names.map { .string($0) }))]
            : [("type", .string(names.joined())), ("start", .integer(ends.start)), ("end", .integer(ends.end))]
        return .map(MapValue([("id", .integer(id))] + own + [("properties", .map(MapValue(properties)))]))
    }
}

extension Value {
    /// A property's value without quotes and brackets.
    var bare: String {
        switch self {
        case .string(let text): text.text
        case .list(let list): list.elements.map(\.bare).joined(separator: ",")
        default: ValueText(row: Row()).text(self)
        }
    }
}
