internal import FileSystem
internal import GraphModel
internal import Synchronization

/// The properties in a segment. Each of its files has a column for each property key and kind of value.
///
/// A ``Column`` takes some hundred bytes of memory, and a file may have a million that hold one value each. So a file with many
/// columns leaves its small ones in its ``ColumnDirectory``. A key is *rare* if all its columns in the segment are left there.
/// Of any other key, ``columns`` has all.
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
    /// Whether any key may be rare.
    let hasRareKeys: Bool
    private let slotCount: Int
    /// That of the newest file, if it has left columns there.
    private let directory: ColumnDirectory?
    private let below: ColumnSet?
    /// What the columns of the newest file point to.
    private let owned: [AnyObject]
    private let shapes = AtomicLazyReference<SlotShapes>()
    private let memory: MemoryBudget

    /// Reads the directory of the columns, but no value.
    init(_ file: SegmentFile, below: ColumnSet?, damage: StoreDamage, memory: MemoryBudget) throws(GraphError) {
        let depth = below.map { $0.depth + 1 } ?? 0
        let directory = try ColumnDirectory(file, depth: depth, damage: damage, memory: memory)
        let replaced = try Self.replacedKeys(of: file)
        var owned: [AnyObject] = []
        var columns = try directory.loadColumns(keeping: &owned)
        let ownKeys = Set(columns.map(\.key))
        let inherited = below?.columns.filter { !replaced.contains($0.key) } ?? []
        columns += inherited
        if let below, below.hasRareKeys {
            for key in ownKeys where !replaced.contains(key) { columns += below.rareColumns(of: key) }
        }
        if directory.leavesColumns {
            for key in ownKeys.union(inherited.map(\.key)) { columns += directory.leftColumns(of: key) }
        }
        self.columns = columns.sorted(by: Self.precedes)
        self.directory = directory.leavesColumns ? directory : nil
        self.below = below
        self.depth = depth
        self.owned = owned
        self.memory = memory
        hasRareKeys = directory.leavesColumns || below?.hasRareKeys == true
        replacedKeys = replaced
        slotCount = file.slotCount
        invariant(
            !hasRareKeys
                || Set(columns.map(\.key)).allSatisfy { self.columns(of: $0).count >= leftColumns(of: $0).count },
            "a key of \(file.path) has some of its columns loaded, and not all")
    }

    private static func precedes(_ one: Column, _ other: Column) -> Bool {
        (one.key, other.depth, one.indexCount) < (other.key, one.depth, other.indexCount)
    }

    private static func replacedKeys(of file: SegmentFile) throws(GraphError) -> Set<TokenID> {
        var reader = ByteReader(file.isDelta ? try file.verifiedBytes(replacedKeysTag) : [])
        var keys = Set<TokenID>()
        do throws(MalformedBytes) { while !reader.isAtEnd { keys.insert(try reader.read()) } } catch {
            throw GraphError(.corrupt, "\(file.path): column directory: \(error)")
        }
        return keys
    }

    /// Whether all values of the newest file lie within their sections.
    var isValid: Bool { columns.allSatisfy { $0.depth < depth || $0.isValid } && directory?.areLeftValid ?? true }

    func columns(of key: TokenID) -> [Column] {
        let loaded = columns.withUnsafeBufferPointer { Array($0.having(key)) }
        return loaded.isEmpty ? rareColumns(of: key) : loaded
    }

    /// At least the keys that have a column in the files above a depth, in any order and with repetitions.
    func keys(above lowerDepth: Int) -> [TokenID] {
        var keys = columns.compactMap { $0.depth > lowerDepth ? $0.key : nil }
        for layer in layers where layer.depth > lowerDepth { keys += layer.directory?.keys ?? [] }
        return keys
    }

    /// Calls `body` with the column and index of each property of a slot, in the order of keys.
    @inline(__always)
    func forEachProperty(slot: Int, _ body: (borrowing Column, Int) -> Void) {
        if hasRareKeys { return forEachPropertyWithRareKeys(slot: slot, body) }
        forEachLoadedProperty(slot: slot, body)
    }

    @inline(__always)
    private func forEachLoadedProperty(slot: Int, _ body: (borrowing Column, Int) -> Void) {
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

    // MARK: Rare keys

    /// Itself and those below, the newest first.
    private var layers: some Sequence<ColumnSet> { sequence(first: self) { $0.below } }

    /// The columns of a key if it is rare, in the order of ``columns``.
    func rareColumns(of key: TokenID) -> [Column] {
        hasRareKeys && !isLoaded(key) ? leftColumns(of: key) : []
    }

    /// Those of a key that count, and that the files' directories have left there.
    private func leftColumns(of key: TokenID) -> [Column] {
        var found: [Column] = []
        for layer in layers {
            found += layer.directory?.leftColumns(of: key) ?? []
            if layer.replacedKeys.contains(key) { break }
        }
        return found.sorted(by: Self.precedes)
    }

    /// The column that has a rare key's value for a slot, and the index there.
    func rareCell(_ key: TokenID, slot: Int) -> (column: Column, index: Int)? {
        for column in rareColumns(of: key) {
            if let index = column.index(of: slot) { return column.kind == .tombstone ? nil : (column, index) }
        }
        return nil
    }

    /// Merges the loaded columns of a slot with those of its rare keys.
    @inline(never)
    private func forEachPropertyWithRareKeys(slot: Int, _ body: (borrowing Column, Int) -> Void) {
        var rest = rareEntries(slot: slot)[...]
        func visitRareKeys(below end: UInt64) {
            while let entry = rest.first, entry.key < end {
                rest.removeFirst()
                guard let column = entry.directory.leftColumn(at: entry.number), column.kind != .tombstone,
                    let index = column.index(of: slot)
                else { continue }
                body(column, index)
            }
        }
        forEachLoadedProperty(slot: slot) { column, index in
            visitRareKeys(below: UInt64(column.key))
            body(column, index)
        }
        visitRareKeys(below: .max)
    }

    /// A column in the directory of a file.
    private struct Entry {
        let key: TokenID
        let directory: ColumnDirectory
        let number: Int
    }

    /// For each rare key the newest column that has a slot, ascending by key.
    private func rareEntries(slot: Int) -> [Entry] {
        var entries: [Entry] = []
        var newer: [ColumnSet] = []
        for layer in layers {
            defer { newer.append(layer) }
            guard let directory = layer.directory else { continue }
            for number in directory.leftColumnNumbers(slot: slot) {
                let key = directory.key(at: Int(number))
                if isLoaded(key) || newer.contains(where: { $0.replacedKeys.contains(key) }) { continue }
                entries.append(Entry(key: key, directory: directory, number: Int(number)))
            }
        }
        // The sort is stable, so the first entry of a key is its newest.
        entries.sort { $0.key < $1.key }
        var lastKey: TokenID?
        return entries.filter { exchange(&lastKey, with: $0.key) != $0.key }
    }

    private func isLoaded(_ key: TokenID) -> Bool { columns.withUnsafeBufferPointer { !$0.having(key).isEmpty } }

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
