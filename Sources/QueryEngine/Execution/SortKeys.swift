internal import GraphModel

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

        init(_ key: Step.SortKey) {
            slot = key.slot
            isDescending = key.isDescending
            isPlain = !key.slot.isID
        }

        private var mask: Int64 { isDescending ? -1 : 0 }

        /// Whether indexes and queries agree on what comes before and after each of the first values.
        func isOrderedAlike(first count: Int) -> Bool {
            if isPlain { return integers.prefix(count).allSatisfy { ($0 ^ mask).magnitude < 1 << 53 } }
            return values.prefix(count).allSatisfy { value in
                switch value {
                case .integer(let integer): integer.magnitude < 1 << 53
                case .float(let float): float.magnitude < 0x1p53
                // Characters from U+E000 on begin with these bytes: see `IndexBounds`.
                case .string(let string): !string.text.utf8.contains { $0 >= 0xEE }
                default: false
                }
            }
        }

        /// For each row a number. Where those of two rows differ, the row with the lower one comes first. nil when the
        /// values are of several kinds.
        func ranks(_ unit: TextUnit) -> ContiguousArray<Int128>? {
            if isPlain { return ContiguousArray(integers.lazy.map { Int128($0) }) }
            var ranks: ContiguousArray<Int128> = []
            var (hasNumbers, hasTexts) = (false, false)
            for value in values {
                var rank = Int128.max
                switch value {
                case .null: break
                case .integer(let integer): (rank, hasNumbers) = (Int128(Double(integer).orderedBits), true)
                case .float(let float): (rank, hasNumbers) = (Int128((float == 0 ? 0 : float).orderedBits), true)
                case .string(let string):
                    var (text, bytes) = (string.text, UInt128.zero)
                    text.withUTF8 { utf8 in
                        withUnsafeMutableBytes(of: &bytes) {
                            $0.copyMemory(from: .init(start: utf8.baseAddress, count: min(16, utf8.count)))
                        }
                    }
                    // Characters from U+E000 on have another place by UTF-16.
                    if unit == .utf16, text.utf8.prefix(16).contains(where: { $0 >= 0xEE }) { return nil }
                    (rank, hasTexts) = (Int128(bytes.bigEndian >> 1), true)
                default: return nil
                }
                ranks.append(isDescending ? ~rank : rank)
            }
            return hasNumbers && hasTexts ? nil : ranks
        }

        func isEqual(_ a: Int, _ b: Int) -> Bool { isPlain ? integers[a] == integers[b] : values[a] == values[b] }

        mutating func append(_ batch: Batch) {
            if isPlain {
                if appendIntegers(batch.columns[slot.index].values) { return }
                becomeValues()
            }
            for row in 0..<batch.rowCount { values.append(batch.value(slot, row)) }
        }

        private mutating func appendIntegers(_ column: ContiguousArray<Value>) -> Bool {
            let before = integers.count
            let mask = mask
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
                integers = ContiguousArray(rows.map { integers[$0] })
            } else {
                values = ContiguousArray(rows.map { values[$0] })
            }
        }

        mutating func removeAll(keepingAtMost count: Int) {
            integers.removeAll(keepingCapacity: integers.capacity <= count)
            values.removeAll(keepingCapacity: values.capacity <= count)
            isPlain = !slot.isID
        }
    }

    private var keys: [Key]
    private var rowCount = 0
    private let textUnit: TextUnit

    /// - Parameter textUnit: the unit by which strings are ordered.
    init(_ keys: [Step.SortKey], by textUnit: TextUnit) {
        self.keys = keys.map(Key.init)
        self.textUnit = textUnit
    }

    mutating func append(_ batch: Batch) {
        for index in keys.indices { keys[index].append(batch) }
        rowCount += batch.rowCount
    }

    /// Whether the first rows in order are here already, if an index finds the rows in the order of the first key.
    func isComplete(first wanted: Int) -> Bool {
        guard wanted > 0 else { return true }
        guard rowCount >= wanted, let first = keys.first, first.isOrderedAlike(first: wanted) else { return false }
        // Other keys decide between rows with the same first one, and more of these may come.
        return keys.count == 1 || !first.isEqual(wanted - 1, rowCount - 1)
    }

    /// Keeps some rows, in the given order.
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
    /// - Parameter isOver: called now and then. Once it returns true, the method returns soon, and the order is
    ///   meaningless.
    func order(first wanted: Int?, isOver: () -> Bool) -> ContiguousArray<Int> {
        var comparisonCount = 0
        var gaveUp = false
        func givesUp() -> Bool {
            comparisonCount &+= 1
            if comparisonCount & 0xFFFF == 0, isOver() { gaveUp = true }
            return gaveUp
        }
        let wanted = min(wanted ?? rowCount, rowCount)
        guard var ranks = keys.first?.ranks(textUnit) else {
            var rows = ContiguousArray(0..<rowCount)
            rows.sort(first: wanted) { a, b in givesUp() ? false : isBefore(a, b, fromKey: 0) }
            return rows
        }
        // Two integers fit one rank.
        if keys.count > 1, keys[0].isPlain, keys[1].isPlain {
            for (row, second) in keys[1].integers.enumerated() {
                ranks[row] = ranks[row] &<< 64 | Int128(UInt64(bitPattern: second ^ .min))
            }
        }
        var rows: ContiguousArray<(rank: Int128, row: Int)> = []
        rows.reserveCapacity(rowCount)
        for row in 0..<rowCount { rows.append((ranks[row], row)) }
        rows.sort(first: wanted) { a, b in
            if givesUp() { return false }
            return a.rank != b.rank ? a.rank < b.rank : isBefore(a.row, b.row, fromKey: 0)
        }
        return ContiguousArray(rows.map(\.row))
    }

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

extension ContiguousArray {
    /// Sorts, and keeps only the first elements. To find a few among many it uses a heap of that size, with its last
    /// element on top.
    fileprivate mutating func sort(first wanted: Int, by isBefore: (Element, Element) -> Bool) {
        if wanted > 0 && wanted < count / 4 {
            for index in stride(from: wanted / 2 - 1, through: 0, by: -1) { sink(index, wanted, isBefore) }
            for index in wanted..<count where isBefore(self[index], self[0]) {
                self[0] = self[index]
                sink(0, wanted, isBefore)
            }
            removeLast(count - wanted)
        }
        sort(by: isBefore)
        if wanted < count { removeLast(count - wanted) }
    }

    private mutating func sink(_ start: Int, _ heapCount: Int, _ isBefore: (Element, Element) -> Bool) {
        var parent = start
        while true {
            var child = 2 * parent + 1
            guard child < heapCount else { return }
            if child + 1 < heapCount, isBefore(self[child], self[child + 1]) { child += 1 }
            guard isBefore(self[parent], self[child]) else { return }
            swapAt(parent, child)
            parent = child
        }
    }
}
