internal import CMartlet
internal import Synchronization

/// A hash table from ids of entities to addresses. One thread writes, any number of threads read without waiting.
///
/// It uses open addressing with linear probing. A slot has two atomic words: the key (id + 1; 0 means empty) and the
/// address. The writer stores the address first, and then releases the key. So a reader that sees the key also sees the
/// address.
///
/// When the table becomes too full, it is copied to one of twice the size. The old one is kept until the whole table is
/// freed, for threads that are still reading it.
struct IDTable: ~Copyable, @unchecked Sendable {
    // Safety: everything in `groups` and the tables is atomic. Only the thread that holds `Store.applying` inserts, so
    // there is a single writer.
    private typealias Word = Atomic<UInt64>
    private let current: Atomic<UInt>
    private let entryCount = Atomic<Int>(0)
    /// The ``IDGroups`` of the table. They answer most look-ups for absent ids, and let scans skip whole groups.
    private let groups: UnsafeMutablePointer<Word>

    init(minimumCapacity: Int) {
        var capacity = 16
        while capacity < minimumCapacity * 2 { capacity *= 2 }
        current = Atomic(UInt(bitPattern: Self.makeTable(capacity)))
        groups = .allocate(capacity: IDGroups.wordCount)
        for word in 0..<IDGroups.wordCount { (groups + word).initialize(to: Atomic(0)) }
    }

    deinit {
        var next: UnsafeMutablePointer<Word>? = table
        while let table = next {
            next = UnsafeMutablePointer(bitPattern: UInt(table[1].load(ordering: .relaxed)))
            table.deallocate()
        }
        groups.deallocate()
    }

    /// The layout of a table: word 0 is the mask, word 1 the address of the table before, then key and address of each
    /// slot, then the marks.
    private static func makeTable(_ capacity: Int) -> UnsafeMutablePointer<Word> {
        let wordCount = 2 + 2 * capacity + capacity / 2
        let words = UnsafeMutablePointer<Word>.allocate(capacity: wordCount)
        (words + 0).initialize(to: Atomic(UInt64(capacity - 1)))
        for index in 1..<wordCount { (words + index).initialize(to: Atomic(0)) }
        return words
    }

    /// The word with the mark of an id: a bit, which distant ids share. Neighbours have theirs in the same word.
    @inline(__always)
    private static func markIndex(_ id: UInt64, mask: UInt64) -> Int {
        Int(truncatingIfNeeded: 4 &+ 2 &* mask &+ (id >> 6) & (mask >> 1))
    }

    /// True for the ids that the table has, and for about one in 50 of the others.
    @inline(__always)
    func mayHave(_ id: UInt64) -> Bool { mayHave(id, table) }

    @inline(__always)
    private func mayHave(_ id: UInt64, _ table: UnsafeMutablePointer<Word>) -> Bool {
        let marks = table[Self.markIndex(id, mask: table[0].load(ordering: .relaxed))].load(ordering: .relaxed)
        return marks &>> id & 1 != 0 && id != .max && mayHaveGroup(of: id)
    }

    /// Calls `body` with the position of each id that the table ``mayHave(_:)``.
    @inline(__always)
    func forEachPossible(among ids: UnsafeBufferPointer<UInt64>, _ body: (Int) -> Void) {
        let table = self.table
        for row in ids.indices where mayHave(ids[row], table) { body(row) }
    }

    /// The number of ids. A reader sees at least those of all transactions in its snapshot.
    var count: Int { entryCount.load(ordering: .relaxed) }

    private var table: UnsafeMutablePointer<Word> {
        guard let pointer = UnsafeMutablePointer<Word>(bitPattern: current.load(ordering: .acquiring)) else {
            preconditionFailure("an id table without storage")
        }
        return pointer
    }

    private static func hash(_ id: UInt64) -> UInt64 {
        let mixed = id &* 0x9E37_79B9_7F4A_7C15
        return mixed ^ (mixed >> 32)
    }

    /// Whether the table may have an id of the same group of 64. Any thread may ask.
    @inline(__always)
    func mayHaveGroup(of id: UInt64) -> Bool {
        let (word, bit) = IDGroups.place(of: id)
        return groups[word].load(ordering: .relaxed) & bit != 0
    }

    /// The first id, from `id` on and below `end`, whose group may be in the table; `end` when there is none.
    func firstGroup(from id: UInt64, upTo end: UInt64) -> UInt64 {
        IDGroups.first(from: id, upTo: end) { groups[$0].load(ordering: .relaxed) }
    }

    /// The address for `id`; nil when the table does not have it. Any thread may ask.
    @inline(__always)
    func find(_ id: UInt64) -> UInt? { mayHaveGroup(of: id) ? lookUp(id) : nil }

    /// Starts loading the slot where ``find(_:)`` or ``insert(_:_:)`` will look.
    @inline(__always)
    func prefetch(_ id: UInt64) {
        let table = self.table
        martlet_prefetch(table + 2 + 2 * Int(Self.hash(id) & table[0].load(ordering: .relaxed)))
    }

    private func lookUp(_ id: UInt64) -> UInt? {
        let table = self.table
        let mask = table[0].load(ordering: .relaxed)
        var slot = Self.hash(id) & mask
        while true {
            let index = 2 + 2 * Int(slot)
            let key = table[index].load(ordering: .acquiring)
            if key == id &+ 1 { return UInt(table[index + 1].load(ordering: .relaxed)) }
            if key == 0 { return nil }
            slot = (slot + 1) & mask
        }
    }

    /// Adds an id that the table does not have yet. Only for the writing thread.
    func insert(_ id: UInt64, _ address: UInt) {
        let mask = table[0].load(ordering: .relaxed)
        if UInt64(count) * 4 > mask * 3 { grow() }
        Self.put(table, id, address)
        let (word, bit) = IDGroups.place(of: id)
        groups[word].store(groups[word].load(ordering: .relaxed) | bit, ordering: .releasing)
        entryCount.store(count + 1, ordering: .relaxed)
    }

    private static func put(_ table: UnsafeMutablePointer<Word>, _ id: UInt64, _ address: UInt) {
        let mask = table[0].load(ordering: .relaxed)
        var slot = hash(id) & mask
        while table[2 + 2 * Int(slot)].load(ordering: .relaxed) != 0 { slot = (slot + 1) & mask }
        let marks = table + markIndex(id, mask: mask)
        marks.pointee.store(marks.pointee.load(ordering: .relaxed) | 1 &<< id, ordering: .relaxed)
        table[3 + 2 * Int(slot)].store(UInt64(address), ordering: .relaxed)
        table[2 + 2 * Int(slot)].store(id &+ 1, ordering: .releasing)
    }

    private func grow() {
        let old = table
        let capacity = Int(old[0].load(ordering: .relaxed)) + 1
        let larger = Self.makeTable(capacity * 2)
        Self.forEach(old) { Self.put(larger, $0, $1) }
        larger[1].store(UInt64(UInt(bitPattern: old)), ordering: .relaxed)
        current.store(UInt(bitPattern: larger), ordering: .releasing)
    }

    private static func forEach(_ table: UnsafeMutablePointer<Word>, _ body: (UInt64, UInt) -> Void) {
        for slot in 0...Int(table[0].load(ordering: .relaxed)) {
            let key = table[2 + 2 * slot].load(ordering: .acquiring)
            if key != 0 { body(key &- 1, UInt(table[3 + 2 * slot].load(ordering: .relaxed))) }
        }
    }

    /// Calls `body` with every id and its address, in no particular order.
    func forEach(_ body: (UInt64, UInt) -> Void) { Self.forEach(table, body) }

    /// Memory of the current table, in bytes.
    var byteCount: Int { (Int(table[0].load(ordering: .relaxed)) + 2) * 20 }
}
