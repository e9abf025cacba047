internal import GraphModel
internal import Storage

/// Finds those starts of a walk without a direction at which a path from any start ends. A path may not go back by the
/// relationship that it came by, so a start needs a cycle or a way to another start.
///
/// It searches breadth first from all starts at once, and each node notes the start and the first relationship by which it
/// was reached. Such a path has a relationship between two nodes with different notes. The search ends when all starts are
/// found, which in most graphs is after a level or two.
struct ReturningStarts {
    private struct Reached {
        let node: UInt64
        let depth: Int
        /// The place of the start.
        let start: Int
        /// The first and the last relationship of the way; `noID` for a start.
        let first: UInt64
        let last: UInt64
    }

    /// For each start by its place.
    private(set) var returns: [Bool]
    private var missingCount: Int
    private var reached: ContiguousArray<Reached> = []
    private var places = IntegerTable()

    /// Throws when the query must end, or has too little memory.
    ///
    /// - Parameter maximum: the greatest length of a path.
    init(_ starts: borrowing NodeSet, _ types: [TokenID], maximum: Int, _ frame: Frame) throws(GraphError) {
        (returns, missingCount) = (Array(repeating: false, count: starts.count), starts.count)
        let heldBefore = frame.heldByteCount
        defer { frame.release(frame.heldByteCount - heldBefore) }
        for place in 0..<starts.count {
            try add(Reached(node: starts[place], depth: 0, start: place, first: noID, last: noID), frame)
        }
        var (neighbours, relationships) = (ContiguousArray<UInt64>(), ContiguousArray<UInt64>())
        var place = 0
        while place < reached.count, missingCount > 0, 2 * reached[place].depth < maximum {
            let near = reached[place]
            if place > 0, reached[place - 1].depth < near.depth, !mayFindMore(from: place) { return }
            var pieces = Hubs.pieces(of: near.node, .both, types, frame)
            while pieces.next(&neighbours, &relationships) {
                try frame.step(neighbours.count + 1)
                for (node, relationship) in zip(neighbours, relationships) where relationship != near.last {
                    try follow(relationship, from: near, to: node, maximum, frame)
                }
            }
            place += 1
        }
    }

    /// Whether the level that begins at a place can show that a further start returns. A relationship between two notes is
    /// seen from the first of its nodes that is expanded. So both must lie in this level or behind it.
    private func mayFindMore(from place: Int) -> Bool {
        let (level, one) = (reached[place...], reached[place])
        return level.contains { !returns[$0.start] }
            && level.contains { $0.start != one.start || $0.first != one.first }
    }

    private mutating func follow(
        _ relationship: UInt64, from near: Reached, to node: UInt64, _ maximum: Int, _ frame: Frame
    ) throws(GraphError) {
        let first = near.depth == 0 ? relationship : near.first
        let place = places.find(Int64(truncatingIfNeeded: node))
        guard place >= 0 else {
            return try add(
                Reached(node: node, depth: near.depth + 1, start: near.start, first: first, last: relationship), frame)
        }
        let far = reached[place]
        guard far.start != near.start || far.first != first, near.depth + 1 + far.depth <= maximum else { return }
        mark(near.start)
        mark(far.start)
    }

    private mutating func mark(_ start: Int) {
        if !returns[start] { (returns[start], missingCount) = (true, missingCount - 1) }
    }

    private mutating func add(_ new: Reached, _ frame: Frame) throws(GraphError) {
        try frame.hold(64)
        places.insert(Int64(truncatingIfNeeded: new.node), reached.count)
        reached.append(new)
    }
}
