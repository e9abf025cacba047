package import GraphModel

extension SpanningTree {
    /// Which nodes are in a light or heavy part of the tree with so many nodes. It need not have the root.
    ///
    /// This is a heuristic. It takes the better of two parts: the nodes that have joined first, and those that are left when the
    /// worst leaf is cut off again and again.
    package func part(nodeCount: Int, isMaximum: Bool, _ job: Job) throws(GraphError) -> Buffer<Bool> {
        try require(nodeCount, in: 1..., "k", is: "at least 1")
        let sign: Double = isMaximum ? -1 : 1
        let first = try job.buffer(repeating: false, count: parents.count)
        for node in nodes.prefix(nodeCount) { first[node] = true }
        let left = try withoutWorstLeaves(keeping: nodeCount, sign: sign, job)
        func cost(_ isInside: Buffer<Bool>) -> Double {
            nodes.reduce(0) { $0 + (isInside[$1] && isInside[parents[$1]] ? sign * weights[$1] : 0) }
        }
        return cost(left) < cost(first) ? left : first
    }

    private func withoutWorstLeaves(keeping nodeCount: Int, sign: Double, _ job: Job) throws(GraphError) -> Buffer<Bool>
    {
        try job.begin("Cutting off leaves", stepCount: nodes.count)
        let isLeft = try job.buffer(count: parents.count) { parents[$0] != .none }
        let degrees = try job.buffer(repeating: UInt32(0), count: parents.count)
        // The exclusive or of each node's neighbours. For a leaf that is its one neighbour.
        let neighbours = try job.buffer(repeating: NodeIndex(0), count: parents.count)
        for child in nodes.dropFirst() {
            for (node, other) in [(child, parents[child]), (parents[child], child)] {
                degrees[node] += 1
                neighbours[node] ^= other
            }
        }
        var leaves = try NodeHeap(nodeCount: parents.count, job)
        func offer(_ node: NodeIndex) {
            guard degrees[node] == 1 else { return }
            let child = parents[node] == neighbours[node] ? node : neighbours[node]
            leaves.lower(node, to: -sign * weights[child])
        }
        for node in nodes { offer(node) }
        var leftCount = nodes.count
        while leftCount > nodeCount, let leaf = leaves.popFirst() {
            invariant(degrees[leaf] == 1, "a node that is no leaf is cut off")
            isLeft[leaf] = false
            leftCount -= 1
            let neighbour = neighbours[leaf]
            degrees[neighbour] -= 1
            neighbours[neighbour] ^= leaf
            offer(neighbour)
            try job.step()
        }
        return isLeft
    }
}
