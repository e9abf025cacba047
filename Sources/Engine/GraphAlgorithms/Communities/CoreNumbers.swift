package import GraphModel

/// For each node the greatest k for which it is in a subgraph whose nodes all have k relationships or more. Directions and
/// loops are not read, and parallel relationships count one by one (Batagelj and Zaversnik, 2003).
///
/// 1. Sort the nodes by degree.
/// 2. Take them away in that order. The degree that a node has left is its core number.
/// 3. Each neighbour with more loses one. It changes places with the first of its degree, so the rest stays sorted.
package enum CoreNumbers {
    package static func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<Int> {
        let rows = try graph.withoutWeights.undirectedRows(job)
        try job.begin("Core numbers", stepCount: 2 * rows.nodeCount)
        let degrees: Buffer<Int> = try job.buffer(uninitializedCount: rows.nodeCount)
        try job.forEachChunk(of: rows.nodeCount) { nodes, _ in
            for node in nodes { degrees[node] = rows[node].targets.count { $0 != node } }
        }
        // For each degree, first the end of its nodes in `order`, and then their start.
        let starts = try job.buffer(repeating: 0, count: (degrees.max() ?? 0) + 1)
        for degree in degrees { starts[degree] += 1 }
        for degree in starts.indices.dropFirst() { starts[degree] += starts[degree - 1] }
        let order: Buffer<NodeIndex> = try job.buffer(uninitializedCount: rows.nodeCount)
        let places: Buffer<Int> = try job.buffer(uninitializedCount: rows.nodeCount)
        func put(_ node: NodeIndex, at place: Int) {
            order[place] = node
            places[node] = place
        }
        for node in degrees.indices {
            starts[degrees[node]] -= 1
            put(NodeIndex(node), at: starts[degrees[node]])
        }
        for place in order.indices {
            let node = order[place]
            invariant(place == 0 || degrees[order[place - 1]] <= degrees[node], "the nodes are not sorted by degree")
            for target in rows[node].targets where degrees[target] > degrees[node] {
                let first = starts[degrees[target]]
                put(order[first], at: places[target])
                put(target, at: first)
                starts[degrees[target]] += 1
                degrees[target] -= 1
            }
            try job.step()
        }
        return degrees
    }
}
