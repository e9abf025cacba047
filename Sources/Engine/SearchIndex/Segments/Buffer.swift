internal import FileSystem

/// Keeps some bytes at one address: a ``Buffer``, or a part of a mapped file.
package protocol Section: AnyObject {
    /// Aligned for every integer.
    var bytes: UnsafeRawBufferPointer { get }
}

extension Section {
    func elements<Element>() -> UnsafeBufferPointer<Element> {
        UnsafeBufferPointer(
            start: bytes.baseAddress?.assumingMemoryBound(to: Element.self),
            count: bytes.count / MemoryLayout<Element>.stride)
    }
}

/// A growing array that begins at a cache line, and becomes a section without a copy.
final class Buffer<Element: BitwiseCopyable>: Section {
    private(set) var start: UnsafeMutablePointer<Element>
    var count = 0
    private var capacity: Int
    private let space: BufferSpace?
    /// Set while its memory is not from the heap.
    private var mapping: ScratchMapping?

    /// - Parameter space: nil takes all from the heap.
    init(capacity: Int = 16, in space: BufferSpace? = nil) {
        self.capacity = max(capacity, 1)
        self.space = space
        (start, mapping) = Self.allocate(self.capacity, in: space)
    }

    convenience init(repeating element: Element, count: Int, in space: BufferSpace? = nil) {
        self.init(capacity: count, in: space)
        start.initialize(repeating: element, count: count)
        self.count = count
    }

    convenience init(_ elements: [Element]) {
        self.init(capacity: elements.count)
        append(contentsOf: elements)
    }

    deinit { free() }

    private func free() {
        guard mapping.take() == nil else { return }
        space?.heapByteCount -= capacity * MemoryLayout<Element>.stride
        start.deallocate()
    }

    private static func allocate(_ count: Int, in space: BufferSpace?)
        -> (start: UnsafeMutablePointer<Element>, mapping: ScratchMapping?)
    {
        let byteCount = count * MemoryLayout<Element>.stride
        if let mapping = space?.mapping(byteCount: byteCount), let memory = mapping.bytes.baseAddress {
            return (memory.bindMemory(to: Element.self, capacity: count), mapping)
        }
        space?.heapByteCount += byteCount
        let memory = UnsafeMutableRawPointer.allocate(byteCount: byteCount, alignment: byteCount < 1 << 16 ? 16 : 64)
        if byteCount >= 4 << 20 { preferHugePages(memory, byteCount: byteCount) }
        return (memory.bindMemory(to: Element.self, capacity: count), nil)
    }

    var all: UnsafeMutableBufferPointer<Element> { UnsafeMutableBufferPointer(start: start, count: count) }
    var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(all) }

    subscript(index: Int) -> Element {
        get { all[index] }
        set { all[index] = newValue }
    }

    @inline(__always)
    func append(_ element: Element) {
        if count == capacity { grow(by: 1) }
        (start[count], count) = (element, count &+ 1)
    }

    func append(contentsOf elements: [Element]) {
        if count + elements.count > capacity { grow(by: elements.count) }
        (start + count).initialize(from: elements, count: elements.count)
        count += elements.count
    }

    @inline(never)
    private func grow(by extra: Int) {
        let larger = max(2 * capacity, count + extra)
        let memory = Self.allocate(larger, in: space)
        memory.start.moveInitialize(from: start, count: count)
        free()
        capacity = larger
        (start, mapping) = memory
    }
}

extension Range<Int> {
    /// Binary search for the first element that is not before the wanted one.
    @inline(__always)
    package func lowerBound(isBefore: (Int) -> Bool) -> Int {
        var (low, high) = (lowerBound, upperBound)
        while low < high {
            let middle = (low &+ high) >> 1
            if isBefore(middle) { low = middle &+ 1 } else { high = middle }
        }
        return low
    }
}

extension UnsafeBufferPointer<UInt32> {
    /// Whether these are the boundaries of consecutive ranges that end at `end`.
    func areOffsets(upTo end: Int) -> Bool { last.map(Int.init) == end && zip(self, dropFirst()).allSatisfy(<=) }
}
