internal import GraphModel
internal import JSON
internal import MartletTime
internal import Storage

/// How the Query API writes values: as plain JSON, or each as `{"$type": …, "_value": …}`.
enum QueryFormat: Sendable {
    case plain, typed
    /// Version 1.1 of typed JSON. Before it, a VECTOR is a list.
    case typedWithVectors

    /// From an `Accept` or `Content-Type` header.
    init(_ header: String?) {
        let types = (header ?? "").lowercased().replacing(Self.linesSuffix, with: "").split { ",; ".contains($0) }
        func names(_ version: String) -> Bool { types.contains(ContentType.typedJSON.rawValue + version[...]) }
        self = names(".v1.1") ? .typedWithVectors : names("") || names(".v1.0") ? .typed : .plain
    }

    private static let linesSuffix: String = "+jsonl"

    /// Whether the client prefers a line for each row to one object.
    static func asksForLines(_ accept: String?) -> Bool {
        let best = ContentNegotiation.ranges(accept).first { range in
            range.isJSON || range.type == ContentType.queryLines.rawValue || QueryFormat(range.type).isTyped
        }
        return best?.type.hasSuffix("jsonl") ?? false
    }

    var isTyped: Bool { self != .plain }

    func contentType(hasLines: Bool) -> ContentType {
        switch self {
        case .plain: hasLines ? .queryLines : .json
        case .typed: hasLines ? .typedQueryLines : .typedJSON
        case .typedWithVectors: hasLines ? .typedQueryLinesWithVectors : .typedJSONWithVectors
        }
    }

    // MARK: Writing

    func write(_ value: Value, to json: inout JSONWriter, _ transaction: Transaction) {
        // Typed JSON takes several times the memory of its values.
        guard json.makeRoom(for: 0) else { return }
        if self == .plain { return writeContent(value, to: &json, transaction) }
        if self == .typedWithVectors, case .list(let list) = value, let type = list.coordinateType {
            return writeVector(list.elements, type, to: &json)
        }
        json.beginObject()
        json.field("$type", Self.typeName(value))
        json.key("_value")
        if value.asDouble != nil { json.string(value.scalarText) } else { writeContent(value, to: &json, transaction) }
        json.endObject()
    }

    private func writeVector(_ coordinates: [Value], _ type: CoordinateType, to json: inout JSONWriter) {
        json.beginObject()
        json.field("$type", "Vector")
        json.key("_value")
        json.beginObject()
        json.field("coordinatesType", type.queryAPIName)
        json.field("coordinates", coordinates.map(\.scalarText))
        json.endObject()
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
        func entity(_ id: String, _ properties: [(key: TokenID, value: Value)], fields: (inout JSONWriter) -> Void) {
            guard json.makeRoom(for: properties.reduce(0) { $0 + $1.value.byteCount }) else { return }
            json.beginObject()
            json.field(isTyped ? "_element_id" : "elementId", id)
            fields(&json)
            json.key(isTyped ? "_properties" : "properties")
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
            entity(ElementID.text(id.rawValue, .node), transaction.properties(ofNode: id)) { json in
                json.field(
                    isTyped ? "_labels" : "labels",
                    transaction.labels(of: id).map { transaction.name(.label, $0) })
            }
        case .relationship(let id):
            entity(ElementID.text(id.rawValue, .relationship), transaction.properties(ofRelationship: id)) { json in
                guard let record = transaction.relationshipOrDeleted(id) else { return }
                json.field(
                    isTyped ? "_start_node_element_id" : "startNodeElementId",
                    ElementID.text(record.start.rawValue, .node))
                json.field(
                    isTyped ? "_end_node_element_id" : "endNodeElementId", ElementID.text(record.end.rawValue, .node))
                json.field(isTyped ? "_type" : "type", transaction.name(.relationshipType, record.type))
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
            case ("Vector", .map(let map)): try Self.readVector(map)
            default: try Self.sorts[type].map { sort throws(GraphError) in try ISOText.parse(text, sort).value() }
            }
        guard let value else {
            throw GraphError(
                .invalidRequest,
                "\(content.kindName) '\(text.prefix(40))' is no parameter of the type \(type.prefix(40))")
        }
        return value
    }

    private static func readVector(_ fields: MapValue) throws(GraphError) -> Value {
        guard let type = fields["coordinatesType"].flatMap({ CoordinateType(name: $0.scalarText) }),
            case .list(let given)? = fields["coordinates"], VectorOptions.dimensionCounts.contains(given.elements.count)
        else {
            let types = CoordinateType.allCases.map(\.queryAPIName).joined(separator: ", ")
            throw GraphError(
                .invalidRequest, "a Vector has 1 to 4096 \"coordinates\", and one of \(types) as \"coordinatesType\"")
        }
        let coordinates = try given.elements.map { element throws(GraphError) -> Value in
            let text = element.scalarText
            let number = Int64(text).map(Value.integer) ?? Double(text).map(Value.float)
            guard let coordinate = number.flatMap(type.coordinate) else {
                throw GraphError(
                    .invalidRequest, "'\(text.prefix(40))' is no coordinate of the type \(type.queryAPIName)")
            }
            return coordinate
        }
        return .list(ListValue(coordinates, coordinateType: type))
    }
}

extension CoordinateType {
    fileprivate var queryAPIName: String {
        switch self {
        case .integer8: "INT8"
        case .integer16: "INT16"
        case .integer32: "INT32"
        case .integer64: "INT64"
        case .float32: "FLOAT32"
        case .float64: "FLOAT64"
        }
    }
}
