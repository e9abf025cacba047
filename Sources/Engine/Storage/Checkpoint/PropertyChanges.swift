internal import FileSystem
internal import GraphModel
internal import SearchIndex

/// What the frozen overlays change about the properties of one range. Merges that with the range's columns, key by key.
///
/// Overlays have their changes by entity, so these are first sorted by key, a ``ChangeWindow`` at a time. An entity that is
/// deleted or replaced whole is only noted by its slot: which values it loses is worked out for each key in turn. So the
/// memory does not depend on the number of values.
struct PropertyChanges {
    private typealias Cell = ChangeWindow.Cell
    private typealias Columns = UnsafeBufferPointer<ColumnSet.Column>

    /// Texts lie wherever their transactions have put them, so they are loaded some slots before they are copied.
    private static var lookAhead: Int { 12 }

    private let old: ColumnSet?
    private let oldSlotCount: Int
    /// Ascending by slot, and for one slot the oldest first.
    private var versions: [(slot: Int, version: EntityVersion)] = []
    /// Filled while the versions come, when they are in the cache. Mostly it is the only one.
    private var firstWindow: ChangeWindow
    /// The slots that lose all their stored values, ascending, and the keys of these values.
    private var clearedSlots: [Int] = []
    private var clearedKeys = IDMap<Void>()

    init(to old: ColumnSet?, slotCount: Int, _ policy: CompactionPolicy) {
        self.old = old
        oldSlotCount = slotCount
        firstWindow = ChangeWindow(from: 0, byteCountMaximum: policy.sortedByteCountMaximum)
    }

    /// Adds the next slot.
    ///
    /// - Parameter versions: the newest of each overlay, the oldest overlay first.
    mutating func add(slot: Int, exists: Bool, versions: [EntityVersion]) {
        let lastWhole = exists ? versions.lastIndex { !$0.isPartial } : versions.endIndex
        if lastWhole != nil, slot < oldSlotCount { clear(slot) }
        for place in (lastWhole ?? 0)..<versions.count where !versions[place].cells.isEmpty {
            self.versions.append((slot, versions[place]))
            firstWindow.add(slot: slot, versions[place])
        }
    }

    private mutating func clear(_ slot: Int) {
        clearedSlots.append(slot)
        old?.forEachProperty(slot: slot) { column, _ in clearedKeys.insert(UInt64(column.key)) }
    }

    /// Calls `body` in ascending order with each key that has changes, or is one of `otherKeys`, which must ascend too.
    private func forEachKey(besides otherKeys: [TokenID], _ body: (TokenID, [Cell]) -> Void) {
        var rest = otherKeys[...]
        var window = firstWindow
        while true {
            let others = rest.prefix { UInt64($0) < window.keys.upperBound }
            rest.removeFirst(others.count)
            for key in (window.changedKeys + others).sortedWithoutDuplicates() { body(key, window.cells(of: key)) }
            guard let next = window.following else { return }
            window = next
            for (slot, version) in versions { window.add(slot: slot, version) }
        }
    }

    /// Adds a removal for each cleared slot that has a stored value of the key, and gets no new one.
    private func withRemovals(_ changes: [Cell], of key: TokenID, stored: Columns) -> [Cell] {
        guard clearedKeys.contains(UInt64(key)) else { return changes }
        var result: [Cell] = []
        var rest = changes[...]
        for slot in clearedSlots(among: stored) {
            while let change = rest.first, change.slot < slot { result.append(rest.removeFirst()) }
            guard rest.first?.slot != slot, let cell = stored.cell(slot), cell.column.pointee.kind != .tombstone else {
                continue
            }
            result.append((slot, PackedProperty(removing: key)))
        }
        return result + rest
    }

    /// At least those that the columns have. It goes through whichever is shorter, the slots or the columns.
    private func clearedSlots(among columns: Columns) -> [Int] {
        guard columns.reduce(0, { $0 + $1.indexCount }) < clearedSlots.count else { return clearedSlots }
        var found: [Int] = []
        for column in columns {
            column.forEachValue(in: 0..<oldSlotCount) { slot, _ in
                let place = clearedSlots.indices.lowerBound { clearedSlots[$0] < slot }
                if place < clearedSlots.count, clearedSlots[place] == slot { found.append(slot) }
            }
        }
        return found.sortedWithoutDuplicates()
    }

    /// Adds the columns of a new file. Returns how many bytes of the kept files they supersede.
    ///
    /// - Parameters:
    ///   - kept: the columns that the file will lie on; nil for a full file.
    ///   - merged: those of the deltas above them, which the file replaces.
    func write(
        into assembler: inout SegmentAssembler, for target: SegmentTarget, kept: ColumnSet?, merged: [ColumnSet],
        _ context: MergeContext
    )
        throws(FileError) -> Int
    {
        var builder = ColumnSetBuilder(
            expectedCount: kept == nil ? assembler.slotCount : 0, for: target,
            heldByteCountMaximum: context.policy.heldByteCountMaximum)
        builder.allowsFormat3 = context.allowsFormat3
        let keptDepth = kept?.depth ?? -1
        let slotCount = assembler.slotCount
        var otherKeys = merged.flatMap(\.replacedKeys) + clearedKeys.entries.map { TokenID($0.id) }
        otherKeys += old?.keys(above: keptDepth) ?? []
        var replaced: [TokenID] = []
        var superseded = 0
        forEachKey(besides: otherKeys.sortedWithoutDuplicates()) { key, assignments in
            let all = old?.columns(of: key) ?? []
            let lower = kept?.columns(of: key) ?? []
            let upper = all.filter { $0.depth > keptDepth }
            let changes = all.withUnsafeBufferPointer { withRemovals(assignments, of: key, stored: $0) }
            let lowerSize = lower.reduce(0) { $0 + $1.byteCount }
            let count = upper.reduce(changes.count) { $0 + $1.indexCount }
            let isCheapToReplace =
                lowerSize <= count * context.policy.columnByteCountPerChange && lower.allSatisfy { $0.lazyBlob == nil }
            let isReplaced = isCheapToReplace || merged.contains { $0.replacedKeys.contains(key) }
            if isReplaced {
                replaced.append(key)
                superseded += lowerSize
            }
            (isReplaced ? all : upper).withUnsafeBufferPointer { sources in
                (isReplaced ? [] : lower).withUnsafeBufferPointer { lower in
                    superseded += Self.merge(key, changes, sources, over: lower, slotCount: slotCount, into: &builder)
                }
            }
            builder.endColumns(slotCount: slotCount)
        }
        if kept != nil { assembler.add(ColumnSet.replacedKeysTag, words: replaced) }
        try builder.finish(into: &assembler)
        return superseded
    }

    /// Adds the newest value of each slot that the changes or the sources have. A removal leaves a tombstone only where
    /// `lower` has a value. Returns the bytes that are superseded there.
    private static func merge(
        _ key: TokenID, _ changes: [Cell], _ sources: Columns, over lower: Columns, slotCount: Int,
        into builder: inout ColumnSetBuilder
    ) -> Int {
        var cursors = sources.map { Cursor($0, from: 0) }
        var (next, superseded) = (0, 0)
        while true {
            let changedSlot = next < changes.count ? changes[next].slot : .max
            let slot = cursors.reduce(changedSlot) { min($0, $1.slot) }
            if slot >= slotCount { return superseded }
            var isRemoved: Bool?
            if slot == changedSlot {
                if next + lookAhead < changes.count { changes[next + lookAhead].property.prefetch() }
                isRemoved = changes[next].property.isNull
                if isRemoved == false { builder.add(slot: slot, changes[next].property) }
                next += 1
            }
            for number in cursors.indices where cursors[number].slot == slot {
                if isRemoved == nil {
                    isRemoved = sources[number].kind == .tombstone
                    if isRemoved == false { builder.add(slot: slot, from: sources[number], at: cursors[number].index) }
                }
                cursors[number] = Cursor(sources[number], from: cursors[number].index + 1)
            }
            guard let (column, index) = lower.cell(slot), column.pointee.kind != .tombstone else { continue }
            superseded += column.pointee.byteCount(at: index)
            if isRemoved == true { builder.fill(key, .tombstone) { $0.add(slot: slot, word: 0) } }
        }
    }

    /// A value of a column. Behind the last one its slot is `.max`.
    private struct Cursor {
        let index: Int
        let slot: Int

        @inline(__always)
        init(_ column: borrowing ColumnSet.Column, from start: Int) {
            var index = start
            while column.isDense, index < column.slotCount, column.index(of: index) == nil { index += 1 }
            self.index = index
            slot = index >= column.indexCount ? .max : column.isDense ? index : Int(column.slots[index])
        }
    }
}
