internal import Storage

/// The values that each group has had, with a bit for each pair of a group and a value. Both are numbered from 0 on.
///
/// It serves while the groups or the values are few, and then needs no hashing.
struct PairBits {
    /// The number of pairs.
    private(set) var count = 0
    /// Group after group.
    private var words: ContiguousArray<UInt64> = []
    /// The number of words that each group has; a power of two.
    private var width = 1
    /// The rows so far.
    private var rowCount = 0
    /// Whether the rows so far have come group by group.
    private var isInRuns = true
    private static let byteCountPerRowMaximum = 64
    /// For more groups that come one after the other, ``PairRuns`` takes less memory and time.
    private static let runCountMaximum = 128

    var byteCount: Int { words.count * 8 }

    /// Adds the pairs of some rows, and replaces `newRows` by those whose pair is new. Returns false, and adds none, when the
    /// bits would take more memory than `byteCountMaximum`, or more than a table of the pairs may.
    mutating func insert(
        _ groups: ContiguousArray<Int>, _ values: ContiguousArray<Int>, valueCount: Int, byteCountMaximum: Int,
        newRows: inout ContiguousArray<Int>
    ) -> Bool {
        rowCount += groups.count
        let knownCount = words.count / width
        let groupCount = max(knownCount, groups.reduce(0, max) + 1)
        isInRuns = isInRuns && groups.first ?? .max >= knownCount - 1 && zip(groups, groups.dropFirst()).allSatisfy(<=)
        if isInRuns, groupCount > Self.runCountMaximum { return false }
        var newWidth = width
        while newWidth * 64 < valueCount { newWidth *= 2 }
        guard newWidth * 8 <= min(rowCount * Self.byteCountPerRowMaximum, byteCountMaximum) / groupCount else {
            return false
        }
        if newWidth > width { widen(to: newWidth) }
        words += repeatElement(0, count: groupCount * width - words.count)
        var newCount = 0
        newRows.overwrite(count: groups.count) { [width] newRows in
            words.withUnsafeMutableBufferPointer { words in
                for row in groups.indices {
                    let (place, shift) = (groups[row] &* width &+ values[row] >> 6, values[row] & 63)
                    newRows[newCount] = row
                    newCount &+= Int(~words[place] &>> shift & 1)
                    words[place] |= 1 &<< shift
                }
            }
        }
        newRows.removeLast(groups.count - newCount)
        count += newCount
        return true
    }

    private mutating func widen(to newWidth: Int) {
        var wider = ContiguousArray<UInt64>(repeating: 0, count: words.count / width * newWidth)
        for group in 0..<words.count / width {
            for word in 0..<width { wider[group * newWidth + word] = words[group * width + word] }
        }
        (words, width) = (wider, newWidth)
    }

    /// Calls `body` with some pairs at a time, in the order of their groups.
    func forEachPart(_ body: (_ groups: inout ContiguousArray<Int>, _ values: ContiguousArray<Int>) -> Void) {
        var (groups, values) = (ContiguousArray<Int>(), ContiguousArray<Int>())
        for place in words.indices {
            var word = words[place]
            while word != 0 {
                groups.append(place / width)
                values.append(place % width * 64 + word.trailingZeroBitCount)
                word &= word - 1
            }
            guard groups.count >= 1024 || place == words.count - 1 else { continue }
            body(&groups, values)
            groups.removeAll(keepingCapacity: true)
            values.removeAll(keepingCapacity: true)
        }
    }

    mutating func removeAll() {
        words.removeAll(keepingCapacity: words.count <= 1 << 12)
        (count, width, rowCount, isInRuns) = (0, 1, 0, true)
    }
}
