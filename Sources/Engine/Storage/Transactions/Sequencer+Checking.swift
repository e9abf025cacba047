internal import FileSystem
internal import GraphModel

// Whether a write set may follow what was ordered since its snapshot: the table at ``Sequencer``.
extension Sequencer {
    /// What the commands of one write set have shown of named indexes.
    private struct IndexCheck {
        var created: [ManualIndex] = []
        /// The index of the last addition: mostly the next one is for the same.
        var last: (id: SchemaRuleID, isOfNodes: Bool)?
    }

    /// - Parameter areNamesKnown: whether the caller has made sure of that.
    func check(_ writeSet: WriteSet, _ epoch: Epoch, areNamesKnown: Bool) throws(GraphError) {
        if let tag = writeSet.requestID.flatMap(CommitTag.init), tag.epoch != epoch {
            throw GraphError(.masterChanged, "the commit was meant for the master of \(tag.epoch): nothing was applied")
        }
        try checkSnapshot(of: writeSet, epoch)
        try checkSchema(writeSet)
        if !areNamesKnown { try writeSet.requireKnownNames(in: tokens) }
        if writeSet.commands.otherCommands.contains(where: \.isStepOfMigration) {
            try checkStepOfMigration(writeSet)
        } else {
            try checkBesideMigration(writeSet)
            try requireReservedIDs(writeSet, epoch)
        }
        var indexes = IndexCheck()
        for command in writeSet.commands.otherCommands { try check(command, writeSet, &indexes) }
        guard writeSet.base < position.transactionID else { return }
        if writeSet.commands.count > writeSet.commands.createdNodes.count {
            try writeSet.commands.forEachBlock { block throws(GraphError) in
                window.prefetch(block)
                for command in block { try check(command, writeSet) }
            } other: { _ throws(GraphError) in
            }
        }
        var merged: [UInt64: MergeBinding] = [:]
        for claim in writeSet.claims {
            if let entity = claim.touchedEntity { try requireUnchanged(entity, writeSet) }
            if let binding = claim.mergeBinding { merged[claim.keyHash] = binding }
        }
        if !merged.isEmpty { try requireStillMissing(merged, writeSet) }
    }

    /// A step has found the migration where its sender expected it. The first one has found the database empty.
    private func checkStepOfMigration(_ writeSet: WriteSet) throws(GraphError) {
        try requireNoConflict(since: schema.isMigrating ? migrationChange : position.transactionID, writeSet)
        let highest = max(writeSet.commands.createdNodes.highest, writeSet.commands.createdRelationships.highest)
        guard highest < Manifest.idLimit else {
            throw GraphError(.invalidRequest, "id \(highest) is not below \(Manifest.idLimit)")
        }
    }

    /// ``MigrationFence`` has gone by the snapshot. If that is current, it holds here too.
    private func checkBesideMigration(_ writeSet: WriteSet) throws(GraphError) {
        guard writeSet.base < migrationChange, MigrationFence.concerns(writeSet.commands, in: schema) else { return }
        try requireNoConflict(since: migrationChange, writeSet)
    }

    private func requireNoConflict(since change: TransactionID, _ writeSet: WriteSet) throws(GraphError) {
        guard writeSet.base < change else { return }
        throw GraphError(
            .conflict,
            "a migration and this transaction, which began at \(writeSet.base), are separated by \(change): run it again",
            conflictingTransaction: change)
    }

    /// Throws when another transaction may have created the pattern of a merged relationship.
    private func requireStillMissing(_ merged: [UInt64: MergeBinding], _ writeSet: WriteSet) throws(GraphError) {
        func isAttached(_ node: UInt64) -> Bool {
            changes(of: EntityKey(id: node, isNode: true), writeSet)?.attached ?? .zero > writeSet.base
        }
        // The other transaction may have introduced the same names.
        let known = writeSet.newNames.map { tokens.token($0.kind, $0.name) }
        func final(_: TokenKind, _ token: TokenID) -> TokenID {
            token & Command.provisionalBit == 0 ? token : known[Int(token & ~Command.provisionalBit)] ?? token
        }
        let commands = writeSet.commands.decoded.map { known.isEmpty ? $0 : $0.mapTokens(final) }
        var patterns = MergedPatterns()
        for new in CreatedRelationship.all(in: commands, withAddedLabels: false) {
            guard let binding = merged[new.id], !binding.contains(.start) || isAttached(new.start),
                !binding.contains(.end) || isAttached(new.end)
            else { continue }
            patterns.add(new, binding)
        }
        guard !patterns.isEmpty, let winner = recentRelationships.lastCreator(of: patterns, after: writeSet.base) else {
            return
        }
        throw GraphError(
            .conflict,
            "a relationship that this transaction merges may have been created by \(winner) after it began at \(writeSet.base): run it again",
            conflictingTransaction: winner)
    }

    /// Throws when the changes since the snapshot are not remembered, or the snapshot is of another log.
    private func checkSnapshot(of writeSet: WriteSet, _ epoch: Epoch) throws(GraphError) {
        let floor = window.floor
        guard writeSet.base >= floor else {
            throw GraphError(
                .conflict,
                "the transaction began at \(writeSet.base), changes are remembered from \(floor) on: run it again",
                conflictingTransaction: floor)
        }
        // With optimistic commits a former master may have had other transactions with the same numbers. A snapshot
        // from there shows a graph that never was in this log.
        let known = writeSet.base > start.transactionID ? epoch : start.epoch
        guard writeSet.baseEpoch.map({ $0 == known }) ?? true else {
            throw GraphError(
                .conflict,
                "the transaction began at \(writeSet.base) of \(writeSet.baseEpoch ?? .zero), which is not in this log: run it again"
            )
        }
    }

    private func check(_ command: EntityCommand, _ writeSet: WriteSet) throws(GraphError) {
        switch command {
        case .createNode: break
        case .createRelationship(_, _, let start, let end, _):
            try requireUndeleted(EntityKey(id: start, isNode: true), writeSet)
            try requireUndeleted(EntityKey(id: end, isNode: true), writeSet)
        case .setNodeProperty(let id, _), .addLabel(let id, _), .removeLabel(let id, _):
            try requireUnchanged(EntityKey(id: id, isNode: true), writeSet)
        case .setRelationshipProperty(let id, _), .deleteRelationship(let id):
            try requireUnchanged(EntityKey(id: id, isNode: false), writeSet)
        case .deleteNode(let id):
            let key = EntityKey(id: id, isNode: true)
            if let newest = changes(of: key, writeSet)?.newest, newest > writeSet.base {
                throw conflict(key, newest, writeSet)
            }
        }
    }

    /// The same for a command that changes no entity.
    private func check(_ command: Command, _ writeSet: WriteSet, _ indexes: inout IndexCheck) throws(GraphError) {
        switch command {
        case .createToken:
            throw GraphError(.invalidRequest, "a write set may not number tokens")
        case .noteRequest, .compareGraphs:
            throw GraphError(.invalidRequest, "a write set has a command that only the master may give")
        case .addToManualIndex(let id, let entity, _, _):
            if indexes.last?.id != id {
                try requireManualIndex(id, writeSet, &indexes.created)
                let index = schema.manualIndex(id) ?? indexes.created.first { $0.id == id }
                indexes.last = (id, index?.entity != .relationship)
            }
            // Deleting an entity also removes it from every index. So an addition conflicts with the deletion.
            try requireUndeleted(EntityKey(id: entity, isNode: indexes.last?.isOfNodes ?? true), writeSet)
        case .removeFromManualIndex(let id, _, _, _): try requireManualIndex(id, writeSet, &indexes.created)
        case .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex, .dropManualIndex,
            .setAutoIndexing, .setAccount,
            .dropAccount, .setCaptureMode, .noteChanges, .setDatabase, .forgetDatabase, .setStoreRole, .setRole,
            .dropRole, .setMigration:
            break
        case .createNode, .deleteNode, .createRelationship, .deleteRelationship, .setNodeProperty,
            .setRelationshipProperty, .addLabel, .removeLabel:
            invariant(false, "a command on an entity was decoded")
        }
    }

    private func conflict(_ key: EntityKey, _ since: TransactionID, _ writeSet: WriteSet) -> GraphError {
        GraphError(
            .conflict,
            "\(key.isNode ? "node" : "relationship") \(key.id) was changed by \(since) after this transaction began at \(writeSet.base): run it again",
            conflictingTransaction: since)
    }

    /// The last changes of an entity; nil when none can be later than the snapshot.
    private func changes(of key: EntityKey, _ writeSet: WriteSet) -> RecentChanges.Changes? {
        writeSet.base < position.transactionID ? window.changes(of: key, after: writeSet.base) : nil
    }

    private func requireUnchanged(_ key: EntityKey, _ writeSet: WriteSet) throws(GraphError) {
        guard let changes = changes(of: key, writeSet) else { return }
        let last = max(changes.changed, changes.deleted)
        if last > writeSet.base { throw conflict(key, last, writeSet) }
    }

    private func requireUndeleted(_ key: EntityKey, _ writeSet: WriteSet) throws(GraphError) {
        if let deleted = changes(of: key, writeSet)?.deleted, deleted > writeSet.base {
            throw conflict(key, deleted, writeSet)
        }
    }

    /// Throws when the index does not exist. It may have been dropped since the snapshot.
    private func requireManualIndex(
        _ id: SchemaRuleID, _ writeSet: WriteSet, _ created: inout [ManualIndex]
    ) throws(GraphError) {
        if schema.manualIndex(id) != nil || created.contains(where: { $0.id == id }) { return }
        created = writeSet.commands.otherCommands.compactMap {
            if case .createManualIndex(let index) = $0 { index } else { nil }
        }
        if created.contains(where: { $0.id == id }) { return }
        guard writeSet.base < schemaChange else {
            throw GraphError(.invalidRequest, "a write set changes index \(id.rawValue), which does not exist")
        }
        throw GraphError(
            .conflict, "an index was dropped after this transaction began at \(writeSet.base): run it again",
            conflictingTransaction: schemaChange)
    }

    /// Checks the claims of a write set, and its changes to the schema.
    private func checkSchema(_ writeSet: WriteSet) throws(GraphError) {
        func conflict(_ what: String, _ since: TransactionID) -> GraphError {
            GraphError(
                .conflict, "\(what) by \(since) after this transaction began at \(writeSet.base): run it again",
                conflictingTransaction: since)
        }
        if writeSet.base < constraintChange { throw conflict("a constraint came into force", constraintChange) }
        if writeSet.base < captureChange { throw conflict("txLogEnrichment was set", captureChange) }
        for node in writeSet.namedNodes {
            if let since = window.lastClaim(of: WriteSet.Claim(renaming: node).lockKey, after: writeSet.base) {
                throw conflict("a label or a key of node \(node) was changed", since)
            }
        }
        for bits in writeSet.base < position.transactionID ? writeSet.claimedKeys : [] {
            if let since = window.lastClaim(of: LockTable.Key(bits: bits), after: writeSet.base) {
                if bits == WriteSet.Claim.serializable.lockKey.bits {
                    throw conflict("the serializable commit order was extended", since)
                }
                throw conflict("a value that a constraint keeps unique was taken", since)
            }
        }
        if !writeSet.checksConstraints && schema.hasConstraints {
            throw GraphError(
                .invalidRequest,
                "a write set of format 1 was not checked against the constraints of this database: upgrade the member that sent it"
            )
        }
        guard writeSet.commands.otherCommands.contains(where: { $0.changesSchema }) else { return }
        if writeSet.base < schemaChange { throw conflict("the schema was changed", schemaChange) }
        let names = Set(writeSet.newNames.map { [$0.kind.rawValue] + Array($0.name.utf8) })
        guard names.count == writeSet.newNames.count else {
            throw GraphError(.invalidRequest, "a write set introduces a name twice")
        }
        // The schema has not changed since the snapshot. So changes that were possible there must be possible here.
        var copy = schema
        for command in writeSet.commands.otherCommands where command.changesSchema { try copy.apply(command) }
    }

    private func requireReservedIDs(_ writeSet: WriteSet, _ epoch: Epoch) throws(GraphError) {
        let nodes = writeSet.commands.createdNodes
        if nodes.count > 0, nodes.highest > 0 || !schema.reservesReferenceNode {
            try requireReserved(nodes.highest, below: nextNodeID, writeSet, epoch)
        }
        let relationships = writeSet.commands.createdRelationships
        if relationships.count > 0 {
            try requireReserved(relationships.highest, below: nextRelationshipID, writeSet, epoch)
        }
    }

    private func requireReserved(
        _ id: UInt64, below next: UInt64, _ writeSet: WriteSet, _ epoch: Epoch
    ) throws(GraphError) {
        guard writeSet.idEpoch == epoch else {
            throw GraphError(
                .masterChanged,
                "the ids of this transaction were reserved under \(writeSet.idEpoch), the master rules under \(epoch)")
        }
        guard id < Manifest.idLimit else {
            throw GraphError(
                .general, "the store has used all ids below \(Manifest.idLimit): nothing more can be created in it")
        }
        guard id < next else { throw GraphError(.invalidRequest, "id \(id) was never reserved") }
    }
}
