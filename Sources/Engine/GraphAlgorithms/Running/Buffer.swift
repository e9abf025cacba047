internal import CMartlet
internal import FileSystem
internal import GraphModel

/// A fixed number of elements that count against the memory budget. ``Job`` makes them.
///
/// Unlike an array, all copies share the elements, so threads can fill different parts. Indexes are checked.
///
/// What other modules call for each element is inlinable. Otherwise each call would look up the element's type.
@usableFromInline
package struct Buffer<Element: BitwiseCopyable & Sendable>: @unchecked Sendable, RandomAccessCollection {
    // Safety: `memory` keeps what `base` points to. Outside a `ParallelLoop`, only the job's own thread writes. Inside, an
    // element that a thread writes is touched by no other, unless both do that atomically. Helpers enter and leave under
    // the loop's `state` lock, which orders their work with that thread's.
    @usableFromInline let base: UnsafeMutablePointer<Element>
    @usableFromInline package private(set) var count: Int
    private let memory: Memory

    /// Each element must be written before it is read.
    init(uninitializedCount count: Int, in account: BufferAccount) throws(GraphError) {
        memory = try Memory(count: count, stride: MemoryLayout<Element>.stride, in: account)
        base = memory.base.bindMemory(to: Element.self, capacity: count)
        self.count = count
    }

    @inlinable package var startIndex: Int { 0 }
    @inlinable package var endIndex: Int { count }

    @inlinable @inline(__always)
    package subscript(index: Int) -> Element {
        get { address(index).pointee }
        nonmutating set { address(index).pointee = newValue }
    }

    @inlinable @inline(__always)
    package subscript(node: NodeIndex) -> Element {
        get { self[Int(node)] }
        nonmutating set { self[Int(node)] = newValue }
    }

    @inlinable @inline(__always)
    func address(_ index: Int) -> UnsafeMutablePointer<Element> {
        precondition(UInt(bitPattern: index) < UInt(bitPattern: count))
        return base + index
    }

    /// Starts loading an element that will be read soon.
    @inline(__always)
    func prefetch(at index: Int) { martlet_prefetch(base + index) }

    @inline(__always)
    func prefetch(_ node: NodeIndex) { prefetch(at: Int(node)) }

    /// The same for some in a row. Beyond their first kilobyte the processor follows by itself.
    @inline(__always)
    func prefetch(_ range: Range<Int>) {
        let lineByteCount = 64
        let byteCount = Swift.min(range.count &* MemoryLayout<Element>.stride, 1024)
        var offset = 0
        while offset < byteCount {
            martlet_prefetch(UnsafeRawPointer(base + range.lowerBound) + offset)
            offset &+= lineByteCount
        }
    }

    /// The first elements. They are not copied.
    package func cut(to count: Int) -> Buffer {
        precondition((0...self.count).contains(count))
        var part = self
        part.count = count
        return part
    }

    @inlinable package func fill(with value: Element) { base.update(repeating: value, count: count) }

    /// Some elements, to be read or sorted in place. Valid as long as the buffer.
    @inlinable @inline(__always)
    package func stretch(_ range: Range<Int>) -> UnsafeMutableBufferPointer<Element> {
        precondition(range.lowerBound >= 0 && range.upperBound <= count)
        return UnsafeMutableBufferPointer(start: base + range.lowerBound, count: range.count)
    }

    package var bytes: BufferBytes {
        BufferBytes(base: base, count: count * MemoryLayout<Element>.stride, memory: memory)
    }
}

private final class Memory {
    /// What a buffer costs beside its elements.
    private static let overheadByteCount: Int = 128
    /// No machine has so much.
    private static let byteCountMaximum: Int = 1 << 46
    /// From this size on, memory holds a whole huge page wherever it begins.
    private static let largeByteCount: Int = 4 << 20

    let base: UnsafeMutableRawPointer
    private let chargedByteCount: Int
    private let account: BufferAccount

    init(count: Int, stride: Int, in account: BufferAccount) throws(GraphError) {
        guard count <= Self.byteCountMaximum / stride else {
            throw GraphError(.queryMemory, "no memory holds \(count) values: use a smaller graph, or smaller options")
        }
        chargedByteCount = count * stride + Self.overheadByteCount
        try account.take(chargedByteCount)
        self.account = account
        base = .allocate(byteCount: count * stride, alignment: 16)
        // Algorithms jump about, and with small pages most jumps would also miss the table of pages.
        if count * stride >= Self.largeByteCount { preferHugePages(base, byteCount: count * stride) }
    }

    deinit {
        base.deallocate()
        account.giveBack(chargedByteCount)
    }
}

/// The memory of a buffer, whatever its elements are. It is for copying one to another process.
package struct BufferBytes: @unchecked Sendable {
    // Safety: `memory` keeps what `base` points to. One thread at a time writes, before the buffer has any reader.
    fileprivate let base: UnsafeMutableRawPointer
    package let count: Int
    fileprivate let memory: Memory

    package func append(_ range: Range<Int>, to bytes: inout [UInt8]) {
        bytes += UnsafeRawBufferPointer(start: base, count: count)[range]
    }

    package func write(_ bytes: ArraySlice<UInt8>, at offset: Int) {
        precondition(offset >= 0 && bytes.count <= count - offset)
        UnsafeMutableRawBufferPointer(start: base + offset, count: bytes.count).copyBytes(from: bytes)
    }
}

/// A buffer that is filled from its start.
struct Stack<Element: BitwiseCopyable & Sendable>: Sendable {
    private let buffer: Buffer<Element>
    private(set) var count: Int = 0

    init(capacity: Int, _ job: Job) throws(GraphError) {
        // The last place is for an element that is not wanted.
        buffer = try job.buffer(uninitializedCount: capacity + 1)
    }

    var isEmpty: Bool { count == 0 }
    var indices: Range<Int> { 0..<count }
    /// They are not copied, and change with the stack.
    var elements: Buffer<Element> { buffer.cut(to: count) }

    @inline(__always)
    subscript(index: Int) -> Element {
        get { buffer[index] }
        nonmutating set { buffer[index] = newValue }
    }

    @inline(__always)
    mutating func push(_ element: Element) { push(element, if: true) }

    /// It takes no branch, for conditions that the processor cannot predict.
    @inline(__always)
    mutating func push(_ element: Element, if isWanted: Bool) {
        buffer[count] = element
        count &+= isWanted ? 1 : 0
    }

    @inline(__always)
    mutating func pop() -> Element? {
        if isEmpty { return nil }
        count &-= 1
        return buffer[count]
    }

    @inline(__always)
    mutating func removeAll() { count = 0 }
}
