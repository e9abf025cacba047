internal import GraphAlgorithms
internal import GraphModel

/// Finds the index of each id in a native projection, whose nodes are numbered by rising id.
struct NodeIndexes {
    /// A table by id is made unless it would have more places than this for each node.
    private static let sparsenessMaximum: Int = 16

    private let nodes: NodeSet
    private let firstID: Int64
    private let hasGaps: Bool
    /// The index of each id, counted from the first; nil without gaps, and where it would mostly be gaps.
    private let table: Buffer<NodeIndex>?

    var ids: Buffer<Int64> { nodes.ids }
    /// Whether the index of each node is its id.
    var areIDs: Bool { firstID == 0 && !hasGaps }

    init(_ nodes: NodeSet, _ job: Job) throws(GraphError) {
        let first = nodes.ids.first ?? 0
        let span = nodes.ids.last.map { Int($0 - first) + 1 } ?? 0
        self.nodes = nodes
        firstID = first
        hasGaps = span > nodes.count
        guard hasGaps, span <= Self.sparsenessMaximum * nodes.count else {
            table = nil
            return
        }
        let table = try job.buffer(repeating: NodeIndex.none, count: span)
        for index in nodes.ids.indices { table[Int(nodes.ids[index] - first)] = NodeIndex(index) }
        self.table = table
    }

    /// `none` for a node that is not projected.
    @inline(__always)
    subscript(id: Int64) -> NodeIndex {
        let place = Int(id - firstID)
        if !hasGaps { return place >= 0 && place < nodes.count ? NodeIndex(place) : .none }
        guard let table else { return nodes.index(of: id) ?? .none }
        return place >= 0 && place < table.count ? table[place] : .none
    }
}
