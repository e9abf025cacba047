internal import FileSystem
internal import GraphModel
internal import Synchronization

/// The properties in a segment. Each of its files has a column for each property key and kind of value.
final class ColumnSet {
    static let directoryTag: UInt32 = 90
    static let replacedKeysTag: UInt32 = 91
    static let firstColumnTag: UInt32 = 100
    static let sectionsPerColumn: UInt32 = 4
    /// From so many columns on, an entity's are looked up in ``SlotShapes``.
    private static let wideColumnCount = 32

    /// Ascending by key. Within a key newer files come first, so the first column that has a slot decides. The last one is
    /// the largest of the oldest file.
    let columns: [Column]
    /// The keys of which the newest file has all values.
    let replacedKeys: Set<TokenID>
    /// The number of files below the newest.
    let depth: Int
    private let slotCount: Int
    /// What the columns of the newest file point to.
    private let owned: [AnyObject]
    private let shapes = AtomicLazyReference<SlotShapes>()
    private let memory: MemoryBudget

    /// Reads the directory of the columns, but no value.
    init(_ file: SegmentFile, below: ColumnSet?, damage: StoreDamage, memory: MemoryBudget) throws(GraphError) {
        self.memory = memory
        let depth = below.map { $0.depth + 1 } ?? 0
        var (columns, replaced, owned) = ([Column](), Set<TokenID>(), [AnyObject]())
        do {
            var reader = ByteReader(try file.verifiedBytes(Self.directoryTag))
            for index in 0..<(try reader.readCount(minimumByteCountOfElement: 14)) {
                let tag = Self.firstColumnTag + UInt32(index) * Self.sectionsPerColumn
                var column = try Self.column(&reader, tag: tag, of: file, depth: depth)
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
                columns.append(column)
            }
            reader = ByteReader(file.isDelta ? try file.verifiedBytes(Self.replacedKeysTag) : [])
            while !reader.isAtEnd { replaced.insert(try reader.read()) }
        } catch let error as GraphError {
            throw error
        } catch {
            throw GraphError(.corrupt, "\(file.path): column directory: \(error)")
        }
        columns += below?.columns.filter { !replaced.contains($0.key) } ?? []
        self.columns = columns.sorted { ($0.key, $1.depth, $0.indexCount) < ($1.key, $0.depth, $1.indexCount) }
        (self.depth, self.owned, replacedKeys, slotCount) = (depth, owned, replaced, file.slotCount)
    }

    private static func column(_ directory: inout ByteReader, tag: UInt32, of file: SegmentFile, depth: Int) throws
        -> Column
    {
        let key: TokenID = try directory.read()
        let kindNumber: UInt8 = try directory.read()
        guard let kind = ColumnKind(rawValue: kindNumber) else {
            throw MalformedBytes(offset: 0, detail: "\(kindNumber) is no kind of column")
        }
        let isDense = try directory.readBool()
        let count = Int(try directory.read(UInt32.self))
        let repeatedCount = Int(try directory.read(UInt32.self))
        guard isDense ? count == file.slotCount : count <= file.slotCount else {
            throw MalformedBytes(offset: 0, detail: "the column in section \(tag) has \(count) values")
        }
        let sections = try (tag..<tag + sectionsPerColumn).map(file.section)
        let presence = try file.pointer(tag, width: 1, count: isDense ? (count + 7) / 8 : sections[0].byteCount)
        return Column(
            key: key, kind: kind, isDense: isDense, slotCount: file.slotCount,
            presence: presence.assumingMemoryBound(to: UInt8.self),
            slots: isDense ? BlockIntegers() : try file.blocks(tag, count: count),
            values: try file.blocks(tag + 1, count: kind.hasOffsets ? count + 1 : count),
            repeated: try file.blocks(
                tag + 2, count: kind == .repeatedString ? repeatedCount + 1 : kind.hasZones ? count : 0),
            blob: file.bytes(of: sections[3]), depth: depth, byteCount: sections.reduce(0) { $0 + $1.byteCount })
    }

    /// Whether all values of the newest file lie within their sections.
    var isValid: Bool { columns.allSatisfy { $0.depth < depth || $0.isValid } }

    func columns(of key: TokenID) -> [Column] { columns.withUnsafeBufferPointer { Array($0.having(key)) } }

    /// Calls `body` with the column and index of each property of a slot, in the order of keys.
    @inline(__always)
    func forEachProperty(slot: Int, _ body: (borrowing Column, Int) -> Void) {
        columns.withUnsafeBufferPointer { columns in
            var lastKey: TokenID?
            func visit(_ number: Int) {
                guard columns[number].key != lastKey, let index = columns[number].index(of: slot) else { return }
                lastKey = columns[number].key
                if columns[number].kind != .tombstone { body(columns[number], index) }
            }
            guard columns.count >= Self.wideColumnCount else { return columns.indices.forEach(visit) }
            let shapes = shapes.load() ?? shapes.storeIfNil(SlotShapes(columns, slotCount: slotCount, in: memory))
            shapes.forEachColumn(slot: slot, visit)
        }
    }

    /// All properties of a slot, sorted by key.
    func properties(slot: Int) -> [Property] {
        var result: [Property] = []
        result.reserveCapacity(min(columns.count, 8))
        forEachProperty(slot: slot) { column, index in
            result.append(Property(key: column.key, value: column.value(at: index)))
        }
        return result
    }
}

extension UnsafeBufferPointer<ColumnSet.Column> {
    /// The columns of a key.
    @inline(__always)
    func having(_ key: TokenID) -> Self {
        var (low, high) = (0, count)
        while high &- low > 8 {
            let middle = (low &+ high) >> 1
            if self[middle].key < key { low = middle &+ 1 } else { high = middle }
        }
        while low < high, self[low].key < key { low &+= 1 }
        high = low
        while high < count, self[high].key == key { high &+= 1 }
        return Self(start: baseAddress?.advanced(by: low), count: high &- low)
    }

    /// The first column that has a slot, and the index there.
    @inline(__always)
    func cell(_ slot: Int) -> (column: UnsafePointer<ColumnSet.Column>, index: Int)? {
        guard let first = baseAddress else { return nil }
        for number in 0..<count {
            if let index = first[number].index(of: slot) { return (first + number, index) }
        }
        return nil
    }
}
