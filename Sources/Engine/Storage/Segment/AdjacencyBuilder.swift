internal import FileSystem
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
    private var spill: AdjacencySpill?
    private let heldCountMaximum: Int
    private var spilledCount = 0

    private var entryCount: Int { spilledCount + neighbours.count }

    /// - Parameter spill: nil keeps all relationships in memory.
    init(slotCount: Int, spill: AdjacencySpill? = nil) {
        self.spill = spill
        heldCountMaximum = spill?.entryCountMaximum ?? .max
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
        if neighbours.count >= heldCountMaximum { spillHeld() }
    }

    /// Adds at least one relationship, all of one type.
    mutating func add(type: TokenID, neighbours others: ArraySlice<UInt32>, relationships: ArraySlice<UInt64>) {
        open(type)
        neighbours.append(widening: others)
        relationshipIDs.append(contentsOf: relationships)
    }

    /// Adds a part of an older segment's run. All of its relationships must have this type.
    @inline(__always)
    mutating func add(type: TokenID, _ entries: Range<Int>, of adjacency: borrowing Adjacency) {
        guard entries.count <= Self.singlyCopiedCountMaximum else { return addMany(type: type, entries, of: adjacency) }
        for entry in entries {
            add(type: type, neighbour: adjacency.neighbour(entry), relationship: adjacency.relationshipIDs[entry])
        }
    }

    private static var singlyCopiedCountMaximum: Int { 4 }

    private mutating func addMany(type: TokenID, _ entries: Range<Int>, of adjacency: Adjacency) {
        open(type)
        var rest = entries
        while !rest.isEmpty {
            let part = rest.prefix(heldCountMaximum)
            adjacency.append(part, to: &neighbours)
            adjacency.relationshipIDs.append(part, to: &relationshipIDs)
            if neighbours.count >= heldCountMaximum { spillHeld() }
            rest.removeFirst(part.count)
        }
    }

    @inline(never)
    private mutating func spillHeld() {
        spill?.take(&neighbours, &relationshipIDs)
        spilledCount = spill?.entryCount ?? 0
    }

    private mutating func open(_ type: TokenID) {
        if openType == type { return }
        openType = type
        groupTypes.append(type)
        groupEntryStarts.append(UInt32(entryCount))
    }

    /// Ends the current node. Later additions belong to the next one.
    mutating func endNode() {
        openType = nil
        entryStarts.append(UInt32(entryCount))
        groupStarts.append(UInt32(groupTypes.count))
    }

    /// The type of all relationships; nil when there are several. 0 when there are no relationships.
    var onlyType: TokenID? {
        guard let first = groupTypes.first else { return 0 }
        return groupTypes.allSatisfy { $0 == first } ? first : nil
    }

    func finish(into assembler: inout SegmentAssembler, isIncoming: Bool) throws(FileError) {
        let tag = isIncoming ? Adjacency.Tag.incoming : 0
        assembler.add(Adjacency.Tag.entryStarts + tag, words: entryStarts)
        if let spill, spilledCount > 0 {
            try spill.finish(neighbours, relationshipIDs, into: &assembler, tag: tag)
        } else {
            if neighbours.reduce(0, |) > UInt64(UInt32.max) {
                assembler.add(
                    Adjacency.Tag.neighbours + tag, width: 8, neighbours[...].littleEndianBytes(as: UInt64.self))
            } else {
                assembler.add(
                    Adjacency.Tag.neighbours + tag, width: 4, neighbours[...].littleEndianBytes(as: UInt32.self))
            }
            assembler.add(Adjacency.Tag.relationshipIDs + tag, blocks: relationshipIDs)
        }
        let hasGroups = onlyType == nil
        assembler.add(Adjacency.Tag.groupStarts + tag, words: hasGroups ? groupStarts : [])
        assembler.add(Adjacency.Tag.groupTypes + tag, words: hasGroups ? groupTypes : [])
        assembler.add(
            Adjacency.Tag.groupEntryStarts + tag, words: hasGroups ? groupEntryStarts + [UInt32(entryCount)] : [])
    }
}
