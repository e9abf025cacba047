internal import GraphModel
internal import Synchronization

/// Plain arrays of those node properties that a transaction reads very often and in no order, as it does at the far end
/// of all relationships. One load then replaces the search for segment, block and bits.
///
/// The arrays hold what the base has. They end with the transaction.
struct DecodedColumns {
    private struct Entry {
        let key: TokenID
        let readsCodes: Bool
        /// How many values were read from the segments one by one.
        var rowCount = 0
        var column: DecodedColumn?
    }

    private var entries: ContiguousArray<Entry> = []
    /// Smaller batches are not counted, so that short queries pay nothing.
    static let batchRowCountMinimum = 128

    /// Counts rows that are about to be read. Returns the decoded column once it has cost less than the rows so far.
    mutating func column(for gathering: ColumnGathering, rowCount: Int) -> DecodedColumn? {
        let known = entries.firstIndex { $0.key == gathering.key && $0.readsCodes == gathering.readsCodes }
        if known == nil { entries.append(Entry(key: gathering.key, readsCodes: gathering.readsCodes)) }
        let index = known ?? entries.count - 1
        let slotCount = gathering.base.nodeSegments.count << gathering.base.manifest.nodeRangeBits
        // It is tried only once.
        if entries[index].rowCount > slotCount { return entries[index].column }
        entries[index].rowCount += rowCount
        if entries[index].rowCount > slotCount {
            entries[index].column = DecodedColumn(gathering, slotCount: slotCount)
        }
        return entries[index].column
    }
}

/// The words that a vector gets for one property, by the id of the node.
final class DecodedColumn {
    private(set) var kind: Vector.Kind
    /// Only one of the two is used. The least number of its type means that the segment must be asked.
    private var narrow: ContiguousArray<Int32> = []
    private var wide: ContiguousArray<Int64> = []

    /// What it has added to ``usedByteCount``.
    private let byteCount: Int
    /// For all columns of the process together, because no limit of a query counts them.
    private static let usedByteCount = Atomic(0)
    private static let byteCountMaximum = 128 << 20

    deinit { Self.usedByteCount.subtract(byteCount, ordering: .relaxed) }

    /// nil when there is no room, and unless the values are all integers, all floats or all booleans.
    fileprivate init?(_ gathering: ColumnGathering, slotCount: Int) {
        (kind, byteCount) = (gathering.readsCodes ? .integer : .null, slotCount * 8)
        guard Self.usedByteCount.add(byteCount, ordering: .relaxed).newValue <= Self.byteCountMaximum else {
            return nil
        }
        let (vector, length) = (Vector(), 1 << Int(gathering.base.manifest.nodeRangeBits))
        wide.reserveCapacity(slotCount)
        for range in 0..<UInt64(gathering.base.nodeSegments.count) {
            vector.begin(kind, count: length)
            let ids = range * UInt64(length)..<(range + 1) * UInt64(length)
            guard gathering.read(consecutive: ids, into: vector), vector.kind != .text else { return nil }
            let cells = vector.cells
            if vector.hasNulls { for row in cells.rows where cells.isNull[row] { cells.words[row] = .min } }
            wide.append(contentsOf: UnsafeBufferPointer(start: cells.words, count: length))
            kind = vector.kind
        }
        guard wide.allSatisfy({ $0 == .min || $0.magnitude <= Int32.max }) else { return }
        narrow = ContiguousArray(wide.lazy.map { Int32(clamping: $0) })
        wide = []
    }

    /// Reads from a row on, as long as it has the values. Returns the row at which it stopped.
    func read(_ ids: UnsafeBufferPointer<UInt64>, from first: Int, into words: UnsafeMutablePointer<Int64>) -> Int {
        @inline(__always) func read<Word: FixedWidthInteger>(_ all: UnsafeBufferPointer<Word>) -> Int {
            for row in Range(uncheckedBounds: (first, ids.count)) {
                let id = ids[row]
                guard id < UInt64(truncatingIfNeeded: all.count), all[Int(truncatingIfNeeded: id)] != .min else {
                    return row
                }
                words[row] = Int64(truncatingIfNeeded: all[Int(truncatingIfNeeded: id)])
            }
            return ids.count
        }
        return wide.isEmpty ? narrow.withUnsafeBufferPointer(read) : wide.withUnsafeBufferPointer(read)
    }
}
