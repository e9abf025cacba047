internal import GraphModel
internal import Storage

/// The shortest paths between one node and all others, for rows that have this node in common.
///
/// It is made once their own searches have cost as much as it does.
struct PathTree {
    private let direction: Direction
    /// Whether the paths begin at the root, or end there.
    private let leadsAway: Bool
    private var root = noID
    private var snapshot: TransactionID?
    /// How many nodes the searches for this root have visited.
    private var visitedCount = 0
    /// By the id of a node, the way to the root; `noID` where there is none. Empty until the tree is made.
    private var parents: ContiguousArray<(node: UInt64, relationship: UInt64)> = []

    init(_ direction: Direction, leadsAway: Bool) {
        (self.direction, self.leadsAway) = (leadsAway ? direction : direction.reversed, leadsAway)
    }

    /// Whether it has the paths between this node and all others. It forgets those of any other node.
    mutating func has(_ node: UInt64, _ frame: Frame) -> Bool {
        if node == root, snapshot == frame.transaction.snapshotTransactionID { return !parents.isEmpty }
        if !parents.isEmpty { frame.release(parents.count * 16) }
        reset()
        (root, snapshot) = (node, frame.transaction.snapshotTransactionID)
        return false
    }

    /// Counts the nodes that a search of its own has visited for a row with the root.
    mutating func note(visitedCount more: Int, _ types: [TokenID], maximum: Int, _ frame: Frame) throws(GraphError) {
        visitedCount += more
        let (transaction, end) = (frame.transaction, Int(frame.transaction.nodeIDEnd))
        // The first search may be the only one.
        guard visitedCount > max(more, end), transaction.isReadOnly, root < end,
            visitedCount > transaction.estimatedRelationshipCount / 2, end * 24 <= frame.control.byteCountMaximum / 8
        else { return }
        try frame.hold(end * 16)
        parents = ContiguousArray(repeating: (noID, noID), count: end)
        parents[Int(root)].node = root
        var (level, neighbours, relationships) = ([root], ContiguousArray<UInt64>(), ContiguousArray<UInt64>())
        for _ in 0..<maximum {
            for node in exchange(&level, with: []).sorted() {
                var pieces = Hubs.pieces(of: node, direction, types, frame)
                while pieces.next(&neighbours, &relationships) {
                    try frame.step(1 + neighbours.count / 16)
                    for (index, next) in neighbours.enumerated() where parents[Int(next)].node == noID {
                        parents[Int(next)] = (node, relationships[index])
                        level.append(next)
                    }
                }
            }
            if level.isEmpty { break }
        }
    }

    /// The relationships between the root and another node, in the order of the pattern; nil when there is no path.
    func path(_ other: UInt64) -> [Value]? {
        guard other < parents.count, parents[Int(other)].node != noID else { return nil }
        var (node, path) = (other, [Value]())
        path.reserveCapacity(6)
        while node != root {
            path.append(.relationship(RelationshipID(parents[Int(node)].relationship)))
            node = parents[Int(node)].node
        }
        if leadsAway { path.reverse() }
        return path
    }

    mutating func reset() { (root, visitedCount, parents) = (noID, 0, []) }
}
