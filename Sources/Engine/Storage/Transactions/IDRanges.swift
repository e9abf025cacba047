internal import SearchIndex

/// Ids that come in ascending order and mostly without gaps, as those of a transaction's new entities do.
struct IDRanges {
    /// Apart from the others, so that a single range needs no array.
    private var last: Range<UInt64> = 0..<0
    private var earlier: [Range<UInt64>] = []

    /// An id that is lower than the one before is left out.
    mutating func add(_ id: UInt64) {
        if id < last.upperBound { return }
        if id == last.upperBound { return last = last.lowerBound..<id + 1 }
        if !last.isEmpty { earlier.append(last) }
        last = id..<id + 1
    }

    func contains(_ id: UInt64) -> Bool {
        if id >= last.lowerBound { return id < last.upperBound }
        let place = earlier.indices.lowerBound { earlier[$0].upperBound <= id }
        return place < earlier.count && earlier[place].contains(id)
    }
}
