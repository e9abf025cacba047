/// Remembers roughly which ids are in use, with one bit for each group of 64 neighbouring ids. Groups that are far
/// apart share a bit. So the answer may be yes for an unused group, but is never no for a used one.
struct IDGroups {
    /// Empty while all bits are in one word, as those of most transactions are.
    private var words: ContiguousArray<UInt64> = []
    private var only = (word: 0, bits: 0 as UInt64)
    static let wordCount = 512

    /// The word and the bit for an id.
    @inline(__always)
    static func place(of id: UInt64) -> (word: Int, bit: UInt64) {
        (Int(truncatingIfNeeded: id >> 12) & (wordCount - 1), 1 << (id >> 6 & 63))
    }

    /// The first id, from `id` on and below `end`, whose group may be in use; `end` when there is none.
    @inline(__always)
    static func first(from id: UInt64, upTo end: UInt64, word: (Int) -> UInt64) -> UInt64 {
        var next = id
        while next < end {
            let rest = word(place(of: next).word) >> (next >> 6 & 63)
            if rest & 1 != 0 { return next }
            if rest != 0 { return min(end, (next >> 6 + UInt64(rest.trailingZeroBitCount)) << 6) }
            next = (next | 4095) + 1
        }
        return end
    }

    var isEmpty: Bool { only.bits == 0 }

    @inline(__always)
    private subscript(word: Int) -> UInt64 { !words.isEmpty ? words[word] : word == only.word ? only.bits : 0 }

    mutating func insert(_ id: UInt64) {
        let (word, bit) = Self.place(of: id)
        if words.isEmpty {
            if isEmpty || word == only.word { return only = (word, only.bits | bit) }
            words = ContiguousArray(repeating: 0, count: Self.wordCount)
            words[only.word] = only.bits
        }
        words[word] |= bit
    }

    @inline(__always)
    func mayHave(_ id: UInt64) -> Bool {
        let (word, bit) = Self.place(of: id)
        return self[word] & bit != 0
    }

    func first(from id: UInt64, upTo end: UInt64) -> UInt64 {
        isEmpty ? end : Self.first(from: id, upTo: end) { self[$0] }
    }
}
