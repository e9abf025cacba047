internal import GraphModel
internal import Storage

/// Takes the values of a result out of their transaction, and counts the memory that they take.
struct Detacher: Sendable {
    /// The budget is asked again when so much more is held.
    private static let stepByteCount: Int = 1 << 20

    private var meter: MemoryMeter
    private(set) var byteCount: Int = 0
    private var admittedByteCount: Int = stepByteCount

    init(in budget: MemoryBudget?) { meter = MemoryMeter(.results, in: budget) }

    /// Call it before the memory is taken. Throws `.memoryBudget` when there is no room.
    @inline(__always)
    mutating func count(_ moreByteCount: Int) throws(GraphError) {
        byteCount = addSaturating(byteCount, moreByteCount)
        if byteCount > admittedByteCount { try askBudget() }
    }

    private mutating func askBudget() throws(GraphError) {
        admittedByteCount = addSaturating(byteCount, Self.stepByteCount)
        do throws(GraphError) { try meter.resize(to: admittedByteCount) } catch {
            throw GraphError(error.code, "the result does not fit: return less, or stream it. \(error.message)")
        }
    }

    /// What was counted so far has been passed on.
    mutating func release() {
        meter.release()
        byteCount = 0
        admittedByteCount = Self.stepByteCount
    }

    mutating func detach(_ value: Value, in transaction: Transaction) throws(GraphError) -> Datum {
        try count(value.byteCount)
        return try datum(value, in: transaction)
    }

    /// The value itself is counted already, but not what its entities hold.
    private mutating func datum(_ value: Value, in transaction: Transaction) throws(GraphError) -> Datum {
        switch value {
        case .null: return .null
        case .boolean(let flag): return .boolean(flag)
        case .integer(let number): return .integer(number)
        case .float(let number): return .float(number)
        case .string(let text): return .string(text)
        case .bytes(let bytes): return .bytes(bytes)
        case .temporal(let temporal): return Datum(temporal.content)
        case .point(let point): return Datum(point)
        case .list(let list):
            let elements = try data(list.elements, in: transaction)
            return list.coordinateType.map { .vector($0, elements) } ?? .list(elements)
        case .map(let map):
            let values = try data(map.entries.map(\.value), in: transaction)
            return .map(zip(map.entries, values).map { (key: $0.key, value: $1) })
        case .node(let id): return try node(id, in: transaction)
        case .relationship(let id): return try relationship(id, in: transaction)
        case .path(let path):
            let nodes = try data(path.nodes.map(Value.node), in: transaction)
            let relationships = try data(path.relationships.map(Value.relationship), in: transaction)
            return .record(.path, [.list(nodes), .list(relationships)])
        }
    }

    private mutating func data(_ values: [Value], in transaction: Transaction) throws(GraphError) -> [Datum] {
        try values.map { value throws(GraphError) in try datum(value, in: transaction) }
    }

    private mutating func node(_ id: NodeID, in transaction: Transaction) throws(GraphError) -> Datum {
        let labels = transaction.labels(of: id).map { Datum.string(transaction.name(.label, $0)) }
        let properties = try map(transaction.properties(ofNode: id), in: transaction)
        return .record(.node, [Self.number(id.rawValue), .list(labels), properties])
    }

    private mutating func relationship(_ id: RelationshipID, in transaction: Transaction) throws(GraphError) -> Datum {
        guard let record = transaction.relationshipOrDeleted(id) else { return .null }
        let type = Datum.string(transaction.name(.relationshipType, record.type))
        let ends = [record.start, record.end].map { Self.number($0.rawValue) }
        let properties = try map(transaction.properties(ofRelationship: id), in: transaction)
        return .record(.relationship, [Self.number(id.rawValue), type] + ends + [properties])
    }

    private mutating func map(_ properties: [(key: TokenID, value: Value)], in transaction: Transaction)
        throws(GraphError) -> Datum
    {
        let entityByteCount = 256
        let keyByteCount = MemoryLayout<String>.stride
        try count(entityByteCount + keyByteCount * properties.count)
        let entries = try properties.map { property throws(GraphError) in
            (key: transaction.name(.propertyKey, property.key), value: try detach(property.value, in: transaction))
        }
        return .map(entries)
    }

    /// Negative for an entity that exists only in a result.
    private static func number(_ id: UInt64) -> Datum { .integer(Int64(bitPattern: id)) }
}
