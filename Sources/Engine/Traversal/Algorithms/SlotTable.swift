/// Numbers ids from 0 on, in the order in which they first come. The number of an id is called its place.
struct SlotTable: Sendable {
    /// The ids, by their places.
    private(set) var ids: ContiguousArray<UInt64> = []
    /// A hash table with open addressing. It has the places of ids; -1 marks a free entry.
    private var table = ContiguousArray<Int32>(repeating: -1, count: 16)

    /// Whether the table has an entry for every id up to the highest. A search that meets much of the graph then needs
    /// no hashing.
    private var isDirect = false

    var count: Int { ids.count }
    var byteCount: Int { ids.count * 8 + table.count * 4 }

    private func firstPlace(_ id: UInt64) -> Int {
        // Fibonacci hashing (Knuth, TAOCP 6.4).
        let hash = id &* 0x9E37_79B9_7F4A_7C15
        return Int(truncatingIfNeeded: hash >> 32 ^ hash) & (table.count - 1)
    }

    /// The table's entry for an id, or the free entry where it belongs.
    private func place(_ id: UInt64) -> Int {
        if isDirect { return Int(id) }
        var place = firstPlace(id)
        while table[place] >= 0, ids[Int(table[place])] != id { place = (place + 1) & (table.count - 1) }
        return place
    }

    /// The place of an id; nil when it has none.
    func find(_ id: UInt64) -> Int? {
        if isDirect, id >= table.count { return nil }
        let slot = table[place(id)]
        return slot < 0 ? nil : Int(slot)
    }

    /// The place of an id. A new id gets the next place. There can be at most 2^31 ids.
    mutating func take(_ id: UInt64) -> (slot: Int, isNew: Bool) {
        if isDirect, id >= table.count { grow(including: id) }
        let place = place(id)
        if table[place] >= 0 { return (Int(table[place]), false) }
        table[place] = Int32(ids.count)
        ids.append(id)
        if !isDirect, ids.count * 2 > table.count { grow(including: id) }
        return (ids.count - 1, true)
    }

    private mutating func grow(including id: UInt64) {
        let highest = ids.reduce(id, max)
        isDirect = highest / 16 < ids.count
        let least = isDirect ? Int(highest) : ids.count * 2 + 1
        table = ContiguousArray(repeating: -1, count: 1 << (Int.bitWidth - least.leadingZeroBitCount))
        for slot in ids.indices { table[place(ids[slot])] = Int32(slot) }
    }
}
