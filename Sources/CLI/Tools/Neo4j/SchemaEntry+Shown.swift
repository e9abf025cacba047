internal import BoltClient
internal import GraphModel
internal import Neo4jStore

// From the rows of SHOW CONSTRAINTS and SHOW INDEXES.
extension SchemaEntry {
    init(shownConstraint row: Value) {
        let type = row[field: "type"].string
        let endings: [(String, Kind)] = [("UNIQUENESS", .uniqueness), ("EXISTENCE", .existence), ("KEY", .key)]
        self.init(endings.first { type.hasSuffix($0.0) }?.1 ?? .other("\(type) constraint"), shown: row)
        guard type.hasSuffix("PROPERTY_TYPE") else { return }
        // The parts of `INTEGER | LIST<STRING NOT NULL>`.
        let alternatives = row[field: "propertyType"].string.split(separator: "|")
        self = asConstraint(onTypes: alternatives.map { $0.split(separator: " ").joined(separator: " ") })
    }

    /// nil for the look-up of labels.
    init?(shownIndex row: Value) {
        let config = row[field: "options"][field: "indexConfig"].entries
        guard let index = SchemaEntry(.index, shown: row).asIndex(ofType: row[field: "type"].string, config: config)
        else { return nil }
        self = index
    }

    private init(_ kind: Kind, shown row: Value) {
        self.init(
            kind, name: row[field: "name"].string, isOfNodes: row[field: "entityType"].string == "NODE",
            tokens: row[field: "labelsOrTypes"].strings, keys: row[field: "properties"].strings)
    }
}
