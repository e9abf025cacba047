internal import GraphModel

/// Finds the node with an id from the import files. There is one map for each id space.
///
/// - Ids that number the rows without large gaps take 4 bytes each and no hashing.
/// - Any other id takes a slot of 16 bytes, however long it is. An integer is stored as it is. Of a text only 95 bits
///   of a hash with a random key are stored. With 4 billion texts, two of them get the same hash in about one of a
///   billion imports.
struct ImportIDMap: Sendable {
    /// The node of each integer id, with the id as the index; `noNode` where there is none. Only for ids that are not
    /// far above the number of ids so far.
    private var dense: ContiguousArray<UInt32> = []
    private(set) var count = 0
    /// Whether a file has declared its ids as integers. Then `007` finds 7.
    var hasIntegers = false
    /// No node of an import has this id.
    static let noNode = UInt32.max

    private struct Slot {
        var low: UInt64
        /// The lower half is the node. In the upper half, the top bit is set for a text, with 31 bits of its hash
        /// behind it. For an integer only the second bit is set.
        var high: UInt64
    }
    /// A hash table with open addressing. The number of slots is a power of two, and at most three quarters are used.
    /// In a free slot `high` is 0.
    private var slots: ContiguousArray<Slot> = []
    private var slotsInUse = 0
    private let seed: UInt64

    init(seed: UInt64 = .random(in: .min ... .max)) { self.seed = seed }

    /// Memory that the map takes, in bytes.
    var byteCount: Int { dense.capacity * 4 + slots.capacity * MemoryLayout<Slot>.stride }

    /// What its hash table takes in addition while so many more ids come: it doubles, and holds the old slots meanwhile.
    func growthByteCount(forAdding addedCount: Int) -> Int {
        guard slotsInUse > 0, (slotsInUse + addedCount) * 4 > slots.count * 3 else { return 0 }
        return 2 * slots.count * MemoryLayout<Slot>.stride
    }

    /// Adds an id. Returns false when the map has it already.
    mutating func insert(_ id: UnsafeBufferPointer<UInt8>, _ node: UInt32) -> Bool {
        if let number = Self.canonical(id) { return insert(number, node) }
        guard insert(key(id), node) else { return false }
        count += 1
        return true
    }

    /// The same for a field. Blanks around it belong to the id, which is also noted without them.
    mutating func insert(_ field: CSVField, _ node: UInt32) -> Bool {
        guard insert(field.bytes, node) else { return false }
        let trimmed = field.bytes.withoutBlanks
        if trimmed.count < field.bytes.count, field.isQuoted || !insert(key(trimmed, .padded), node) {
            _ = insert(key(trimmed, .ambiguous), node)
        }
        return true
    }

    mutating func insert(_ number: Int64, _ node: UInt32) -> Bool {
        if find(number) != nil { return false }
        count += 1
        if number < 0 || number > 1024 + 2 * Int64(count) { return insert(Self.key(number), node) }
        let index = Int(number)
        if index >= dense.count { dense.append(contentsOf: repeatElement(Self.noNode, count: index + 1 - dense.count)) }
        dense[index] = node
        return true
    }

    /// - Parameter block: the bytes that the field is a part of.
    @inline(__always)
    func find(_ field: CSVField, in block: UnsafeBufferPointer<UInt8>) -> UInt32? {
        if let number = ShortNumber(field.bytes, in: block)?.integer, field.bytes[0] != UInt8(ascii: "0") {
            return find(number) ?? findLoosely(field)
        }
        return find(field.bytes) ?? findLoosely(field)
    }

    /// For a field that is no id as it stands: the node whose id differs only by blanks around it, if there is just one.
    @inline(never)
    private func findLoosely(_ field: CSVField) -> UInt32? {
        if hasIntegers, let number = Int64(ascii: field.name) { return find(number) }
        let plain = find(field.name)
        if slots.isEmpty { return plain }
        let padded = find(key(field.name, .padded))
        return find(key(field.name, .ambiguous)) == nil && (plain == nil || padded == nil) ? plain ?? padded : nil
    }

    func find(_ id: UnsafeBufferPointer<UInt8>) -> UInt32? {
        if let number = Self.canonical(id) { return find(number) }
        return slots.isEmpty ? nil : find(key(id))
    }

    @inline(__always)
    func find(_ number: Int64) -> UInt32? {
        if number >= 0, number < Int64(dense.count), dense[Int(number)] != Self.noNode { return dense[Int(number)] }
        // An id that was far above the others when it was added is in the hash table.
        return slots.isEmpty ? nil : find(Self.key(number))
    }

    /// The integer, if the text is its usual spelling: `7`, but not `07` or `+7`. Others are compared as texts.
    @inline(__always)
    private static func canonical(_ id: UnsafeBufferPointer<UInt8>) -> Int64? {
        guard let first = id.first, first != UInt8(ascii: "+") else { return nil }
        if id.count > 1 {
            if first == UInt8(ascii: "0") || first == UInt8(ascii: "-") && id[1] == UInt8(ascii: "0") { return nil }
        }
        return Int64(ascii: id)
    }

    // MARK: Hashing

    private typealias Key = (low: UInt64, high: UInt64)
    private static let nodeBits: UInt64 = 0xFFFF_FFFF

    private static func key(_ number: Int64) -> Key { (UInt64(bitPattern: number), 1 << 62) }

    /// Entries beside the ids, under a trimmed id: the node whose id has blanks, and a mark that blanks tell nodes apart.
    private enum Alias: UInt64 { case padded = 1, ambiguous }

    private func key(_ trimmed: UnsafeBufferPointer<UInt8>, _ alias: Alias) -> Key {
        let (low, high) = key(trimmed)
        return (low &+ alias.rawValue, high)
    }

    /// Two 64-bit hashes by folded multiplication, of which the second keeps 31 bits.
    /// - Source: the mixing step of wyhash (Wang Yi, public domain).
    private func key(_ id: UnsafeBufferPointer<UInt8>) -> Key {
        func mix(_ a: UInt64, _ b: UInt64) -> UInt64 {
            let product = a.multipliedFullWidth(by: b)
            return product.high ^ product.low
        }
        var a = seed ^ 0xA076_1D64_78BD_642F
        var b = seed &* 0xE703_7ED1_A0B4_28DB ^ UInt64(id.count)
        let raw = UnsafeRawBufferPointer(id)
        var offset = 0
        while offset < raw.count {
            var word: UInt64 = 0
            if offset + 8 <= raw.count {
                word = raw.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            } else {
                for index in (offset..<raw.count).reversed() { word = word << 8 | UInt64(raw[index]) }
            }
            a = mix(a ^ word, 0x8EBC_6AF0_9C88_C6E3)
            b = mix(b &+ word, 0x5899_65CC_7537_4CC3 ^ b)
            offset += 8
        }
        a = mix(a ^ UInt64(id.count), seed | 1)
        b = mix(b ^ a, 0x1D8E_4E27_C47D_124F)
        return (a, 1 << 63 | (b >> 33) << 32)
    }

    private static func start(_ key: Key, _ mask: Int) -> Int {
        var hash = (key.low ^ key.high) &* 0x9E37_79B9_7F4A_7C15
        hash ^= hash >> 32
        return Int(truncatingIfNeeded: hash) & mask
    }

    private func find(_ key: Key) -> UInt32? {
        let mask = slots.count - 1
        var index = Self.start(key, mask)
        while true {
            let slot = slots[index]
            if slot.high == 0 { return nil }
            if slot.low == key.low, slot.high & ~Self.nodeBits == key.high { return UInt32(slot.high & Self.nodeBits) }
            index = (index + 1) & mask
        }
    }

    private mutating func insert(_ key: Key, _ node: UInt32) -> Bool {
        if (slotsInUse + 1) * 4 > slots.count * 3 { grow() }
        let mask = slots.count - 1
        var index = Self.start(key, mask)
        while slots[index].high != 0 {
            if slots[index].low == key.low, slots[index].high & ~Self.nodeBits == key.high { return false }
            index = (index + 1) & mask
        }
        slots[index] = Slot(low: key.low, high: key.high | UInt64(node))
        slotsInUse += 1
        return true
    }

    private mutating func grow() {
        let old = slots
        slots = ContiguousArray(repeating: Slot(low: 0, high: 0), count: max(64, old.count * 2))
        let mask = slots.count - 1
        for slot in old where slot.high != 0 {
            var index = Self.start((slot.low, slot.high & ~Self.nodeBits), mask)
            while slots[index].high != 0 { index = (index + 1) & mask }
            slots[index] = slot
        }
    }
}

extension Int64 {
    /// Reads decimal digits with an optional sign. nil for any other text, and when the number does not fit.
    init?(ascii bytes: UnsafeBufferPointer<UInt8>) {
        var index = 0
        var isNegative = false
        if let first = bytes.first, first == UInt8(ascii: "-") || first == UInt8(ascii: "+") {
            isNegative = first == UInt8(ascii: "-")
            index = 1
        }
        let digitCount = bytes.count - index
        guard digitCount > 0, digitCount <= 19 else { return nil }
        var value: UInt64 = 0
        while index < bytes.count {
            let digit = bytes[index] &- 48
            guard digit <= 9 else { return nil }
            // A number of 19 digits always fits in 64 bits without a sign.
            value = value &* 10 &+ UInt64(digit)
            index += 1
        }
        if isNegative {
            guard value <= 1 << 63 else { return nil }
            self = Int64(truncatingIfNeeded: 0 &- value)
        } else {
            guard value < 1 << 63 else { return nil }
            self = Int64(value)
        }
    }
}
