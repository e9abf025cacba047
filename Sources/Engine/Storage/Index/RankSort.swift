internal import GraphModel

/// Something that is sorted by a number.
protocol Ranked: BitwiseCopyable {
    var rank: UInt64 { get }
}

extension UInt64: Ranked {
    var rank: UInt64 { self }
}

extension Array where Element: Ranked {
    /// Sorts by rank, and keeps the order of elements with the same.
    ///
    /// A radix sort from the most significant digit on. The digit is the highest eight bits in which the elements of a part
    /// differ, so the depth is at most 8, and about log₂₅₆ n for ranks that are spread evenly. Parts that are sorted, either way,
    /// cost one pass.
    mutating func sortByRank() {
        if count <= 1 { return }
        withUnsafeMutableBufferPointer { all in
            if all.count <= Self.insertedCountMaximum { return Self.sortByInsertion(all) }
            let scratch = UnsafeMutableBufferPointer<Element>.allocateLarge(capacity: all.count)
            defer { scratch.deallocate() }
            Self.sortByDigits(all, scratch)
        }
        invariant(zip(self, dropFirst()).allSatisfy { $0.rank <= $1.rank }, "ranks do not ascend after sorting")
    }

    private static var insertedCountMaximum: Int { 32 }
    private static var digitBitCount: Int { 8 }

    private static func sortByDigits(
        _ part: UnsafeMutableBufferPointer<Element>, _ scratch: UnsafeMutableBufferPointer<Element>
    ) {
        if part.count <= insertedCountMaximum { return sortByInsertion(part) }
        var differingBits: UInt64 = 0
        var descentCount = 0
        for index in 1..<part.count {
            differingBits |= part[index].rank ^ part[index - 1].rank
            descentCount &+= part[index].rank < part[index - 1].rank ? 1 : 0
        }
        if descentCount == 0 { return }
        if descentCount == part.count - 1 {
            var descending = part
            return descending.reverse()
        }
        let shift = Swift.max(0, UInt64.bitWidth - differingBits.leadingZeroBitCount - digitBitCount)
        func digit(_ element: Element) -> Int { Int(UInt8(truncatingIfNeeded: element.rank &>> shift)) }

        // First the size of each digit's part, then its start, and after the distribution its end.
        var bounds = [Int](repeating: 0, count: 1 << digitBitCount)
        bounds.withUnsafeMutableBufferPointer { bounds in
            for element in part { bounds[digit(element)] &+= 1 }
            var start = 0
            for digit in bounds.indices { start &+= exchange(&bounds[digit], with: start) }
            for element in part {
                scratch.initializeElement(at: bounds[digit(element)], to: element)
                bounds[digit(element)] &+= 1
            }
        }
        _ = part.update(fromContentsOf: UnsafeBufferPointer(rebasing: scratch[..<part.count]))
        var start = 0
        for end in bounds {
            if end - start > 1 { sortByDigits(UnsafeMutableBufferPointer(rebasing: part[start..<end]), scratch) }
            start = end
        }
    }

    private static func sortByInsertion(_ part: UnsafeMutableBufferPointer<Element>) {
        for index in 1..<part.count {
            let element = part[index]
            var target = index
            while target > 0, part[target - 1].rank > element.rank {
                part[target] = part[target - 1]
                target -= 1
            }
            part[target] = element
        }
    }

    /// Calls `body` with each stretch of two or more elements that have the same rank. They must be sorted.
    @inline(__always)
    mutating func forEachTie(_ body: (inout UnsafeMutableBufferPointer<Element>) -> Void) {
        withUnsafeMutableBufferPointer { all in
            var start = 0
            while start < all.count {
                var end = start + 1
                while end < all.count, all[end].rank == all[start].rank { end += 1 }
                var tie = UnsafeMutableBufferPointer(rebasing: all[start..<end])
                if tie.count > 1 { body(&tie) }
                start = end
            }
        }
    }

    /// Of neighbours with the same rank only the first stays.
    mutating func removeRepeatedRanks() {
        var keptCount = 0
        for index in indices where keptCount == 0 || self[index].rank != self[keptCount - 1].rank {
            self[keptCount] = self[index]
            keptCount += 1
        }
        removeLast(count - keptCount)
    }
}
