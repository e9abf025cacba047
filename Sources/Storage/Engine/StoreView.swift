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
    /// Indexes and constraints, and the changes to indexes since the base.
    let schema: SchemaView

    init(base: Base, layers: [Overlay], schema: SchemaView) {
        self.base = base
        self.layers = layers
        self.schema = schema
    }

    /// Whether any overlay has changed a relationship.
    var hasRelationships: Bool { layers.contains { $0.relationships.count > 0 } }

    // MARK: Nodes

    /// Whether any overlay has changed a node.
    var hasNodes: Bool { layers.contains { $0.nodes.count > 0 } }

    /// Whether an overlay may have changed this node. False only when no overlay has a node with an id near this one.
    @inline(__always)
    func mayHaveChanged(_ node: UInt64) -> Bool {
        for index in 0..<layers.count where layers[index].nodes.mayHaveGroup(of: node) { return true }
        return false
    }

    private func version(ofNode id: UInt64, at transaction: UInt64) -> EntityVersion? {
        for index in 0..<layers.count where layers[index].nodes.mayHaveGroup(of: id) {
            if let version = layers[index].nodeVersion(id, at: transaction) { return version }
        }
        return nil
    }

    func nodeExists(_ id: UInt64, at transaction: UInt64) -> Bool {
        // Fast way for the usual case: while no overlay has deleted a node, all nodes of the base exist.
        var hasDeletions = false
        for index in 0..<layers.count where layers[index].hasDeletedNodes { hasDeletions = true }
        if !hasDeletions && base.hasNode(id) { return true }
        for index in 0..<layers.count {
            if let exists = layers[index].nodeExists(id, at: transaction) { return exists }
        }
        return base.hasNode(id)
    }

    func hasLabel(_ label: TokenID, _ id: UInt64, at transaction: UInt64) -> Bool {
        if let version = version(ofNode: id, at: transaction) { return version.labels.contains(label) }
        guard let (segment, slot) = base.node(id) else { return false }
        return segment.hasLabel(label, slot)
    }

    func labels(ofNode id: UInt64, at transaction: UInt64) -> [TokenID] {
        if let version = version(ofNode: id, at: transaction) { return version.labels }
        guard let (segment, slot) = base.node(id) else { return [] }
        return segment.labels(slot)
    }

    func property(_ key: TokenID, ofNode id: UInt64, at transaction: UInt64) -> Value? {
        if let version = version(ofNode: id, at: transaction) { return version.properties.value(key) }
        return base.property(key, ofNode: id)
    }

    func properties(ofNode id: UInt64, at transaction: UInt64) -> [Property] {
        if let version = version(ofNode: id, at: transaction) { return version.properties }
        guard let (segment, slot) = base.node(id) else { return [] }
        return segment.columns.properties(slot: slot)
    }

    /// The first id, from `id` on, near which an overlay may have a changed node with this label; with nil any changed
    /// node. Returns `end` when there is none below it.
    func firstNode(mayHave label: TokenID?, from id: UInt64, upTo end: UInt64) -> UInt64 {
        var first = end
        for index in 0..<layers.count where layers[index].nodes.count > 0 {
            var next = id
            while next < first {
                next = layers[index].nodes.firstGroup(from: next, upTo: first)
                if next >= first { break }
                guard let label, !layers[index].labels.mayHave(label, next) else {
                    first = next
                    break
                }
                next = (next | 63) + 1
            }
        }
        return first
    }

    /// The first id, from `id` on, near which an overlay may have a changed relationship. Returns `end` when there is
    /// none below it.
    func firstChangedRelationship(from id: UInt64, upTo end: UInt64) -> UInt64 {
        var first = end
        for index in 0..<layers.count where layers[index].relationships.count > 0 {
            first = layers[index].relationships.firstGroup(from: id, upTo: first)
        }
        return first
    }

    // MARK: Relationships

    func relationship(_ id: UInt64, at transaction: UInt64) -> RelationshipRecord? {
        for layer in layers {
            guard let entry = layer.relationship(id) else { continue }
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

    /// Whether one of the newest `layerCount` overlays has removed this relationship.
    func isRemoved(_ id: UInt64, byFirst layerCount: Int, at transaction: UInt64) -> Bool {
        for layer in layers.prefix(layerCount) {
            if let entry = layer.relationship(id), entry.pointee.deletedBy.load(ordering: .acquiring) <= transaction {
                return true
            }
        }
        return false
    }

    private func version(ofRelationship id: UInt64, at transaction: UInt64) -> (EntityVersion?, isNew: Bool) {
        for layer in layers {
            guard let entry = layer.relationship(id) else { continue }
            if let version = Overlay.visible(entry.pointee.newestVersion.load(ordering: .acquiring), at: transaction) {
                return (version, true)
            }
            if entry.pointee.createdBy > 0 { return (nil, true) }
        }
        return (nil, false)
    }

    func property(_ key: TokenID, ofRelationship id: UInt64, at transaction: UInt64) -> Value? {
        let (version, isNew) = version(ofRelationship: id, at: transaction)
        if let version { return version.properties.value(key) }
        if isNew { return nil }
        guard let (segment, slot) = base.relationship(id) else { return nil }
        return segment.columns.value(key, slot: slot)
    }

    func properties(ofRelationship id: UInt64, at transaction: UInt64) -> [Property] {
        let (version, isNew) = version(ofRelationship: id, at: transaction)
        if let version { return version.properties }
        if isNew { return [] }
        guard let (segment, slot) = base.relationship(id) else { return [] }
        return segment.columns.properties(slot: slot)
    }
}

extension [Property] {
    /// The value of a key. The properties must be sorted by key.
    func value(_ key: TokenID) -> Value? {
        if count > 16 {
            let index = place(of: key)
            return index < count && self[index].key == key ? self[index].value : nil
        }
        for property in self where property.key == key { return property.value }
        return nil
    }

    /// The index of the first property whose key is not less.
    private func place(of key: TokenID) -> Int {
        // New keys have the highest numbers and are often set last.
        if last.map({ $0.key < key }) ?? true { return count }
        var (low, high) = (0, count - 1)
        while low < high {
            let middle = (low + high) / 2
            if self[middle].key < key { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Sorts the properties by key. Of several values of one key only the last stays.
    mutating func settle() {
        guard !indices.dropFirst().allSatisfy({ self[$0 - 1].key < self[$0].key }) else { return }
        let order = indices.sorted { (self[$0].key, $0) < (self[$1].key, $1) }
        var result: [Property] = []
        result.reserveCapacity(count)
        for index in order {
            if result.last?.key == self[index].key { result.removeLast() }
            result.append(self[index])
        }
        self = result
    }

    /// Sets the value of a key, or removes it with nil. The properties stay sorted.
    mutating func set(_ key: TokenID, _ value: Value?) {
        let index = place(of: key)
        if index < count && self[index].key == key {
            if let value { self[index] = Property(key: key, value: value) } else { remove(at: index) }
        } else if let value {
            let property = Property(key: key, value: value)
            if index == count { append(property) } else { insert(property, at: index) }
        }
    }
}
