internal import GraphModel

/// The slots that a delta has, as a bit vector with rank in constant time (Jacobson 1989). Each word has the bits of 32
/// slots, and above them the number of all slots before.
struct SlotSet {
    // Safety: the segment that has this value keeps its ``Memory``.
    private let words: UnsafePointer<UInt64>
    private let wordCount: Int

    /// The position of a slot among all; nil when the set lacks it.
    @inline(__always)
    func rank(of slot: Int) -> Int? {
        guard slot >> 5 < wordCount else { return nil }
        let (word, bit) = (words[slot >> 5], UInt64(1) &<< (slot & 31))
        return word & bit == 0 ? nil : Int(truncatingIfNeeded: word >> 32) &+ (word & (bit &- 1)).nonzeroBitCount
    }

    /// Calls `body` with the slots in ascending order.
    func forEachSlot(_ body: (Int) -> Void) {
        for index in 0..<wordCount {
            var bits = UInt32(truncatingIfNeeded: words[index])
            while bits != 0 {
                body(index << 5 + bits.trailingZeroBitCount)
                bits &= bits - 1
            }
        }
    }

    /// Builds and owns a set.
    final class Memory {
        private let words: UnsafeMutablePointer<UInt64>
        private let wordCount: Int
        private let budget: MemoryBudget

        var set: SlotSet { SlotSet(words: words, wordCount: wordCount) }

        /// Verifies and reads a section of `count` ascending slots.
        init(_ file: SegmentFile, tag: UInt32, count: Int, in budget: MemoryBudget) throws(GraphError) {
            self.budget = budget
            wordCount = file.slotCount >> 5 + 1
            words = .allocate(capacity: wordCount)
            words.initialize(repeating: 0, count: wordCount)
            budget.add(wordCount * 8, to: .caches)
            _ = try file.verifiedBytes(tag)
            let slots = try file.blocks(tag, count: count)
            var unordered: GraphError {
                GraphError(.corrupt, "\(file.path): section \(tag) is no ascending list of slots")
            }
            guard slots.isValid else { throw unordered }
            var least: UInt64 = 0
            for index in 0..<count {
                let slot = slots[index]
                guard slot >= least, slot < file.slotCount else { throw unordered }
                let word = words + Int(slot >> 5)
                if word.pointee == 0 { word.pointee = UInt64(index) << 32 }
                word.pointee |= 1 << (slot & 31)
                least = slot + 1
            }
        }

        deinit {
            words.deallocate()
            budget.add(-wordCount * 8, to: .caches)
        }
    }
}
