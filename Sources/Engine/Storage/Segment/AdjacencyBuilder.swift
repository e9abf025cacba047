internal import GraphModel

/// A relationship as one of its two nodes sees it.
struct AdjacencyEntry {
    let type: TokenID
    let neighbour: UInt64
    let relationship: UInt64
}

/// Collects the relationships of a segment's nodes in one direction, node by node in the order of slots.
struct AdjacencyBuilder {
    private var entryStarts: [UInt32] = [0]
    private var neighbours: ContiguousArray<UInt64> = []
    private var relationshipIDs: ContiguousArray<UInt64> = []
    private var groupStarts: [UInt32] = [0]
    private var groupTypes: [UInt32] = []
    private var groupEntryStarts: [UInt32] = []
    private var openType: TokenID?

    init(slotCount: Int) {
        entryStarts.reserveCapacity(slotCount + 1)
        groupStarts.reserveCapacity(slotCount + 1)
    }

    /// Makes room for the relationships of all nodes at once.
    mutating func reserve(entryCount: Int) {
        neighbours.reserveCapacity(entryCount)
        relationshipIDs.reserveCapacity(entryCount)
    }

    /// Adds a relationship to the current node. They must come in the order of types, and within a type in the order of
    /// ids.
    @inline(__always)
    mutating func add(type: TokenID, neighbour: UInt64, relationship: UInt64) {
        open(type)
        neighbours.append(neighbour)
        relationshipIDs.append(relationship)
    }

    /// Adds at least one relationship, all of one type.
    mutating func add(type: TokenID, neighbours others: ArraySlice<UInt32>, relationships: ArraySlice<UInt64>) {
        open(type)
        neighbours.append(widening: others)
        relationshipIDs.append(contentsOf: relationships)
    }

    /// Adds a part of an older segment's run. All of its relationships must have this type.
    mutating func add(type: TokenID, _ entries: Range<Int>, of adjacency: Adjacency) {
        if entries.isEmpty { return }
        open(type)
        adjacency.append(entries, to: &neighbours)
        adjacency.relationshipIDs.append(entries, to: &relationshipIDs)
    }

    private mutating func open(_ type: TokenID) {
        if openType == type { return }
        openType = type
        groupTypes.append(type)
        groupEntryStarts.append(UInt32(neighbours.count))
    }

    /// Ends the current node. Later additions belong to the next one.
    mutating func endNode() {
        openType = nil
        entryStarts.append(UInt32(neighbours.count))
        groupStarts.append(UInt32(groupTypes.count))
    }

    /// The type of all relationships; nil when there are several. 0 when there are no relationships.
    var onlyType: TokenID? {
        guard let first = groupTypes.first else { return 0 }
        return groupTypes.allSatisfy { $0 == first } ? first : nil
    }

    func finish(into assembler: inout SegmentAssembler, isIncoming: Bool) {
        let tag = isIncoming ? Adjacency.Tag.incoming : 0
        assembler.add(Adjacency.Tag.entryStarts + tag, words: entryStarts)
        let isWide = neighbours.reduce(0, |) > UInt64(UInt32.max)
        if isWide {
            assembler.add(Adjacency.Tag.neighbours + tag, width: 8, Self.bytes(neighbours, as: UInt64.self))
        } else {
            assembler.add(Adjacency.Tag.neighbours + tag, width: 4, Self.bytes(neighbours, as: UInt32.self))
        }
        assembler.add(Adjacency.Tag.relationshipIDs + tag, blocks: relationshipIDs)
        let hasGroups = onlyType == nil
        assembler.add(Adjacency.Tag.groupStarts + tag, words: hasGroups ? groupStarts : [])
        assembler.add(Adjacency.Tag.groupTypes + tag, words: hasGroups ? groupTypes : [])
        assembler.add(
            Adjacency.Tag.groupEntryStarts + tag, words: hasGroups ? groupEntryStarts + [UInt32(neighbours.count)] : [])
    }

    private static func bytes<T: FixedWidthInteger>(_ values: ContiguousArray<UInt64>, as type: T.Type) -> [UInt8] {
        if values.isEmpty { return [] }
        return [UInt8](unsafeUninitializedCapacity: values.count * MemoryLayout<T>.size) { buffer, count in
            let raw = UnsafeMutableRawBufferPointer(buffer)
            for (index, value) in values.enumerated() {
                raw.storeBytes(
                    of: T(truncatingIfNeeded: value).littleEndian, toByteOffset: index * MemoryLayout<T>.size,
                    as: T.self)
            }
            count = raw.count
        }
    }
}
