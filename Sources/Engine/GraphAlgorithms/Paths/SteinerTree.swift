package import GraphModel

/// A light tree from one node to some targets, along the directions (Takahashi and Matsuyama, 1980).
///
/// 1. Search as Dijkstra does, with the cost 0 for every node of the tree.
/// 2. When a target is settled, add the path to it. Its nodes get the cost 0, and wait again.
///
/// Costs only fall, and each fall is passed on before a dearer node is settled. So each step adds the target that is nearest to
/// the tree. In an undirected graph the result weighs less than twice the lightest tree.
package struct SteinerTree: Sendable {
    /// The root first.
    package let nodes: Buffer<NodeIndex>
    /// It holds for these nodes.
    package let tree: PathTree
    package let reachedTargetCount: Int

    package var totalWeight: Double { nodes.reduce(0) { $0 + tree.weight(to: $1) } }

    package init(from root: NodeIndex, to targets: [NodeIndex], in graph: Topology, _ job: Job) throws(GraphError) {
        try graph.require([root] + targets)
        try graph.requireWeights(.notNegative, for: "a Steiner tree")
        try job.begin("Steiner tree", stepCount: 2 * graph.nodeCount)
        let tree = try PathTree(graph.outgoing, job)
        let costs = try job.buffer(repeating: Double.infinity, count: graph.nodeCount)
        let hasJoined = try job.buffer(repeating: false, count: graph.nodeCount)
        var nodes = try Stack<NodeIndex>(capacity: graph.nodeCount, job)
        var waiting = try NodeHeap(nodeCount: graph.nodeCount, job)
        func join(_ last: NodeIndex) {
            var node = last
            while node != .none, !exchange(&hasJoined[node], with: true) {
                nodes.push(node)
                costs[node] = 0
                waiting.lower(node, to: 0)
                node = tree.parents[node]
            }
        }
        var missing = Set(targets)
        let targetCount = missing.count
        join(root)
        while !missing.isEmpty, let node = waiting.popFirst() {
            if missing.remove(node) != nil { join(node) }
            for (place, entry) in graph.outgoing[node].enumerated() {
                let cost = costs[node] + entry.weight
                guard cost < costs[entry.target] else { continue }
                invariant(!hasJoined[entry.target], "a node of the tree gets another parent")
                costs[entry.target] = cost
                tree.reach(entry.target, from: node, at: place)
                waiting.lower(entry.target, to: cost)
            }
            try job.step()
        }
        self.nodes = nodes.elements
        self.tree = tree
        reachedTargetCount = targetCount - missing.count
    }
}
