package import GraphModel

/// Reads the relationships of one node in pieces, in the order of an expansion. For hubs, whose relationships may be too many
/// to hold.
///
/// It shows the node as it was when the cursor was made. It notes where the stored relationships lie, and copies only those that
/// are in memory anyway: the ones that no checkpoint has merged. A node that the transaction itself has changed is copied whole.
package struct NeighbourCursor {
    private enum Source { case outgoing, incoming, copied }

    /// Keeps the files in which the parts lie.
    private let transaction: Transaction
    private let node: UInt64
    private let types: [TokenID]
    /// A relationship from a node to itself is stored in both directions, and counts once.
    private let skipsIncomingLoops: Bool
    private var outgoing: Adjacency = Adjacency()
    private var incoming: Adjacency = Adjacency()
    private var copiedNeighbours: ContiguousArray<UInt64> = []
    private var copiedRelationships: ContiguousArray<UInt64> = []
    /// What is left to read, the last part first.
    private var parts: [(source: Source, entries: Range<Int>)] = []

    /// Whether a node has more than about so many relationships of these types. For most nodes it takes two loads.
    @inline(__always)
    package static func isHub(
        _ node: UInt64, _ direction: Direction, types: [TokenID], above degree: Int, in transaction: Transaction
    ) -> Bool {
        func storedCount(isIncoming: Bool) -> Int {
            guard let (adjacency, slot) = transaction.base.adjacency(node, isIncoming: isIncoming) else { return 0 }
            return adjacency.pointee.run(slot).count
        }
        if !transaction.hasOwnAdjacency, transaction.changedTypes.among(types).isEmpty {
            let outgoing = direction == .incoming ? 0 : storedCount(isIncoming: false)
            let incoming = direction == .outgoing ? 0 : storedCount(isIncoming: true)
            if outgoing + incoming <= degree { return false }
        }
        return transaction.expansionCost(node, direction, types: types) > degree
    }

    package init(_ node: UInt64, _ direction: Direction, types: [TokenID], in transaction: Transaction) {
        self.transaction = transaction
        self.node = node
        self.types = types
        skipsIncomingLoops = direction == .both
        transaction.reads?.recordExpansion(NodeID(node), direction, types)
        let writes = transaction.hasOwnAdjacency ? transaction.writes : nil
        if let writes, writes.nodesWithRemovals.contains(node) || writes.edges.contains(node) {
            transaction.unfiltered {
                transaction.expand(
                    NodeID(node), direction, types: types, neighbours: &copiedNeighbours,
                    relationships: &copiedRelationships)
            }
            parts = [(.copied, copiedNeighbours.indices)]
            return
        }
        if direction != .incoming { addParts(isIncoming: false) }
        if direction != .outgoing { addParts(isIncoming: true) }
        parts.reverse()
        invariant(
            parts.reduce(0) { $0 + $1.entries.count } <= transaction.expansionCost(node, direction, types: types),
            "a cursor has more relationships than the node \(node)")
    }

    private mutating func addParts(isIncoming: Bool) {
        if let (adjacency, _) = transaction.base.adjacency(node, isIncoming: isIncoming) {
            if isIncoming { incoming = adjacency.pointee } else { outgoing = adjacency.pointee }
        }
        var stored: [Range<Int>] = []
        let firstCopied = copiedNeighbours.count
        let loop = isIncoming && skipsIncomingLoops ? node : nil
        let transaction = transaction
        let isChanged = transaction.view.forEachPart(
            node, isIncoming: isIncoming, types: types, at: transaction.at,
            run: { _, _, entries in stored.append(entries) },
            edge: { _, neighbour, relationship in
                if neighbour == loop { return }
                copiedNeighbours.append(neighbour)
                copiedRelationships.append(relationship)
            })
        if isChanged { transaction.overlayReads.add(1, in: transaction.base) }
        for entries in stored { parts.append((isIncoming ? .incoming : .outgoing, entries)) }
        if copiedNeighbours.count > firstCopied { parts.append((.copied, firstCopied..<copiedNeighbours.count)) }
    }

    package var isAtEnd: Bool { parts.isEmpty }

    /// Its memory.
    package var byteCount: Int {
        2 * copiedNeighbours.capacity * MemoryLayout<UInt64>.stride
            + parts.capacity * MemoryLayout<(Source, Range<Int>)>.stride
    }

    /// Appends the next relationships, at most so many. There may be none although it is not at its end.
    ///
    /// - Parameter withRelationships: with false only the neighbours are appended.
    package mutating func read(
        atMost count: Int, neighbours: inout ContiguousArray<UInt64>, relationships: inout ContiguousArray<UInt64>,
        withRelationships: Bool = true
    ) {
        guard let filter = transaction.filter, filter.hides(types: types) else {
            return readAll(count, &neighbours, &relationships, withRelationships)
        }
        let needsRelationships = withRelationships || filter.needsRelationships(types)
        let relationshipCount = relationships.count
        var counts: ContiguousArray<Int> = []
        filter.expand([node], types: types, &neighbours, &relationships, &counts) { neighbours, relationships, counts in
            let before = neighbours.count
            readAll(count, &neighbours, &relationships, needsRelationships)
            counts.append(neighbours.count - before)
        }
        if !withRelationships { relationships.removeLast(relationships.count - relationshipCount) }
    }

    /// The same with those that are hidden from the user.
    private mutating func readAll(
        _ count: Int, _ neighbours: inout ContiguousArray<UInt64>, _ relationships: inout ContiguousArray<UInt64>,
        _ withRelationships: Bool
    ) {
        var missingCount = count
        while missingCount > 0, let (source, all) = parts.popLast() {
            let entries = all.prefix(missingCount)
            missingCount -= entries.count
            if entries.count < all.count { parts.append((source, entries.upperBound..<all.upperBound)) }
            if source == .copied {
                neighbours += copiedNeighbours[entries]
                if withRelationships { relationships += copiedRelationships[entries] }
                continue
            }
            let adjacency = source == .incoming ? incoming : outgoing
            guard source == .incoming, skipsIncomingLoops, adjacency.run(entries).count(of: node) > 0 else {
                adjacency.append(entries, to: &neighbours)
                if withRelationships { adjacency.relationshipIDs.append(entries, to: &relationships) }
                continue
            }
            for entry in entries where adjacency.neighbour(entry) != node {
                neighbours.append(adjacency.neighbour(entry))
                if withRelationships { relationships.append(adjacency.relationshipIDs[entry]) }
            }
        }
    }
}

/// When an expansion of many nodes stops before the last of them.
package struct ExpansionLimit {
    /// It stops once it has found so many neighbours.
    let neighbourCount: Int
    /// It stops before a node with more relationships than this, which needs a ``NeighbourCursor``.
    package let degree: Int

    package static var none: ExpansionLimit { ExpansionLimit(neighbourCount: .max, degree: .max) }

    package init(neighbourCount: Int, degree: Int) {
        self.neighbourCount = neighbourCount
        self.degree = degree
    }

    @inline(__always)
    func excludes(_ node: UInt64, _ direction: Direction, types: [TokenID], in transaction: Transaction) -> Bool {
        degree < .max && NeighbourCursor.isHub(node, direction, types: types, above: degree, in: transaction)
    }
}
