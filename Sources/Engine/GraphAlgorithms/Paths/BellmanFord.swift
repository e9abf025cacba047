package import GraphModel

/// The cheapest paths from one node where weights may be negative, or else cycles of negative weight that it reaches.
///
/// 1. A node whose cost has fallen waits in a queue. In its turn it lowers the costs of its neighbours, and becomes their parent.
/// 2. After as many turns as there are nodes, look for cycles among the parents.
///
/// Without a negative cycle, a node has its least cost after as many passes over the queue as its path has relationships. A cycle
/// of parents is always negative, and once a cost falls after as many passes as there are nodes, there is one (Cherkassky and
/// Goldberg, 1999).
package struct BellmanFord: Sendable {
    /// Infinite for a node that is not reached. They mean nothing beside a negative cycle.
    package let costs: Buffer<Double>
    package let tree: PathTree
    /// One node of each that was found. There may be more.
    package let negativeCycles: Buffer<NodeIndex>

    package init(from source: NodeIndex, in graph: Topology, _ job: Job) throws(GraphError) {
        try graph.require([source])
        try graph.requireWeights(.finite, for: "Bellman-Ford")
        let nodeCount = graph.nodeCount
        try job.begin("Bellman-Ford", stepCount: 2 * nodeCount)
        let costs = try job.buffer(repeating: Double.infinity, count: nodeCount)
        let tree = try PathTree(graph.outgoing, job)
        let isWaiting = try job.buffer(repeating: false, count: nodeCount)
        // A ring: no node waits twice.
        let queue = try job.buffer(repeating: source, count: nodeCount)
        var takenCount = 0
        var addedCount = 1
        costs[source] = 0
        var cycles = queue.cut(to: 0)
        while takenCount < addedCount, cycles.isEmpty {
            let node = queue[takenCount % nodeCount]
            takenCount += 1
            isWaiting[node] = false
            for (place, entry) in graph.outgoing[node].enumerated() {
                let cost = costs[node] + entry.weight
                guard cost < costs[entry.target] else { continue }
                costs[entry.target] = cost
                tree.reach(entry.target, from: node, at: place)
                if exchange(&isWaiting[entry.target], with: true) { continue }
                queue[addedCount % nodeCount] = entry.target
                addedCount += 1
            }
            invariant(addedCount - takenCount <= nodeCount, "the queue has overtaken itself")
            // Also at the end: round a negative cycle, costs cease to fall at minus infinity.
            if takenCount.isMultiple(of: nodeCount) || takenCount == addedCount { cycles = try tree.cycles(job) }
            try job.step()
        }
        self.costs = costs
        self.tree = tree
        negativeCycles = cycles
    }
}
