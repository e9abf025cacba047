internal import CMartlet
internal import Synchronization

/// A list in an arena. One thread appends while any number of threads read, without locks.
///
/// The elements lie side by side, so reading them is a fast scan. When the block is full, the elements are copied to a
/// block of twice the size. The old block stays valid for threads that are still reading it. They miss only elements
/// that were added after their snapshot.
///
/// An element must allow being copied as bytes. The appending thread may change atomic fields of an element; it does so
/// in the current block.
struct DeltaList<Element: ~Copyable>: ~Copyable {
    /// The address of the current block; 0 while there is none. A block has the number of elements, its capacity, and
    /// then the elements.
    private let block = Atomic<UInt>(0)
    private static var headerByteCount: Int { 16 }

    /// The elements of a list at one moment. Valid as long as the arena exists.
    struct Elements {
        // Safety: elements below `count` do not move, and change only in their atomic fields.
        private let base: UnsafeMutablePointer<Element>?
        let count: Int

        fileprivate init(_ block: UnsafeMutableRawPointer?) {
            guard let block else {
                base = nil
                count = 0
                return
            }
            base = (block + headerByteCount).assumingMemoryBound(to: Element.self)
            count = block.assumingMemoryBound(to: Atomic<Int>.self).pointee.load(ordering: .acquiring)
        }

        @inline(__always)
        subscript(index: Int) -> UnsafeMutablePointer<Element> {
            guard let base, index < count else { preconditionFailure("element \(index) of \(count)") }
            return base + index
        }
    }

    init() {}

    @inline(__always)
    var isEmpty: Bool { block.load(ordering: .relaxed) == 0 }

    /// Starts loading the beginning of the list into the cache.
    @inline(__always)
    func prefetch() {
        guard let block = UnsafeRawPointer(bitPattern: block.load(ordering: .acquiring)) else { return }
        martlet_prefetch(block)
        martlet_prefetch(block + 64)
    }

    /// The elements that the list has now. Any thread may ask.
    @inline(__always)
    var elements: Elements { Elements(UnsafeMutableRawPointer(bitPattern: block.load(ordering: .acquiring))) }

    /// Appends an element and returns its index, which never changes. Only the thread that owns the arena may call
    /// this.
    func append(_ element: consuming Element, in arena: inout Arena) -> Int {
        let stride = MemoryLayout<Element>.stride
        var current = UnsafeMutableRawPointer(bitPattern: block.load(ordering: .relaxed))
        let count = Elements(current).count
        let capacity = current.map { $0.load(fromByteOffset: 8, as: Int.self) } ?? 0
        if count == capacity {
            let larger = max(1, capacity * 2)
            let moved = arena.allocate(byteCount: Self.headerByteCount + larger * stride)
            moved.initializeMemory(as: Int.self, repeating: 0, count: 2)
            moved.storeBytes(of: count, as: Int.self)
            moved.storeBytes(of: larger, toByteOffset: 8, as: Int.self)
            if let current {
                (moved + Self.headerByteCount).copyMemory(
                    from: current + Self.headerByteCount, byteCount: count * stride)
            }
            block.store(UInt(bitPattern: moved), ordering: .releasing)
            current = moved
        }
        guard let current else { preconditionFailure("a list without a block") }
        (current + Self.headerByteCount).assumingMemoryBound(to: Element.self).advanced(by: count)
            .initialize(to: element)
        current.assumingMemoryBound(to: Atomic<Int>.self).pointee.store(count + 1, ordering: .releasing)
        return count
    }
}
