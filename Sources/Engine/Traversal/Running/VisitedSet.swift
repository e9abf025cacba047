/// A set of ids. It is a hash table of words with a bit for each of 64 neighbouring ids. Ids that lie close together,
/// as in a store, take at most about a byte each. Scattered ids take 32 to 64 bytes, and up to 128 in small sets.
struct VisitedSet: Sendable {
    private struct Slot {
        /// The upper bits that the ids have in common, plus one; 0 for a free slot.
        var key: UInt64 = 0
        var word: UInt64 = 0
    }
    private var slots = ContiguousArray(repeating: Slot(), count: 16)
    private var usedCount = 0

    var byteCount: Int { slots.count * 16 }

    @inline(__always)
    private func firstPlace(_ key: UInt64) -> Int {
        // Fibonacci hashing (Knuth, TAOCP 6.4).
        let hash = key &* 0x9E37_79B9_7F4A_7C15
        return Int(truncatingIfNeeded: hash >> 32 ^ hash) & (slots.count - 1)
    }

    /// Adds an id. Returns true when it is new.
    mutating func insert(_ id: UInt64) -> Bool {
        let key = id >> 6 + 1
        let bit = (1 as UInt64) << (id & 63)
        var place = firstPlace(key)
        while slots[place].key != key {
            if slots[place].key == 0 {
                slots[place] = Slot(key: key, word: bit)
                usedCount += 1
                if usedCount * 2 > slots.count { grow() }
                return true
            }
            place = (place + 1) & (slots.count - 1)
        }
        if slots[place].word & bit != 0 { return false }
        slots[place].word |= bit
        return true
    }

    private mutating func grow() {
        let old = slots
        // Small tables grow faster. Each traversal begins with a small one, because most traversals are short.
        slots = ContiguousArray(repeating: Slot(), count: old.count * (old.count < 1 << 16 ? 4 : 2))
        for slot in old where slot.key != 0 {
            var place = firstPlace(slot.key)
            while slots[place].key != 0 { place = (place + 1) & (slots.count - 1) }
            slots[place] = slot
        }
    }
}
