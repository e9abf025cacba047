internal import Storage

/// Sorts rows by ranks, digit by digit, in a time that is proportional to their number. Equal rows keep their order.
struct RadixSort {
    /// The ranks of one key. `Int128.min` and `.max` stand for null, and count as the neighbours of the other ranks.
    private struct Key {
        let ranks: UnsafeBufferPointer<Int128>
        let bounds: ClosedRange<Int128>

        var bitCount: Int { 128 - (bounds.upperBound &- bounds.lowerBound).leadingZeroBitCount }

        init(_ ranks: UnsafeBufferPointer<Int128>) {
            var (low, high) = (Int128.max, Int128.min)
            for rank in ranks where rank != .min && rank != .max { (low, high) = (min(low, rank), max(high, rank)) }
            self.ranks = ranks
            bounds = low <= high ? low - 1...high + 1 : 0...1
        }

        subscript(row: Int) -> UInt64 {
            UInt64(truncatingIfNeeded: min(max(ranks[row], bounds.lowerBound), bounds.upperBound) &- bounds.lowerBound)
        }
    }

    private typealias Entry = (rank: UInt64, row: Int)

    private let keys: [Key]
    private let rowCount: Int
    private static let digitBitCount = 11

    /// nil where comparing the rows is faster: they are few, or their ranks have many digits.
    ///
    /// - Parameter ranks: those of all rows, key after key.
    init?(_ ranks: UnsafeBufferPointer<Int128>, rowCount: Int) {
        guard rowCount >= 2 << Self.digitBitCount else { return nil }
        self.rowCount = rowCount
        keys = stride(from: 0, to: ranks.count, by: rowCount).map { Key(.init(rebasing: ranks[$0..<$0 + rowCount])) }
        guard keys.allSatisfy({ $0.bitCount <= 64 }),
            keys.reduce(0, { $0 + max($1.bitCount, Self.digitBitCount) }) <= 110
        else { return nil }
    }

    /// The numbers of the first rows in order.
    ///
    /// - Parameter isOver: called now and then. Once it returns true, the method returns, and the order is meaningless.
    func order(first count: Int, isOver: () -> Bool) -> ContiguousArray<Int> {
        let memory = UnsafeMutableBufferPointer<Entry>.allocateLarge(capacity: 2 * rowCount)
        defer { memory.deallocate() }
        var (entries, spare) = (memory.extracting(..<rowCount), memory.extracting(rowCount...))
        for row in 0..<rowCount { entries[row] = (0, row) }
        for key in keys.reversed() {
            for place in entries.indices { entries[place].rank = key[entries[place].row] }
            if (1..<rowCount).allSatisfy({ entries[$0 &- 1].rank <= entries[$0].rank }) { continue }
            for shift in stride(from: 0, to: key.bitCount, by: Self.digitBitCount) where !isOver() {
                Self.move(entries, to: spare, byDigitAt: UInt64(shift))
                swap(&entries, &spare)
            }
        }
        var order: ContiguousArray<Int> = []
        order.append(count: count) { entries[$0].row }
        return order
    }

    private static func move(
        _ source: UnsafeMutableBufferPointer<Entry>, to target: UnsafeMutableBufferPointer<Entry>,
        byDigitAt shift: UInt64
    ) {
        func digit(_ entry: Entry) -> Int { Int(truncatingIfNeeded: entry.rank &>> shift) & (1 << digitBitCount - 1) }
        var places = ContiguousArray(repeating: 0, count: 1 << digitBitCount)
        for entry in source { places[digit(entry)] &+= 1 }
        var start = 0
        for digit in places.indices { (places[digit], start) = (start, start + places[digit]) }
        for entry in source {
            target[places[digit(entry)]] = entry
            places[digit(entry)] &+= 1
        }
    }
}
