internal import FileSystem
internal import GraphModel

/// A delta of relationships has changed values. After a deletion it has all types, and after a creation all nodes too.
struct RelationshipMerge: RangeMerge {
    private typealias Tag = RelationshipSegment.Tag

    static var kind: SegmentFile.Kind { .relationships }
    /// New relationships mostly have consecutive ids.
    private static var lookAhead: UInt64 { 32 }

    private let context: MergeContext
    private let old: RelationshipSegment?
    private var properties: PropertyChanges
    private var occupancy = Occupancy()
    /// In the order of ``Occupancy/created``.
    private var created: [RelationshipRecord] = []

    init(_ ids: ArraySlice<UInt64>, firstID: UInt64, to old: RelationshipSegment?, _ context: MergeContext) {
        (self.context, self.old) = (context, old)
        properties = PropertyChanges(to: old?.columns, slotCount: old?.file.slotCount ?? 0, context.policy)
        let (view, transaction) = (context.view, context.transaction.rawValue)
        var versions: [EntityVersion] = []
        let layers = Array(view.layers.reversed())
        let hasReusedIDs = view.hasReusedRelationshipIDs
        created.reserveCapacity(ids.count)
        for id in ids {
            for layer in layers { layer.relationships.prefetch(id + Self.lookAhead) }
            let (slot, record) = (Int(id - firstID), view.relationship(id, at: transaction))
            let isReplaced =
                hasReusedIDs && record != nil
                && layers.contains { $0.relationship(id, at: transaction)?.pointee.createdBy ?? 0 > 0 }
            let existed = old?.exists(slot) == true && !isReplaced
            occupancy.add(slot: slot, existed: existed, exists: record != nil)
            if let record, !existed { created.append(record) }
            versions.removeAll(keepingCapacity: true)
            for layer in layers {
                if let version = layer.version(ofRelationship: id, at: transaction) { versions.append(version) }
            }
            properties.add(slot: slot, exists: record != nil, versions: versions)
        }
    }

    var slotCount: Int { occupancy.slotCount(after: old) }

    func write(
        into assembler: inout SegmentAssembler, for target: SegmentTarget, kept: RelationshipSegment?,
        merged: [RelationshipSegment]
    ) throws(FileError) -> Int {
        let count = assembler.slotCount
        var superseded = try properties.write(
            into: &assembler, for: target, kept: kept?.columns, merged: merged.map(\.columns), context)
        guard occupancy.hasChanged || merged.contains(where: { $0.file.has(Tag.types) }) else { return superseded }
        var types = numbers(old?.types, count: count) { UInt64($0.type) + 1 }
        for slot in occupancy.deleted where slot < count { types[slot] = 0 }
        assembler.add(Tag.types, blocks: types)
        superseded += kept?.types.byteCount ?? 0
        let nodesByteCount = kept.map { $0.starts.byteCount + $0.ends.byteCount } ?? 0
        if let kept, created.isEmpty, !merged.contains(where: { $0.file.has(Tag.starts) }) {
            let deletedCount = types.indices.count { types[$0] == 0 && kept.exists($0) }
            return superseded + nodesByteCount * deletedCount / count
        }
        for tag in [Tag.starts, Tag.ends] {
            var nodes = numbers(tag == Tag.starts ? old?.starts : old?.ends, count: count) {
                (tag == Tag.starts ? $0.start : $0.end).rawValue
            }
            // A gap repeats the slot before it, and so takes no bits.
            for slot in 1..<count where types[slot] == 0 { nodes[slot] = nodes[slot - 1] }
            assembler.add(tag, blocks: nodes)
        }
        return superseded + nodesByteCount
    }

    /// A stored number for each slot, with those of new relationships.
    private func numbers(_ stored: BlockIntegers?, count: Int, _ number: (RelationshipRecord) -> UInt64)
        -> ContiguousArray<UInt64>
    {
        var result = ContiguousArray<UInt64>()
        if let stored { stored.append(0..<min(count, stored.count), to: &result) }
        result += repeatElement(0, count: count - result.count)
        for (slot, record) in zip(occupancy.created, created) { result[slot] = number(record) }
        return result
    }
}
