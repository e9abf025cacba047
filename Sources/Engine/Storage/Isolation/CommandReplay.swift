internal import GraphModel

/// Repeats the commands of a transaction in another one, with the same ids for new entities.
struct CommandReplay {
    private let old: Transaction
    private let new: Transaction

    init(from old: Transaction, into new: Transaction) { (self.old, self.new) = (old, new) }

    /// Returns false when a command does not fit the new snapshot.
    func run(upTo savepoint: Savepoint) -> Bool {
        guard let writes = old.writes else { return false }
        for claim in writes.claims[..<savepoint.claimCount] { new.writes?.claims.append(claim) }
        for command in writes.commands.decoded(0..<savepoint.commandCount) {
            // Another transaction may have introduced the same names.
            let renumbered =
                writes.newNames.isEmpty
                ? command
                : command.mapTokens { kind, token in
                    token & Command.provisionalBit == 0
                        ? token : (try? new.number(kind, old.name(kind, token))) ?? token
                }
            do throws(GraphError) { try replay(renumbered) } catch { return false }
        }
        for declared in writes.declaredNames {
            do throws(GraphError) { try new.declareName(declared.kind, declared.name) } catch { return false }
        }
        if let own = new.writes.map({ $0.createdNodesEnd + $0.createdRelationshipsEnd }), own > 0 {
            new.writes?.idEpoch = writes.idEpoch
            new.writes?.hasIDs = true
        }
        return true
    }

    /// Automatic indexes have commands of their own, so nothing here updates them.
    private func replay(_ command: Command) throws(GraphError) {
        switch command {
        case .createNode: try new.recordCreation(command)
        case .createRelationship(_, _, let start, let end, _):
            try new.requireAttachable(NodeID(start))
            try new.requireAttachable(NodeID(end))
            try new.recordCreation(command)
        case .deleteNode(let id): try new.deleteNode(NodeID(id))
        case .deleteRelationship(let id): try new.deleteRelationship(RelationshipID(id))
        case .setNodeProperty(let id, _, _): try new.record(command, at: try new.nodeDraft(NodeID(id)))
        case .setRelationshipProperty(let id, _, _):
            try new.record(command, at: try new.relationshipDraft(RelationshipID(id)))
        case .addLabel(let id, let label): try new.addLabel(new.name(.label, label), to: NodeID(id))
        case .removeLabel(let id, let label): try new.removeLabel(new.name(.label, label), from: NodeID(id))
        case .addToManualIndex(let id, let entity, let key, let value):
            let (index, value) = try entry(id, value)
            try new.requireExists(index.entity.entity(entity))
            try new.add(entity, to: index, key, value)
        case .removeFromManualIndex(let id, let entity, let key, let value):
            let (index, value) = try entry(id, value)
            try new.remove(entity, from: index, key, value)
        case .createSchemaRule(let rule):
            let keys = rule.keys.map { new.name(.propertyKey, $0) }
            try new.create(
                rule.kind, rule.entity, new.name(rule.tokenKind, rule.token), keys, rule.name, variant: rule.variant,
                otherTokenNames: rule.otherTokens.map { new.name(rule.tokenKind, $0) })
        case .dropSchemaRule(let id): try new.dropSchemaRule(id)
        case .setSchemaRuleState, .createManualIndex, .dropManualIndex, .setAutoIndexing, .setAccount, .dropAccount,
            .setCaptureMode, .setDatabase, .forgetDatabase, .setStoreRole, .setRole, .dropRole, .setMigration:
            // These depend on reads of the schema, which are not tracked.
            guard new.view.schema.schema == old.view.schema.schema else { throw Self.misfit }
            var schema = new.currentSchema
            try schema.apply(command)
            new.writes?.schema = schema
            new.writes?.lastFilling = nil
            try new.record(command)
        case .createToken, .noteRequest, .compareGraphs, .noteChanges: throw Self.misfit
        }
    }

    private func entry(_ id: SchemaRuleID, _ value: Value) throws(GraphError) -> (ManualIndex, IndexedValue) {
        guard let index = new.currentSchema.manualIndex(id), let value = IndexedValue(stored: value) else {
            throw Self.misfit
        }
        return (index, value)
    }

    private static let misfit = GraphError(.conflict, "a command does not fit the newer snapshot")
}
