internal import FileSystem
package import GraphModel

/// Compares a graph with a ``MigrationBatch`` that would create a part of it.
package struct MigrationCheck {
    /// How many nodes and relationships of the batch are missing, or differ.
    package private(set) var differenceCount: Int = 0
    /// The first of them, for people.
    package private(set) var differences: [String] = []
    /// The names of the indexes and constraints of the batch that are missing, differ, or have failed.
    package private(set) var missingRules: [String] = []

    private let transaction: Transaction

    private static let namedCountMaximum: Int = 10

    /// nil if the batch expects another state of the migration.
    package init?(_ bytes: [UInt8], in transaction: Transaction) throws(GraphError) {
        self.transaction = transaction
        var batch = try MigrationBatch.Reader(bytes)
        guard batch.expects(transaction.currentSchema.migration) else { return nil }
        while let change = try batch.nextChange() { try compare(change) }
    }

    private mutating func compare(_ change: MigrationChange) throws(GraphError) {
        switch change {
        case .createNode(let id, let labels, let properties):
            note(difference(ofNode: NodeID(id), labels, properties), in: "node \(id)")
        case .createRelationship(let id, let type, let start, let end, let properties):
            let ends = (start: NodeID(start), end: NodeID(end))
            note(difference(ofRelationship: RelationshipID(id), type, ends, properties), in: "relationship \(id)")
        case .createRule(let rule): if !has(rule) { missingRules.append(rule.name) }
        case .changeNode, .deleteNode, .changeRelationship, .deleteRelationship, .dropRule, .clearPart:
            throw GraphError(.argumentError, "only what a batch creates can be compared")
        }
    }

    private mutating func note(_ difference: String?, in entity: @autoclosure () -> String) {
        guard let difference else { return }
        differenceCount += 1
        if differences.count < Self.namedCountMaximum { differences.append("\(entity()) \(difference)") }
    }

    private func difference(ofNode node: NodeID, _ labels: [String], _ properties: MigrationChange.Properties)
        -> String?
    {
        guard transaction.nodeExists(node) else { return "is missing" }
        let stored = transaction.labels(of: node)
        let hasAll = labels.allSatisfy { transaction.token(.label, $0).map(stored.contains) ?? false }
        guard hasAll, stored.count == labels.count else { return "has other labels" }
        return difference(transaction.properties(ofNode: node), from: properties)
    }

    private func difference(
        ofRelationship id: RelationshipID, _ type: String, _ ends: (start: NodeID, end: NodeID),
        _ properties: MigrationChange.Properties
    ) -> String? {
        guard let record = transaction.relationship(id) else { return "is missing" }
        guard record.type == transaction.token(.relationshipType, type) else { return "has another type" }
        guard record.start == ends.start, record.end == ends.end else { return "connects other nodes" }
        return difference(transaction.properties(ofRelationship: id), from: properties)
    }

    private func difference(_ found: [(key: TokenID, value: Value)], from wanted: MigrationChange.Properties) -> String?
    {
        let stored = found.map { Property(key: $0.key, value: $0.value) }
        for (key, value) in wanted {
            let own = transaction.token(.propertyKey, key).flatMap(stored.value)
            guard Self.bytes(of: own) == Self.bytes(of: value.asProperty) else {
                return "differs in the property `\(key)`"
            }
        }
        return stored.count == wanted.count ? nil : "has further properties"
    }

    /// Values that Cypher takes for equal, such as 1 and 1.0, have different ones.
    private static func bytes(of value: Value?) -> [UInt8] {
        var writer = ByteWriter(reservingByteCount: 32)
        if let value { ValueCodec.encode(value, into: &writer) }
        return writer.bytes
    }

    private func has(_ wanted: MigrationChange.Rule) -> Bool {
        guard let rule = transaction.schemaRule(named: wanted.name), rule.state != .failed else { return false }
        return rule.kind == wanted.kind && rule.entity == wanted.entity
            && rule.tokens == wanted.tokens.map { transaction.token(rule.tokenKind, $0) }
            && rule.keys == wanted.keys.map { transaction.token(.propertyKey, $0) }
    }
}
