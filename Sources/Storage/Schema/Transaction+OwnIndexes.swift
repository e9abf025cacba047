internal import GraphModel

/// An entity that a transaction has changed, for updating the transaction's own index entries.
protocol IndexedDraft {
    static var entityKind: SchemaRule.EntityKind { get }
    var indexedContent: IndexedContent { get }
}

extension Writes.NodeDraft: IndexedDraft {
    static var entityKind: SchemaRule.EntityKind { .node }
    var indexedContent: IndexedContent { IndexedContent(tokens: labels, properties: properties) }
}

extension Writes.RelationshipDraft: IndexedDraft {
    static var entityKind: SchemaRule.EntityKind { .relationship }
    var indexedContent: IndexedContent { IndexedContent(tokens: [record.type], properties: properties) }
}

/// The entities that a transaction has created, and how many of them are in its own layer of each index. A transaction
/// that only creates reads few indexes or none, so entries are made when they are needed.
struct UnindexedCreations {
    fileprivate var entities: [(kind: SchemaRule.EntityKind, id: UInt64, content: IndexedContent)] = []
    fileprivate var indexedCounts = IDMap<Int>()
}

extension Transaction {
    /// Notes a new entity for this transaction's own index layers.
    func recordIndexChanges<Draft: IndexedDraft>(_ id: UInt64, creating draft: Draft) {
        guard view.schema.concerns(Draft.entityKind) else { return }
        writes?.unindexed.entities.append((Draft.entityKind, id, draft.indexedContent))
    }

    /// Updates this transaction's own index layers after it has changed or deleted an entity.
    func recordIndexChanges<Draft: IndexedDraft>(_ id: UInt64, from before: Draft, to after: Draft?) {
        guard view.schema.concerns(Draft.entityKind) else { return }
        for index in view.schema.indexes where index.entity == Draft.entityKind {
            indexCreations(index)
            change(index, id, from: before.indexedContent, to: after?.indexedContent)
        }
    }

    /// The changes that this transaction has made to an index; nil when there are none.
    func ownLayer(of index: IndexView) -> IndexLayer? {
        if isReadOnly { return nil }
        indexCreations(index)
        return writes?.indexLayers[index.id]
    }

    private func indexCreations(_ index: IndexView) {
        let (key, count) = (UInt64(index.id.rawValue), writes?.unindexed.entities.count ?? 0)
        let first = writes?.unindexed.indexedCounts[key] ?? 0
        guard first < count, let entities = writes?.unindexed.entities else { return }
        for entity in entities[first...] where entity.kind == index.entity {
            change(index, entity.id, from: nil, to: entity.content)
        }
        writes?.unindexed.indexedCounts.set(key, count)
    }

    private func change(_ index: IndexView, _ id: UInt64, from before: IndexedContent?, to after: IndexedContent?) {
        func layer() -> IndexLayer {
            if let known = writes?.indexLayers[index.id] { return known }
            let layer = IndexLayer(isShared: false)
            writes?.indexLayers[index.id] = layer
            return layer
        }
        var bytes = takeScratch()
        index.change(id, from: before, to: after, in: layer(), transaction: 1, &bytes)
        giveBack(bytes)
    }
}
