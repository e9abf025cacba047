internal import CMartlet
internal import GraphModel

/// Remembers for recently changed entities which transaction last changed or deleted them, or attached a relationship
/// to them. The ``Sequencer`` finds conflicts with it.
///
/// It is a hash table with open addressing and linear probing, because both nodes of every new relationship are looked
/// up and recorded here. Entries are never removed one by one; ``forget(upTo:)`` builds a new table.
struct RecentChanges {
    struct Changes {
        var changed = TransactionID.zero
        var deleted = TransactionID.zero
        var attached = TransactionID.zero
        var newest: TransactionID { max(changed, deleted, attached) }
    }

    enum Kind {
        case changed, deleted, attached
    }

    private struct Entry {
        /// 0 for a free slot.
        var key: UInt64 = 0
        var changes = Changes()
    }

    private var entries = ContiguousArray(repeating: Entry(), count: 64)
    private(set) var count = 0

    init() {}

    @inline(__always)
    private static func key(_ id: UInt64, isNode: Bool) -> UInt64 { (id << 1 | (isNode ? 1 : 0)) &+ 1 }

    @inline(__always)
    private func firstPlace(_ key: UInt64) -> Int {
        let mixed = key &* 0x9E37_79B9_7F4A_7C15
        return Int(truncatingIfNeeded: mixed ^ mixed >> 32) & (entries.count - 1)
    }

    @inline(__always)
    private func place(_ key: UInt64) -> Int {
        let mask = entries.count - 1
        var place = firstPlace(key)
        while entries[place].key != key, entries[place].key != 0 { place = (place + 1) & mask }
        return place
    }

    /// The last changes of an entity; nil when it has not been changed lately.
    func find(_ id: UInt64, isNode: Bool) -> Changes? {
        let entry = entries[place(Self.key(id, isNode: isNode))]
        return entry.key == 0 ? nil : entry.changes
    }

    /// Starts loading the memory that ``find(_:isNode:)`` will read.
    func prefetch(_ id: UInt64, isNode: Bool) {
        let place = firstPlace(Self.key(id, isNode: isNode))
        entries.withUnsafeBufferPointer { entries in
            if let base = entries.baseAddress { martlet_prefetch(base + place) }
        }
    }

    mutating func record(_ id: UInt64, isNode: Bool, _ kind: Kind, _ transaction: TransactionID) {
        let key = Self.key(id, isNode: isNode)
        var place = place(key)
        if entries[place].key == 0 {
            if count * 4 >= entries.count * 3 {
                rebuild(entries.count * 2) { _ in true }
                place = self.place(key)
            }
            entries[place].key = key
            count += 1
        }
        switch kind {
        case .changed: entries[place].changes.changed = transaction
        case .deleted: entries[place].changes.deleted = transaction
        case .attached: entries[place].changes.attached = transaction
        }
    }

    /// Forgets all entities that no transaction after `floor` has changed.
    mutating func forget(upTo floor: TransactionID) { rebuild(64) { $0.newest > floor } }

    private mutating func rebuild(_ capacity: Int, keeping isKept: (Changes) -> Bool) {
        let kept = entries.filter { $0.key != 0 && isKept($0.changes) }
        var capacity = capacity
        while kept.count * 2 > capacity { capacity *= 2 }
        entries = ContiguousArray(repeating: Entry(), count: capacity)
        count = kept.count
        for entry in kept { entries[place(entry.key)] = entry }
    }
}
