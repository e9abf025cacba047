/// Allocates memory in large chunks and frees all of it at once. Each overlay has its own arena. Only one thread may
/// allocate.
struct Arena: ~Copyable {
    private var chunks: [UnsafeMutableRawPointer] = []
    private var next: UnsafeMutableRawPointer?
    private var remaining = 0
    private(set) var byteCount = 0
    private var nextChunkByteCount: Int
    private static let chunkByteCount = 1 << 18

    /// - Parameter firstChunkByteCount: the size of the first chunk. Each later one is twice as large, up to 256 KiB.
    init(firstChunkByteCount: Int = Self.chunkByteCount) { nextChunkByteCount = firstChunkByteCount }

    deinit {
        for chunk in chunks { chunk.deallocate() }
    }

    /// Returns uninitialised memory, aligned to 8 bytes. It is valid as long as the arena exists.
    mutating func allocate(byteCount count: Int) -> UnsafeMutableRawPointer {
        let rounded = (count + 7) & ~7
        if rounded > remaining {
            let size = max(nextChunkByteCount, rounded)
            nextChunkByteCount = min(2 * nextChunkByteCount, Self.chunkByteCount)
            let chunk = UnsafeMutableRawPointer.allocate(byteCount: size, alignment: 16)
            chunks.append(chunk)
            byteCount += size
            next = chunk
            remaining = size
        }
        guard let result = next else { preconditionFailure("an arena without a chunk") }
        next = result + rounded
        remaining -= rounded
        return result
    }

    mutating func make<T: ~Copyable>(_ value: consuming T) -> UnsafeMutablePointer<T> {
        let pointer = allocate(byteCount: MemoryLayout<T>.size).bindMemory(to: T.self, capacity: 1)
        pointer.initialize(to: value)
        return pointer
    }
}
