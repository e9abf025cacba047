/// Bytes that grow while an array is built, and stay in place once it is exported.
final class ArrowBuffer: @unchecked Sendable {
    // Safety: only the thread that builds an array writes, and it has finished before any other gets the buffer.
    /// One giant value says nothing about the next rows.
    private static let guessedByteCountMaximum: Int = 8 << 20

    private var block: Block
    private(set) var byteCount: Int = 0

    var start: UnsafeMutableRawPointer { block.start }

    init() { block = Block(capacity: 0) }

    /// - Parameters:
    ///   - model: an earlier buffer of this thread that is probably as large.
    ///   - sharesPages: whether both will probably be freed together.
    init(like model: ArrowBuffer, sharesPages: Bool) {
        let margin = model.byteCount / 16
        let guess = min(model.byteCount + margin, Self.guessedByteCountMaximum)
        block = Block(capacity: guess, after: sharesPages ? model.block : nil)
    }

    deinit { block.free() }

    /// Adds bytes, which the caller must set.
    @inline(__always)
    func extend(by count: Int) -> UnsafeMutableRawPointer {
        if byteCount + count > block.capacity { grow(to: byteCount + count) }
        defer { byteCount += count }
        return start + byteCount
    }

    @inline(__always)
    func append<Element: BitwiseCopyable>(_ element: Element) {
        extend(by: MemoryLayout<Element>.size).storeBytes(of: element, as: Element.self)
    }

    @inline(__always)
    func append(bytes: UnsafeRawBufferPointer) {
        if let source = bytes.baseAddress { extend(by: bytes.count).copyMemory(from: source, byteCount: bytes.count) }
    }

    func append(zeros count: Int) { extend(by: count).initializeMemory(as: UInt8.self, repeating: 0, count: count) }

    @inline(__always)
    func element<Element: BitwiseCopyable>(_ index: Int, as type: Element.Type) -> Element {
        start.load(fromByteOffset: index * MemoryLayout<Element>.stride, as: type)
    }

    @inline(never)
    private func grow(to needed: Int) {
        let larger = Block(capacity: max(needed, 2 * block.capacity))
        larger.start.copyMemory(from: start, byteCount: byteCount)
        block.free()
        block = larger
    }
}

/// The memory of a buffer: from the allocator if it is small, else from a ``Mapping``.
private struct Block {
    private static let mappedByteCountMinimum: Int = 128 << 10
    /// Arrow asks for 8. With more than 16 the allocator would take its slow way.
    private static let alignment: Int = 16
    /// At least so many fit a mapping that they share. Whoever keeps one of them keeps the memory of all.
    private static let sharerCountMinimum: Int = 4

    let start: UnsafeMutableRawPointer
    let capacity: Int
    private let mapping: Mapping?

    /// - Parameter neighbour: a block with which it may share huge pages.
    init(capacity wanted: Int, after neighbour: Block? = nil) {
        capacity = max(wanted, Self.alignment)
        let place = capacity >= Self.mappedByteCountMinimum ? Self.place(for: capacity, after: neighbour) : nil
        start = place?.start ?? .allocate(byteCount: capacity, alignment: Self.alignment)
        mapping = place?.mapping
    }

    private static func place(for byteCount: Int, after neighbour: Block?)
        -> (mapping: Mapping, start: UnsafeMutableRawPointer)?
    {
        if let shared = neighbour?.mapping, let start = shared.take(byteCount: byteCount) { return (shared, start) }
        let isShared = neighbour != nil
        let mapping = Mapping(
            byteCount: isShared ? sharerCountMinimum * byteCount : byteCount, prefersHugePages: isShared)
        guard let mapping, let start = mapping.take(byteCount: byteCount) else { return nil }
        return (mapping, start)
    }

    func free() { if mapping == nil { start.deallocate() } }
}

/// A bit for each row, the first in the lowest place. It has no buffer while all bits are set.
struct Bitmap: Sendable {
    private var buffer: ArrowBuffer?
    private(set) var clearedCount: Int = 0

    mutating func clear(_ index: Int) {
        let bits = cover(count: index + 1).start.assumingMemoryBound(to: UInt8.self)
        bits[index >> 3] &= ~(1 << UInt8(index & 7))
        clearedCount += 1
    }

    @inline(__always)
    func isSet(_ index: Int) -> Bool {
        guard let buffer, index >> 3 < buffer.byteCount else { return true }
        return buffer.element(index >> 3, as: UInt8.self) >> UInt8(index & 7) & 1 == 1
    }

    /// A buffer with at least so many bits. Those that were never cleared are set.
    mutating func cover(count: Int) -> ArrowBuffer {
        let covering = buffer ?? ArrowBuffer()
        buffer = covering
        while covering.byteCount * 8 < count { covering.append(UInt8.max) }
        return covering
    }

    /// As the validity of an array.
    mutating func validity(count: Int) -> ArrowBuffer? { clearedCount == 0 ? nil : cover(count: count) }
}

/// An array in Arrow's layout.
struct ArrowData: Sendable {
    var length: Int
    var nullCount: Int = 0
    var buffers: [ArrowBuffer?]
    var children: [ArrowData] = []
}
