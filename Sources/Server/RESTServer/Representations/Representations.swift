package import GraphModel
package import JSON
package import Storage

/// Where a representation stands. The manual shows the keys of an entity in one order when it is the whole answer and
/// in another when it is an element of a list; both are kept, since people compare answers with the manual as text.
enum Placement: Sendable { case alone, listed }

/// Writes graph entities as chapter 18 of the manual shows them, from one snapshot.
///
/// An entity takes far more bytes here than as a value. So whatever repeats asks for room first, and is left out after a refusal.
package struct RepresentationWriter {
    package var json: JSONWriter
    let base: BaseURI
    let transaction: Transaction
    /// Whether it adds the fields that Neo4j 5 has, such as element ids.
    var isOfNeo4j5: Bool = false

    package init(_ layout: JSONWriter.Layout, base: BaseURI, transaction: Transaction) {
        json = JSONWriter(layout, capacity: 1536)
        json.meter = MemoryMeter(.results, in: transaction.memory)
        self.base = base
        self.transaction = transaction
    }

    /// Hands out what was written so far. Throws `.memoryBudget` when something was left out for lack of room.
    mutating func take() throws(GraphError) -> [UInt8] {
        try json.requireRoom()
        return json.take()
    }

    /// Goes on where another writer stopped.
    init(continuing json: JSONWriter, base: BaseURI, transaction: Transaction) {
        self.json = json
        self.base = base
        self.transaction = transaction
    }

    // MARK: URIs

    private mutating func uri(_ kind: StaticString, _ id: UInt64, _ rest: StaticString = "") {
        json.beginPlainString()
        json.plain(base.data)
        json.plain(kind)
        json.plain(id)
        json.plain(rest)
        json.endPlainString()
    }

    mutating func nodeURI(_ id: NodeID) { uri("/node/", id.rawValue) }
    mutating func relationshipURI(_ id: RelationshipID) { uri("/relationship/", id.rawValue) }

    private mutating func noExtensions() {
        json.key("extensions")
        json.beginObject()
        json.endObject()
    }

    // MARK: Nodes

    private enum NodeKey {
        case extensions, data
        case uri(StaticString, StaticString)
    }

    private static let pagedTraverse = NodeKey.uri(
        "paged_traverse", "/paged/traverse/{returnType}{?pageSize,leaseTime}")
    private static let outgoing = NodeKey.uri("outgoing_relationships", "/relationships/out")
    private static let traverse = NodeKey.uri("traverse", "/traverse/{returnType}")
    private static let allTyped = NodeKey.uri("all_typed_relationships", "/relationships/all/{-list|&|types}")
    private static let all = NodeKey.uri("all_relationships", "/relationships/all")
    private static let property = NodeKey.uri("property", "/properties/{key}")
    private static let itself = NodeKey.uri("self", "")
    private static let outgoingTyped = NodeKey.uri("outgoing_typed_relationships", "/relationships/out/{-list|&|types}")
    private static let properties = NodeKey.uri("properties", "/properties")
    private static let incoming = NodeKey.uri("incoming_relationships", "/relationships/in")
    private static let incomingTyped = NodeKey.uri("incoming_typed_relationships", "/relationships/in/{-list|&|types}")
    private static let create = NodeKey.uri("create_relationship", "/relationships")

    private static let aloneKeys: [NodeKey] = [
        .extensions, pagedTraverse, outgoing, traverse, allTyped, all, property, itself, outgoingTyped, properties,
        incoming, incomingTyped, create, .data,
    ]
    private static let listedKeys: [NodeKey] = [
        outgoing, .data, traverse, allTyped, property, itself, outgoingTyped, properties, incoming, .extensions, create,
        pagedTraverse, all, incomingTyped,
    ]

    /// Where the manual shows what an index adds: behind everything else, but before it in lists.
    mutating func node(_ id: NodeID, _ placement: Placement, _ mark: IndexMark = IndexMark()) {
        if json.meter.refusal != nil { return }
        json.beginObject()
        if placement == .listed { write(mark) }
        // All URIs of the node begin with it.
        var own = JSONWriter(.compact, capacity: base.data.count + 26)
        own.plain(base.data)
        own.plain("/node/")
        own.plain(id.rawValue)
        for key in placement == .alone ? Self.aloneKeys : Self.listedKeys {
            switch key {
            case .extensions: noExtensions()
            case .data:
                json.key("data")
                properties(of: .node(id))
            case .uri(let name, let rest): own.bytes.withUnsafeBufferPointer { json.plainField(name, $0, rest) }
            }
        }
        metadata(id)
        if placement == .alone { write(mark) }
        json.endObject()
    }

    /// Later versions of this API show a node's labels here. The manual's knows none: without a label nothing is added.
    private mutating func metadata(_ id: NodeID) {
        let labels = transaction.labels(of: id)
        if labels.isEmpty, !isOfNeo4j5 { return }
        json.key("metadata")
        json.beginObject()
        json.key("id")
        value(.integer(Int64(bitPattern: id.rawValue)))
        elementID(id.rawValue, .node)
        json.key("labels")
        json.beginList()
        for label in labels { json.string(transaction.name(.label, label)) }
        json.endList()
        json.endObject()
    }

    mutating func elementID(_ id: UInt64, _ kind: ElementID.Kind, as key: String = "elementId") {
        if isOfNeo4j5 { json.field(key, ElementID.text(id, kind)) }
    }

    // MARK: Relationships

    private enum RelationshipKey { case extensions, start, property, itself, properties, type, end, data }

    private static let aloneRelationshipKeys: [RelationshipKey] = [
        .extensions, .start, .property, .itself, .properties, .type, .end, .data,
    ]
    private static let listedRelationshipKeys: [RelationshipKey] = [
        .start, .data, .itself, .property, .properties, .type, .extensions, .end,
    ]

    mutating func relationship(_ record: RelationshipRecord, _ placement: Placement, _ mark: IndexMark = IndexMark()) {
        if json.meter.refusal != nil { return }
        json.beginObject()
        if placement == .listed { write(mark) }
        for key in placement == .alone ? Self.aloneRelationshipKeys : Self.listedRelationshipKeys {
            switch key {
            case .extensions: noExtensions()
            case .start:
                json.key("start")
                nodeURI(record.start)
            case .property:
                json.key("property")
                uri("/relationship/", record.id.rawValue, "/properties/{key}")
            case .itself:
                json.key("self")
                relationshipURI(record.id)
            case .properties:
                json.key("properties")
                uri("/relationship/", record.id.rawValue, "/properties")
            case .type:
                json.field("type", transaction.name(.relationshipType, record.type))
            case .end:
                json.key("end")
                nodeURI(record.end)
            case .data:
                json.key("data")
                properties(of: .relationship(record.id))
            }
        }
        if isOfNeo4j5 {
            json.key("metadata")
            json.beginObject()
            json.field("id", Int64(bitPattern: record.id.rawValue))
            elementID(record.id.rawValue, .relationship)
            json.field("type", transaction.name(.relationshipType, record.type))
            json.endObject()
        }
        if placement == .alone { write(mark) }
        json.endObject()
    }

    // MARK: Properties and values

    mutating func properties(of entity: EntityID) {
        if json.meter.refusal != nil { return }
        let properties =
            switch entity {
            case .node(let id): transaction.properties(ofNode: id)
            case .relationship(let id): transaction.properties(ofRelationship: id)
            }
        guard json.makeRoom(for: properties.reduce(0) { $0 + $1.value.byteCount }) else { return }
        json.beginObject()
        for (key, value) in properties {
            json.key(transaction.name(.propertyKey, key))
            self.value(value)
        }
        json.endObject()
    }

    /// A path has URIs, never whole entities.
    mutating func path(_ path: Path, weight: Double? = nil) {
        self.path(path, weight) {
            $0.nodeURI($1)
        } relationship: {
            $0.relationshipURI($1)
        }
    }

    /// A path of whole entities.
    mutating func fullPath(_ path: Path) {
        self.path(path, nil) {
            $0.node($1, .listed)
        } relationship: {
            $0.value(.relationship($1))
        }
    }

    private mutating func path(
        _ path: Path, _ weight: Double?, node: (inout RepresentationWriter, NodeID) -> Void,
        relationship: (inout RepresentationWriter, RelationshipID) -> Void
    ) {
        json.beginObject()
        if let weight {
            json.field("weight", weight)
        }
        json.key("start")
        node(&self, path.nodes[0])
        json.key("nodes")
        json.beginList()
        for id in path.nodes where json.makeRoom(for: 0) { node(&self, id) }
        json.endList()
        json.field("length", path.relationships.count)
        json.key("relationships")
        json.beginList()
        for id in path.relationships where json.makeRoom(for: 0) { relationship(&self, id) }
        json.endList()
        json.key("end")
        node(&self, path.nodes[path.nodes.count - 1])
        if isOfNeo4j5 {
            let directions = zip(path.relationships, path.nodes).map { relationship, from in
                transaction.relationshipOrDeleted(relationship)?.start == from ? "->" : "<-"
            }
            json.field("directions", directions)
        }
        json.endObject()
    }

    /// As GeoJSON, with the coordinate system, which GeoJSON leaves open.
    private mutating func point(_ point: PointValue) {
        json.beginObject()
        json.field("type", "Point")
        json.key("coordinates")
        json.beginList()
        for number in point.coordinates { json.value(number) }
        json.endList()
        json.key("crs")
        json.beginObject()
        json.field("srid", Int(point.system.rawValue))
        json.field("name", point.system.name)
        json.endObject()
        json.endObject()
    }

    package mutating func value(_ value: Value) {
        guard json.makeRoom(for: 0) else { return }
        switch value {
        case .null: json.null()
        case .boolean(let value): json.value(value)
        case .integer(let value): json.value(value)
        case .float(let value): json.value(value)
        case .string(let value): json.string(value.text)
        case .bytes(let value):
            json.beginList()
            // A byte is signed where this format comes from.
            for byte in value.bytes { json.value(Int64(Int8(bitPattern: byte))) }
            json.endList()
        case .temporal(let value): json.string(value.description)
        case .point(let value): point(value)
        case .list(let list):
            json.beginList()
            for element in list.elements { self.value(element) }
            json.endList()
        case .map(let map):
            json.beginObject()
            for (key, value) in map.entries {
                json.key(key)
                self.value(value)
            }
            json.endObject()
        case .node(let id): node(id, .listed)
        case .relationship(let id):
            // One that this very query has deleted is shown as a deleted node is: with every key, and without
            // properties.
            if let record = transaction.relationshipOrDeleted(id) {
                relationship(record, .listed)
            } else {
                json.beginObject()
                json.key("self")
                relationshipURI(id)
                json.endObject()
            }
        case .path(let path): self.path(path)
        }
    }
}
