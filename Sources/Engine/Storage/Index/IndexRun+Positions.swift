internal import GraphModel

// The position of an entry is the number of entries before it. A range of positions is read without looking at keys.
extension IndexRun {
    func position(of place: Place) -> Int { starts[place.chunk] + place.entry }

    /// The positions of the entries in a range of keys.
    func positions(of range: IndexRange) -> Range<Int> {
        let start = range.lower.isEmpty ? 0 : range.lower.withUnsafeBytes(position(ofKey:))
        return start..<max(start, range.upper?.withUnsafeBytes(position(ofKey:)) ?? entryCount)
    }

    /// The number of entries with lesser keys.
    private func position(ofKey key: UnsafeRawBufferPointer) -> Int {
        guard chunkCount > 0 else { return 0 }
        let number = chunk(for: key, id: 0)
        let chunk = self[number]
        // A range with only one bound ends outside of the index, and needs no search there.
        if number == 0, IndexKey.order(chunk.key(0), key) >= 0 { return 0 }
        let isBehind = number == chunkCount - 1 && IndexKey.order(chunk.key(chunk.keyCount - 1), key) < 0
        let first = isBehind ? chunk.keyCount : chunk.firstKey(from: key)
        return first < chunk.keyCount ? starts[number] + chunk.entries(first).lowerBound : starts[number + 1]
    }

    /// The chunk that has a position, which must be below ``entryCount``.
    private func chunk(at position: Int) -> Int {
        var (low, high) = (0, chunkCount - 1)
        while low < high {
            let middle = (low + high) / 2
            if starts[middle + 1] <= position { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// nil when there is no such position.
    func place(at position: Int) -> Place? {
        guard position >= 0, position < entryCount else { return nil }
        let number = chunk(at: position)
        let (chunk, entry) = (self[number], position - starts[number])
        // Each key has at least one entry.
        var (low, high) = (max(0, entry - (chunk.entryCount - chunk.keyCount)), min(entry, chunk.keyCount))
        while low < high {
            let middle = (low + high) / 2
            if chunk.entries(middle).upperBound <= entry { low = middle + 1 } else { high = middle }
        }
        let entries = chunk.entries(low)
        return entries.contains(entry) ? Place(chunk: number, key: low, entry: entry, entries: entries) : nil
    }

    /// Appends the strings at some positions, in an order. It stops at the first key that is no string.
    func appendTexts(at positions: Range<Int>, order: IndexOrder, to values: inout ContiguousArray<Value>) {
        guard !positions.isEmpty else { return }
        var place = place(at: order == .ascending ? positions.lowerBound : positions.upperBound - 1)
        for _ in positions {
            guard let here = place, let text = IndexKey.text(of: key(here)) else { return }
            values.append(.string(text))
            place = order == .ascending ? next(here) : previous(here)
        }
    }

    /// Appends the ids at some positions, in an order.
    func appendIDs(at positions: Range<Int>, order: IndexOrder, to ids: inout ContiguousArray<UInt64>) {
        guard !positions.isEmpty else { return }
        let before = ids.count
        for number in chunk(at: positions.lowerBound)..<chunkCount {
            let (chunk, start) = (self[number], starts[number])
            // A damaged chunk has no entries.
            let entries = positions.lowerBound - start..<positions.upperBound - start
            chunk.append(entries.clamped(to: 0..<chunk.entryCount), to: &ids)
            if starts[number + 1] >= positions.upperBound { break }
        }
        if order == .descending { ids.withUnsafeMutableBufferPointer { $0[before...].reverse() } }
    }

    /// Takes at most the first `count` positions in an order from the range. Returns their number and the id at the last
    /// one; nil for none.
    ///
    /// - Parameter keepsTiesTogether: whether it takes either all entries with a key or none.
    func skip(
        _ count: Int, of positions: inout Range<Int>, order: IndexOrder, keepsTiesTogether: Bool
    ) -> (count: Int, lastID: UInt64)? {
        let (isAscending, start, end) = (order == .ascending, positions.lowerBound, positions.upperBound)
        var count = count
        if keepsTiesTogether, count < positions.count,
            let key = place(at: isAscending ? start + count : end - 1 - count).map(key)
        {
            count =
                isAscending
                ? position(ofKey: key) - start : end - (first(from: key, id: .max).map(position(of:)) ?? entryCount)
        }
        let taken = positions.take(count, order)
        guard let last = isAscending ? taken.last : taken.first else { return nil }
        let number = chunk(at: last)
        return (taken.count, self[number].id(last - starts[number]))
    }
}

extension Range<Int> {
    /// Removes at most `count` numbers at the end where an order begins, and returns them.
    mutating func take(_ count: Int, _ order: IndexOrder) -> Range<Int> {
        let count = Swift.max(0, Swift.min(count, self.count))
        let middle = order == .ascending ? lowerBound + count : upperBound - count
        let (front, back) = (lowerBound..<middle, middle..<upperBound)
        self = order == .ascending ? back : front
        return order == .ascending ? front : back
    }
}
