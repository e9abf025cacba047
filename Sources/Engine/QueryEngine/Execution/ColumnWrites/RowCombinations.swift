internal import GraphModel
internal import Storage

/// Numbers the distinct combinations of values that rows have in some columns, in the order in which they are asked for.
struct RowCombinations {
    private let columns: [(cells: Vector.Cells, isText: Bool)]
    private let ids: [ContiguousArray<UInt64>]
    /// A hash table with linear probing, which is at most half full.
    private var slots: [(row: Int, number: Int)?]
    private var count = 0

    /// nil unless equal values have equal bytes, which does not hold for null and floats. The caller keeps the vectors.
    init?(_ vectors: [Vector], _ ids: [ContiguousArray<UInt64>], rowCount: Int) {
        let areExact = vectors.allSatisfy { $0.hasAllValues && $0.kind != .float && $0.kind != .mixed }
        guard areExact else { return nil }
        columns = vectors.map { ($0.cells, $0.kind == .text) }
        self.ids = ids
        slots = Array(repeating: nil, count: 2 << (Int.bitWidth - rowCount.leadingZeroBitCount))
    }

    mutating func number(of row: Int) -> Int {
        let mask = slots.count - 1
        var place = hash(row) & mask
        while let known = slots[place] {
            if areEqual(known.row, row) { return known.number }
            place = (place + 1) & mask
        }
        slots[place] = (row, count)
        count += 1
        return count - 1
    }

    private func hash(_ row: Int) -> Int {
        var hasher = Hasher()
        for (cells, isText) in columns {
            if isText { hasher.combine(bytes: cells.text(row)) } else { hasher.combine(cells.words[row]) }
        }
        for index in ids.indices { hasher.combine(ids[index][row]) }
        return hasher.finalize()
    }

    private func areEqual(_ a: Int, _ b: Int) -> Bool {
        ids.allSatisfy { $0[a] == $0[b] }
            && columns.allSatisfy { cells, isText in
                isText ? bytesEqual(cells.text(a), cells.text(b)) : cells.words[a] == cells.words[b]
            }
    }
}
