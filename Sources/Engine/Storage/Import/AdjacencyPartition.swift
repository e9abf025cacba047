internal import FileSystem
internal import GraphModel

/// Relationships of a group of neighbouring nodes in one direction, in the order of relationship ids. This is the first
/// pass of the external sort that an import uses: it distributes relationships to partitions. ``SortedAdjacency`` is
/// the second pass.
///
/// An entry is a word of 64 bits. The words are in chunks, which are held in memory or written to a temporary file.
/// - The upper half is the node at the other end.
/// - In the lower half, the upper bits are the node's place in the partition, and the lower bits the distance from the
///   id of the relationship before.
///
/// The two highest distances are marks. `longMark` says that the real distance is the next word. `typeMark` says that
/// this is no entry: the upper half is the type of the entries that follow.
struct AdjacencyPartition: Sendable {
    enum Chunk: Sendable {
        case memory(ContiguousArray<UInt64>)
        case spilled(SpillFile.Part)
    }
    private(set) var chunks: [Chunk] = []
    private(set) var entryCount = 0
    private(set) var hasManyTypes = false
    fileprivate var open: ContiguousArray<UInt64> = []
    private var last: UInt64 = 0
    private var type: TokenID?

    /// Adds an entry. Returns true when the open chunk is full and must be ended.
    @inline(__always)
    mutating func add(
        _ place: UInt32, _ neighbour: UInt32, _ relationship: UInt64, _ type: TokenID,
        _ shape: AdjacencyPartitions.Shape
    ) -> Bool {
        if type != self.type {
            hasManyTypes = self.type != nil
            self.type = type
            open.append(UInt64(type) << 32 | UInt64(shape.typeMark))
        }
        let distance = relationship &- last
        last = relationship
        open.append(
            UInt64(neighbour) << 32 | UInt64(place &<< shape.distanceBits) | min(distance, UInt64(shape.longMark)))
        if distance >= shape.longMark { open.append(distance) }
        entryCount += 1
        return open.count >= shape.chunkWordCount
    }

    /// Ends the open chunk. It stays in memory, or goes to the file when `spills` is true.
    mutating func endChunk(_ shape: AdjacencyPartitions.Shape, spillingTo file: inout SpillFile, spills: Bool)
        throws(FileError)
    {
        if open.isEmpty { return }
        if spills {
            var outcome: Result<SpillFile.Part, FileError>?
            open.withUnsafeBytes { bytes in
                do throws(FileError) { outcome = .success(try file.append(bytes)) } catch { outcome = .failure(error) }
            }
            if let outcome { chunks.append(.spilled(try outcome.get())) }
            open.removeAll(keepingCapacity: true)
        } else {
            chunks.append(.memory(open))
            open = []
            open.reserveCapacity(shape.chunkWordCount + 3)
        }
    }

    mutating func release() { open = [] }
}

/// Both directions of all partitions. A partition consists of whole ranges of nodes, as many as needed for there to be
/// at most 512 partitions.
struct AdjacencyPartitions: Sendable {
    struct Shape: Sendable {
        /// A partition has `1 << nodeBits` nodes.
        let nodeBits: UInt32
        let chunkWordCount: Int
        var distanceBits: UInt32 { 32 &- nodeBits }
        var typeMark: UInt32 { .max &>> nodeBits }
        var longMark: UInt32 { typeMark &- 1 }
        @inline(__always) func partition(_ node: UInt32) -> Int { Int(node &>> nodeBits) }
        @inline(__always) func place(_ node: UInt32) -> UInt32 { node & (1 &<< nodeBits &- 1) }
        @inline(__always) func place(ofEntry word: UInt64) -> Int { Int((word & 0xFFFF_FFFF) &>> distanceBits) }
        @inline(__always) func distance(ofEntry word: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: word) & typeMark }
    }
    private static let partitionCountWanted = 512

    let shape: Shape
    private(set) var outgoing: ContiguousArray<AdjacencyPartition>
    private(set) var incoming: ContiguousArray<AdjacencyPartition>
    private(set) var file: SpillFile
    private var heldByteCount = 0
    private let heldByteCountMaximum: Int

    init(nodeCount: Int, nodeRangeBits: UInt8, byteCountMaximum: Int, file: SpillFile) {
        var bits = UInt32(nodeRangeBits)
        while (nodeCount - 1) >> Int(bits) >= Self.partitionCountWanted { bits += 1 }
        let count = nodeCount == 0 ? 0 : (nodeCount - 1) >> Int(bits) + 1
        // A quarter of the memory is for the chunks that are still open.
        let wordCount = byteCountMaximum / 4 / max(2 * count, 1) / 8
        shape = Shape(nodeBits: bits, chunkWordCount: min(max(wordCount, 128), 8192))
        outgoing = ContiguousArray(repeating: AdjacencyPartition(), count: count)
        incoming = outgoing
        self.file = file
        heldByteCountMaximum = byteCountMaximum - 2 * count * shape.chunkWordCount * 8
    }

    var count: Int { outgoing.count }

    @inline(__always)
    mutating func add(_ type: TokenID, _ start: UInt32, _ end: UInt32, _ relationship: UInt64) throws(FileError) {
        if outgoing[shape.partition(start)].add(shape.place(start), end, relationship, type, shape) {
            try endChunk(isIncoming: false, shape.partition(start))
        }
        if incoming[shape.partition(end)].add(shape.place(end), start, relationship, type, shape) {
            try endChunk(isIncoming: true, shape.partition(end))
        }
    }

    private mutating func endChunk(isIncoming: Bool, _ index: Int) throws(FileError) {
        let spills = heldByteCount + shape.chunkWordCount * 8 > heldByteCountMaximum
        if !spills { heldByteCount += shape.chunkWordCount * 8 }
        if isIncoming {
            try incoming[index].endChunk(shape, spillingTo: &file, spills: spills)
        } else {
            try outgoing[index].endChunk(shape, spillingTo: &file, spills: spills)
        }
    }

    /// Ends all chunks. Nothing can be added afterwards.
    mutating func finish() throws(FileError) {
        for index in outgoing.indices {
            try endChunk(isIncoming: false, index)
            try endChunk(isIncoming: true, index)
            outgoing[index].release()
            incoming[index].release()
        }
    }

    /// Returns a partition and forgets it, so that its memory is freed after use.
    mutating func take(_ index: Int) -> (outgoing: AdjacencyPartition, incoming: AdjacencyPartition) {
        defer {
            outgoing[index] = AdjacencyPartition()
            incoming[index] = AdjacencyPartition()
        }
        return (outgoing[index], incoming[index])
    }

    /// The number of entries in the fullest partition, both directions together.
    var entryCountMaximum: Int { zip(outgoing, incoming).reduce(0) { max($0, $1.0.entryCount + $1.1.entryCount) } }

    mutating func remove() throws(FileError) {
        outgoing = []
        incoming = []
        try file.remove()
    }
}
