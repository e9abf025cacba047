internal import GraphModel
internal import JSON
internal import Storage

/// Jolt, the JSON with types that `/db/{name}/tx` offers: a value is an object whose only key tells its type.
struct JoltFormat: Sendable {
    let contentType: ContentType
    /// Whether also those values have their type that JSON could tell apart.
    private let isStrict: Bool

    private static let contentTypes: [ContentType] = [.jolt, .joltSequence, .jolt2, .jolt2Sequence]

    /// nil unless the client prefers it to JSON.
    init?(_ accept: String?) {
        guard let accept, accept.utf8.count >= ContentType.jolt.rawValue.utf8.count else { return nil }
        func jolt(_ range: ContentNegotiation.MediaRange) -> ContentType? {
            Self.contentTypes.first { $0.rawValue == range.type }
        }
        guard let best = ContentNegotiation.ranges(accept).first(where: { $0.isJSON || jolt($0) != nil }),
            let type = jolt(best)
        else { return nil }
        contentType = type
        isStrict = best.parameters.contains("strict=true")
    }

    private var hasElementIDs: Bool { contentType == .jolt2 || contentType == .jolt2Sequence }

    /// Writes one line of the response, such as `{"header": …}`.
    func event(_ name: StaticString, to json: inout JSONWriter, _ body: (inout JSONWriter) -> Void) {
        // RFC 7464 has a record separator before each.
        if contentType == .joltSequence || contentType == .jolt2Sequence { json.plain("\u{1E}") }
        Self.tagged(name, &json, body)
        json.endLine()
    }

    /// - Parameter isProperty: a list in a property has no tag, even in the strict form.
    func write(_ value: Value, isProperty: Bool = false, to json: inout JSONWriter, _ transaction: Transaction) {
        // It takes several times the memory of its values.
        guard json.makeRoom(for: 0) else { return }
        func text(_ tag: StaticString, _ text: String) { Self.tagged(tag, &json) { $0.string(text) } }
        switch value {
        case .null: json.null()
        case .boolean: if isStrict { text("?", value.scalarText) } else { json.plainValue(value) }
        case .string(let string): if isStrict { text("U", string.text) } else { json.plainValue(value) }
        case .integer(let number):
            // Beyond 32 bits, Neo4j's strict form has the tag of floats.
            let isSmall = Int32(exactly: number) != nil
            if isSmall, !isStrict { return json.value(number) }
            text(isStrict && !isSmall ? "R" : "Z", value.scalarText)
        case .float: text("R", value.scalarText)
        case .temporal: text("T", value.scalarText)
        case .bytes(let bytes):
            text("#", bytes.bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16, uppercase: true) }.joined())
        case .point(let point):
            let coordinates = point.coordinates.map(\.javaString).joined(separator: " ")
            text(
                "@",
                "SRID=\(point.system.rawValue);POINT\(point.system.dimensionCount == 3 ? " Z " : "")(\(coordinates))")
        case .list(let list):
            guard isStrict, !isProperty else { return write(list.elements, to: &json, transaction) }
            Self.tagged("[]", &json) { write(list.elements, to: &$0, transaction) }
        case .map(let map): Self.tagged("{}", &json) { write(map.entries, areProperties: false, to: &$0, transaction) }
        case .node(let id): write(id, to: &json, transaction)
        case .relationship(let id): write(id, from: nil, to: &json, transaction)
        case .path(let path): Self.tagged("..", &json) { write(path, to: &$0, transaction) }
        }
    }

    private static func tagged(_ tag: StaticString, _ json: inout JSONWriter, _ body: (inout JSONWriter) -> Void) {
        json.beginObject()
        json.key(tag)
        body(&json)
        json.endObject()
    }

    private func write(_ elements: [Value], to json: inout JSONWriter, _ transaction: Transaction) {
        json.beginList()
        for element in elements { write(element, to: &json, transaction) }
        json.endList()
    }

    private func write(
        _ entries: [(key: String, value: Value)], areProperties: Bool, to json: inout JSONWriter,
        _ transaction: Transaction
    ) {
        json.beginObject()
        for (key, value) in entries {
            json.key(key)
            write(value, isProperty: areProperties, to: &json, transaction)
        }
        json.endObject()
    }

    private func write(
        properties: [(key: TokenID, value: Value)], to json: inout JSONWriter, _ transaction: Transaction
    ) {
        guard json.makeRoom(for: properties.reduce(0) { $0 + $1.value.byteCount }) else { return }
        write(properties.map { (transaction.name(.propertyKey, $0), $1) }, areProperties: true, to: &json, transaction)
    }

    private func write(id: UInt64, _ kind: ElementID.Kind, to json: inout JSONWriter) {
        if hasElementIDs { json.string(ElementID.text(id, kind)) } else { json.value(Int64(bitPattern: id)) }
    }

    private func write(_ node: NodeID, to json: inout JSONWriter, _ transaction: Transaction) {
        Self.tagged("()", &json) { json in
            json.beginList()
            write(id: node.rawValue, .node, to: &json)
            json.strings(transaction.labels(of: node).map { transaction.name(.label, $0) })
            write(properties: transaction.properties(ofNode: node), to: &json, transaction)
            json.endList()
        }
    }

    /// - Parameter before: in a path, the node before it, which is then named first.
    private func write(
        _ id: RelationshipID, from before: NodeID?, to json: inout JSONWriter, _ transaction: Transaction
    ) {
        guard let record = transaction.relationshipOrDeleted(id) else { return json.null() }
        let isForward = before == nil || before == record.start
        Self.tagged(isForward ? "->" : "<-", &json) { json in
            json.beginList()
            write(id: id.rawValue, .relationship, to: &json)
            write(id: (isForward ? record.start : record.end).rawValue, .node, to: &json)
            json.string(transaction.name(.relationshipType, record.type))
            write(id: (isForward ? record.end : record.start).rawValue, .node, to: &json)
            write(properties: transaction.properties(ofRelationship: id), to: &json, transaction)
            json.endList()
        }
    }

    private func write(_ path: Path, to json: inout JSONWriter, _ transaction: Transaction) {
        json.beginList()
        for (index, node) in path.nodes.enumerated() where json.makeRoom(for: 0) {
            write(node, to: &json, transaction)
            if index < path.relationships.count { write(path.relationships[index], from: node, to: &json, transaction) }
        }
        json.endList()
    }
}
