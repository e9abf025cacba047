internal import CHeader
internal import GraphModel
internal import Storage

/// Writes a new store from Arrow tables, with the bulk importer.
///
/// Nodes get their ids in the order of their rows. The keys of all nodes stay in memory, and everything else is bounded by
/// the importer's limit.
final class TableImport {
    /// The column that holds keys which are not stored, as in the import of CSV files.
    private static let unstoredColumn: String = ":ID"

    private let importer: BulkImporter
    private let cancellation: Cancellation
    private var spaces: [CodeUnitKey: KeySpace] = [:]
    private var nodeCount: UInt64 = 0
    private var relationshipCount: UInt64 = 0
    /// One array serves all rows.
    private var properties: [Property] = []

    private init(_ importer: BulkImporter, _ cancellation: Cancellation) {
        self.importer = importer
        self.cancellation = cancellation
    }

    static func run(
        into directory: String, _ nodes: [martlet_node_table], _ relationships: [martlet_relationship_table],
        _ cancellation: Cancellation
    ) throws(GraphError) {
        try ForkGuard.check()
        try StagingDirectory.build(directory) { work throws(GraphError) in
            let tables = TableImport(BulkImporter(into: work + "/store"), cancellation)
            _ = try tables.importer.run(keepingIDs: true) { feed throws(GraphError) in
                for table in nodes { try tables.add(table, to: &feed) }
            } relationships: { feed throws(GraphError) in
                for table in relationships { try tables.add(table, to: &feed) }
                tables.spaces = [:]
            }
        }
    }

    private func add(_ nodes: martlet_node_table, to feed: inout NodeFeed) throws(GraphError) {
        let table = try ArrowTable(nodes.rows)
        let names = try CValueReader.texts(nodes.labels, "a label")
        let labels = try names.map { name throws(GraphError) in try token(.label, name) }
        let columns = try propertyColumns(of: table, except: [Self.unstoredColumn])
        var key: KeyColumn?
        if nodes.key_column != nil {
            let space = CodeUnitKey(try CValueReader.text(nodes.key_space, "key_space"))
            spaces[space] = spaces[space] ?? KeySpace()
            key = try keyColumn(nodes.key_column, nodes.key_space, of: table)
        }
        try table.forEachRow(until: cancellation) { row throws(GraphError) in
            try key?.insert(row, node: nodeCount)
            try readProperties(of: row, columns)
            try feed.add(nodeCount, labels: labels, &properties)
            nodeCount += 1
        }
    }

    private func add(_ relationships: martlet_relationship_table, to feed: inout RelationshipFeed) throws(GraphError) {
        let table = try ArrowTable(relationships.rows)
        let type = try token(.relationshipType, try CValueReader.text(relationships.type, "the type"))
        let start = try keyColumn(relationships.start_column, relationships.start_space, of: table)
        let end = try keyColumn(relationships.end_column, relationships.end_space, of: table)
        let columns = try propertyColumns(of: table, except: [start, end].map { table.columns[$0.column].name })
        try table.forEachRow(until: cancellation) { row throws(GraphError) in
            let startNode = try start.find(row)
            let endNode = try end.find(row)
            try readProperties(of: row, columns)
            let isAdded = try feed.add(relationshipCount, type: type, from: startNode, to: endNode, &properties)
            invariant(isAdded, "relationship \(relationshipCount) has lost node \(startNode) or \(endNode)")
            relationshipCount += 1
        }
    }

    private func token(_ kind: TokenKind, _ name: String) throws(GraphError) -> TokenID {
        if name.isEmpty { throw GraphError(.argumentError, "a label or relationship type cannot be empty") }
        return importer.token(kind, name)
    }

    private func keyColumn(_ column: UnsafePointer<CChar>?, _ space: UnsafePointer<CChar>?, of table: ArrowTable)
        throws(GraphError) -> KeyColumn
    {
        let name = try CValueReader.text(space, "the space of a key")
        guard let keys = spaces[CodeUnitKey(name)] else {
            throw GraphError(.argumentError, "no table of nodes has the keys \"\(name)\": add one, or name its key")
        }
        return KeyColumn(
            column: try table.column(named: try CValueReader.text(column, "the column of a key")), keys: keys)
    }

    /// In the order of their tokens, which spares the feed a sort for each row.
    private func propertyColumns(of table: ArrowTable, except others: [String]) throws(GraphError) -> [PropertyColumn] {
        try table.requireNames()
        return table.columns.enumerated()
            .filter { _, field in !others.contains { codeUnitsEqual($0, field.name) } }
            .map { column, field in PropertyColumn(column: column, key: importer.token(.propertyKey, field.name)) }
            .sorted { $0.key < $1.key }
    }

    private func readProperties(of row: ArrowTable.Row, _ columns: [PropertyColumn]) throws(GraphError) {
        properties.removeAll(keepingCapacity: true)
        for column in columns {
            let value = try row.property(column.column)
            if !value.isNull { properties.append(Property(key: column.key, value: value)) }
        }
    }
}

private struct PropertyColumn {
    let column: Int
    let key: TokenID
}

private struct KeyColumn {
    let column: Int
    let keys: KeySpace

    func insert(_ row: ArrowTable.Row, node: UInt64) throws(GraphError) {
        let key = try row.key(column)
        if keys.insert(key, node: node) { return }
        throw row.located(GraphError(.constraintViolation, "an earlier node has the key \(Self.text(key)) too"), column)
    }

    func find(_ row: ArrowTable.Row) throws(GraphError) -> UInt64 {
        let key = try row.key(column)
        if let node = keys.find(key) { return node }
        throw row.located(GraphError(.entityNotFound, "no node has the key \(Self.text(key))"), column)
    }

    private static func text(_ key: Value) -> String {
        switch key {
        case .integer(let number): "\(number)"
        case .float(let number): "\(number)"
        case .string(let string): "\"\(string.text)\""
        default: "of this \(key.kindName)"
        }
    }
}

/// Finds nodes by their keys, which are equal as in Cypher: 1 is 1.0.
private final class KeySpace {
    /// The node of each small whole number, which is its index. Keys that number the rows need no hashing.
    private var dense: [UInt32] = []
    private var others: [Value: UInt32] = [:]
    private var count: Int = 0

    /// No node of an import has this id.
    private static let noNode: UInt32 = .max

    /// Returns false if the key is known.
    func insert(_ key: Value, node: UInt64) -> Bool {
        if find(key) != nil { return false }
        count += 1
        // At least a quarter of the array is in use, once it is long.
        let denseCountMaximum = 1024 + 4 * count
        if let index = Self.index(of: key), index < denseCountMaximum {
            dense += repeatElement(Self.noNode, count: max(0, index + 1 - dense.count))
            dense[index] = UInt32(clamping: node)
        } else {
            others[key] = UInt32(clamping: node)
        }
        return true
    }

    func find(_ key: Value) -> UInt64? {
        if let index = Self.index(of: key), index < dense.count, dense[index] != Self.noNode {
            return UInt64(dense[index])
        }
        return others.isEmpty ? nil : others[key].map(UInt64.init)
    }

    private static func index(of key: Value) -> Int? {
        switch key {
        case .integer(let number): UInt32(exactly: number).map(Int.init)
        case .float(let number): UInt32(exactly: number).map(Int.init)
        default: nil
        }
    }
}
