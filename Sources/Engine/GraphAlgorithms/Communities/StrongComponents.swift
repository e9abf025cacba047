package import GraphModel

/// The largest sets of nodes that all reach each other (Tarjan, 1972). Each is named by its least node.
///
/// 1. A depth-first search numbers the nodes, and keeps those on a stack that have no component yet.
/// 2. The *low point* of a node is the least number on that stack that its subtree reaches.
/// 3. A node whose low point is its own number reaches no earlier one. It and all above it on the stack are a component.
package enum StrongComponents {
    private struct Visit {
        let node: NodeIndex
        var lowPoint: NodeIndex
        /// The height of the stack below the node.
        let height: Int
        var place: Int = 0
    }

    package static func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        let nodeCount = graph.nodeCount
        try job.begin("Strongly connected components", stepCount: nodeCount)
        let components = try job.buffer(repeating: NodeIndex.none, count: nodeCount)
        let numbers = try job.buffer(repeating: NodeIndex.none, count: nodeCount)
        var open = try Stack<NodeIndex>(capacity: nodeCount, job)
        var path = try Stack<Visit>(capacity: nodeCount, job)
        var nextNumber: NodeIndex = 0
        func enter(_ node: NodeIndex) throws(GraphError) {
            numbers[node] = nextNumber
            path.push(Visit(node: node, lowPoint: nextNumber, height: open.count))
            open.push(node)
            nextNumber += 1
            try job.step()
        }
        func nextChild(of visit: inout Visit) -> NodeIndex? {
            for target in graph.outgoing[visit.node].targets[visit.place...] {
                visit.place += 1
                if numbers[target] == .none { return target }
                if components[target] == .none { visit.lowPoint = min(visit.lowPoint, numbers[target]) }
            }
            return nil
        }
        for root in 0..<NodeIndex(nodeCount) where numbers[root] == .none {
            try enter(root)
            while var visit = path.pop() {
                if let child = nextChild(of: &visit) {
                    path.push(visit)
                    try enter(child)
                } else if visit.lowPoint == numbers[visit.node] {
                    let least = (visit.height..<open.count).reduce(visit.node) { min($0, open[$1]) }
                    while open.count > visit.height, let member = open.pop() { components[member] = least }
                } else {
                    let parent = path.count - 1
                    path[parent].lowPoint = min(path[parent].lowPoint, visit.lowPoint)
                }
            }
            invariant(open.isEmpty, "a search has left nodes without a component")
        }
        return components
    }
}
