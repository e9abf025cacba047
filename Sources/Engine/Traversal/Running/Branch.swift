internal import GraphModel

/// One position of a traversal: a node, the way on which it was reached, and the decision of the evaluators.
struct Branch: Sendable {
    let node: UInt64
    /// Has no meaning at a start node.
    let relationship: UInt64
    /// The index of the branch before it; -1 at a start node.
    let parent: Int32
    /// The number of relationships on the path to it.
    let length: Int32
    /// The index of its ``Expansion``, or one of the states below.
    var expansion: Int32
    var evaluation: Evaluation

    static let unexpanded: Int32 = -1
    static let exhausted: Int32 = -2
}

/// The relationships of one branch that still have to be followed. The buffers are used again for other branches.
struct Expansion: Sendable {
    var neighbours: ContiguousArray<UInt64> = []
    var relationships: ContiguousArray<UInt64> = []
    var next = 0

    mutating func removeAll() {
        next = 0
        // Large buffers are not kept, because most nodes have few relationships.
        let isKept = neighbours.capacity <= 1 << 12
        neighbours.removeAll(keepingCapacity: isKept)
        relationships.removeAll(keepingCapacity: isKept)
    }
}
