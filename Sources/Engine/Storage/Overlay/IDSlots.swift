internal import CMartlet
internal import GraphModel
internal import Synchronization

/// The memory of an ``IDTable`` at one size: a header, the hashed slots, the window and the marks, in one block.
struct IDSlots {
    // Safety: readers use only the constants of the header, and atomic words.
    private typealias Word = Atomic<UInt64>

    private struct Header {
        /// Key and address of each slot.
        let hashed: UnsafeMutablePointer<Word>
        let slotMask: UInt64
        /// An address for each id, or 0.
        let window: UnsafeMutablePointer<Word>
        let windowStart: UInt64
        let windowLength: UInt64
        /// A bit for each id, which distant ids share. Neighbours have theirs in the same word.
        let marks: UnsafeMutablePointer<Word>
        let markMask: UInt64
        let older: IDSlots?
        let byteCount: Int
        /// For how many more ids outside the window there is room. Only the writer uses it.
        var room: Int
    }

    private let header: UnsafeMutablePointer<Header>

    @inline(__always)
    init(address: UInt) {
        guard let header = UnsafeMutablePointer<Header>(bitPattern: address) else {
            preconditionFailure("an id table without storage")
        }
        self.header = header
    }

    init(room: Int, window: Range<UInt64>, hasMarks: Bool, replacing older: IDSlots?) {
        var slotCount = 32
        while slotCount / 4 * 3 < room { slotCount *= 2 }
        var markCount = hasMarks ? slotCount / 2 : 1
        // Only ids that are eight windows away share their marks with those in it.
        while markCount * 8 < window.count { markCount *= 2 }
        let wordCount = 2 * slotCount + window.count + markCount
        let byteCount = MemoryLayout<Header>.stride + wordCount * MemoryLayout<Word>.stride
        let memory = UnsafeMutableRawPointer.allocate(byteCount: byteCount, alignment: 16)
        LargeMemory.prepare(memory, byteCount: byteCount)
        let words = (memory + MemoryLayout<Header>.stride).bindMemory(to: Word.self, capacity: wordCount)
        for index in 0..<wordCount { (words + index).initialize(to: Atomic(0)) }
        let fields = Header(
            hashed: words, slotMask: UInt64(slotCount - 1), window: words + 2 * slotCount,
            windowStart: window.lowerBound,
            windowLength: UInt64(window.count), marks: words + (wordCount - markCount), markMask: UInt64(markCount - 1),
            older: older, byteCount: byteCount, room: slotCount / 4 * 3)
        header = memory.initializeMemory(as: Header.self, repeating: fields, count: 1)
    }

    func deallocateWithOlder() {
        var next: IDSlots? = self
        while let slots = next {
            next = slots.header.pointee.older
            slots.header.deallocate()
        }
    }

    var address: UInt { UInt(bitPattern: header) }
    var byteCount: Int { header.pointee.byteCount }
    var room: Int { header.pointee.room }

    func hasInWindow(_ span: IDSpan) -> Bool { cell(of: span.lowest) != nil && cell(of: span.highest) != nil }

    /// The place of an id in the window.
    @inline(__always)
    private func cell(of id: UInt64) -> UnsafeMutablePointer<Word>? {
        let offset = id &- header.pointee.windowStart
        return offset < header.pointee.windowLength ? header.pointee.window + Int(truncatingIfNeeded: offset) : nil
    }

    @inline(__always)
    private func marks(of id: UInt64) -> UnsafeMutablePointer<Word> {
        header.pointee.marks + Int(truncatingIfNeeded: id >> 6 & header.pointee.markMask)
    }

    /// Four neighbouring ids get neighbouring slots, so going through ids in their order waits less often for memory.
    @inline(__always)
    private static func hash(_ id: UInt64) -> UInt64 {
        let mixed = (id >> 2) &* 0x9E37_79B9_7F4A_7C15
        return (mixed ^ (mixed >> 32)) &+ id
    }

    @inline(__always)
    private func slot(_ number: UInt64) -> UnsafeMutablePointer<Word> {
        header.pointee.hashed + 2 &* Int(truncatingIfNeeded: number & header.pointee.slotMask)
    }

    /// The slot of an id, or the empty one where it would be.
    @inline(__always)
    private func search(_ id: UInt64) -> (slot: UnsafeMutablePointer<Word>, isFound: Bool) {
        var number = Self.hash(id)
        while true {
            let key = slot(number).pointee.load(ordering: .acquiring)
            if key == 0 || key == id &+ 1 { return (slot(number), key != 0) }
            number &+= 1
        }
    }

    // MARK: Reading, any thread

    @inline(__always)
    func isMarked(_ id: UInt64) -> Bool { marked(around: id) &>> id & 1 != 0 }

    /// Calls `body` with the position of each id that ``isMarked(_:)``.
    @inline(__always)
    func forEachMarked(among ids: UnsafeBufferPointer<UInt64>, _ body: (Int) -> Void) {
        // In registers: the compiler would read the header again after each call of `body`.
        let words = header.pointee.marks
        let mask = header.pointee.markMask
        for row in ids.indices {
            let word = words[Int(truncatingIfNeeded: ids[row] >> 6 & mask)].load(ordering: .relaxed)
            if word &>> ids[row] & 1 != 0 { body(row) }
        }
    }

    /// The marks of the 64 ids around `id`.
    @inline(__always)
    func marked(around id: UInt64) -> UInt64 { marks(of: id).pointee.load(ordering: .relaxed) }

    @inline(__always)
    func prefetch(_ id: UInt64) { martlet_prefetch(cell(of: id) ?? slot(Self.hash(id))) }

    @inline(__always)
    func lookUp(_ id: UInt64) -> UInt? {
        if let cell = cell(of: id) {
            let address = cell.pointee.load(ordering: .acquiring)
            return address == 0 ? nil : UInt(address)
        }
        let (slot, isFound) = search(id)
        return isFound ? UInt(slot[1].load(ordering: .acquiring)) : nil
    }

    func forEach(_ body: (UInt64, UInt) -> Void) {
        for offset in 0..<header.pointee.windowLength {
            let address = header.pointee.window[Int(offset)].load(ordering: .acquiring)
            if address != 0 { body(header.pointee.windowStart + offset, UInt(address)) }
        }
        for number in 0...header.pointee.slotMask {
            let key = slot(number).pointee.load(ordering: .acquiring)
            if key != 0 { body(key &- 1, UInt(slot(number)[1].load(ordering: .relaxed))) }
        }
    }

    // MARK: Writing, one thread

    /// Returns whether the id is new.
    @inline(__always)
    func put(_ id: UInt64, _ address: UInt) -> Bool {
        let marks = marks(of: id)
        marks.pointee.store(marks.pointee.load(ordering: .relaxed) | 1 &<< id, ordering: .relaxed)
        if let cell = cell(of: id) {
            let isNew = cell.pointee.load(ordering: .relaxed) == 0
            cell.pointee.store(UInt64(address), ordering: .releasing)
            return isNew
        }
        invariant(room > 0, "id \(id) comes to a full table")
        let (slot, isFound) = search(id)
        slot[1].store(UInt64(address), ordering: .releasing)
        slot[0].store(id &+ 1, ordering: .releasing)
        if !isFound { header.pointee.room -= 1 }
        return !isFound
    }
}
