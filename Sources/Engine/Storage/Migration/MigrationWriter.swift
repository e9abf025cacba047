package import GraphModel

/// Carries out the steps of a ``Migration`` in a transaction.
package struct MigrationWriter {
    private let transaction: Transaction
    /// The indexes and constraints that could not be made, each with the reason.
    package private(set) var refusedRules: [String] = []

    /// Of one ``MigrationChange/clearPart``.
    private static let clearedCountMaximum: Int = 10_000

    package init(in transaction: Transaction) { self.transaction = transaction }

    /// As the transaction sees it.
    package var migration: Migration? { transaction.currentSchema.migration }

    /// Applies a ``MigrationBatch``. Returns false, and changes nothing, if that expects another state.
    ///
    /// - Throws: `.argumentError` for a database that is not empty at the beginning, and for changes that do not fit the graph.
    package mutating func apply(_ bytes: [UInt8]) throws(GraphError) -> Bool {
        try transaction.requireWritable()
        var batch = try MigrationBatch.Reader(bytes)
        let current = migration
        guard batch.expects(current) else { return false }
        let next = batch.next
        let continues = current?.isUnderWay ?? false
        guard next.step == (current?.step ?? 0) + 1,
            continues ? codeUnitsEqual(next.source, current?.source ?? "") : next.phase == .copying
        else { throw GraphError(.argumentError, "this batch does not continue the migration of this database") }
        try set(next)
        if !continues { try makeEmpty() }
        while let change = try batch.nextChange() {
            guard next.isUnderWay else { throw GraphError(.argumentError, "the end of a migration brings no changes") }
            try apply(change)
        }
        return true
    }

    /// Opens the database to writers as it is. Throws `.argumentError` if no migration is under way.
    package func abandon() throws(GraphError) {
        try transaction.requireWritable()
        guard var next = migration, next.isUnderWay else {
            throw GraphError(.argumentError, "this database is not being migrated")
        }
        next.phase = .abandoned
        next.step += 1
        try set(next)
    }

    private func set(_ migration: Migration) throws(GraphError) {
        var next = migration
        let writes = transaction.writes
        next.firstOwnNodeID = next.isUnderWay ? 0 : max(transaction.nodeIDEnd, writes?.createdNodesEnd ?? 0)
        next.firstOwnRelationshipID =
            next.isUnderWay ? 0 : max(transaction.relationshipIDEnd, writes?.createdRelationshipsEnd ?? 0)
        var schema = transaction.currentSchema
        try schema.apply(.setMigration(next))
        try transaction.record(.setMigration(next))
        writes?.schema = schema
    }

    /// A new database may have the reference node, or keep its id. The source has its own use for that.
    private func makeEmpty() throws(GraphError) {
        let reference = NodeID(0)
        let hasBareReference =
            transaction.nodeExists(reference) && transaction.labels(of: reference).isEmpty
            && transaction.properties(ofNode: reference).isEmpty
        let nodeCount = transaction.nodeCount() - (hasBareReference ? 1 : 0)
        let relationshipCount = transaction.relationshipCount()
        let ruleCount = transaction.schemaRules.count
        guard nodeCount + relationshipCount + ruleCount == 0 else {
            throw GraphError(
                .argumentError,
                "a migration needs an empty database, and this one has \(nodeCount) nodes, \(relationshipCount) relationships and \(ruleCount) indexes and constraints: name another one, or empty it with CREATE OR REPLACE DATABASE"
            )
        }
        if hasBareReference { try transaction.deleteNode(reference) }
        guard transaction.reservesReferenceNode else { return }
        try transaction.dropManualIndex(.node, named: transaction.currentSchema.manualIndexes[0].name)
    }

    // MARK: Changes

    private mutating func apply(_ change: MigrationChange) throws(GraphError) {
        switch change {
        case .createNode(let id, let labels, let properties): try createNode(id, labels, properties)
        case .changeNode(let id, let labels, let properties):
            if let labels { try setLabels(labels, of: NodeID(id)) }
            for (key, value) in properties { try transaction.setProperty(key, to: value, ofNode: NodeID(id)) }
        case .deleteNode(let id): try transaction.deleteNode(NodeID(id))
        case .createRelationship(let id, let type, let start, let end, let properties):
            try createRelationship(id, type, from: start, to: end, properties)
        case .changeRelationship(let id, let properties):
            for (key, value) in properties {
                try transaction.setProperty(key, to: value, ofRelationship: RelationshipID(id))
            }
        case .deleteRelationship(let id): try transaction.deleteRelationship(RelationshipID(id))
        case .createRule(let rule): try create(rule)
        case .dropRule(let name):
            if let rule = transaction.schemaRule(named: name) { try transaction.dropSchemaRule(rule.id) }
        case .clearPart: try clearPart()
        }
    }

    private func createNode(_ id: UInt64, _ labels: [String], _ properties: MigrationChange.Properties)
        throws(GraphError)
    {
        if transaction.nodeExists(NodeID(id)) || transaction.hasDeleted(NodeID(id)) { throw Self.taken("node", id) }
        let stored = try transaction.numbered(properties)
        try transaction.recordCreation(
            .createNode(id, labels: try transaction.distinctNumbers(.label, labels), properties: stored))
        if transaction.followsProperties { try transaction.follow(.node, id, stored) }
    }

    private func createRelationship(
        _ id: UInt64, _ type: String, from start: UInt64, to end: UInt64, _ properties: MigrationChange.Properties
    ) throws(GraphError) {
        if transaction.relationship(RelationshipID(id)) != nil || transaction.hasDeleted(RelationshipID(id)) {
            throw Self.taken("relationship", id)
        }
        try transaction.requireAttachable(NodeID(start))
        try transaction.requireAttachable(NodeID(end))
        let stored = try transaction.numbered(properties)
        let token = try transaction.number(.relationshipType, type)
        try transaction.recordCreation(.createRelationship(id, type: token, start: start, end: end, properties: stored))
        if transaction.followsProperties { try transaction.follow(.relationship, id, stored) }
    }

    private static func taken(_ kind: String, _ id: UInt64) -> GraphError {
        GraphError(.argumentError, "\(kind) \(id) cannot be created: it exists, or this transaction has deleted it")
    }

    private func setLabels(_ names: [String], of node: NodeID) throws(GraphError) {
        let wanted = try transaction.distinctNumbers(.label, names)
        for label in transaction.labels(of: node) where !wanted.contains(label) {
            try transaction.removeLabel(transaction.name(.label, label), from: node)
        }
        for name in names { try transaction.addLabel(name, to: node) }
    }

    /// The commit does not wait for the rule: the source has checked its graph against it.
    private mutating func create(_ rule: MigrationChange.Rule) throws(GraphError) {
        if transaction.schemaRule(named: rule.name) != nil { return }
        do throws(GraphError) {
            let made = try transaction.create(
                rule.kind, rule.entity, rule.tokens[0], rule.keys, rule.name, variant: rule.variant,
                otherTokenNames: Array(rule.tokens.dropFirst()))
            transaction.writes?.backgroundConstraints.append(made.id)
        } catch  where error.code == .schemaRuleExists || error.code == .argumentError {
            refusedRules.append("\(rule.name): \(error.message)")
        }
    }

    private func clearPart() throws(GraphError) {
        for rule in transaction.schemaRules { try transaction.dropSchemaRule(rule.id) }
        var ids: ContiguousArray<UInt64> = []
        var cursor: UInt64 = 0
        _ = transaction.scanRelationships(type: nil, cursor: &cursor, limit: Self.clearedCountMaximum, into: &ids)
        for id in ids { try transaction.deleteRelationship(RelationshipID(id)) }
        guard ids.isEmpty else { return }
        cursor = 0
        _ = transaction.scanNodes(label: nil, cursor: &cursor, limit: Self.clearedCountMaximum, into: &ids)
        for id in ids { try transaction.deleteNode(NodeID(id)) }
    }
}
