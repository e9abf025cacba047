package import GraphModel

/// Divides the nodes so that much weight lies between the parts. Directions and loops are not read.
///
/// 1. Give each node a random part.
/// 2. Move node after node to the part to which it has the least weight, until none moves.
/// 3. Do that several times, and keep the heaviest cut.
///
/// Each move makes the cut heavier. At the end no node has more than a k-th of its weight within its part, so the cut has at
/// least `1 - 1/k` of all weight.
package struct MaximumCut: Sendable {
    package struct Outcome: Sendable {
        package let parts: Buffer<NodeIndex>
        /// Of the outgoing relationships that lead to another part. An undirected one counts twice.
        package let weight: Double
    }

    package var partCount: Int = 2
    package var attemptCount: Int = 8
    package var seed: UInt64 = 0

    /// Rounding could let nodes go back and forth for ever.
    private static let sweepCountMaximum: Int = 1000

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try require(partCount, in: 2...Int(Int8.max), "k", is: "from 2 to \(Int8.max)")
        try require(attemptCount, in: 1..., "iterations", is: "at least 1")
        try graph.requireWeights(.finite, for: "a maximum cut")
        let rows = try graph.undirectedRows(job)
        try job.begin("Maximum cut", stepCount: multiplySaturating(attemptCount, 8 * rows.nodeCount))
        // As for all communities, there are no more numbers than nodes.
        let usedCount = max(1, min(partCount, rows.nodeCount))
        var random = SplitMix(seed: seed)
        func attempt() throws(GraphError) -> Outcome {
            let parts = try job.buffer(count: rows.nodeCount) { _ in NodeIndex(random.number(below: usedCount)) }
            try Self.improve(parts, count: usedCount, rows, job)
            var weight = 0.0
            for (node, part) in parts.enumerated() {
                for entry in graph.outgoing[node] where parts[entry.target] != part { weight += entry.weight }
            }
            try job.step()
            return Outcome(parts: parts, weight: weight)
        }
        var best = try attempt()
        for _ in 1..<attemptCount {
            let outcome = try attempt()
            if outcome.weight > best.weight { best = outcome }
        }
        return best
    }

    private static func improve(_ parts: Buffer<NodeIndex>, count: Int, _ rows: Rows, _ job: Job) throws(GraphError) {
        let sums: Buffer<Double> = try job.buffer(uninitializedCount: count)
        for _ in 0..<sweepCountMaximum {
            var hasMoved = false
            for node in parts.indices {
                sums.fill(with: 0)
                for (target, weight) in rows[node] where target != node { sums[parts[target]] += weight }
                for part in sums.indices where sums[part] < sums[parts[node]] {
                    parts[node] = NodeIndex(part)
                    hasMoved = true
                }
                try job.step()
            }
            if !hasMoved { return }
        }
    }
}
