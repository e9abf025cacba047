package import GraphModel

/// Keeps all other writers from a graph while a ``Migration`` is under way.
///
/// Users, roles and the catalog may change. So may a constraint be dropped, for one that is stricter here than at the source
/// would end the migration.
package enum MigrationFence {
    /// Throws `.readOnly` if the transaction has changed what only the migration may.
    package static func requirePassage(of transaction: Transaction) throws(GraphError) {
        guard transaction.view.schema.schema.isMigrating, !isStep(transaction), let writes = transaction.writes else {
            return
        }
        let schema = transaction.view.schema.schema
        guard writes.commands.decoded(0..<writes.commands.count).contains(where: { concerns($0, in: schema) }) else {
            return
        }
        var refusal = GraphError(
            .readOnly,
            "this database is being migrated from Neo4j, and takes no other writes until `martlet import --finish`")
        refusal.isOfReadOnlyAccess = true
        throw refusal
    }

    /// Whether the transaction moves a migration on.
    static func isStep(_ transaction: Transaction) -> Bool {
        guard let changed = transaction.writes?.schema else { return false }
        return changed.migration != transaction.view.schema.schema.migration
    }

    /// Whether one of the commands is refused during a migration.
    static func concerns(_ commands: CommandList, in schema: Schema) -> Bool {
        let others = commands.otherCommands
        return commands.count > others.count || others.contains { concerns($0, in: schema) }
    }

    private static func concerns(_ command: Command, in schema: Schema) -> Bool {
        switch command {
        case .createNode, .deleteNode, .createRelationship, .deleteRelationship, .setNodeProperty,
            .setRelationshipProperty, .addLabel, .removeLabel, .addToManualIndex, .removeFromManualIndex,
            .createSchemaRule:
            true
        case .dropSchemaRule(let id): schema.rule(id)?.kind == .index
        case .createToken, .setSchemaRuleState, .createManualIndex, .dropManualIndex, .setAutoIndexing, .noteRequest,
            .compareGraphs, .setAccount, .dropAccount, .setCaptureMode, .noteChanges, .setDatabase, .forgetDatabase,
            .setStoreRole, .setRole, .dropRole, .setMigration:
            false
        }
    }
}
