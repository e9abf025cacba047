internal import CMartlet
internal import GraphModel

/// A fixed number of elements that count against the memory budget. ``Job`` makes them.
///
/// Unlike an array, all copies share the elements, so threads can fill different parts. Indexes are checked.
package struct Buffer<Element: BitwiseCopyable & Sendable>: @unchecked Sendable, RandomAccessCollection {
    // Safety: `memory` keeps what `base` points to. Outside a `ParallelLoop`, only the job's own thread writes. Inside, an
    // element that a thread writes is touched by no other, unless both do that atomically. Helpers enter and leave under
    // the loop's `state` lock, which orders their work with that thread's.
    let base: UnsafeMutablePointer<Element>
    package private(set) var count: Int
    private let memory: Memory

    private final class Memory {
        let base: UnsafeMutablePointer<Element>
        private let reservation: MemoryReservation

        init(count: Int, in budget: MemoryBudget) throws(GraphError) {
            reservation = MemoryReservation(.queries, in: budget)
            try reservation.resize(to: count * MemoryLayout<Element>.stride)
            base = .allocate(capacity: count)
        }

        deinit { base.deallocate() }
    }

    /// Each element must be written before it is read.
    init(uninitializedCount count: Int, in budget: MemoryBudget) throws(GraphError) {
        memory = try Memory(count: count, in: budget)
        base = memory.base
        self.count = count
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { count }

    @inline(__always)
    package subscript(index: Int) -> Element {
        get { address(index).pointee }
        nonmutating set { address(index).pointee = newValue }
    }

    @inline(__always)
    package subscript(node: NodeIndex) -> Element {
        get { self[Int(node)] }
        nonmutating set { self[Int(node)] = newValue }
    }

    @inline(__always)
    func address(_ index: Int) -> UnsafeMutablePointer<Element> {
        precondition(UInt(bitPattern: index) < UInt(bitPattern: count))
        return base + index
    }

    /// Starts loading an element that will be read soon.
    @inline(__always)
    func prefetch(_ node: NodeIndex) { martlet_prefetch(base + Int(node)) }

    /// The first elements. They are not copied.
    func cut(to count: Int) -> Buffer {
        precondition((0...self.count).contains(count))
        var part = self
        part.count = count
        return part
    }

    func fill(with value: Element) { base.update(repeating: value, count: count) }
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
