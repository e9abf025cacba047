internal import FileSystem
internal import GraphModel

/// The earlier relationships of an ``AdjacencyBuilder``, already in the form of their sections, in a ``SpillFile``.
struct AdjacencySpill {
    /// The builder hands its relationships over once it has so many.
    let entryCountMaximum: Int
    private(set) var entryCount = 0
    /// It cannot wait for the largest neighbour, so it goes by the largest id that there is.
    private let isWide: Bool
    private var file: SpillFile
    private var neighbours = Blob()
    private var idBits = Blob()
    private var idDirectory: [UInt8] = []
    /// Kept for ``finish(_:_:into:tag:)``, so that adding a relationship need not throw.
    private var failure: FileError?

    /// - Parameter nodeLimit: all ids of nodes are below it.
    init(to file: SpillFile, heldByteCountMaximum: Int, nodeLimit: UInt64) {
        self.file = file
        let entryByteCount = 2 * MemoryLayout<UInt64>.stride
        entryCountMaximum = max(BlockIntegers.blockLength, heldByteCountMaximum / entryByteCount)
        isWide = nodeLimit > UInt64(UInt32.max)
    }

    /// Takes all whole blocks from the front of both arrays.
    mutating func take(_ others: inout ContiguousArray<UInt64>, _ ids: inout ContiguousArray<UInt64>) {
        let count = others.count - others.count % BlockIntegers.blockLength
        encode(others[..<count], ids[..<count])
        others.removeFirst(count)
        ids.removeFirst(count)
        do throws(FileError) { try neighbours.spill(to: &file) } catch { failure = error }
        do throws(FileError) { try idBits.spill(to: &file) } catch { failure = error }
    }

    private mutating func encode(_ others: ArraySlice<UInt64>, _ ids: ArraySlice<UInt64>) {
        invariant(entryCount % BlockIntegers.blockLength == 0, "only the last block of a list may be short")
        entryCount += others.count
        neighbours.tail = isWide ? others.littleEndianBytes(as: UInt64.self) : others.littleEndianBytes(as: UInt32.self)
        let part = BlockIntegers.encodePart(ids, afterByteCount: idBits.count)
        idDirectory += part.directory
        idBits.tail = part.bits
    }

    /// Adds the sections of the neighbours and of the ids, which end with these.
    consuming func finish(
        _ others: ContiguousArray<UInt64>, _ ids: ContiguousArray<UInt64>, into assembler: inout SegmentAssembler,
        tag: UInt32
    ) throws(FileError) {
        if let failure { throw failure }
        encode(others[...], ids[...])
        idBits.tail += repeatElement(0, count: BlockIntegers.paddingByteCount)
        try assembler.add(
            Adjacency.Tag.neighbours + tag, width: isWide ? 8 : 4, blob: BlobSection(blob: neighbours, file: file),
            allowsFormat3: false)
        try assembler.add(
            Adjacency.Tag.relationshipIDs + tag, blob: BlobSection(blob: idBits, file: file, head: idDirectory),
            allowsFormat3: false)
    }
}

extension ArraySlice<UInt64> {
    func littleEndianBytes<Word: FixedWidthInteger>(as type: Word.Type) -> [UInt8] {
        if isEmpty { return [] }
        return [UInt8](unsafeUninitializedCapacity: count * MemoryLayout<Word>.size) { buffer, byteCount in
            let raw = UnsafeMutableRawBufferPointer(buffer)
            for (index, value) in enumerated() {
                raw.storeBytes(
                    of: Word(truncatingIfNeeded: value).littleEndian, toByteOffset: index * MemoryLayout<Word>.size,
                    as: Word.self)
            }
            byteCount = raw.count
        }
    }
}
