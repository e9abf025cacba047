internal import Storage

/// Numbers pairs without hashing, as long as their first numbers never fall. That is so when rows come node by node, and the
/// node is the first key: a pair can then only have come before within the present run.
///
/// Where the node is the second key, the two sides change their parts.
struct PairRuns {
    /// For each number of the side that does not run, the number of its last pair; -1 when it has none.
    private var latest: ContiguousArray<Int32> = []
    /// All pairs by their numbers, each with the first number in its upper half.
    private(set) var pairs: ContiguousArray<Int> = []
    /// The number that runs now, and the number of its first pair.
    private var run = (leading: 0, start: 0)
    private var isLedBySecond = false

    /// Replaces first numbers by those of their pairs. Returns the first row that belongs to an earlier run.
    ///
    /// - Parameter others: the second numbers. No number is negative.
    mutating func number(_ numbers: UnsafeMutableBufferPointer<Int>, _ others: ContiguousArray<Int>) -> Int {
        if pairs.isEmpty { isLedBySecond = zip(numbers, numbers.dropFirst()).contains { $0 > $1 } }
        let highest = isLedBySecond ? numbers.reduce(0, max) : others.reduce(0, max)
        if highest >= latest.count { latest += repeatElement(-1, count: highest + 64 - latest.count) }
        let isLedBySecond = isLedBySecond
        var (run, count, row) = (run, pairs.count, 0)
        latest.withUnsafeMutableBufferPointer { latest in
            pairs.overwrite(count: count + numbers.count) { pairs in
                while row < numbers.count {
                    let (first, second) = (numbers[row], others[row])
                    let (leading, other) = isLedBySecond ? (second, first) : (first, second)
                    if leading < run.leading { return }
                    run = (leading, leading > run.leading ? count : run.start)
                    // Without a branch: new pairs and known ones follow in no order.
                    let isNew = latest[other] < run.start
                    let number = isNew ? count : Int(latest[other])
                    (latest[other], numbers[row]) = (Int32(truncatingIfNeeded: number), number)
                    pairs[count] = first << 32 | second
                    (count, row) = (count &+ (isNew ? 1 : 0), row &+ 1)
                }
            }
        }
        pairs.removeLast(pairs.count - count)
        self.run = run
        return row
    }

    /// Keeps the memory of a few pairs.
    mutating func removeAll() {
        latest.removeAll(keepingCapacity: latest.count <= 1 << 12)
        pairs.removeAll(keepingCapacity: pairs.count <= 1 << 12)
        run = (0, 0)
    }
}
