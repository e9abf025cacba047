internal import GraphModel

/// Numbers terms in the order of their first use, without an allocation for each.
final class TermTable {
    /// The terms as a ``TextPart`` has them: the field, then UTF-8.
    private let bytes: Buffer<UInt8>
    private let starts: Buffer<UInt32>
    private let space: BufferSpace?
    /// A hash table of their numbers with linear probing, at most half full.
    private var slots = Buffer<UInt32>(repeating: free, count: 16)

    private static var free: UInt32 { .max }

    init(in space: BufferSpace?) {
        self.space = space
        bytes = Buffer(in: space)
        starts = Buffer(repeating: 0, count: 1, in: space)
    }

    var count: Int { starts.count - 1 }
    var termByteCount: Int { bytes.count }

    /// Valid until the next term comes.
    subscript(number: UInt32) -> UnsafeBufferPointer<UInt8> {
        UnsafeBufferPointer(rebasing: bytes.all[Int(starts[Int(number)])..<Int(starts[Int(number) + 1])])
    }

    func number(of term: [UInt8], inField field: Int) -> UInt32 {
        let start = bytes.count
        bytes.append(UInt8(field))
        bytes.append(contentsOf: term)
        let slot = slot(for: UnsafeBufferPointer(rebasing: bytes.all[start...]))
        if slots[slot] != Self.free {
            bytes.count = start
            return slots[slot]
        }
        let number = UInt32(count)
        slots[slot] = number
        starts.append(UInt32(bytes.count))
        if 2 * count > slots.count { grow() }
        return number
    }

    /// The numbers in the order of their terms.
    func sortedNumbers() -> Buffer<UInt32> {
        let numbers = Buffer<UInt32>(capacity: count, in: space)
        for number in 0..<UInt32(count) { numbers.append(number) }
        var all = numbers.all
        all.sort { self[$0].lexicographicallyPrecedes(self[$1]) }
        return numbers
    }

    /// The one that has the term, or else the free one for it.
    private func slot(for term: UnsafeBufferPointer<UInt8>) -> Int {
        let wanted = UnsafeRawBufferPointer(term)
        var hasher = Hasher()
        hasher.combine(bytes: wanted)
        let mask = slots.count - 1
        var slot = hasher.finalize() & mask
        while slots[slot] != Self.free, !bytesEqual(UnsafeRawBufferPointer(self[slots[slot]]), wanted) {
            slot = (slot + 1) & mask
        }
        return slot
    }

    private func grow() {
        slots = Buffer(repeating: Self.free, count: 2 * slots.count, in: space)
        for number in 0..<UInt32(count) { slots[slot(for: self[number])] = number }
    }
}
