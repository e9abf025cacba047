package import GraphModel

/// The nodes that one node reaches, each before its descendants.
package struct DepthFirstSearch: Sendable {
    /// The search ends with the first of these that it meets.
    package var targets: [NodeIndex] = []
    /// In the search's own tree. A node that it first meets there is not entered again on a shorter way.
    package var depthMaximum: Int = .max

    private struct Visit {
        let node: NodeIndex
        var place: Int = 0
    }

    package init() {}

    package func run(from source: NodeIndex, in graph: Topology, _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        try graph.require([source] + targets)
        try job.begin("Depth-first search", stepCount: graph.nodeCount)
        let isSeen = try job.buffer(repeating: false, count: graph.nodeCount)
        let wanted = Set(targets)
        var nodes = try Stack<NodeIndex>(capacity: graph.nodeCount, job)
        var path = try Stack<Visit>(capacity: graph.nodeCount, job)
        var next: NodeIndex? = source
        while let node = next.take() {
            isSeen[node] = true
            nodes.push(node)
            try job.step()
            if wanted.contains(node) { break }
            if path.count < depthMaximum { path.push(Visit(node: node)) }
            while next == nil, let visit = path.pop() {
                let row = graph.outgoing[visit.node].targets
                guard let place = row[visit.place...].firstIndex(where: { !isSeen[$0] }) else { continue }
                path.push(Visit(node: visit.node, place: place + 1))
                next = row[place]
            }
        }
        return nodes.elements
    }
}
