public import GraphModel

/// Elements whose number is not known beforehand.
@usableFromInline
package struct GrowingBuffer<Element: BitwiseCopyable & Sendable> {
    @usableFromInline var buffer: Buffer<Element>
    private let job: Job
    @usableFromInline package internal(set) var count: Int = 0

    package init(_ job: Job) throws(GraphError) {
        buffer = try job.buffer(uninitializedCount: 8)
        self.job = job
    }

    /// They are not copied.
    package var elements: Buffer<Element> { buffer.cut(to: count) }

    @inlinable @inline(__always)
    package subscript(index: Int) -> Element { buffer[index] }

    @inlinable @inline(__always)
    package mutating func append(_ element: Element) throws(GraphError) {
        if count == buffer.count { buffer = try copy(capacity: count + count / 2) }
        buffer[count] = element
        count += 1
    }

    /// The elements, without much room to spare.
    package func finished() throws(GraphError) -> Buffer<Element> {
        buffer.count - count <= count / 8 ? elements : try copy(capacity: count)
    }

    @usableFromInline
    func copy(capacity: Int) throws(GraphError) -> Buffer<Element> {
        let copy: Buffer<Element> = try job.buffer(uninitializedCount: capacity)
        copy.base.update(from: buffer.base, count: count)
        return copy
    }
}

/// A list for each node.
@usableFromInline
package struct Lists<Element: BitwiseCopyable & Sendable>: Sendable {
    /// For each node where its list begins, and at the end the number of all elements.
    @usableFromInline package let starts: Buffer<Int>
    @usableFromInline package let elements: Buffer<Element>

    package init(starts: Buffer<Int>, elements: Buffer<Element>) {
        self.starts = starts
        self.elements = elements
    }

    package var count: Int { starts.count - 1 }

    /// Valid as long as the lists.
    @inlinable @inline(__always)
    package subscript(node: Int) -> UnsafeBufferPointer<Element> {
        UnsafeBufferPointer(elements.stretch(starts[node]..<starts[node + 1]))
    }

    @inline(__always)
    func prefetch(_ node: Int) { elements.prefetch(starts[node]..<starts[node + 1]) }
}
