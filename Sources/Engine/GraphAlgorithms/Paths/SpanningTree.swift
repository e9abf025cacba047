package import GraphModel

/// The tree of the least or the greatest weight that spans the component of one node. Directions are not read (Prim, 1957).
///
/// The tree grows by the best relationship that leaves it. Any spanning tree without that one could exchange another for it and
/// be no worse.
package struct SpanningTree: Sendable {
    /// In the order in which they have joined, the root first.
    package let nodes: Buffer<NodeIndex>
    /// The root is its own parent, and a node outside the tree has `none`.
    package let parents: Buffer<NodeIndex>
    /// Of each node's relationship to its parent; 0 where there is none.
    package let weights: Buffer<Double>

    package var totalWeight: Double { weights.reduce(0, +) }

    package init(from root: NodeIndex, in graph: Topology, isMaximum: Bool = false, _ job: Job) throws(GraphError) {
        try graph.require([root])
        try graph.requireWeights(.finite, for: "a spanning tree")
        let rows = try graph.undirectedRows(job)
        try job.begin("Spanning tree", stepCount: rows.nodeCount)
        parents = try job.buffer(repeating: .none, count: rows.nodeCount)
        weights = try job.buffer(repeating: 0, count: rows.nodeCount)
        let hasJoined = try job.buffer(repeating: false, count: rows.nodeCount)
        var nodes = try Stack<NodeIndex>(capacity: rows.nodeCount, job)
        var waiting = try NodeHeap(nodeCount: rows.nodeCount, job)
        let sign: Double = isMaximum ? -1 : 1
        parents[root] = root
        waiting.lower(root, to: 0)
        while let node = waiting.popFirst() {
            hasJoined[node] = true
            nodes.push(node)
            for (target, weight) in rows[node] where !hasJoined[target] {
                guard parents[target] == .none || sign * weight < sign * weights[target] else { continue }
                parents[target] = node
                weights[target] = weight
                waiting.lower(target, to: sign * weight)
            }
            try job.step()
        }
        self.nodes = nodes.elements
    }
}
