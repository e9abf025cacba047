internal import Cypher
internal import GraphModel
internal import Transfer

/// The script that runs after neo4j-admin. It adds what no CSV file can hold, such as empty lists, and then the schema.
///
/// An entity that needs it has its id in a property more, and a node a label more. The script removes both.
struct AdminAmendments {
    static let labelName: String = "_Exported"
    static let propertyName: String = "_exportedID"

    let file: ExportFile
    /// The rows that wait, and the statement that they go into, from its MATCH on.
    private var rows: [String] = []
    private var rowsByteCount: Int = 0
    private var statement: String = ""
    /// The names of the indexes by which entities are found, by their patterns.
    private var indexes: [CodeUnitKey: String] = [:]

    private static let writer: CypherWriter = .scriptForNeo4j
    private static let rowCountMaximum: Int = 1000
    private static let byteCountMaximum: Int = 1 << 20

    init(_ path: String) throws(GraphError) { file = try ExportFile(path, isPacked: false) }

    mutating func amend(node id: String, labels: [String], _ properties: [(name: String, value: Value)])
        throws(GraphError)
    {
        let label = Self.labelName.cypherName
        let key = Self.propertyName.cypherName
        try requireIndex(for: "(x:\(label))")
        let added = labels.isEmpty ? "" : ", x" + labels.map { ":" + $0.cypherName }.joined()
        try add(
            id, properties, to: "MATCH (x:\(label) {\(key): row.i}) SET x += row.p\(added) REMOVE x:\(label), x.\(key)")
    }

    mutating func amend(relationship id: String, type: String, _ properties: [(name: String, value: Value)])
        throws(GraphError)
    {
        let key = Self.propertyName.cypherName
        try requireIndex(for: "()-[x:\(type.cypherName)]-()")
        try add(
            id, properties, to: "MATCH ()-[x:\(type.cypherName) {\(key): row.i}]->() SET x += row.p REMOVE x.\(key)")
    }

    mutating func finish(with rules: [GraphLine.Rule]) throws(GraphError) {
        try writeRows()
        for name in indexes.values.sorted() { try write("DROP INDEX \(name)") }
        for rule in rules { try write(rule.statement(by: Self.writer)) }
        try file.finish()
    }

    private mutating func requireIndex(for pattern: String) throws(GraphError) {
        guard indexes[CodeUnitKey(pattern)] == nil else { return }
        let name = "_exported_\(indexes.count + 1)".cypherName
        indexes[CodeUnitKey(pattern)] = name
        try write("CREATE INDEX \(name) IF NOT EXISTS FOR \(pattern) ON (x.\(Self.propertyName.cypherName))")
        try write("CALL db.awaitIndexes(86400)")
    }

    private mutating func add(_ id: String, _ properties: [(name: String, value: Value)], to next: String)
        throws(GraphError)
    {
        if !codeUnitsEqual(next, statement) || rows.count >= Self.rowCountMaximum
            || rowsByteCount >= Self.byteCountMaximum
        {
            try writeRows()
        }
        statement = next
        let row = "{i: \(Self.writer.literal(.string(id))), p: \(Self.writer.map(properties))}"
        rows.append(row)
        rowsByteCount += row.utf8.count
    }

    private mutating func writeRows() throws(GraphError) {
        if rows.isEmpty { return }
        try write("UNWIND [\(rows.joined(separator: ", "))] AS row \(statement)")
        rows = []
        rowsByteCount = 0
    }

    private func write(_ statement: String) throws(GraphError) { try file.write(Array((statement + ";\n").utf8)) }
}
