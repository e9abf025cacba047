internal import FileSystem

/// Allocates memory in large chunks and frees all of it at once. Each overlay has its own arena. Only one thread may
/// allocate.
struct Arena: ~Copyable {
    private var chunks: [UnsafeMutableRawPointer] = []
    private var next: UnsafeMutableRawPointer?
    private var remaining = 0
    private(set) var byteCount = 0
    private var nextChunkByteCount: Int
    private static let chunkByteCount = 1 << 18
    private static let hugePageByteCount = 2 << 20

    /// - Parameter firstChunkByteCount: the size of the first chunk. Each later one is twice as large, up to 256 KiB.
    ///   Those of a large arena are huge pages.
    init(firstChunkByteCount: Int = Self.chunkByteCount) { nextChunkByteCount = firstChunkByteCount }

    deinit {
        for chunk in chunks { chunk.deallocate() }
    }

    /// Returns uninitialised memory, aligned to 8 bytes. It is valid as long as the arena exists.
    mutating func allocate(byteCount count: Int) -> UnsafeMutableRawPointer {
        let rounded = (count + 7) & ~7
        if rounded > remaining {
            // A long value does not end the use of the present chunk.
            if rounded > nextChunkByteCount / 4 { return addChunk(byteCount: rounded) }
            next = addChunk(byteCount: nextChunkByteCount)
            remaining = nextChunkByteCount
            let isLarge = byteCount >= LargeMemory.byteCountMinimum
            nextChunkByteCount = isLarge ? Self.hugePageByteCount : min(2 * nextChunkByteCount, Self.chunkByteCount)
        }
        guard let result = next else { preconditionFailure("an arena without a chunk") }
        next = result + rounded
        remaining -= rounded
        return result
    }

    private mutating func addChunk(byteCount size: Int) -> UnsafeMutableRawPointer {
        let isHugePage = size == Self.hugePageByteCount
        let chunk = UnsafeMutableRawPointer.allocate(byteCount: size, alignment: isHugePage ? size : 16)
        if isHugePage { preferHugePages(chunk, byteCount: size) }
        chunks.append(chunk)
        byteCount += size
        return chunk
    }

    mutating func make<T: ~Copyable>(_ value: consuming T) -> UnsafeMutablePointer<T> {
        let pointer = allocate(byteCount: MemoryLayout<T>.size).bindMemory(to: T.self, capacity: 1)
        pointer.initialize(to: value)
        return pointer
    }
}
