package import GraphModel

/// Gives neighbours different colours, which are numbered from 0. Directions and loops are not read.
///
/// Node after node takes the least colour that no neighbour has. So no colour is above the greatest degree.
package enum Coloring {
    package static func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        let rows = try graph.withoutWeights.undirectedRows(job)
        try job.begin("Colouring", stepCount: rows.nodeCount)
        let colors: Buffer<NodeIndex> = try job.buffer(uninitializedCount: rows.nodeCount)
        // For each colour, the last node that has seen it at a neighbour.
        let seenBy = try job.buffer(repeating: NodeIndex.none, count: rows.nodeCount)
        for node in 0..<NodeIndex(rows.nodeCount) {
            for target in rows[node].targets where target < node { seenBy[colors[target]] = node }
            var color: NodeIndex = 0
            while seenBy[color] == node { color += 1 }
            colors[node] = color
            try job.step()
        }
        return colors
    }
}
