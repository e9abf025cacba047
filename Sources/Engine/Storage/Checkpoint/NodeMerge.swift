internal import FileSystem
internal import GraphModel

/// A delta of nodes has changed values and changed runs. If a node was created, deleted or relabelled, it has all labels.
struct NodeMerge: RangeMerge {
    static var kind: SegmentFile.Kind { .nodes }
    /// What a relationship takes in a run, roughly.
    private static let entryByteCount = 7

    private let context: MergeContext
    private let old: NodeSegment?
    private let firstID: UInt64
    private var properties: PropertyChanges
    private var occupancy = Occupancy()
    /// Ascending by slot; nil for a deleted node.
    private var labels: [(slot: Int, labels: [TokenID]?)] = []
    /// The slots whose outgoing runs have changed, and the same for incoming ones.
    private var runs: [[Int]] = [[], []]

    init(_ ids: ArraySlice<UInt64>, firstID: UInt64, to old: NodeSegment?, _ context: MergeContext) {
        (self.context, self.old, self.firstID) = (context, old, firstID)
        properties = PropertyChanges(to: old?.columns)
        var versions: [EntityVersion] = []
        for id in ids {
            let slot = Int(id - firstID)
            versions.removeAll(keepingCapacity: true)
            for layer in context.view.layers.reversed() {
                guard let entry = layer.node(id) else { continue }
                if !entry.pointee.outgoing.isEmpty, runs[0].last != slot { runs[0].append(slot) }
                if !entry.pointee.incoming.isEmpty, runs[1].last != slot { runs[1].append(slot) }
                layer.read(node: id, at: context.transaction.rawValue) { versions.append($0) }
            }
            guard let newest = versions.last else { continue }
            let (before, after) = (oldLabels(slot), newest.exists ? newest.labels : nil)
            if before != after { labels.append((slot, after)) }
            occupancy.add(slot: slot, existed: before != nil, exists: newest.exists)
            properties.add(slot: slot, exists: newest.exists, versions: versions)
        }
    }

    var slotCount: Int { occupancy.slotCount(after: old) }

    private func oldLabels(_ slot: Int) -> [TokenID]? { old?.exists(slot) == true ? old?.labels(slot) : nil }

    func write(
        into assembler: inout SegmentAssembler, for target: SegmentTarget, kept: NodeSegment?, merged: [NodeSegment]
    ) throws(FileError) -> Int {
        let count = assembler.slotCount
        let hasLabels = kept == nil || !labels.isEmpty || merged.contains { $0.file.has(NodeSegment.Tag.labelSets) }
        let labelSets = hasLabels ? labelSets(count: count) : nil
        let directions = [false, true].map { isIncoming in
            let slots = kept == nil ? Array(0..<count) : deltaSlots(isIncoming: isIncoming, merged, below: count)
            return (isIncoming: isIncoming, slots: slots, runs: adjacency(slots, isIncoming: isIncoming, for: target))
        }
        assembler.add(onlyTypes: directions.map(\.runs.onlyType))
        labelSets?.addSets(to: &assembler)
        var superseded = try properties.write(
            into: &assembler, for: target, kept: kept?.columns, merged: merged.map(\.columns), context)
        labelSets?.addSlots(to: &assembler)
        if hasLabels, let kept { superseded += 2 * kept.slotCount }
        for (isIncoming, slots, runs) in directions where !slots.isEmpty {
            try runs.finish(into: &assembler, isIncoming: isIncoming)
            guard let older = kept?.adjacency(isIncoming: isIncoming) else { continue }
            assembler.add(
                Adjacency.Tag.deltaSlots + (isIncoming ? Adjacency.Tag.incoming : 0), blocks: slots.map { UInt64($0) })
            for slot in slots {
                if let (adjacency, slot) = older.locate(slot) {
                    superseded += adjacency.pointee.run(slot).count * Self.entryByteCount
                }
            }
        }
        return superseded
    }

    private func labelSets(count: Int) -> LabelSetBuilder {
        var (builder, changes) = (LabelSetBuilder(), labels[...])
        for slot in 0..<count {
            builder.add(changes.first?.slot == slot ? changes.removeFirst().labels : oldLabels(slot))
        }
        return builder
    }

    private func deltaSlots(isIncoming: Bool, _ merged: [NodeSegment], below end: Int) -> [Int] {
        var slots = runs[isIncoming ? 1 : 0].filter { $0 < end }
        for segment in merged { segment.slotsInDelta(isIncoming: isIncoming)?.forEachSlot { slots.append($0) } }
        return slots.sortedWithoutDuplicates()
    }

    private func adjacency(_ slots: [Int], isIncoming: Bool, for target: SegmentTarget) -> AdjacencyBuilder {
        let spill = AdjacencySpill(
            to: target.makeSpillFile(), heldByteCountMaximum: context.policy.heldByteCountMaximum,
            nodeLimit: context.nodeLimit)
        var builder = AdjacencyBuilder(slotCount: slots.count, spill: spill)
        var changed = runs[isIncoming ? 1 : 0][...]
        let stored = old?.adjacency(isIncoming: isIncoming)
        for slot in slots {
            if changed.first == slot {
                changed.removeFirst()
                context.view.copyAdjacency(
                    firstID + UInt64(slot), isIncoming: isIncoming, at: context.transaction.rawValue, to: &builder)
            } else if let (adjacency, slot) = stored?.locate(slot) {
                adjacency.pointee.forEachGroup(slot, types: []) { builder.add(type: $0, $1, of: adjacency.pointee) }
            }
            builder.endNode()
        }
        return builder
    }
}

extension Array where Element: Comparable {
    func sortedWithoutDuplicates() -> Self {
        sorted().reduce(into: []) { if $0.last != $1 { $0.append($1) } }
    }
}
