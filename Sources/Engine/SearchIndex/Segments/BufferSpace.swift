internal import FileSystem

/// Where the buffers of one build get their memory: from the heap up to a bound, and from files on a disk beyond it or
/// near the limit of the process.
///
/// A segment ends when it reaches its size, but it takes each document whole, and one may have millions of words.
package final class BufferSpace {
    /// A smaller buffer is not worth a file.
    private static let mappedByteCountMinimum: Int = 256 << 10

    private let directory: String
    let heapByteCountMaximum: Int
    /// What buffers have of the heap.
    var heapByteCount: Int = 0

    package init(heapByteCountMaximum: Int, directory: String) {
        self.heapByteCountMaximum = heapByteCountMaximum
        self.directory = directory
    }

    /// nil where the heap is to be used. That is also the last resort if the disk is full, or the store has none.
    func mapping(byteCount: Int) -> ScratchMapping? {
        guard byteCount >= Self.mappedByteCountMinimum else { return nil }
        // A build cannot be refused, and clients may have taken nearly all that the system allows.
        let fitsHeap = byteCount <= heapByteCountMaximum - heapByteCount && !MemoryOverflow.isNear(adding: byteCount)
        if fitsHeap { return nil }
        return try? ScratchMapping(in: directory, byteCount: byteCount)
    }
}
