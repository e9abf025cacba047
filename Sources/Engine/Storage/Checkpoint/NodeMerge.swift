internal import FileSystem
internal import GraphModel

/// A delta of nodes has changed values and changed runs. If a node was created, deleted or relabelled, it has all labels.
struct NodeMerge: RangeMerge {
    static var kind: SegmentFile.Kind { .nodes }
    /// What a relationship takes in a run, roughly.
    private static let entryByteCount = 7
    private static let prefetchedCount = 32

    private let context: MergeContext
    private let old: NodeSegment?
    private let firstID: UInt64
    private var properties: PropertyChanges
    private var occupancy = Occupancy()
    /// The nodes that were created, deleted or relabelled, ascending by slot.
    private var relabelled: [(slot: Int, newest: EntityVersion)] = []
    /// The slots whose outgoing runs have changed, and the same for incoming ones.
    private var runs: [[Int]] = [[], []]

    init(_ ids: ArraySlice<UInt64>, firstID: UInt64, to old: NodeSegment?, _ context: MergeContext) {
        (self.context, self.old, self.firstID) = (context, old, firstID)
        properties = PropertyChanges(to: old?.columns, slotCount: old?.file.slotCount ?? 0, context.policy)
        var versions: [EntityVersion] = []
        let view = context.view
        let layers = view.layers
        var comparison = LabelComparison()
        var rest = ids
        while !rest.isEmpty {
            let block = rest.prefix(Self.prefetchedCount)
            rest.removeFirst(block.count)
            for layer in layers { layer.prefetchVersions(block) }
            for id in block {
                let slot = Int(id - firstID)
                while versions.popLast() != nil {}
                for index in layers.indices.reversed() {
                    guard let entry = view.withLayer(index, { $0.node(id) }) else { continue }
                    if !entry.pointee.outgoing.isEmpty, runs[0].last != slot { runs[0].append(slot) }
                    if !entry.pointee.incoming.isEmpty, runs[1].last != slot { runs[1].append(slot) }
                    if let version = entry.pointee.version(at: context.transaction.rawValue) {
                        versions.append(version)
                    }
                }
                guard let newest = versions.last else { continue }
                let existed = old?.exists(slot) ?? false
                if existed != newest.exists || existed && comparison.differ(newest, from: old, slot) {
                    relabelled.append((slot, newest))
                }
                occupancy.add(slot: slot, existed: existed, exists: newest.exists)
                properties.add(slot: slot, exists: newest.exists, versions: versions)
            }
        }
    }

    /// Compares the labels of versions with the stored ones. Neighbours mostly have the same pair.
    private struct LabelComparison {
        private var last: (stored: UInt16, changed: UnsafeMutableRawPointer?, differ: Bool)?

        mutating func differ(_ version: EntityVersion, from old: NodeSegment?, _ slot: Int) -> Bool {
            guard let old else { return true }
            let (stored, changed) = (old.labelSetOfNode[slot], version.labelSet?.toOpaque())
            if let last, last.stored == stored, last.changed == changed { return last.differ }
            let differ = old.labels(slot) != version.labels
            last = (stored, changed, differ)
            return differ
        }
    }

    var slotCount: Int { occupancy.slotCount(after: old) }

    private func oldLabels(_ slot: Int) -> [TokenID]? { old?.exists(slot) == true ? old?.labels(slot) : nil }

    func write(
        into assembler: inout SegmentAssembler, for target: SegmentTarget, kept: NodeSegment?, merged: [NodeSegment]
    ) throws(FileError) -> Int {
        let count = assembler.slotCount
        let hasLabels = kept == nil || !relabelled.isEmpty || merged.contains { $0.file.has(NodeSegment.Tag.labelSets) }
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

    /// Where the labels of a slot are. Neighbours mostly share them.
    private enum LabelSource: Equatable {
        case stored(UInt16)
        case changed(UnsafeMutableRawPointer?, exists: Bool)
    }

    private func labelSets(count: Int) -> LabelSetBuilder {
        var builder = LabelSetBuilder()
        var next = 0
        var last: LabelSource?
        let stored = UnsafeBufferPointer(start: old?.labelSetOfNode, count: old?.slotCount ?? 0)
        for slot in 0..<count {
            let newest = next < relabelled.count && relabelled[next].slot == slot ? relabelled[next].newest : nil
            let source =
                newest.map { LabelSource.changed($0.labelSet?.toOpaque(), exists: $0.exists) }
                ?? .stored(slot < stored.count ? stored[slot] : 0)
            if source == last {
                builder.repeatLast()
            } else if let newest {
                builder.add(newest.exists ? newest.labels : nil)
            } else {
                builder.add(oldLabels(slot))
            }
            last = source
            if newest != nil { next += 1 }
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
        var added: [AdjacencyEntry] = []
        let stored = old?.adjacency(isIncoming: isIncoming)
        for slot in slots {
            if changed.first == slot {
                if changed.startIndex.isMultiple(of: Self.prefetchedCount) {
                    prefetchRuns(changed.prefix(Self.prefetchedCount), isIncoming: isIncoming)
                }
                changed.removeFirst()
                context.view.copyAdjacency(
                    firstID + UInt64(slot), isIncoming: isIncoming, at: context.transaction.rawValue, to: &builder,
                    scratch: &added)
            } else if let (adjacency, slot) = stored?.locate(slot) {
                adjacency.pointee.forEachGroup(slot, types: []) { builder.add(type: $0, $1, of: adjacency.pointee) }
            }
            builder.endNode()
        }
        return builder
    }

    /// The changes of a node's relationships lie wherever their transactions have put them.
    private func prefetchRuns(_ slots: ArraySlice<Int>, isIncoming: Bool) {
        for layer in context.view.layers {
            for stage in 0..<2 { for slot in slots { layer.prefetch(firstID + UInt64(slot), stage: stage) } }
            for slot in slots {
                layer.node(firstID + UInt64(slot))?.pointee.withDelta(isIncoming: isIncoming) { $0.prefetch() }
            }
        }
    }
}

extension Array where Element: Comparable {
    func sortedWithoutDuplicates() -> Self {
        sorted().reduce(into: []) { if $0.last != $1 { $0.append($1) } }
    }
}
