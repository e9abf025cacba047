internal import CMartlet
internal import GraphModel
internal import Synchronization

/// All changes since the last checkpoint, in memory. It keeps every version, so a snapshot can read it as of any
/// transaction since then.
///
/// One thread at a time applies transactions. Readers on any thread take no lock, and always see the same for their
/// transaction. Applying costs only what the transaction changes: a new relationship is appended to the lists of its
/// two nodes, however many relationships these have.
///
/// Entities and their values lie in one arena, without an object for any of them. Nothing is freed before the whole
/// overlay is. That happens when a checkpoint has merged it and the last snapshot that reads it has ended.
final class Overlay: @unchecked Sendable {
    // Safety: only the thread that holds `Store.applying` touches the variables. Everything that readers reach is
    // immutable or atomic, and published by a releasing store.
    private var arena = Arena()
    private var labelSets = LabelSets()
    /// By how much its transactions have grown the layers of indexes.
    var indexByteCount = 0
    /// Whether it has a value that earlier releases cannot read.
    private(set) var hasVectors = false
    private let deletedNodes = Atomic<Bool>(false)
    private let reusedRelationshipIDs = Atomic<Bool>(false)
    let nodes = IDTable(minimumCapacity: 64)
    let relationships = IDTable(minimumCapacity: 64)
    let nodeMarks = ChangeMarks()
    let relationshipMarks = ChangeMarks()
    /// The types of the relationships that were created or deleted.
    let changedTypes = TypeMask.Shared()
    /// Counts it from its checkpoint on, for as long as a snapshot keeps it.
    let retirement = AtomicLazyReference<MemoryReservation>()

    init() {}

    /// Moves overlays that a checkpoint has merged to the share of old snapshots. Each snapshot that has any of them has
    /// the oldest, so that one counts all.
    ///
    /// - Parameter byteCount: their memory, with that of their layers in named indexes.
    static func retire(_ layers: [Overlay], byteCount: Int, in memory: MemoryBudget) {
        layers.last?.retirement.storeIfNil(MemoryReservation(.oldSnapshots, in: memory)).force(to: byteCount)
    }

    /// Memory of the overlay in bytes, roughly.
    var byteCount: Int {
        arena.byteCount + nodes.byteCount + relationships.byteCount + nodeMarks.byteCount + relationshipMarks.byteCount
            + labelSets.byteCount + indexByteCount
    }
    var isEmpty: Bool { nodes.count == 0 && relationships.count == 0 }

    // MARK: Reading, any thread

    /// Whether any transaction has deleted a node in this overlay.
    @inline(__always)
    var hasDeletedNodes: Bool { deletedNodes.load(ordering: .acquiring) }

    /// Whether a relationship of this overlay has the id of a deleted one, which the base may still have.
    var hasReusedRelationshipIDs: Bool { reusedRelationshipIDs.load(ordering: .acquiring) }

    func node(_ id: UInt64) -> UnsafeMutablePointer<NodeEntry>? {
        nodes.find(id).flatMap { UnsafeMutablePointer(bitPattern: $0) }
    }

    /// The newest entry with this id.
    func relationship(_ id: UInt64) -> UnsafeMutablePointer<RelationshipEntry>? {
        relationships.find(id).flatMap { UnsafeMutablePointer(bitPattern: $0) }
    }

    /// The newest entry with this id that a snapshot may know; else the oldest.
    @inline(__always)
    func relationship(_ id: UInt64, at transactionID: UInt64) -> UnsafeMutablePointer<RelationshipEntry>? {
        guard var entry = relationship(id) else { return nil }
        while entry.pointee.createdBy > transactionID, let earlier = entry.pointee.earlier { entry = earlier }
        return entry
    }

    /// The version of a node in a snapshot; nil when the overlay has none. The caller must keep the overlay.
    @inline(__always)
    func version(ofNode id: UInt64, at transactionID: UInt64) -> EntityVersion? {
        node(id)?.pointee.version(at: transactionID)
    }

    /// The same for a relationship.
    @inline(__always)
    func version(ofRelationship id: UInt64, at transactionID: UInt64) -> EntityVersion? {
        relationship(id, at: transactionID)?.pointee.version(at: transactionID)
    }

    /// Calls `body` with the position of each entity of which the overlay may have changed a label or a property.
    @inline(__always)
    func forEachChanged(
        _ aspect: ChangeMarks.Aspect, among ids: UnsafeBufferPointer<UInt64>, _ range: Range<UInt64>?, areNodes: Bool,
        _ body: (Int) -> Void
    ) {
        var (group, bits) = (UInt64.max, 0 as UInt64)
        @inline(__always) func visit(_ table: borrowing IDTable, _ marks: borrowing ChangeMarks) {
            if table.count == 0 { return }
            if let range { return marks.forEachChanged(aspect, in: range, body) }
            table.forEachPossible(among: ids) { row in
                let id = ids[row]
                if id >> 6 != group {
                    (group, bits) = (id >> 6, marks.changedOrReplaced(aspect, around: id))
                }
                if bits &>> id & 1 != 0 { body(row) }
            }
        }
        if areNodes { visit(nodes, nodeMarks) } else { visit(relationships, relationshipMarks) }
    }

    /// Whether a node exists; nil when this overlay does not know.
    func nodeExists(_ id: UInt64, at transactionID: UInt64) -> Bool? {
        guard nodeMarks.changed(.existence, around: id) &>> id & 1 != 0 else { return nil }
        return version(ofNode: id, at: transactionID)?.exists
    }

    /// Starts loading the memory that a change of a node's relationships will read: the slot in the table in stage 0,
    /// the node's entry in stage 1, its lists in stage 2. The stages must be some commands apart, because each needs
    /// what the one before has loaded.
    @inline(__always)
    func prefetch(_ id: UInt64, stage: Int) {
        if stage == 0 { return nodes.prefetch(id) }
        guard let entry = node(id) else { return }
        if stage == 1 { return martlet_prefetch(entry) }
        entry.pointee.outgoing.prefetch()
        entry.pointee.incoming.prefetch()
    }

    /// The same for the newest version of a node.
    @inline(__always)
    func prefetchVersion(_ id: UInt64, stage: Int) {
        if stage < 2 { return prefetch(id, stage: stage) }
        let address = node(id)?.pointee.newestVersion.load(ordering: .relaxed) ?? 0
        guard let version = UnsafeRawPointer(bitPattern: address) else { return }
        martlet_prefetch(version)
        martlet_prefetch(version + 64)
    }

    /// Starts loading the newest versions of some nodes, stage by stage for all of them, so that they wait together.
    @inline(__always)
    func prefetchVersions(_ ids: some Collection<UInt64>) {
        if nodes.count == 0 { return }
        for stage in 0..<3 { for id in ids { prefetchVersion(id, stage: stage) } }
    }

    // MARK: Applying, one thread

    private func nodeEntry(_ id: UInt64) -> UnsafeMutablePointer<NodeEntry> {
        if let entry = node(id) { return entry }
        let entry = arena.make(NodeEntry())
        nodes.insert(id, UInt(bitPattern: entry))
        return entry
    }

    /// Copies the bytes of a property out of its log entry.
    @inline(__always)
    private func set(_ property: PackedProperty, in version: inout EntityVersion) {
        if property.isVector { hasVectors = true }
        let copy = property.copied(to: &arena)
        version.set(copy, in: &arena)
    }

    @discardableResult
    func createNode(
        _ id: UInt64, transactionID: UInt64, labels: EncodedTokens, properties: EncodedProperties
    ) -> EntityVersion {
        let entry = nodeEntry(id)
        var version = EntityVersion(
            transactionID, after: entry.pointee.newestVersion.load(ordering: .relaxed),
            labels: labels.count > 1 ? labelSets.set(of: labels.sorted()) : labelSets.set(of: labels),
            capacity: properties.count, in: &arena)
        for property in properties { set(property, in: &version) }
        entry.pointee.newestVersion.store(version.address, ordering: .releasing)
        markExistence(id, true, labels, transactionID)
        return version
    }

    /// - Parameter labels: those that the node had.
    func deleteNode(_ id: UInt64, transactionID: UInt64, labels: [TokenID]) {
        deletedNodes.store(true, ordering: .releasing)
        let entry = nodeEntry(id)
        let older = entry.pointee.newestVersion.load(ordering: .relaxed)
        let version = EntityVersion(transactionID, after: older, exists: false, in: &arena)
        entry.pointee.newestVersion.store(version.address, ordering: .releasing)
        markExistence(id, false, labels, transactionID)
    }

    private func markExistence(_ id: UInt64, _ exists: Bool, _ labels: some Sequence<TokenID>, _ transactionID: UInt64)
    {
        nodeMarks.record(.existence, id, isPresent: exists, transactionID, in: &arena)
        for label in labels { nodeMarks.record(.label(label), id, isPresent: exists, transactionID, in: &arena) }
    }

    /// - Parameter labels: all labels of the node after `label` was added or removed.
    func changeLabel(_ label: TokenID, ofNode id: UInt64, to labels: [TokenID], transactionID: UInt64) {
        let entry = nodeEntry(id)
        let version = ownVersion(after: entry.pointee.newestVersion, transactionID, capacity: 0) { nil }
        version.labelSet = labelSets.set(of: labels)
        entry.pointee.newestVersion.store(version.address, ordering: .releasing)
        nodeMarks.record(.label(label), id, isPresent: labels.contains(label), transactionID, in: &arena)
    }

    /// Sets a property of a node that exists. Null removes it.
    ///
    /// - Parameter view: has this overlay on top.
    func set(_ property: PackedProperty, ofNode id: UInt64, transactionID: UInt64, in view: StoreView) {
        let entry = nodeEntry(id)
        var version = ownVersion(after: entry.pointee.newestVersion, transactionID, capacity: 1) {
            labelSets.set(ofNode: id, in: view, at: transactionID)
        }
        set(property, in: &version)
        entry.pointee.newestVersion.store(version.address, ordering: .releasing)
        nodeMarks.record(.property(property.key), id, transactionID, in: &arena)
    }

    /// The same for a relationship.
    func set(_ property: PackedProperty, of record: RelationshipRecord, transactionID: UInt64) {
        let entry = relationshipEntry(record)
        var version = ownVersion(after: entry.pointee.newestVersion, transactionID, capacity: 1) { nil }
        set(property, in: &version)
        entry.pointee.newestVersion.store(version.address, ordering: .releasing)
        relationshipMarks.record(.property(property.key), record.id.rawValue, transactionID, in: &arena)
    }

    /// The version that a transaction may change. Only its first change of an entity makes one, so the cost of later ones
    /// does not depend on the number of properties.
    ///
    /// - Parameters:
    ///   - capacity: room for properties, if the overlay has no version yet.
    ///   - labels: likewise.
    @inline(__always)
    private func ownVersion(
        after newest: borrowing Atomic<UInt>, _ transactionID: UInt64, capacity: Int, labels: () -> Unmanaged<LabelSet>?
    ) -> EntityVersion {
        if let version = EntityVersion(address: newest.load(ordering: .relaxed)) {
            return version.transactionID == transactionID ? version : version.successor(transactionID, in: &arena)
        }
        let labelSet = labels()
        return EntityVersion(transactionID, isPartial: true, labels: labelSet, capacity: capacity, in: &arena)
    }

    /// - Parameter isReused: whether this overlay, an older one or the base has a deleted relationship with the same id.
    func addRelationship(
        _ record: RelationshipRecord, transactionID: UInt64, properties: EncodedProperties, isReused: Bool
    ) {
        let earlier = isReused ? relationship(record.id.rawValue) : nil
        invariant(earlier?.pointee.deletedBy.load(ordering: .relaxed) != .max, "two relationships have one id")
        if isReused { reusedRelationshipIDs.store(true, ordering: .releasing) }
        func edge(_ neighbour: NodeID) -> AddedEdge {
            AddedEdge(
                neighbour: neighbour.rawValue, relationship: record.id.rawValue, createdBy: transactionID,
                type: record.type)
        }
        let (start, end) = changedEnds(of: record)
        let outgoingIndex = start.pointee.outgoing.added.append(edge(record.end), in: &arena)
        let incomingIndex = end.pointee.incoming.added.append(edge(record.start), in: &arena)
        let entry = arena.make(
            RelationshipEntry(
                earlierAddress: UInt(bitPattern: earlier), start: record.start.rawValue, end: record.end.rawValue,
                type: record.type, createdBy: transactionID, outgoingIndex: outgoingIndex, incomingIndex: incomingIndex)
        )
        // An empty version hides the properties of the deleted one.
        if properties.count > 0 || isReused {
            var version = EntityVersion(transactionID, capacity: properties.count, in: &arena)
            for property in properties { set(property, in: &version) }
            entry.pointee.newestVersion.store(version.address, ordering: .releasing)
        }
        relationships.insert(record.id.rawValue, UInt(bitPattern: entry))
        markExistence(record, true, transactionID)
    }

    /// The entries of the two nodes of a relationship that is being created or deleted, with its type marked.
    @inline(__always)
    private func changedEnds(of record: RelationshipRecord) -> (
        start: UnsafeMutablePointer<NodeEntry>, end: UnsafeMutablePointer<NodeEntry>
    ) {
        let start = nodeEntry(record.start.rawValue)
        let end = nodeEntry(record.end.rawValue)
        start.pointee.outgoingTypes.insert(record.type)
        end.pointee.incomingTypes.insert(record.type)
        changedTypes.insert(record.type)
        return (start, end)
    }

    private func markExistence(_ record: RelationshipRecord, _ exists: Bool, _ transactionID: UInt64) {
        relationshipMarks.record(.existence, record.id.rawValue, isPresent: exists, transactionID, in: &arena)
        relationshipMarks.record(.label(record.type), record.id.rawValue, isPresent: exists, transactionID, in: &arena)
    }

    /// The entry of a relationship. When the relationship was created before this overlay, an entry is made.
    private func relationshipEntry(_ record: RelationshipRecord) -> UnsafeMutablePointer<RelationshipEntry> {
        if let entry = relationship(record.id.rawValue) { return entry }
        let entry = arena.make(
            RelationshipEntry(
                earlierAddress: 0, start: record.start.rawValue, end: record.end.rawValue, type: record.type,
                createdBy: 0, outgoingIndex: -1, incomingIndex: -1))
        relationships.insert(record.id.rawValue, UInt(bitPattern: entry))
        return entry
    }

    /// Removes a relationship, whether it was created in this overlay, in an older one or is in `base`.
    func removeRelationship(_ record: RelationshipRecord, transactionID: UInt64, base: Base) {
        let entry = relationshipEntry(record)
        entry.pointee.deletedBy.store(transactionID, ordering: .releasing)
        markExistence(record, false, transactionID)
        let (start, end) = changedEnds(of: record)
        if entry.pointee.createdBy > 0 {
            start.pointee.outgoing.added.elements[entry.pointee.outgoingIndex].pointee.deletedBy
                .store(transactionID, ordering: .releasing)
            end.pointee.incoming.added.elements[entry.pointee.incomingIndex].pointee.deletedBy
                .store(transactionID, ordering: .releasing)
            return
        }
        func removed(isIncoming: Bool) -> RemovedEdge {
            RemovedEdge(
                relationship: record.id.rawValue, deletedBy: transactionID, type: record.type,
                place: base.place(of: record, isIncoming: isIncoming) ?? RemovedEdge.noPlace,
                generation: base.generation)
        }
        _ = start.pointee.outgoing.removed.append(removed(isIncoming: false), in: &arena)
        _ = end.pointee.incoming.removed.append(removed(isIncoming: true), in: &arena)
    }
}

extension Value {
    /// Memory that the value takes outside of its own 16 bytes, roughly.
    var heapByteCount: Int {
        switch self {
        case .string(let string): CountedSize.text(byteCount: string.text.utf8.count)
        case .bytes(let bytes): 48 + bytes.bytes.count
        case .temporal, .point: 64
        case .list(let list): list.elements.reduce(48) { $0 + 16 + $1.heapByteCount }
        case .null, .boolean, .integer, .float, .map, .node, .relationship, .path: 0
        }
    }
}
