// An array as a binary heap: no element comes before its parent, so the first one comes before all others.
extension MutableCollection where Self: RandomAccessCollection, Index == Int {
    /// Restores the order after the element at an index has come to be earlier, or has been appended.
    @inlinable @inline(__always)
    package mutating func siftUp(from index: Int, by isBefore: (Element, Element) -> Bool) {
        var child = index
        while child > 0 {
            let parent = (child - 1) / 2
            guard isBefore(self[child], self[parent]) else { return }
            swapAt(child, parent)
            child = parent
        }
    }

    /// Restores the order after the element at an index has come to be later.
    @inlinable @inline(__always)
    package mutating func siftDown(from index: Int, by isBefore: (Element, Element) -> Bool) {
        var parent = index
        while 2 * parent + 1 < count {
            var child = 2 * parent + 1
            if child + 1 < count, isBefore(self[child + 1], self[child]) { child += 1 }
            guard isBefore(self[child], self[parent]) else { return }
            swapAt(parent, child)
            parent = child
        }
    }
}
