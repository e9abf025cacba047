package import GraphModel

/// The changes that a transaction has made to an index of the schema. Most transactions read few indexes or none after
/// they have written. So the entries are made from the commands, when somebody asks.
final class OwnIndex {
    /// nil until an entity moves.
    fileprivate var layer: IndexLayer?
    /// The number of commands whose changes are in the layer.
    fileprivate var commandCount = 0
    /// For each entity that has moved in the index, where its present key is in `keyBytes`.
    fileprivate var keys = IDMap<Range<Int>>()
    fileprivate var keyBytes: [UInt8] = []

    /// A transaction that has written so much before it reads the index works in batches.
    fileprivate static var largeChangeCountMinimum: Int { 64 }
}

extension Transaction {
    /// Calls `body` with each entity whose entry in an index may differ from what it was when ``changeCount`` was
    /// `first`. An entity may come more than once. The index need not exist.
    ///
    /// - Parameter token: the label or type of the index; nil for all entities of the kind.
    @inline(__always)
    package func forEachChange(
        since first: Int, _ entity: SchemaRule.EntityKind, _ token: TokenID?, _ keys: [TokenID],
        _ body: (UInt64) -> Void
    ) {
        writes?.forEachEntityCommand(since: first) { command in
            let change = IndexedChange(command)
            if change.concerns(entity, token, keys) { body(change.id) }
        }
    }

    /// The changes that this transaction has made to an index; nil when there are none.
    func ownLayer(of index: IndexView) -> IndexLayer? {
        let count = changeCount
        guard count > 0 else { return nil }
        // Only named indexes have no keys.
        if index.keys.isEmpty { return writes?.indexLayers[index.id] }
        let own = writes?.ownIndexes[UInt64(index.id.rawValue)] ?? makeOwnIndex(index)
        if own.commandCount < count {
            forEachChange(since: own.commandCount, index.entity, index.token, index.keys) { move($0, in: index, own) }
            own.commandCount = count
        }
        return own.layer
    }

    private func makeOwnIndex(_ index: IndexView) -> OwnIndex {
        let own = OwnIndex()
        writes?.ownIndexes.set(UInt64(index.id.rawValue), own)
        return own
    }

    /// Gives an entity the key that it has now.
    private func move(_ id: UInt64, in index: IndexView, _ own: OwnIndex) {
        let (start, known) = (own.keyBytes.count, own.keys[id])
        appendKey(of: id, in: index, to: &own.keyBytes)
        let new = start..<own.keyBytes.count
        if known == nil, isBelowSnapshotEnd(id, index.entity) {
            view.appendKey(of: id, in: index, at: at, to: &own.keyBytes)
        }
        let hasMoved = own.keyBytes.withUnsafeBytes { bytes in
            let old = known ?? new.upperBound..<bytes.count
            let keys = (
                old: UnsafeRawBufferPointer(rebasing: bytes[old]), new: UnsafeRawBufferPointer(rebasing: bytes[new])
            )
            if IndexKey.areEqual(keys.old, keys.new) { return false }
            if own.layer == nil { own.layer = IndexLayer(isLarge: changeCount >= OwnIndex.largeChangeCountMinimum) }
            own.layer?.move(id, from: keys.old, to: keys.new, transaction: 1)
            return true
        }
        own.keyBytes.removeLast(own.keyBytes.count - (hasMoved ? new.upperBound : start))
        if hasMoved { own.keys.set(id, new) }
    }

    /// False for most entities that this transaction has created.
    func isBelowSnapshotEnd(_ id: UInt64, _ entity: SchemaRule.EntityKind) -> Bool {
        id < (entity == .node ? state.nextNodeID : state.nextRelationshipID)
    }

    /// Appends the key that an entity has in an index now; nothing when the index does not have the entity.
    func appendKey(of id: UInt64, in index: IndexView, to bytes: inout [UInt8]) {
        // Constraints go by these entries too.
        if filter != nil { return unfiltered { appendKey(of: id, in: index, to: &bytes) } }
        switch index.entity {
        case .node:
            if let version = writes?.nodes[id]?.version, !version.isPartial {
                // No snapshot has a say in such a draft, so there is no read to record.
                if version.hasLabel(index.token) { index.appendKey(of: version, to: &bytes) }
                return
            }
            guard hasLabel(index.token, NodeID(id)) else { return }
            index.appendKey(to: &bytes) { property($0, ofNode: NodeID(id)) }
        case .relationship:
            guard relationship(RelationshipID(id))?.type == index.token else { return }
            index.appendKey(to: &bytes) { property($0, ofRelationship: RelationshipID(id)) }
        }
    }
}
