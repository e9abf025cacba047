internal import GraphModel
internal import JSON
internal import MartletTime
internal import Storage

/// How the Query API writes values: as plain JSON, or each as `{"$type": …, "_value": …}`.
enum QueryFormat: Sendable {
    case plain, typed

    /// From an `Accept` or `Content-Type` header.
    init(_ header: String?) {
        let types = (header ?? "").lowercased().split { ",; ".contains($0) }
        self =
            ["", ".v1.0", ".v1.1"].contains { types.contains(ContentType.typedJSON.rawValue + $0[...]) }
            ? .typed : .plain
    }

    var contentType: ContentType { self == .typed ? .typedJSON : .json }

    // MARK: Writing

    func write(_ value: Value, to json: inout JSONWriter, _ transaction: Transaction) {
        if self == .plain { return writeContent(value, to: &json, transaction) }
        json.beginObject()
        json.field("$type", Self.typeName(value))
        json.key("_value")
        if value.asDouble != nil { json.string(value.scalarText) } else { writeContent(value, to: &json, transaction) }
        json.endObject()
    }

    private static func typeName(_ value: Value) -> String {
        if case .temporal(let temporal) = value, case .dateTime(_, _, _, let zone) = temporal.content {
            return zone == nil ? "OffsetDateTime" : "ZonedDateTime"
        }
        return if case .bytes = value { "Base64" } else { value.isNull ? "Null" : value.kindName }
    }

    private func writeContent(_ value: Value, to json: inout JSONWriter, _ transaction: Transaction) {
        func object(_ entries: some Sequence<(key: String, value: Value)>) {
            json.beginObject()
            for (key, value) in entries {
                json.key(key)
                write(value, to: &json, transaction)
            }
            json.endObject()
        }
        func entity(_ id: UInt64, _ properties: [(key: TokenID, value: Value)], fields: (inout JSONWriter) -> Void) {
            json.beginObject()
            json.field(self == .typed ? "_element_id" : "elementId", String(id))
            fields(&json)
            json.key(self == .typed ? "_properties" : "properties")
            object(properties.lazy.map { (key: transaction.name(.propertyKey, $0), value: $1) })
            json.endObject()
        }
        switch value {
        case .null, .boolean, .integer, .string: json.plainValue(value)
        case .float(let number) where number.isFinite: json.value(number)
        case .float, .temporal: json.string(value.scalarText)
        case .bytes(let bytes): json.string(Base64.encode(bytes.bytes))
        case .point(let point):
            json.string(
                "SRID=\(point.system.rawValue);POINT \(point.system.dimensionCount == 3 ? "Z " : "")(\(point.coordinates.map(\.javaString).joined(separator: " ")))"
            )
        case .map(let map): object(map.entries)
        case .path(let path): writeContent(.list(path.elements), to: &json, transaction)
        case .list(let list):
            json.beginList()
            for element in list.elements { write(element, to: &json, transaction) }
            json.endList()
        case .node(let id):
            entity(id.rawValue, transaction.properties(ofNode: id)) { json in
                json.field(
                    self == .typed ? "_labels" : "labels",
                    transaction.labels(of: id).map { transaction.name(.label, $0) })
            }
        case .relationship(let id):
            entity(id.rawValue, transaction.properties(ofRelationship: id)) { json in
                guard let record = transaction.relationshipOrDeleted(id) else { return }
                json.field(
                    self == .typed ? "_start_node_element_id" : "startNodeElementId", String(record.start.rawValue))
                json.field(self == .typed ? "_end_node_element_id" : "endNodeElementId", String(record.end.rawValue))
                json.field(self == .typed ? "_type" : "type", transaction.name(.relationshipType, record.type))
            }
        }
    }

    // MARK: Reading

    private static let sorts: [String: Temporal.Sort] = [
        "Date": .date, "Time": .time, "LocalTime": .localTime, "OffsetDateTime": .dateTime, "ZonedDateTime": .dateTime,
        "LocalDateTime": .localDateTime, "Duration": .duration,
    ]

    func read(_ map: MapValue) throws(GraphError) -> MapValue {
        self == .plain
            ? map : MapValue(try map.entries.map { key, value throws(GraphError) in (key, try read(typed: value)) })
    }

    private func read(typed json: Value) throws(GraphError) -> Value {
        guard case .map(let map) = json, let type = map["$type"]?.scalarText, let content = map["_value"] else {
            throw GraphError(
                .invalidRequest,
                "a parameter in typed JSON is an object with \"$type\" and \"_value\": send others as application/json")
        }
        let text = content.scalarText
        let value: Value? =
            switch (type, content) {
            case ("Null", .null), ("String", .string): content
            case ("Boolean", _): Bool(text).map(Value.boolean)
            case ("Integer", _): Int64(text).map(Value.integer)
            case ("Float", _): Double(text).map(Value.float)
            case ("Base64", .string): Base64.decode(text).map { .bytes(BytesValue($0)) }
            case ("Point", .string): PointValue(text.replacing(" (", with: "(")).map(Value.point)
            case ("List", .list(let list)): .list(try list.elements.map(read(typed:)))
            case ("Map", .map(let map)): .map(try read(map))
            default: try Self.sorts[type].map { sort throws(GraphError) in try ISOText.parse(text, sort).value() }
            }
        guard let value else {
            throw GraphError(
                .invalidRequest,
                "\(content.kindName) '\(text.prefix(40))' is no parameter of the type \(type.prefix(40))")
        }
        return value
    }
}
