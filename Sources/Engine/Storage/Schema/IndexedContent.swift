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

/// What a command changes about an entity, as far as indexes are concerned.
struct IndexedChange {
    private enum Part {
        case creation, deletion
        case label(TokenID)
        case property(TokenID)
    }

    let entity: SchemaRule.EntityKind
    let id: UInt64
    private let part: Part

    var isCreation: Bool { if case .creation = part { true } else { false } }
    var isDeletion: Bool { if case .deletion = part { true } else { false } }

    @inline(__always)
    init(_ command: EntityCommand) {
        switch command {
        case .createNode(let node, _, _): (entity, id, part) = (.node, node, .creation)
        case .deleteNode(let node): (entity, id, part) = (.node, node, .deletion)
        case .setNodeProperty(let node, let property): (entity, id, part) = (.node, node, .property(property.key))
        case .addLabel(let node, let label): (entity, id, part) = (.node, node, .label(label))
        case .removeLabel(let node, let label): (entity, id, part) = (.node, node, .label(label))
        case .createRelationship(let link, _, _, _, _): (entity, id, part) = (.relationship, link, .creation)
        case .deleteRelationship(let link): (entity, id, part) = (.relationship, link, .deletion)
        case .setRelationshipProperty(let link, let property):
            (entity, id, part) = (.relationship, link, .property(property.key))
        }
    }

    /// Whether it may change any index.
    ///
    /// - Parameter indexedKeys: see ``SchemaView/indexedKeys``.
    @inline(__always)
    func concerns(indexedKeys: UInt64) -> Bool {
        if case .property(let key) = part { indexedKeys &>> key & 1 != 0 } else { true }
    }

    /// Whether it may change an index of some properties.
    ///
    /// - Parameter token: the label or type of the index; nil for an index of all entities of its kind.
    @inline(__always)
    func concerns(_ entity: SchemaRule.EntityKind, _ token: TokenID?, _ keys: [TokenID]) -> Bool {
        guard entity == self.entity else { return false }
        return switch part {
        case .creation, .deletion: true
        case .label(let label): label == token
        case .property(let key): keys.contains(key)
        }
    }
}

extension StoreView {
    /// Calls `body` with each label or type whose indexes a command may change. It must not be applied yet.
    @inline(__always)
    func forEachToken(
        of command: EntityCommand, _ change: IndexedChange, at transaction: UInt64, _ body: (TokenID) -> Void
    ) {
        switch command {
        case .createNode(_, let labels, _): for label in labels { body(label) }
        case .addLabel(_, let token), .removeLabel(_, let token), .createRelationship(_, let token, _, _, _):
            body(token)
        case _ where change.entity == .node: labels(ofNode: change.id, at: transaction).forEach(body)
        default: if let record = relationship(change.id, at: transaction) { body(record.type) }
        }
    }

    /// Appends the key of an entity in an index; nothing when the index does not have the entity.
    func appendKey(of id: UInt64, in index: IndexView, at transaction: UInt64, to bytes: inout [UInt8]) {
        switch index.entity {
        case .node:
            guard hasLabel(index.token, id, at: transaction) else { return }
            index.appendKey(to: &bytes) { property($0, ofNode: id, at: transaction) }
        case .relationship:
            guard relationship(id, at: transaction)?.type == index.token else { return }
            index.appendKey(to: &bytes) { property($0, ofRelationship: id, at: transaction) }
        }
    }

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
