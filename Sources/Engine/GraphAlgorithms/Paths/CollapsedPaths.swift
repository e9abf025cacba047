package import GraphModel

/// The pairs of nodes that a path joins whose steps go through given graphs, one after the other.
///
/// As in GDS, the search from a node is breadth first: it comes to each node once. So a node that an earlier step has reached is
/// neither an end nor passed again.
package enum CollapsedPaths {
    /// Calls `body` once for each pair, by rising source.
    ///
    /// - Parameters:
    ///   - templates: each has a graph for each step, all with the same nodes.
    ///   - allowsLoops: whether a path may come back to its source.
    package static func forEach(
        of templates: [[Topology]], nodeCount: Int, allowsLoops: Bool, _ job: Job,
        _ body: (_ source: NodeIndex, _ target: NodeIndex) throws(GraphError) -> Void
    ) throws(GraphError) {
        invariant(templates.joined().allSatisfy { $0.nodeCount == nodeCount }, "the steps have different nodes")
        try job.begin("Collapsing paths", stepCount: multiplySaturating(nodeCount, templates.joined().count))
        let isReached = try job.buffer(repeating: false, count: nodeCount)
        let pairedWith = try job.buffer(repeating: NodeIndex.none, count: nodeCount)
        // Step after step. The source may be there twice.
        var reached = try Stack<NodeIndex>(capacity: nodeCount + 1, job)
        for source in 0..<NodeIndex(nodeCount) {
            for template in templates {
                reached.push(source)
                isReached[source] = !allowsLoops
                var frontier = 0..<1
                for step in template {
                    for place in frontier {
                        for target in step.outgoing[reached[place]].targets {
                            reached.push(target, if: !exchange(&isReached[target], with: true))
                        }
                    }
                    try job.step(1 + frontier.count)
                    frontier = frontier.upperBound..<reached.count
                }
                for place in frontier where exchange(&pairedWith[reached[place]], with: source) != source {
                    try body(source, reached[place])
                }
                while let node = reached.pop() { isReached[node] = false }
            }
        }
    }
}
