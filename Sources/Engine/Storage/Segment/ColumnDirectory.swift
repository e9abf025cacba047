internal import FileSystem
internal import GraphModel
internal import SearchIndex
internal import Synchronization

/// The list of a file's columns, sorted by key.
///
/// A file with few columns loads all of them when it is opened. One with many leaves the small ones here, and makes each anew
/// for whoever asks.
final class ColumnDirectory {
    private static let loadedCountMaximum: Int = 1024
    /// From this many values on, a loaded column costs little beside them.
    private static let largeValueCount: Int = 256
    private static let entryByteCount: Int = 14
    /// The number of columns comes before them.
    private static let firstEntryOffset: Int = 4

    private let file: SegmentFile
    private let bytes: [UInt8]
    private let count: Int
    private let depth: Int
    private let damage: StoreDamage
    private let memory: MemoryBudget
    private let columnsBySlot: AtomicLazyReference<ColumnsBySlot> = AtomicLazyReference()

    var leavesColumns: Bool { count > Self.loadedCountMaximum }

    init(_ file: SegmentFile, depth: Int, damage: StoreDamage, memory: MemoryBudget) throws(GraphError) {
        self.file = file
        self.depth = depth
        self.damage = damage
        self.memory = memory
        bytes = try file.verifiedBytes(ColumnSet.directoryTag)
        var reader = ByteReader(bytes)
        do throws(MalformedBytes) { count = try reader.readCount(minimumByteCountOfElement: Self.entryByteCount) } catch
        {
            throw GraphError(.corrupt, "\(file.path): column directory: \(error)")
        }
    }

    /// Checks that every column fits the file, and returns those that are not left here.
    ///
    /// - Parameter owned: gets what the columns point to.
    func loadColumns(keeping owned: inout [AnyObject]) throws(GraphError) -> [ColumnSet.Column] {
        var loaded: [ColumnSet.Column] = []
        for index in 0..<count {
            guard !leavesColumns || index == 0 || key(at: index - 1) <= key(at: index) else {
                throw malformed("the keys do not ascend at column \(index)")
            }
            var column = try column(at: index)
            if isLeft(column, at: index) { continue }
            let tag = Self.tag(at: index)
            if LazySection.isLazy(tag: tag + 3, byteCount: column.blob.count) {
                let lazy = try LazySection(file.section(tag + 3), of: file, damage: damage)
                owned.append(lazy)
                column.lazyBlob = .passUnretained(lazy)
            }
            if file.isDelta, column.slots.count > file.slotCount / 256 {
                let slots = try SlotSet.Memory(file, tag: tag, count: column.slots.count, in: memory)
                owned.append(slots)
                column.slotSet = slots.set
            }
            loaded.append(column)
        }
        return loaded
    }

    // MARK: The columns that are left here

    /// Those of all columns.
    var keys: [TokenID] { (0..<count).map(key) }

    var areLeftValid: Bool { (0..<count).allSatisfy { leftColumn(at: $0)?.isValid ?? (damage.error == nil) } }

    func leftColumns(of key: TokenID) -> [ColumnSet.Column] {
        let first = (0..<count).lowerBound { self.key(at: $0) < key }
        return (first..<count).prefix { self.key(at: $0) == key }.compactMap(leftColumn)
    }

    /// The numbers of those that have a value or a tombstone for a slot, ascending. The file must be verified.
    func leftColumnNumbers(slot: Int) -> ArraySlice<UInt32> {
        if let known = columnsBySlot.load() { return known.numbers(slot: slot) }
        let made = ColumnsBySlot(slotCount: file.slotCount, memory, forEachLeftCell)
        return columnsBySlot.storeIfNil(made).numbers(slot: slot)
    }

    private func forEachLeftCell(_ body: (_ slot: Int, _ columnNumber: UInt32) -> Void) {
        for index in 0..<count {
            leftColumn(at: index)?.forEachValue(in: 0..<file.slotCount) { slot, _ in body(slot, UInt32(index)) }
        }
    }

    /// nil for one that is loaded, and where the file has been damaged since it was opened.
    func leftColumn(at index: Int) -> ColumnSet.Column? {
        do throws(GraphError) {
            let column = try column(at: index)
            return isLeft(column, at: index) ? column : nil
        } catch {
            damage.record(error)
            return nil
        }
    }

    private func isLeft(_ column: ColumnSet.Column, at index: Int) -> Bool {
        leavesColumns && column.indexCount < Self.largeValueCount
            && !LazySection.isLazy(tag: Self.tag(at: index) + 3, byteCount: column.blob.count)
    }

    // MARK: Entries

    private static func tag(at index: Int) -> UInt32 {
        ColumnSet.firstColumnTag + UInt32(index) * ColumnSet.sectionsPerColumn
    }

    private func field<Number: FixedWidthInteger & BitwiseCopyable>(at index: Int, offset: Int) -> Number {
        let start = Self.firstEntryOffset + index * Self.entryByteCount
        return bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: start + offset, as: Number.self) }
    }

    func key(at index: Int) -> TokenID { field(at: index, offset: 0) }

    private func column(at index: Int) throws(GraphError) -> ColumnSet.Column {
        let tag = Self.tag(at: index)
        let kindNumber: UInt8 = field(at: index, offset: 4)
        let denseFlag: UInt8 = field(at: index, offset: 5)
        let count = Int(field(at: index, offset: 6) as UInt32)
        let repeatedCount = Int(field(at: index, offset: 10) as UInt32)
        guard let kind = ColumnKind(rawValue: kindNumber) else { throw malformed("\(kindNumber) is no kind of column") }
        let isDense = denseFlag == 1
        guard denseFlag <= 1, isDense ? count == file.slotCount : count <= file.slotCount else {
            throw malformed("the column in section \(tag) has \(count) values")
        }
        let slotSection = try file.section(tag)
        let valueSection = try file.section(tag + 1)
        let extraSection = try file.section(tag + 2)
        let blobSection = try file.section(tag + 3)
        let presenceByteCount = isDense ? (count + 7) / 8 : slotSection.byteCount
        let presence = try file.pointer(to: slotSection, width: 1, count: presenceByteCount)
        let extraCount = kind == .repeatedString ? repeatedCount + 1 : kind.hasZones ? count : 0
        return ColumnSet.Column(
            key: key(at: index), kind: kind, isDense: isDense, slotCount: file.slotCount,
            presence: presence.assumingMemoryBound(to: UInt8.self),
            slots: isDense ? BlockIntegers() : try file.blocks(in: slotSection, count: count),
            values: try file.blocks(in: valueSection, count: kind.hasOffsets ? count + 1 : count),
            repeated: try file.blocks(in: extraSection, count: extraCount),
            blob: file.bytes(of: blobSection), depth: depth,
            byteCount: slotSection.byteCount + valueSection.byteCount + extraSection.byteCount + blobSection.byteCount)
    }

    private func malformed(_ detail: String) -> GraphError {
        GraphError(.corrupt, "\(file.path): column directory: \(detail)")
    }
}

/// For each slot the numbers of some columns, made by a counting sort. It takes 4 bytes for each.
private final class ColumnsBySlot: Sendable {
    private let starts: [Int]
    private let numbers: [UInt32]
    private let budget: MemoryBudget

    /// - Parameter forEachCell: is called twice.
    init(slotCount: Int, _ budget: MemoryBudget, _ forEachCell: ((_ slot: Int, _ number: UInt32) -> Void) -> Void) {
        var starts = [Int](repeating: 0, count: slotCount + 1)
        forEachCell { slot, _ in starts[slot + 1] += 1 }
        for slot in 0..<slotCount { starts[slot + 1] += starts[slot] }
        var numbers = [UInt32](repeating: 0, count: starts[slotCount])
        var next = starts
        forEachCell { slot, number in
            // The second pass differs only in a file that is damaged meanwhile.
            guard next[slot] < starts[slot + 1] else { return }
            numbers[next[slot]] = number
            next[slot] += 1
        }
        self.starts = starts
        self.numbers = numbers
        self.budget = budget
        budget.add(byteCount, to: .caches)
    }

    deinit { budget.add(-byteCount, to: .caches) }

    private var byteCount: Int { starts.count * MemoryLayout<Int>.size + numbers.count * MemoryLayout<UInt32>.size }

    func numbers(slot: Int) -> ArraySlice<UInt32> {
        slot + 1 < starts.count ? numbers[starts[slot]..<starts[slot + 1]] : []
    }
}
