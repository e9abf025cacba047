internal import GraphModel
internal import Storage

/// The keys by which rows are sorted. A key that has only integers is kept as plain `Int64`s.
struct SortKeys {
    private struct Key {
        let slot: Slot
        let isDescending: Bool
        /// For a descending key all bits are inverted. So the lower number always comes first.
        var integers: ContiguousArray<Int64> = []
        /// Used from the first value on that is not an integer.
        var values: ContiguousArray<Value> = []
        var isPlain: Bool

        /// Whether its ids are only the numbers of rows.
        let areNumbers: Bool

        init(_ key: Step.SortKey, areNumbers: Bool = false) {
            slot = key.slot
            isDescending = key.isDescending
            self.areNumbers = areNumbers
            isPlain = areNumbers || !key.slot.isID
        }

        private var mask: Int64 { isDescending ? -1 : 0 }

        /// Whether indexes and queries agree on what comes before and after each of the first values.
        func isOrderedAlike(first count: Int) -> Bool {
            if isPlain { return integers.prefix(count).allSatisfy { ($0 ^ mask).magnitude < 1 << 53 } }
            return values.prefix(count).allSatisfy(\.isOrderedAlikeInIndexes)
        }

        /// Writes a number for each row. Where those of two rows differ, the row with the lower one comes first.
        ///
        /// - Returns: whether rows with the same number have equal values.
        func rank(_ unit: TextUnit, into ranks: UnsafeMutableBufferPointer<Int128>) -> Bool {
            if isPlain {
                for row in integers.indices { ranks[row] = Int128(integers[row]) }
                return true
            }
            var (hasNumbers, hasTexts, hasOthers, isExact) = (false, false, false, true)
            var sort: Temporal.Sort?
            for row in values.indices {
                var rank = Int128.max
                switch values[row] {
                case .null: break
                case .integer(let integer):
                    (rank, hasNumbers) = (Int128(Double(integer).orderedBits), true)
                    if integer.magnitude >= 1 << 53 { isExact = false }
                case .float(let float): (rank, hasNumbers) = (Int128((float == 0 ? 0 : float).orderedBits), true)
                case .string(let string):
                    var (text, bytes) = (string.text, UInt128.zero)
                    text.withUTF8 { utf8 in
                        withUnsafeMutableBytes(of: &bytes) {
                            $0.copyMemory(from: .init(start: utf8.baseAddress, count: min(16, utf8.count)))
                        }
                        if utf8.count > 15 || utf8.last == 0 { isExact = false }
                        // Characters from U+E000 on have another place by UTF-16.
                        if unit == .utf16, utf8.prefix(16).contains(where: { $0 >= 0xEE }) { hasOthers = true }
                    }
                    (rank, hasTexts) = (Int128(bytes.bigEndian >> 1), true)
                case .temporal(let temporal) where sort ?? temporal.content.sort == temporal.content.sort:
                    (rank, sort) = (Int128(temporal.content.orderKey), temporal.content.sort)
                    if sort != .date { isExact = false }
                default: hasOthers = true
                }
                ranks[row] = isDescending ? ~rank : rank
            }
            guard hasOthers || [hasNumbers, hasTexts, sort != nil].count(where: \.self) > 1 else { return isExact }
            ranks.update(repeating: 0)
            return false
        }

        func isEqual(_ a: Int, _ b: Int) -> Bool { isPlain ? integers[a] == integers[b] : values[a] == values[b] }

        mutating func append(_ batch: Batch) {
            if areNumbers { return integers += batch.columns[slot.index].ids.lazy.map(Int64.init(bitPattern:)) }
            if isPlain {
                if appendIntegers(batch.columns[slot.index].values) { return }
                becomeValues()
            }
            values.append(count: batch.rowCount) { batch.value(slot, $0) }
        }

        private mutating func appendIntegers(_ column: ContiguousArray<Value>) -> Bool {
            let before = integers.count
            let mask = mask
            integers.makeRoom(for: column.count)
            for value in column {
                guard case .integer(let integer) = value else {
                    integers.removeLast(integers.count - before)
                    return false
                }
                integers.append(integer ^ mask)
            }
            return true
        }

        private mutating func becomeValues() {
            let mask = mask
            values = ContiguousArray(integers.map { Value.integer($0 ^ mask) })
            integers = []
            isPlain = false
        }

        mutating func keep(_ rows: ContiguousArray<Int>) {
            if isPlain {
                integers.keep(rows)
            } else {
                values.keep(rows)
            }
        }

        mutating func removeAll(keepingAtMost count: Int) {
            integers.removeAll(keepingCapacity: integers.capacity <= count)
            values.removeAll(keepingCapacity: values.capacity <= count)
            isPlain = areNumbers || !slot.isID
        }
    }

    private var keys: [Key]
    private var rowCount = 0
    private let textUnit: TextUnit

    /// - Parameters:
    ///   - row: a slot with numbers that come before all keys.
    ///   - textUnit: the unit by which strings are ordered.
    init(_ keys: [Step.SortKey], within row: Slot? = nil, by textUnit: TextUnit) {
        self.keys = keys.map { Key($0) }
        if let row { self.keys.insert(Key(.init(slot: row, isDescending: false, text: ""), areNumbers: true), at: 0) }
        self.textUnit = textUnit
    }

    /// Roughly the memory of a batch while it is sorted, in bytes.
    static func byteCount(of batch: Batch, _ slots: [Slot], keyCount: Int) -> Int {
        addSaturating(batch.byteCount(slots), batch.rowCount * (keyCount + 1) * MemoryLayout<Value>.stride)
    }

    mutating func append(_ batch: Batch) {
        for index in keys.indices { keys[index].append(batch) }
        rowCount += batch.rowCount
    }

    /// Whether the first rows in order are here already, if an index finds the rows in the order of the first key.
    func isComplete(first wanted: Int, areTiesInOrder: Bool) -> Bool {
        guard wanted > 0 else { return true }
        guard rowCount >= wanted, let first = keys.first, first.isOrderedAlike(first: wanted) else { return false }
        // Other keys decide between rows with the same first one, and more of these may come.
        return areTiesInOrder || !first.isEqual(wanted - 1, rowCount - 1)
    }

    /// Keeps some rows. They must be in ascending order.
    mutating func keep(_ rows: ContiguousArray<Int>) {
        for index in keys.indices { keys[index].keep(rows) }
        rowCount = rows.count
    }

    mutating func removeAll(keepingAtMost count: Int) {
        for index in keys.indices { keys[index].removeAll(keepingAtMost: count) }
        rowCount = 0
    }

    /// The numbers of all rows in order, or only of the first ones. Equal rows keep their order.
    ///
    /// - Parameters:
    ///   - start: the rows before this place come in any order. The last of the first rows is always in its place.
    ///   - isOver: called now and then. Once it returns true, the method returns soon, and the order is meaningless.
    func order(first wanted: Int?, sortedFrom start: Int, isOver: () -> Bool) -> ContiguousArray<Int> {
        let wanted = min(wanted ?? rowCount, rowCount)
        if wanted == 0 { return [] }
        // Key after key. The rows have the first rank with them, and look the others up only where that is the same.
        let ranks = UnsafeMutableBufferPointer<Int128>.allocateLarge(capacity: rowCount * keys.count)
        defer { ranks.deallocate() }
        ranks.initialize(repeating: 0)
        let inexact = keys.indices.first { index in
            !keys[index].rank(textUnit, into: .init(rebasing: ranks[index * rowCount..<(index + 1) * rowCount]))
        }
        if inexact == nil, wanted - min(start, wanted) > rowCount / 4,
            let radix = RadixSort(.init(ranks), rowCount: rowCount)
        {
            return radix.order(first: wanted, isOver: isOver)
        }
        let (count, rankedCount) = (rowCount, inexact.map { $0 + 1 } ?? keys.count)
        // Two integers fit one rank.
        let arePaired = keys.count > 1 && keys[0].isPlain && keys[1].isPlain
        var rows: ContiguousArray<(rank: Int128, row: Int)> = []
        rows.append(count: count) { (arePaired ? ranks[$0] &<< 64 | (ranks[count + $0] &+ 1 << 63) : ranks[$0], $0) }
        rows.withUnsafeMutableBufferPointer { rows in
            rows.sort(min(start, wanted - 1)..<wanted, isOver: isOver) { a, b in
                if a.rank != b.rank { return a.rank < b.rank }
                for index in 1..<rankedCount where ranks[index &* count &+ a.row] != ranks[index &* count &+ b.row] {
                    return ranks[index &* count &+ a.row] < ranks[index &* count &+ b.row]
                }
                return inexact.map { isBefore(a.row, b.row, fromKey: $0) } ?? (a.row < b.row)
            }
        }
        var order: ContiguousArray<Int> = []
        order.append(count: wanted) { rows[$0].row }
        return order
    }

    @inline(never)
    private func isBefore(_ a: Int, _ b: Int, fromKey first: Int) -> Bool {
        for index in first..<keys.count {
            if keys[index].isPlain {
                let (x, y) = (keys[index].integers[a], keys[index].integers[b])
                if x != y { return x < y }
            } else {
                let result = keys[index].values[a].order(keys[index].values[b], by: textUnit)
                if result != 0 { return (result < 0) != keys[index].isDescending }
            }
        }
        return a < b
    }
}

extension Value {
    /// Whether indexes and queries agree on what comes before and after it.
    var isOrderedAlikeInIndexes: Bool {
        switch self {
        case .integer(let integer): return integer.magnitude < 1 << 53
        case .float(let float): return float.magnitude < 0x1p53
        case .string(let string):
            var text = string.text
            if text.utf8Span.isKnownASCII { return true }
            // Characters from U+E000 on begin with these bytes: see `IndexBounds`.
            return text.withUTF8 { $0.reduce(0, Swift.max) < 0xEE }
        case .temporal(let temporal): return temporal.content.sort != .duration
        case .boolean: return true
        default: return false
        }
    }
}
