internal import GraphModel

/// The parts of an entity that indexes and constraints depend on: its labels or its type, and its properties.
struct IndexedContent {
    var tokens: [TokenID]
    /// Sorted by key.
    var properties: [Property]

    /// Appends the entity's key in the index of a rule. Returns false when the entity does not belong in that index.
    func appendKey(of rule: SchemaRule, to key: inout [UInt8]) -> Bool {
        tokens.contains(rule.token) && IndexKey.append(properties, rule.keys, to: &key)
    }
}

extension Command {
    /// The entity that this command changes, if that can change an index.
    var indexedEntity: (SchemaRule.EntityKind, UInt64)? {
        switch self {
        case .createNode(let id, _, _), .deleteNode(let id), .setNodeProperty(let id, _, _), .addLabel(let id, _),
            .removeLabel(let id, _):
            (.node, id)
        case .createRelationship(let id, _, _, _, _), .deleteRelationship(let id),
            .setRelationshipProperty(let id, _, _):
            (.relationship, id)
        case .createToken, .createSchemaRule, .dropSchemaRule, .setSchemaRuleState, .createManualIndex,
            .dropManualIndex,
            .addToManualIndex, .removeFromManualIndex, .setAutoIndexing, .noteRequest, .compareGraphs, .setAccount,
            .dropAccount, .setCaptureMode, .noteChanges:
            nil
        }
    }
}

extension Command {
    /// What indexes see of the entity that this command creates; nil for other commands.
    var createdContent: IndexedContent? {
        switch self {
        case .createNode(_, let labels, let properties):
            IndexedContent(tokens: labels, properties: properties.settled())
        case .createRelationship(_, let type, _, _, let properties):
            IndexedContent(tokens: [type], properties: properties.settled())
        default: nil
        }
    }

    /// The property that this command changes; nil when it may change more than one.
    var changedProperty: TokenID? {
        switch self {
        case .setNodeProperty(_, let key, _), .setRelationshipProperty(_, let key, _): key
        default: nil
        }
    }
}

extension StoreView {
    /// The parts of an entity that indexes depend on; nil when the entity does not exist.
    func indexedContent(_ entity: SchemaRule.EntityKind, _ id: UInt64, at transaction: UInt64) -> IndexedContent? {
        switch entity {
        case .node:
            guard nodeExists(id, at: transaction) else { return nil }
            return IndexedContent(
                tokens: labels(ofNode: id, at: transaction), properties: properties(ofNode: id, at: transaction))
        case .relationship:
            guard let record = relationship(id, at: transaction) else { return nil }
            return IndexedContent(
                tokens: [record.type], properties: properties(ofRelationship: id, at: transaction))
        }
    }
}
