internal import FileSystem

// Memory for a whole graph's rows. The first use of each small page costs a fault, and such faults can take half of the
// time of a large sort or grouping.

@usableFromInline
enum LargeMemory {
    /// From this size on, memory may hold a whole huge page wherever it begins.
    @inlinable static var byteCountMinimum: Int { 4 << 20 }

    @usableFromInline
    static func prepare(_ start: UnsafeRawPointer?, byteCount: Int) {
        if let start, byteCount >= byteCountMinimum { preferHugePages(start, byteCount: byteCount) }
    }
}

extension ContiguousArray {
    /// Call it before appending so many elements to an array that may become large.
    @inlinable @inline(__always)
    package mutating func makeRoom(for moreCount: Int) {
        if count + moreCount > capacity { enlarge(to: count + moreCount) }
    }

    @inlinable @inline(never)
    mutating func enlarge(to wanted: Int) {
        let byteCount = wanted * MemoryLayout<Element>.stride
        // An array that has elements grows to four times its size, so it becomes large that much earlier.
        guard byteCount >= LargeMemory.byteCountMinimum / (isEmpty ? 1 : 4) else { return }
        // The old elements are copied before the system hears of the memory, so that should be rare. Room that is never
        // used takes no memory.
        reserveCapacity(Swift.max(wanted, capacity * (byteCount < 64 << 20 ? 4 : 2)))
        withUnsafeBytes { LargeMemory.prepare($0.baseAddress, byteCount: capacity * MemoryLayout<Element>.stride) }
    }

    /// Appends copies of an element to an array that may become large.
    @inlinable @inline(__always)
    package mutating func extend(with element: Element, count moreCount: Int) {
        makeRoom(for: moreCount)
        self += repeatElement(element, count: moreCount)
    }
}

extension UnsafeMutableBufferPointer {
    /// Like `allocate(capacity:)`, for memory that may be large.
    @inlinable
    package static func allocateLarge(capacity: Int) -> Self {
        let memory = allocate(capacity: capacity)
        LargeMemory.prepare(memory.baseAddress, byteCount: capacity * MemoryLayout<Element>.stride)
        return memory
    }
}
