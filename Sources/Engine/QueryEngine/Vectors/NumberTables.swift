internal import CMartlet
internal import CWords
internal import Storage

/// Maps integers to numbers. Small integers, such as ages and the ids of most of a graph, index an array. Others are
/// hashed.
struct IntegerTable {
    /// -1 for an integer without a number.
    private var direct: ContiguousArray<Int32> = []
    /// A hash table with open addressing; the number -1 marks a free entry.
    private var entries: ContiguousArray<(key: Int64, number: Int32)> = []
    private var shift: UInt64 = 0
    private var hashedCount = 0
    private(set) var count = 0
    /// How many integers were looked up in bulk. The more, the longer an array is worth its making.
    private var lookUpCount = 0
    private static let wideCountMaximum = 1 << 18

    /// The number of an integer; -1 when it has none.
    @inline(__always)
    func find(_ key: Int64) -> Int {
        if UInt64(bitPattern: key) < UInt64(truncatingIfNeeded: direct.count) { return Int(direct[Int(key)]) }
        return hashedCount == 0 ? -1 : Int(entries[place(of: key)].number)
    }

    /// Looks up keys from a row on, as long as they index the array and have a number. Returns the row at which it stopped.
    ///
    /// - Parameter stopsAtNew: with false, a key of the array that has no number gets -1.
    @inline(__always)
    func find(
        _ keys: UnsafePointer<Int64>, from first: Int, stopsAtNew: Bool, into numbers: UnsafeMutableBufferPointer<Int>
    ) -> Int {
        // Hashed keys do not pay for the call.
        guard UInt64(bitPattern: keys[first]) < UInt64(truncatingIfNeeded: direct.count) else { return first }
        return direct.lookUp(keys, first..<numbers.count, least: stopsAtNew ? 0 : -1, into: numbers.baseAddress)
    }

    /// Call it before so many look-ups.
    mutating func expect(_ moreCount: Int) {
        let before = lookUpCount
        lookUpCount = min(before + moreCount, Self.wideCountMaximum)
        // Whenever the number has doubled, unless the table grows by its new integers anyway.
        if hashedCount > 0, hashedCount * 8 <= lookUpCount, lookUpCount.leadingZeroBitCount < before.leadingZeroBitCount
        {
            grow(including: -1)
        }
    }

    /// Starts loading the entries of many keys, if there are too many entries for the cache.
    @inline(__always)
    func prefetch(count: Int, _ key: (Int) -> Int64) {
        guard entries.count > 1 << 13 else { return }
        entries.withUnsafeBufferPointer { entries in
            for row in 0..<count { martlet_prefetch(entries.baseAddress?.advanced(by: home(of: key(row)))) }
        }
    }

    @inline(__always)
    private func home(of key: Int64) -> Int {
        Int(truncatingIfNeeded: (UInt64(bitPattern: key) &* 0x9E37_79B9_7F4A_7C15) &>> shift)
    }

    @inline(__always)
    private func place(of key: Int64) -> Int {
        var place = home(of: key)
        while entries[place].key != key, entries[place].number >= 0 { place = (place &+ 1) & (entries.count &- 1) }
        return place
    }

    /// Adds an integer that has no number yet.
    mutating func insert(_ key: Int64, _ number: Int) {
        count += 1
        if hashedCount * 2 >= entries.count || key >= direct.count && key < 256 { grow(including: key) }
        put(key, Int32(truncatingIfNeeded: number))
    }

    private mutating func put(_ key: Int64, _ number: Int32) {
        guard key < 0 || key >= direct.count else { return direct[Int(key)] = number }
        entries[place(of: key)] = (key, number)
        hashedCount += 1
    }

    private mutating func grow(including key: Int64) {
        let hashed = entries
        let limit = Int64(max(256, 16 * count, lookUpCount))
        let highest = hashed.reduce(key < limit ? key : -1) { max($0, $1.number >= 0 && $1.key < limit ? $1.key : -1) }
        var left = hashedCount
        if highest >= direct.count {
            direct.extend(with: -1, count: max(256, Int(highest + highest / 2)) - direct.count)
            left = hashed.count { $0.number >= 0 && ($0.key < 0 || $0.key >= direct.count) }
        }
        // The emptier the table, the more searches end at their first entry, as the processor guesses. But a large one
        // only doubles, because the first use of its memory costs more than that saves.
        shift = UInt64(
            max(32, (left < 1 << 16 ? 4 : 3) * left, min(32 * left, lookUpCount / 16, 1 << 12 - 1)).leadingZeroBitCount)
        entries = []
        entries.extend(with: (0, -1), count: 1 << (64 - Int(shift)))
        hashedCount = 0
        for (key, number) in hashed where number >= 0 { put(key, number) }
    }

    /// Keeps the memory of a small table.
    mutating func removeAll() {
        lookUpCount = 0
        if count == 0 { return }
        guard direct.count + 4 * entries.count <= 1 << 13 else { return self = IntegerTable() }
        direct.withUnsafeMutableBufferPointer { $0.update(repeating: -1) }
        if hashedCount > 0 { entries.withUnsafeMutableBufferPointer { $0.update(repeating: (0, -1)) } }
        (count, hashedCount) = (0, 0)
    }
}

/// Remembers the numbers of pairs in a grid with a place for each, as long as that is small.
struct PairGrid {
    /// -1 where nothing is known.
    private var places: ContiguousArray<Int32> = []
    /// A row of the grid has 2 to the power of this many places.
    private var shift = 0
    private var rowCount = 0
    private static let placeCountMaximum = 1 << 16

    /// Makes room for pairs of numbers below these counts. Returns false when the rows so far are too few to be worth it.
    mutating func prepare(for counts: (Int, Int), rowCount moreCount: Int) -> Bool {
        func bitCount(_ count: Int) -> Int { Int.bitWidth - max(0, count - 1).leadingZeroBitCount }
        rowCount = min(rowCount + moreCount, Self.placeCountMaximum)
        let (high, low) = (bitCount(counts.0), bitCount(counts.1))
        guard rowCount >= 256, rowCount >> (high + low) > 0 else { return false }
        if low != shift || places.count != 1 << (high + low) {
            (places, shift) = (ContiguousArray(repeating: -1, count: 1 << (high + low)), low)
        }
        return true
    }

    /// Replaces first numbers by those of their pairs, from a row on. Returns the first row whose pair it does not know.
    func lookUp(_ numbers: UnsafeMutableBufferPointer<Int>, _ others: ContiguousArray<Int>, from first: Int) -> Int {
        places.withUnsafeBufferPointer { places in
            others.withUnsafeBufferPointer { others in
                guard let table = places.baseAddress, let own = numbers.baseAddress, let second = others.baseAddress
                else {
                    return first
                }
                // -1 on either side makes the key negative.
                let count = min(numbers.count, others.count) - first
                return first + martlet_look_up_pairs(table, places.count, shift, second + first, count, own + first)
            }
        }
    }

    mutating func remember(_ number: Int, for pair: (Int, Int)) {
        if pair.0 | pair.1 >= 0 { places[pair.0 << shift | pair.1] = Int32(truncatingIfNeeded: number) }
    }
}

/// Maps texts to numbers. It keeps a copy of their bytes.
struct TextTable {
    private struct Entry {
        var hash: UInt32 = 0
        /// The index in `texts`; -1 marks a free entry.
        var index: Int32 = -1
    }
    private var entries: ContiguousArray<Entry> = []
    private var texts: ContiguousArray<(start: Int, count: Int, number: Int)> = []
    private var bytes: ContiguousArray<UInt8> = []
    /// Nobody who does not know it can choose texts with the same hash.
    private static let seedOfProcess = UInt64.random(in: 0 ... .max) | 1
    private let seed = Self.seedOfProcess

    var byteCount: Int { bytes.count }
    var isEmpty: Bool { texts.isEmpty }

    /// Starts loading the entries of some texts, if there are too many entries for the cache.
    @inline(__always)
    func prefetch(_ cells: Vector.Cells, _ rows: Range<Int>) {
        guard entries.count > 1 << 14 else { return }
        entries.withUnsafeBufferPointer { entries in
            for row in rows {
                let hash = UInt32(truncatingIfNeeded: cells.text(row).hash(seed: seed))
                martlet_prefetch(entries.baseAddress?.advanced(by: Int(hash) & (entries.count &- 1)))
            }
        }
    }

    /// The number of a text. One that has none gets `next`, unless that is -1.
    @inline(__always)
    mutating func number(_ text: UnsafeRawBufferPointer, next: Int) -> Int {
        if texts.count &* 2 >= entries.count { grow() }
        let hash = UInt32(truncatingIfNeeded: text.hash(seed: seed))
        var place = Int(hash) & (entries.count &- 1)
        while entries[place].index >= 0 {
            if entries[place].hash == hash {
                let known = texts[Int(entries[place].index)]
                let isSame = bytes.withUnsafeBytes {
                    text.hasSameBytes(as: .init(start: $0.baseAddress?.advanced(by: known.start), count: known.count))
                }
                if isSame { return known.number }
            }
            place = (place &+ 1) & (entries.count &- 1)
        }
        if next >= 0 {
            entries[place] = Entry(hash: hash, index: Int32(truncatingIfNeeded: texts.count))
            texts.append((bytes.count, text.count, next))
            bytes.makeRoom(for: text.count)
            bytes.append(contentsOf: text.assumingMemoryBound(to: UInt8.self))
        }
        return next
    }

    @inline(never)
    private mutating func grow() {
        let old = entries
        entries = []
        entries.extend(with: Entry(), count: max(64, old.count * 4))
        texts.makeRoom(for: entries.count / 2 - texts.count)
        for entry in old where entry.index >= 0 {
            var place = Int(entry.hash) & (entries.count - 1)
            while entries[place].index >= 0 { place = (place + 1) & (entries.count - 1) }
            entries[place] = entry
        }
    }
}
