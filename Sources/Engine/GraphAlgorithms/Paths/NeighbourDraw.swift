internal import GraphModel

/// Draws an outgoing neighbour of a node by the weight of the relationships to it.
struct NeighbourDraw: Sendable {
    /// Each neighbour once, in rising order.
    let rows: Rows
    /// For each row, the running sum of its weights.
    private let sums: Lists<Double>

    init(in graph: Topology, _ job: Job) throws(GraphError) {
        try graph.requireWeights(.notNegative, for: "random walks")
        rows = try graph.mergedRows(job).outgoing
        let starts = try job.buffer(repeating: 0, count: rows.nodeCount + 1)
        let sums: Buffer<Double> = try job.buffer(uninitializedCount: rows.entryCount)
        for node in 0..<rows.nodeCount {
            var sum = 0.0
            for (place, entry) in rows[node].enumerated() {
                sum += entry.weight
                sums[starts[node] + place] = sum
            }
            starts[node + 1] = starts[node] + rows[node].count
        }
        self.sums = Lists(starts: starts, elements: sums)
    }

    /// The node must have one.
    @inline(__always)
    func neighbour(of node: NodeIndex, _ random: inout SplitMix) -> NodeIndex {
        let sums = sums[Int(node)]
        let mark = random.fraction() * sums[sums.count - 1]
        return rows[node].targets[min(sums.count - 1, sums.partitionPoint { $0 > mark })]
    }

    @inline(__always)
    func leads(from node: NodeIndex, to other: NodeIndex) -> Bool {
        let targets = rows[node].targets
        let place = targets.partitionPoint { $0 >= other }
        return place < targets.count && targets[place] == other
    }
}
