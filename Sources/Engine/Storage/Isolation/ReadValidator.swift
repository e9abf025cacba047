internal import GraphModel

/// Tests whether commands that were committed between two snapshots change anything in a read set.
struct ReadValidator {
    private let reads: ReadSet
    private let old: (view: StoreView, at: UInt64)
    private let new: (view: StoreView, at: UInt64)
    private let indexes: [IndexView?]
    private let hasReadNamedIndexes: Bool
    private var (oldKey, newKey): ([UInt8], [UInt8]) = ([], [])

    init(_ reads: ReadSet, from old: AppliedState, to new: AppliedState) {
        self.reads = reads
        self.old = (old.view, old.position.transactionID.rawValue)
        self.new = (new.view, new.position.transactionID.rawValue)
        indexes = reads.indexes.map { old.view.schema.index($0) }
        hasReadNamedIndexes = reads.contains(.init(.namedIndexes), 0)
    }

    mutating func isInvalidated(by command: EntityCommand) -> Bool {
        changesEntity(command) || changesIndex(IndexedChange(command))
    }

    /// The same for a command that changes no entity.
    func isInvalidated(by command: Command) -> Bool {
        switch command {
        // A query skips the reads that need a name which the store does not have.
        case .createToken(let kind, _, let name): reads.contains(.unknownName, TokenID(kind.rawValue), name.stableHash)
        case .addToManualIndex, .removeFromManualIndex, .createManualIndex, .dropManualIndex: hasReadNamedIndexes
        case .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .setAutoIndexing, .noteRequest, .compareGraphs,
            .setAccount, .dropAccount, .setCaptureMode, .noteChanges, .setDatabase, .forgetDatabase, .setStoreRole,
            .setRole, .dropRole, .setMigration:
            false
        case .createNode, .deleteNode, .createRelationship, .deleteRelationship, .setNodeProperty,
            .setRelationshipProperty, .addLabel, .removeLabel:
            true
        }
    }

    /// What an entity got after the old snapshot is tested with the command that gave it. So the old snapshot tells
    /// enough about a deletion.
    private func changesEntity(_ command: EntityCommand) -> Bool {
        switch command {
        case .createNode(let id, let labels, let properties):
            return hasRead(node: id, labels, keys: properties.lazy.map(\.key))
        case .deleteNode(let id):
            if hasReadNamedIndexes { return true }
            let keys = old.view.properties(ofNode: id, at: old.at).map(\.key)
            return hasRead(node: id, old.view.labels(ofNode: id, at: old.at), keys: keys)
        case .createRelationship(let id, let type, let start, let end, let properties):
            let record = RelationshipRecord(id: RelationshipID(id), type: type, start: NodeID(start), end: NodeID(end))
            return hasRead(record, keys: properties.lazy.map(\.key))
        case .deleteRelationship(let id):
            guard let record = old.view.relationship(id, at: old.at) else { return false }
            return hasReadNamedIndexes
                || hasRead(record, keys: old.view.properties(ofRelationship: id, at: old.at).map(\.key))
        case .setNodeProperty(let id, let property): return reads.contains(.nodeProperty, property.key, id)
        case .setRelationshipProperty(let id, let property):
            return reads.contains(.relationshipProperty, property.key, id)
        case .addLabel(let id, let label), .removeLabel(let id, let label): return reads.contains(.labels, label, id)
        }
    }

    private func hasRead(node id: UInt64, _ labels: some Sequence<TokenID>, keys: some Sequence<TokenID>) -> Bool {
        reads.contains(.init(.node), id) || labels.contains { reads.contains(.labels, $0, id) }
            || keys.contains { reads.contains(.nodeProperty, $0, id) }
    }

    private func hasRead(_ record: RelationshipRecord, keys: some Sequence<TokenID>) -> Bool {
        reads.contains(.relationship, record.type, record.id.rawValue)
            || reads.contains(.outgoing, record.type, record.start.rawValue)
            || reads.contains(.incoming, record.type, record.end.rawValue)
            || keys.contains { reads.contains(.relationshipProperty, $0, record.id.rawValue) }
    }

    private mutating func changesIndex(_ change: IndexedChange) -> Bool {
        for index in indexes {
            // It was dropped, so its keys are unknown.
            guard let index else { return true }
            guard change.concerns(index.entity, index.token, index.keys) else { continue }
            oldKey.removeAll(keepingCapacity: true)
            newKey.removeAll(keepingCapacity: true)
            old.view.appendKey(of: change.id, in: index, at: old.at, to: &oldKey)
            new.view.appendKey(of: change.id, in: index, at: new.at, to: &newKey)
            if oldKey == newKey { continue }
            if !oldKey.isEmpty, reads.contains(key: oldKey, of: index.id) { return true }
            if !newKey.isEmpty, reads.contains(key: newKey, of: index.id) { return true }
        }
        return false
    }
}
