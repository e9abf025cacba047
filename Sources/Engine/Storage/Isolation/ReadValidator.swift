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

    mutating func isInvalidated(by command: Command) -> Bool { changesEntity(command) || changesIndex(command) }

    /// What an entity got after the old snapshot is tested with the command that gave it. So the old snapshot tells
    /// enough about a deletion.
    private func changesEntity(_ command: Command) -> Bool {
        switch command {
        case .createNode(let id, let labels, let properties): return hasRead(node: id, labels, properties)
        case .deleteNode(let id):
            return hasReadNamedIndexes
                || hasRead(
                    node: id, old.view.labels(ofNode: id, at: old.at), old.view.properties(ofNode: id, at: old.at))
        case .createRelationship(let id, let type, let start, let end, let properties):
            return hasRead(
                .init(id: RelationshipID(id), type: type, start: NodeID(start), end: NodeID(end)), properties)
        case .deleteRelationship(let id):
            guard let record = old.view.relationship(id, at: old.at) else { return false }
            return hasReadNamedIndexes || hasRead(record, old.view.properties(ofRelationship: id, at: old.at))
        case .setNodeProperty(let id, let key, _): return reads.contains(.nodeProperty, key, id)
        case .setRelationshipProperty(let id, let key, _): return reads.contains(.relationshipProperty, key, id)
        case .addLabel(let id, let label), .removeLabel(let id, let label): return reads.contains(.labels, label, id)
        // A query skips the reads that need a name which the store does not have.
        case .createToken(let kind, _, let name):
            return reads.contains(.unknownName, TokenID(kind.rawValue), name.stableHash)
        case .addToManualIndex, .removeFromManualIndex, .createManualIndex, .dropManualIndex: return hasReadNamedIndexes
        case .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .setAutoIndexing, .noteRequest, .compareGraphs,
            .setAccount, .dropAccount, .setCaptureMode, .noteChanges:
            return false
        }
    }

    private func hasRead(node id: UInt64, _ labels: [TokenID], _ properties: [Property]) -> Bool {
        reads.contains(.init(.node), id) || labels.contains { reads.contains(.labels, $0, id) }
            || properties.contains { reads.contains(.nodeProperty, $0.key, id) }
    }

    private func hasRead(_ record: RelationshipRecord, _ properties: [Property]) -> Bool {
        reads.contains(.relationship, record.type, record.id.rawValue)
            || reads.contains(.outgoing, record.type, record.start.rawValue)
            || reads.contains(.incoming, record.type, record.end.rawValue)
            || properties.contains { reads.contains(.relationshipProperty, $0.key, record.id.rawValue) }
    }

    private mutating func changesIndex(_ command: Command) -> Bool {
        guard !indexes.isEmpty, let change = IndexedChange(command) else { return false }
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
