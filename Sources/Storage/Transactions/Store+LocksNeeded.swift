internal import FileSystem
internal import GraphModel

extension Store {
    /// The locks that a write set needs. A master takes them when it orders a write set from another member. Entities
    /// that the write set creates need none. Returns nil when the bytes are not a write set.
    package func locksNeeded(by writeSetBytes: [UInt8]) -> [(key: LockTable.Key, mode: LockMode)]? {
        guard let writeSet = try? WriteSet(decoding: writeSetBytes) else { return nil }
        let (view, at) = (state.view, state.position.transactionID.rawValue)
        var needed: [(key: LockTable.Key, mode: LockMode)] = []
        var created: Set<LockTable.Key> = []
        func need(_ key: LockTable.Key, _ mode: LockMode) {
            // Several commands in a row often concern the same entity.
            if let last = needed.last, last.key == key, last.mode == mode { return }
            if !created.contains(key) { needed.append((key, mode)) }
        }
        func needNode(_ id: UInt64, _ mode: LockMode) { need(LockTable.Key(NodeID(id)), mode) }
        for command in writeSet.commands {
            switch command {
            case .createNode(let id, _, _): created.insert(LockTable.Key(NodeID(id)))
            case .createRelationship(let id, _, let start, let end, _):
                created.insert(LockTable.Key(RelationshipID(id)))
                needNode(start, .attaching)
                needNode(end, .attaching)
            case .setNodeProperty(let id, _, _), .addLabel(let id, _), .removeLabel(let id, _), .deleteNode(let id):
                needNode(id, .exclusive)
            case .setRelationshipProperty(let id, _, _): need(LockTable.Key(RelationshipID(id)), .exclusive)
            case .deleteRelationship(let id):
                need(LockTable.Key(RelationshipID(id)), .exclusive)
                guard let relationship = view.relationship(id, at: at) else { continue }
                needNode(relationship.start.rawValue, .attaching)
                needNode(relationship.end.rawValue, .attaching)
            case .createToken, .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex,
                .dropManualIndex, .addToManualIndex, .removeFromManualIndex, .setAutoIndexing, .noteRequest,
                .compareGraphs, .setAccount, .dropAccount, .setCaptureMode, .noteChanges:
                break
            }
        }
        return needed
    }
}
