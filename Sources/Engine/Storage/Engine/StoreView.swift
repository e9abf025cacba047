internal import GraphModel
internal import Synchronization

/// The graph as it is stored: a base and the overlays above it. A snapshot consists of a view and the number of the
/// last transaction that it sees.
///
/// An overlay keeps old versions of what it changes. So functions take the snapshot's transaction and return what was
/// true then. The overlays are asked first, the newest before the others, then the base.
final class StoreView: Sendable {
    let base: Base
    /// The overlays, the newest first. Only that one still changes; the others wait for a checkpoint to merge them.
    let layers: [Overlay]
    // Safety: `layers` keeps them.
    private let uncountedLayers: ContiguousArray<Unmanaged<Overlay>>
    /// Indexes and constraints, and the changes to indexes since the base.
    let schema: SchemaView

    init(base: Base, layers: [Overlay], schema: SchemaView) {
        self.base = base
        self.layers = layers
        self.schema = schema
        uncountedLayers = ContiguousArray(layers.map(Unmanaged.passUnretained))
    }

    /// Asks the overlays, the newest first, until one has an answer. It counts no references to them: all threads would
    /// change the same counter for each entity that they read.
    @inline(__always)
    private func firstAnswer<Answer>(_ ask: (Overlay) -> Answer?) -> Answer? {
        for index in uncountedLayers.indices {
            if let answer = uncountedLayers[index]._withUnsafeGuaranteedRef(ask) { return answer }
        }
        return nil
    }

    /// Asks one of them in the same way.
    @inline(__always)
    func withLayer<Answer>(_ index: Int, _ ask: (Overlay) -> Answer) -> Answer {
        uncountedLayers[index]._withUnsafeGuaranteedRef(ask)
    }

    /// Whether any overlay has changed a relationship.
    var hasRelationships: Bool { layers.contains { $0.relationships.count > 0 } }

    /// The types of which any overlay has created or deleted a relationship.
    var changedTypes: TypeMask {
        uncountedLayers.indices.reduce(TypeMask()) { all, index in all.union(withLayer(index) { $0.changedTypes.value })
        }
    }

    /// Whether an overlay may have changed a node's relationships of some types in one direction.
    @inline(__always)
    func hasChangedRun(_ node: UInt64, isIncoming: Bool, types: TypeMask) -> Bool {
        if types.isEmpty { return false }
        return firstAnswer { $0.node(node)?.pointee.hasChanged(types, isIncoming: isIncoming) == true ? true : nil }
            ?? false
    }

    // MARK: Nodes

    /// Whether any overlay has changed a node.
    var hasNodes: Bool { layers.contains { $0.nodes.count > 0 } }

    /// Whether an overlay may have changed this node. A few of the other nodes get true as well.
    @inline(__always)
    func mayHaveChanged(_ node: UInt64) -> Bool {
        firstAnswer { $0.nodes.mayHave(node) ? true : nil } ?? false
    }

    /// A node's newest version; nil when the base has the node as it is.
    @inline(__always)
    func version(ofNode id: UInt64, at transaction: UInt64) -> EntityVersion? {
        firstAnswer { $0.version(ofNode: id, at: transaction) }
    }

    func nodeExists(_ id: UInt64, at transaction: UInt64) -> Bool {
        // Fast way for the usual case: while no overlay has deleted a node, all nodes of the base exist.
        let hasDeletions = firstAnswer { $0.hasDeletedNodes ? true : nil } ?? false
        if !hasDeletions && base.hasNode(id) { return true }
        return firstAnswer { $0.nodeExists(id, at: transaction) } ?? base.hasNode(id)
    }

    func hasLabel(_ label: TokenID, _ id: UInt64, at transaction: UInt64) -> Bool {
        if let version = version(ofNode: id, at: transaction) { return version.hasLabel(label) }
        guard let (segment, slot) = base.node(id) else { return false }
        return segment.hasLabel(label, slot)
    }

    func labels(ofNode id: UInt64, at transaction: UInt64) -> [TokenID] {
        if let version = version(ofNode: id, at: transaction) { return version.labels }
        guard let (segment, slot) = base.node(id) else { return [] }
        return segment.labels(slot)
    }

    func property(_ key: TokenID, ofNode id: UInt64, at transaction: UInt64) -> Value? {
        let changed = firstAnswer { layer -> Value? in
            // The marks are in the cache far more often than the versions.
            guard layer.nodes.mayHave(id), layer.nodeMarks.changedOrReplaced(.property(key), around: id) &>> id & 1 != 0
            else { return nil }
            return layer.version(ofNode: id, at: transaction)?.value(key)
        }
        if let changed { return changed.stored }
        return base.property(key, ofNode: id)
    }

    /// - Parameter first: the newest overlay that counts.
    func properties(ofNode id: UInt64, at transaction: UInt64, fromLayer first: Int = 0) -> [Property] {
        for index in first..<layers.count {
            guard let version = layers[index].version(ofNode: id, at: transaction) else { continue }
            guard version.isPartial else { return version.properties }
            return properties(ofNode: id, at: transaction, fromLayer: index + 1).changed(by: version.properties)
        }
        guard let (segment, slot) = base.node(id) else { return [] }
        return segment.columns.properties(slot: slot)
    }

    /// The columns of an entity's segment, and its slot there; nil unless these have all of its properties.
    func columns(of id: UInt64, isNode: Bool, at transaction: UInt64) -> (set: ColumnSet, slot: Int)? {
        for index in 0..<layers.count {
            let isChanged =
                isNode
                ? layers[index].version(ofNode: id, at: transaction) != nil
                : layers[index].version(ofRelationship: id, at: transaction) != nil
            if isChanged { return nil }
        }
        return isNode
            ? base.node(id).map { ($0.segment.columns, $0.slot) }
            : base.relationship(id).map { ($0.segment.columns, $0.slot) }
    }

    /// The first id, from `id` on, near which an overlay may have changed an aspect of nodes or of relationships. Returns
    /// `end` when there is none below it.
    func firstChanged(_ aspect: ChangeMarks.Aspect, ofNodes: Bool, from id: UInt64, upTo end: UInt64) -> UInt64 {
        var first = end
        for layer in layers where (ofNodes ? layer.nodes.count : layer.relationships.count) > 0 {
            first =
                ofNodes
                ? layer.nodeMarks.first(aspect, from: id, upTo: first)
                : layer.relationshipMarks.first(aspect, from: id, upTo: first)
        }
        return first
    }

    // MARK: Relationships

    func relationship(_ id: UInt64, at transaction: UInt64) -> RelationshipRecord? {
        for layer in uncountedLayers {
            guard let entry = layer._withUnsafeGuaranteedRef({ $0.relationship(id, at: transaction) }) else { continue }
            if entry.pointee.deletedBy.load(ordering: .acquiring) <= transaction { return nil }
            if entry.pointee.createdBy > transaction { return nil }
            if entry.pointee.createdBy > 0 {
                return RelationshipRecord(
                    id: RelationshipID(id), type: entry.pointee.type, start: NodeID(entry.pointee.start),
                    end: NodeID(entry.pointee.end))
            }
        }
        guard let (segment, slot) = base.relationship(id) else { return nil }
        return segment.record(slot)
    }

    /// Whether the base or an overlay has a relationship with this id, even a deleted one.
    func hasUsed(relationshipID id: UInt64) -> Bool {
        layers.contains { $0.relationship(id) != nil }
            || base.relationship(id).map { $0.segment.exists($0.slot) } == true
    }

    /// False only if each relationship whose id the base has is the one in the base, and so has its type.
    var hasReusedRelationshipIDs: Bool { layers.contains { $0.hasReusedRelationshipIDs } }

    /// Whether one of the newest `layerCount` overlays has removed the relationship that an older one has added.
    func isRemoved(_ id: UInt64, byFirst layerCount: Int, at transaction: UInt64) -> Bool {
        for layer in layers.prefix(layerCount) {
            guard let oldest = layer.relationship(id, at: 0) else { continue }
            if oldest.pointee.deletedBy.load(ordering: .acquiring) <= transaction { return true }
        }
        return false
    }

    func property(_ key: TokenID, ofRelationship id: UInt64, at transaction: UInt64) -> Value? {
        let changed = firstAnswer { $0.version(ofRelationship: id, at: transaction)?.value(key) }
        if let changed { return changed.stored }
        return base.property(key, ofRelationship: id)
    }

    /// - Parameter first: the newest overlay that counts.
    func properties(ofRelationship id: UInt64, at transaction: UInt64, fromLayer first: Int = 0) -> [Property] {
        for index in first..<layers.count {
            guard let version = layers[index].version(ofRelationship: id, at: transaction) else { continue }
            guard version.isPartial else { return version.properties }
            return properties(ofRelationship: id, at: transaction, fromLayer: index + 1).changed(by: version.properties)
        }
        guard let (segment, slot) = base.relationship(id) else { return [] }
        return segment.columns.properties(slot: slot)
    }
}
