internal import Cypher
internal import GraphModel
internal import ProcedureAPI
internal import Storage

// Reading and writing entities by names instead of tokens.
extension ProcedureContext {
    /// For a value that may take far more than the arguments from which it is made.
    func makeMeter() -> GrowthMeter {
        GrowthMeter { byteCount throws(GraphError) in
            try self.check()
            try self.requireRoom(forValueOf: byteCount)
        }
    }

    func outline(of statement: String) throws(GraphError) -> StatementOutline {
        try reserve(scratchByteCount: Parser.byteCountMaximum(forTextOf: statement.utf8.count))
        return try StatementOutline(statement)
    }

    /// Makes a list whose elements take memory of their own.
    func list(count: Int, _ element: (Int) -> Value) throws(GraphError) -> Value {
        var meter = makeMeter()
        var elements: [Value] = []
        for place in 0..<count {
            elements.append(element(place))
            try meter.add(elements[place].byteCount)
        }
        return .list(elements)
    }

    func labels(of node: NodeID) -> [String] { transaction.labels(of: node).map { transaction.name(.label, $0) } }

    func type(of relationship: RelationshipRecord) -> String { transaction.name(.relationshipType, relationship.type) }

    /// Of an entity or a map; none for null. Those of an entity are charged to the statement: see ``chargeRead(_:)``.
    func properties(of value: Value) throws(GraphError) -> [MapEntry] {
        let stored: [(key: TokenID, value: Value)]
        switch value {
        case .null: return []
        case .map(let map): return map.entries
        case .node(let id): stored = transaction.properties(ofNode: id)
        case .relationship(let id): stored = transaction.properties(ofRelationship: id)
        default:
            throw GraphError(
                .typeError, "expected a node, a relationship or a map, not a value of type \(value.kindName)")
        }
        try chargeRead(stored.reduce(0) { $0 + MemoryLayout<String>.stride + $1.value.byteCount })
        return stored.map { (transaction.name(.propertyKey, $0.key), $0.value) }
    }

    func record(_ id: RelationshipID) throws(GraphError) -> RelationshipRecord {
        guard let record = transaction.relationship(id) else {
            throw GraphError(.entityNotFound, "there is no relationship \(id.rawValue)")
        }
        return record
    }

    /// Each once, in the order of their ids.
    func relationships(of node: NodeID, _ direction: Direction = .both, types: [TokenID] = []) throws(GraphError)
        -> [RelationshipRecord]
    {
        // Two ids, an entry of a set that is half full, a sorted copy, and the record.
        let byteCountOfEach = 5 * MemoryLayout<UInt64>.stride + MemoryLayout<RelationshipRecord>.stride
        try reserve(
            scratchByteCount: byteCountOfEach * transaction.expansionCost(node.rawValue, direction, types: types))
        var (neighbours, ids) = (ContiguousArray<UInt64>(), ContiguousArray<UInt64>())
        transaction.expand(node, direction, types: types, neighbours: &neighbours, relationships: &ids)
        try step(1 + ids.count)
        return Set(ids).sorted().compactMap { transaction.relationship(RelationshipID($0)) }
    }

    /// APOC takes an entity, its id, its element id, or a list of these. Null stands for none.
    func entities(_ value: Value, areNodes: Bool) throws(GraphError) -> [Value] {
        let kind = areNodes ? "node" : "relationship"
        switch value {
        case .null: return []
        case .node where areNodes, .relationship where !areNodes: return [value]
        case .list(let list):
            return try list.elements.map { element throws(GraphError) in try entities(element, areNodes: areNodes) }
                .flatMap(\.self)
        case .integer, .float, .string:
            let text = value.asIntegerIfWhole.scalarText
            guard let id = UInt64(text) ?? ElementID.number(in: text, areNodes ? .node : .relationship),
                areNodes ? transaction.nodeExists(NodeID(id)) : transaction.relationship(RelationshipID(id)) != nil
            else {
                throw GraphError(.entityNotFound, "no \(kind) has the id \(value.scalarText.prefix(60))")
            }
            return [areNodes ? .node(NodeID(id)) : .relationship(RelationshipID(id))]
        default: throw GraphError(.typeError, "expected a \(kind) or its id, not a value of type \(value.kindName)")
        }
    }

    func nodes(_ value: Value) throws(GraphError) -> [NodeID] {
        try entities(value, areNodes: true).compactMap { if case .node(let id) = $0 { id } else { nil } }
    }

    /// Each once.
    func records(_ value: Value) throws(GraphError) -> [RelationshipRecord] {
        var records: [RelationshipRecord] = []
        for case .relationship(let id) in try entities(value, areNodes: false).distinct {
            records.append(try record(id))
        }
        return records
    }

    @discardableResult
    func createRelationship(_ type: String, from start: NodeID, to end: NodeID, _ properties: [MapEntry])
        throws(GraphError) -> Value
    {
        try values(
            of: .written("WITH $a AS a, $b AS b CREATE (a)-[r:$($type) $properties]->(b) RETURN r"),
            ["a": .node(start), "b": .node(end), "type": .string(type), "properties": .map(MapValue(properties))]
        ).first ?? .null
    }

    /// Throws `.forbidden` for an entity that is to be replaced by a copy, which would lack the properties that are hidden.
    func requireAllProperties(of entity: Value) throws(GraphError) {
        guard transaction.isFiltered else { return }
        func propertyCount() -> Int {
            switch entity {
            case .node(let id): transaction.properties(ofNode: id).count
            case .relationship(let id): transaction.properties(ofRelationship: id).count
            default: 0
            }
        }
        if propertyCount() == transaction.unfiltered(propertyCount) { return }
        throw GraphError(
            .forbidden, "this would lose properties that the user may not read: it takes READ {*} on what it replaces")
    }

    func delete(_ entity: Value) throws(GraphError) {
        try values(of: .written("WITH $entity AS entity DETACH DELETE entity"), ["entity": entity])
    }
}

extension Value {
    /// Any other value stays as it is.
    var asIntegerIfWhole: Value {
        guard case .float(let number) = self, let whole = Int64(exactly: number) else { return self }
        return .integer(whole)
    }

    /// Of entries with one key, the last gives the value.
    static func merged(_ entries: some Sequence<MapEntry>) -> Value {
        var (result, places) = ([MapEntry](), [CodeUnitKey: Int]())
        for entry in entries {
            let place = places[CodeUnitKey(entry.key)] ?? result.count
            places[CodeUnitKey(entry.key)] = place
            if place == result.count { result.append(entry) } else { result[place] = entry }
        }
        return .map(MapValue(result))
    }

    var isMap: Bool { if case .map = self { true } else { false } }

    /// Whether it is a map, a node or a relationship.
    var hasProperties: Bool {
        switch self {
        case .map, .node, .relationship: true
        default: false
        }
    }

    /// The elements of a list, or the value alone.
    var asList: [Value] { if case .list(let list) = self { list.elements } else { [self] } }
}

extension Arguments {
    /// Labels often come from data, so a null among them stands for none.
    func labels(_ index: Int) throws(GraphError) -> [String] {
        try list(index).filter { !$0.isNull }.map { element throws(GraphError) in
            guard case .string(let label) = element else { throw wrong(index, "a list of strings", element) }
            return label.text
        }
    }

    /// The empty string for null.
    func stringOrEmpty(_ index: Int) throws(GraphError) -> String { self[index].isNull ? "" : try string(index) }
}

extension MapValue {
    var parameters: [String: Value] { Dictionary(entries.map { ($0.key, $0.value) }) { $1 } }

    var keys: [String] { entries.map(\.key) }

    /// Its entries as parameters, and as the values of the variables that a composed statement declares.
    var parametersAndVariables: [String: Value] {
        var all = parameters
        all[ComposedStatement.variablesParameter] = .map(self)
        return all
    }
}

extension Sequence where Element: Hashable {
    var distinct: [Element] {
        var seen: Set<Element> = []
        return filter { seen.insert($0).inserted }
    }
}
