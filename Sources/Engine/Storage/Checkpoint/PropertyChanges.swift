internal import FileSystem
internal import GraphModel

/// What the frozen overlays change about the properties of one range, by key. Merges that with the range's columns.
struct PropertyChanges {
    /// Null removes a property.
    private typealias Cell = (slot: Int, property: PackedProperty)
    private typealias Columns = UnsafeBufferPointer<ColumnSet.Column>

    /// Texts lie wherever their transactions have put them, so they are loaded some slots before they are copied.
    private static var lookAhead: Int { 12 }

    private let old: ColumnSet?
    private let oldSlotCount: Int
    /// By key, ascending by slot. Their bytes are in the overlays.
    private var cells = IDMap<[Cell]>()
    /// Those of one slot, sorted by key.
    private var changes: [PackedProperty] = []

    init(to old: ColumnSet?, slotCount: Int) {
        self.old = old
        oldSlotCount = slotCount
    }

    /// Adds the next slot.
    ///
    /// - Parameter versions: the newest of each overlay, the oldest overlay first.
    mutating func add(slot: Int, exists: Bool, versions: [EntityVersion]) {
        // Mostly there is one overlay, and no stored property has to be removed.
        if exists, versions.count == 1, versions[0].isPartial || slot >= oldSlotCount {
            for change in versions[0].cells { add(slot, change) }
            return
        }
        changes.removeAll(keepingCapacity: true)
        var isPartial = exists
        for version in versions where exists {
            if !version.isPartial {
                changes.removeAll(keepingCapacity: true)
                isPartial = false
            }
            if changes.isEmpty { changes += version.cells } else { for change in version.cells { set(change) } }
        }
        if !isPartial, let old {
            old.forEachProperty(slot: slot) { column, _ in
                if changes.property(column.key) == nil { set(PackedProperty(removing: column.key)) }
            }
        }
        for change in changes { add(slot, change) }
    }

    @inline(__always)
    private mutating func add(_ slot: Int, _ change: PackedProperty) {
        invariant(cells[UInt64(change.key)]?.last?.slot ?? -1 < slot, "the slots of key \(change.key) do not ascend")
        cells[UInt64(change.key), default: []].append((slot, change))
    }

    private mutating func set(_ change: PackedProperty) {
        let place = changes.place(of: change.key)
        if place < changes.count, changes[place].key == change.key {
            changes[place] = change
        } else {
            changes.insert(change, at: place)
        }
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
        var replaced = Set(merged.flatMap(\.replacedKeys))
        let keys = replaced.union(cells.entries.map { TokenID($0.id) }).union(
            (old?.columns ?? []).lazy.filter { $0.depth > keptDepth }.map(\.key))
        var superseded = 0
        for key in keys.sorted() {
            let (all, lower) = (old?.columns(of: key) ?? [], kept?.columns(of: key) ?? [])
            let changes = cells[UInt64(key)] ?? []
            let upper = all.filter { $0.depth > keptDepth }
            let (lowerSize, count) = (
                lower.reduce(0) { $0 + $1.byteCount }, upper.reduce(changes.count) { $0 + $1.indexCount }
            )
            if lowerSize <= count * context.policy.columnByteCountPerChange, lower.allSatisfy({ $0.lazyBlob == nil }) {
                replaced.insert(key)
            }
            let isReplaced = replaced.contains(key)
            if isReplaced { superseded += lowerSize }
            (isReplaced ? all : upper).withUnsafeBufferPointer { sources in
                (isReplaced ? [] : lower).withUnsafeBufferPointer { lower in
                    superseded += Self.merge(
                        key, changes, sources, over: lower, slotCount: assembler.slotCount, into: &builder)
                }
            }
        }
        if kept != nil { assembler.add(ColumnSet.replacedKeysTag, words: replaced.sorted()) }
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
