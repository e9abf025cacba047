/// Numbers pairs without hashing, as long as their first numbers never fall. That is so when rows come node by node, and the
/// node is the first key: a pair can then only have come before within the present run.
///
/// Where the node is the second key, the two sides change their parts.
struct PairRuns {
    /// For each number of the side that does not run, the number of its last pair; -1 when it has none.
    private var latest: ContiguousArray<Int32> = []
    /// All pairs, by their numbers.
    private(set) var pairs: ContiguousArray<(Int32, Int32)> = []
    /// The number that runs now, and the number of its first pair.
    private var run = (leading: 0, start: 0)
    private var isLedBySecond = false

    /// Replaces first numbers by those of their pairs. Returns the first row that belongs to an earlier run.
    ///
    /// - Parameter others: the second numbers. No number is negative.
    mutating func number(_ numbers: UnsafeMutableBufferPointer<Int>, _ others: ContiguousArray<Int>) -> Int {
        if pairs.isEmpty { isLedBySecond = zip(numbers, numbers.dropFirst()).contains { $0 > $1 } }
        for row in numbers.indices {
            let (first, second) = (numbers[row], others[row])
            let (leading, other) = isLedBySecond ? (second, first) : (first, second)
            if leading < run.leading { return row }
            if leading > run.leading { run = (leading, pairs.count) }
            if other >= latest.count { latest += repeatElement(-1, count: other + 64 - latest.count) }
            if latest[other] < run.start {
                latest[other] = Int32(truncatingIfNeeded: pairs.count)
                pairs.append((Int32(truncatingIfNeeded: first), Int32(truncatingIfNeeded: second)))
            }
            numbers[row] = Int(latest[other])
        }
        return numbers.count
    }

    /// Keeps the memory of a few pairs.
    mutating func removeAll() {
        latest.removeAll(keepingCapacity: latest.count <= 1 << 12)
        pairs.removeAll(keepingCapacity: pairs.count <= 1 << 12)
        run = (0, 0)
    }
}
