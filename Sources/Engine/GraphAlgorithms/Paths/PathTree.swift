internal import GraphModel

/// For each node, the relationship by which a search has last come to it.
package struct PathTree: Sendable {
    private let rows: Rows
    /// `none` where a path begins, and where none has come.
    package let parents: Buffer<NodeIndex>
    /// In the row of the parent.
    private let places: Buffer<UInt32>

    init(_ rows: Rows, _ job: Job) throws(GraphError) {
        self.rows = rows
        parents = try job.buffer(repeating: .none, count: rows.nodeCount)
        places = try job.buffer(repeating: 0, count: rows.nodeCount)
    }

    @inline(__always)
    func reach(_ node: NodeIndex, from parent: NodeIndex, at place: Int) {
        parents[node] = parent
        places[node] = UInt32(truncatingIfNeeded: place)
    }

    /// Of the relationship from a node's parent; 0 without one.
    package func weight(to node: NodeIndex) -> Double {
        parents[node] == .none ? 0 : rows[parents[node]][Int(places[node])].weight
    }

    /// From the node without a parent that lies above it. For a node on a cycle of parents, once round that.
    package func path(to target: NodeIndex) -> WeightedPath {
        var nodes = [target]
        var node = parents[target]
        while node != .none {
            nodes.append(node)
            precondition(nodes.count <= parents.count + 1, "the node lies behind a cycle")
            node = node == target ? .none : parents[node]
        }
        nodes.reverse()
        var costs = [0.0]
        for node in nodes.dropFirst() { costs.append(costs[costs.count - 1] + weight(to: node)) }
        return WeightedPath(nodes: nodes, costs: costs, places: nodes.dropFirst().map { places[$0] })
    }

    /// One node of each cycle of parents.
    func cycles(_ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        let visitedFrom = try job.buffer(repeating: NodeIndex.none, count: parents.count)
        var found = try Stack<NodeIndex>(capacity: parents.count, job)
        for start in 0..<NodeIndex(parents.count) where visitedFrom[start] == .none {
            var node = start
            while node != .none, visitedFrom[node] == .none {
                visitedFrom[node] = start
                node = parents[node]
            }
            if node != .none, visitedFrom[node] == start { found.push(node) }
        }
        return found.elements
    }
}
