package import GraphModel

/// The nodes and the relationships whose removal splits a component. Directions are not read (Hopcroft and Tarjan, 1973).
///
/// 1. A depth-first search numbers the nodes.
/// 2. The *low point* of a node is the least number that its subtree reaches, other than by the relationship to its parent.
/// 3. If a child's low point is not below its parent's number, only the parent joins that subtree to the rest. If it is above,
///    only that relationship does. A root joins nothing unless it has two children.
package struct Cuts: Sendable {
    package struct Bridge: Sendable, BitwiseCopyable {
        package let parent: NodeIndex
        package let child: NodeIndex
    }

    package let isArticulationPoint: Buffer<Bool>
    package let bridges: Buffer<Bridge>

    private struct Visit {
        let node: NodeIndex
        var lowPoint: NodeIndex
        /// nil once that relationship has been passed over. A parallel one is a second way.
        var parent: NodeIndex?
        var place: Int = 0
    }

    package init(of graph: Topology, _ job: Job) throws(GraphError) {
        let rows = try graph.withoutWeights.undirectedRows(job)
        try job.begin("Articulation points and bridges", stepCount: rows.nodeCount)
        isArticulationPoint = try job.buffer(repeating: false, count: rows.nodeCount)
        let numbers = try job.buffer(repeating: NodeIndex.none, count: rows.nodeCount)
        var bridges = try Stack<Bridge>(capacity: rows.nodeCount, job)
        var path = try Stack<Visit>(capacity: rows.nodeCount, job)
        var nextNumber: NodeIndex = 0
        func enter(_ node: NodeIndex, from parent: NodeIndex?) throws(GraphError) {
            numbers[node] = nextNumber
            path.push(Visit(node: node, lowPoint: nextNumber, parent: parent))
            nextNumber += 1
            try job.step()
        }
        for root in 0..<NodeIndex(rows.nodeCount) where numbers[root] == .none {
            var rootChildCount = 0
            try enter(root, from: nil)
            while var visit = path.pop() {
                if let child = Self.nextChild(of: &visit, rows, numbers) {
                    path.push(visit)
                    try enter(child, from: visit.node)
                } else if let last = path.indices.last {
                    let parent = path[last].node
                    path[last].lowPoint = min(path[last].lowPoint, visit.lowPoint)
                    if visit.lowPoint > numbers[parent] { bridges.push(Bridge(parent: parent, child: visit.node)) }
                    if visit.lowPoint >= numbers[parent] { isArticulationPoint[parent] = true }
                    if parent == root { rootChildCount += 1 }
                }
            }
            isArticulationPoint[root] = rootChildCount > 1
        }
        self.bridges = bridges.elements
    }

    /// Goes on through a row up to a node without a number, and lowers the low point by the others.
    private static func nextChild(of visit: inout Visit, _ rows: Rows, _ numbers: Buffer<NodeIndex>) -> NodeIndex? {
        for target in rows[visit.node].targets[visit.place...] {
            visit.place += 1
            if numbers[target] == .none { return target }
            if target == visit.parent {
                visit.parent = nil
            } else {
                visit.lowPoint = min(visit.lowPoint, numbers[target])
            }
        }
        return nil
    }
}
