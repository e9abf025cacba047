internal import FileSystem
internal import GraphModel

/// A range of relationships: their types, their nodes and their properties.
final class RelationshipSegment: Segment, @unchecked Sendable {
    // Safety: everything is written by the initialiser only. Every pointer leads into the mapping of a file, which
    // never changes and is kept as long as this object.
    enum Tag {
        static let types: UInt32 = 1
        static let starts: UInt32 = 2
        static let ends: UInt32 = 3
    }

    let file: SegmentFile
    let below: RelationshipSegment?
    let columns: ColumnSet
    let garbageByteCount: Int
    let slotCount: Int
    /// For each slot the type plus 1; 0 means that there is no relationship.
    let types: BlockIntegers
    let starts: BlockIntegers
    let ends: BlockIntegers

    init(_ file: SegmentFile, below: RelationshipSegment?, damage: StoreDamage, memory: MemoryBudget) throws(GraphError)
    {
        guard file.kind == .relationships else {
            throw GraphError(.corrupt, "\(file.path): not a segment of relationships")
        }
        (self.file, self.below, slotCount) = (file, below, file.slotCount)
        garbageByteCount = try Self.garbageByteCount(of: file, on: below)
        func newest(_ tag: UInt32, _ older: BlockIntegers?) throws(GraphError) -> BlockIntegers {
            if let older, older.count == file.slotCount, !file.has(tag) { return older }
            return try file.blocks(tag, count: file.slotCount)
        }
        types = try newest(Tag.types, below?.types)
        starts = try newest(Tag.starts, below?.starts)
        ends = try newest(Tag.ends, below?.ends)
        columns = try ColumnSet(file, below: below?.columns, damage: damage, memory: memory)
    }

    func isSound(nodeLimit: UInt64) -> Bool { types.isValid && starts.isValid && ends.isValid && columns.isValid }

    func exists(_ slot: Int) -> Bool { slot < slotCount && types[slot] != 0 }

    /// The type of the relationship in a slot; nil when there is none.
    func type(_ slot: Int) -> TokenID? {
        let value = types[slot]
        return value == 0 ? nil : TokenID(truncatingIfNeeded: value - 1)
    }

    /// How many slots, from this one on, are known to have its type without reading them; at least 1.
    func countOfSameType(from slot: Int) -> Int {
        types.onlyValue(ofBlockAt: slot) == nil
            ? 1 : min(slotCount, (slot | (BlockIntegers.blockLength - 1)) + 1) - slot
    }

    /// Counts the relationships of a type, or of any type.
    ///
    /// - Parameter ids: the first one is that of a slot.
    func count(_ ids: Range<UInt64>, type wanted: TokenID?, _ counter: inout KindCounter) {
        var slot = Int(ids.lowerBound - file.firstID)
        let end = min(slotCount, Int(ids.upperBound - file.firstID))
        while slot < end {
            let count = min(countOfSameType(from: slot), end - slot)
            if let type = type(slot), wanted ?? type == type {
                counter.add(type, from: file.firstID + UInt64(slot), count: count)
            }
            slot += count
        }
    }

    /// A bit for each relationship of a type, or of any type, at its id modulo 64.
    ///
    /// - Parameter ids: of slots, and within 64 ids that share their higher bits.
    func bits(_ ids: Range<UInt64>, type: TokenID?) -> UInt64 {
        let slots = Int(ids.lowerBound - file.firstID)..<Int(ids.upperBound - file.firstID)
        let wanted = type.map { UInt64($0) + 1 }
        func bit(_ number: UInt64) -> UInt64 { wanted.map { number == $0 } ?? (number != 0) ? 1 : 0 }
        if let only = types.onlyValue(ofBlockAt: slots.lowerBound) { return 0 &- bit(only) }
        return slots.reversed().reduce(0) { $0 << 1 | bit(types[$1]) } &<< ids.lowerBound
    }

    func record(_ slot: Int) -> RelationshipRecord? {
        guard let type = type(slot) else { return nil }
        return RelationshipRecord(
            id: RelationshipID(file.firstID + UInt64(slot)), type: type, start: NodeID(starts[slot]),
            end: NodeID(ends[slot]))
    }
}

/// Builds a segment of relationships, slot by slot in ascending order. Slots behind the last relationship are not
/// stored.
struct RelationshipSegmentBuilder {
    private let firstID: UInt64
    private let target: SegmentTarget
    private var types: ContiguousArray<UInt64> = []
    private var starts: ContiguousArray<UInt64> = []
    private var ends: ContiguousArray<UInt64> = []
    var columns: ColumnSetBuilder

    init(firstID: UInt64, expectedCount: Int, for target: SegmentTarget) {
        self.firstID = firstID
        self.target = target
        columns = ColumnSetBuilder(expectedCount: expectedCount, for: target)
        types.reserveCapacity(expectedCount)
        starts.reserveCapacity(expectedCount)
        ends.reserveCapacity(expectedCount)
    }

    /// The number of slots so far.
    var slotCount: Int { types.count }

    mutating func addAbsent() {
        types.append(0)
        // Repeats the values of the slot before, so that the gap takes no bits.
        starts.append(starts.last ?? 0)
        ends.append(ends.last ?? 0)
    }

    mutating func add(type: TokenID, start: UInt64, end: UInt64, properties: [Property]) {
        columns.add(slot: types.count, properties)
        types.append(UInt64(type) + 1)
        starts.append(start)
        ends.append(end)
    }

    /// Adds relationships in the next slots. The caller adds their properties to ``columns``.
    mutating func add(types: ArraySlice<TokenID>, starts: ArraySlice<UInt32>, ends: ArraySlice<UInt32>) {
        self.types.append(widening: types, adding: 1)
        self.starts.append(widening: starts)
        self.ends.append(widening: ends)
    }

    /// Writes and syncs the segment's file.
    consuming func write(transactionID: TransactionID) throws(FileError) -> Manifest.SegmentReference {
        var assembler = SegmentAssembler(
            kind: .relationships, firstID: firstID, slotCount: types.count, transactionID: transactionID)
        try columns.finish(into: &assembler)
        assembler.add(RelationshipSegment.Tag.types, blocks: types)
        assembler.add(RelationshipSegment.Tag.starts, blocks: starts)
        assembler.add(RelationshipSegment.Tag.ends, blocks: ends)
        return try target.write(assembler)
    }
}
