internal import Synchronization

/// A hash table from ids of entities to addresses. One thread writes, any number of threads read without waiting.
///
/// It uses open addressing with linear probing. A slot has two atomic words: the key (id + 1; 0 means empty) and the
/// address. The writer stores the address first, and then releases the key. So a reader that sees the key also sees the
/// address.
///
/// Ids that lie close together, as those of a bulk load do, go into a *window* instead: a plain array of addresses, by id.
/// It is chosen whenever the table grows, like the array part of a table in Lua (Ierusalimschy et al. 2005).
///
/// When the table becomes too full, it is copied to a larger one. The old one is kept until the whole table is
/// freed, for threads that are still reading it.
struct IDTable: ~Copyable, @unchecked Sendable {
    // Safety: everything in `groups` and the tables is atomic. Only the thread that holds `Store.applying` inserts, so
    // there is a single writer.
    private let current: Atomic<UInt>
    private let entryCount = Atomic<Int>(0)
    /// The ``IDGroups`` of the table. They answer most look-ups for absent ids, and let scans skip whole groups.
    private let groups: UnsafeMutablePointer<Atomic<UInt64>>
    /// Whether it answers ``mayHave(_:)`` and its like. That is of no use for keys that are hashes, and nor is a window.
    private let hasMarks: Bool

    /// A window is made where at least one in so many ids is there. It then takes no more memory than slots would.
    private static var windowSparsenessMaximum: Int { 4 }
    /// Beside a window, there are slots for one in so many ids. So growing costs constant time for each id.
    private static var idsPerSpareSlot: Int { 16 }

    init(minimumCapacity: Int, hasMarks: Bool = true) {
        self.hasMarks = hasMarks
        current = Atomic(IDSlots(room: minimumCapacity, window: 0..<0, hasMarks: hasMarks, replacing: nil).address)
        let groupWordCount = hasMarks ? IDGroups.wordCount : 0
        groups = .allocate(capacity: groupWordCount)
        for word in 0..<groupWordCount { (groups + word).initialize(to: Atomic(0)) }
    }

    deinit {
        slots.deallocateWithOlder()
        groups.deallocate()
    }

    @inline(__always)
    private var slots: IDSlots { IDSlots(address: current.load(ordering: .acquiring)) }

    /// True for the ids that the table has, and for a few of the others.
    @inline(__always)
    func mayHave(_ id: UInt64) -> Bool { slots.isMarked(id) && id != .max && mayHaveGroup(of: id) }

    /// Calls `body` with the position of each id that the table ``mayHave(_:)``.
    @inline(__always)
    func forEachPossible(among ids: UnsafeBufferPointer<UInt64>, _ body: (Int) -> Void) {
        slots.forEachMarked(among: ids) { row in
            if ids[row] != .max && mayHaveGroup(of: ids[row]) { body(row) }
        }
    }

    /// The same for ids that follow one another, 64 at a time.
    @inline(__always)
    func forEachPossible(in ids: Range<UInt64>, _ body: (Int) -> Void) {
        let slots = slots
        for first in stride(from: ids.lowerBound & ~63, to: ids.upperBound, by: 64) where mayHaveGroup(of: first) {
            var bits = slots.marked(around: first)
            while bits != 0 {
                let id = first + UInt64(bits.trailingZeroBitCount)
                if ids.contains(id) { body(Int(id - ids.lowerBound)) }
                bits &= bits - 1
            }
        }
    }

    /// The number of ids. A reader sees at least those of all transactions in its snapshot.
    var count: Int { entryCount.load(ordering: .relaxed) }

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
    func find(_ id: UInt64) -> UInt? { mayHaveGroup(of: id) && mayHave(id) ? lookUp(id) : nil }

    /// Starts loading the slot where ``find(_:)`` or ``insert(_:_:)`` will look.
    @inline(__always)
    func prefetch(_ id: UInt64) { slots.prefetch(id) }

    /// The same without a look at the marks.
    func lookUp(_ id: UInt64) -> UInt? { slots.lookUp(id) }

    /// Adds an id, or gives it another address. Only for the writing thread.
    func insert(_ id: UInt64, _ address: UInt) {
        if slots.room == 0 { grow(for: IDSpan(id)) }
        guard slots.put(id, address) else { return }
        if hasMarks {
            let (word, bit) = IDGroups.place(of: id)
            groups[word].store(groups[word].load(ordering: .relaxed) | bit, ordering: .releasing)
        }
        entryCount.store(count + 1, ordering: .relaxed)
    }

    /// Makes room for more ids. One large step leaves fewer old tables behind than many small ones.
    @inline(__always)
    func reserve(_ coming: IDSpan) {
        if coming.count > slots.room, !slots.hasInWindow(coming) { grow(for: coming) }
    }

    private func grow(for coming: IDSpan) {
        let old = slots
        var all = coming
        if hasMarks { old.forEach { id, _ in all.add(id) } }
        let total = count + coming.count
        let larger: IDSlots
        if hasMarks, all.highest - all.lowest < total * Self.windowSparsenessMaximum, all.highest < 1 << 63 {
            // New entities get higher ids.
            let window = all.lowest..<all.highest + 1 + UInt64(count)
            larger = IDSlots(room: total / Self.idsPerSpareSlot, window: window, hasMarks: true, replacing: old)
        } else {
            larger = IDSlots(room: total, window: 0..<0, hasMarks: hasMarks, replacing: old)
        }
        old.forEach { _ = larger.put($0, $1) }
        current.store(larger.address, ordering: .releasing)
    }

    /// Calls `body` with every id and its address, in no particular order.
    func forEach(_ body: (UInt64, UInt) -> Void) { slots.forEach(body) }

    /// Memory of the current table, in bytes.
    var byteCount: Int { slots.byteCount }
}

/// A number of ids, with the lowest and the highest of them.
struct IDSpan {
    private(set) var count = 0
    private(set) var lowest = UInt64.max
    private(set) var highest: UInt64 = 0

    init() {}

    init(_ id: UInt64) { add(id) }

    /// So many ids, which may be anywhere.
    init(count: Int) {
        self.count = count
        lowest = 0
        highest = .max
    }

    @inline(__always)
    mutating func add(_ id: UInt64) {
        count += 1
        lowest = min(lowest, id)
        highest = max(highest, id)
    }

    /// Adds the ids of another span, of which so many do not count.
    func joined(with other: IDSpan, less knownCount: Int) -> IDSpan {
        guard other.count > knownCount else { return self }
        var both = self
        both.count += other.count - knownCount
        both.lowest = min(lowest, other.lowest)
        both.highest = max(highest, other.highest)
        return both
    }
}
