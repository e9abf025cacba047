package import GraphModel

/// The sets of three nodes that are all neighbours. Directions, loops and parallel relationships make no difference.
///
/// 1. Rank the nodes by degree. Keep of each row only the neighbours of higher rank, once each.
/// 2. For each node, mark those neighbours, and look for marks in what is left of their rows.
///
/// A triangle is found once: from its lowest node, through the middle one. No row keeps more than about the root of twice the
/// number of relationships, however many a node had (Chiba and Nishizeki, 1985).
package struct Triangles: Sendable {
    /// For each node; -1 for one that is left out.
    package let counts: Buffer<Int>
    package let totalCount: Int
    private let upward: UpwardRows

    /// - Parameter degreeMaximum: nodes with more relationships are left out, and their triangles with them.
    package init(of graph: Topology, degreeMaximum: Int = .max, _ job: Job) throws(GraphError) {
        let rows = try graph.withoutWeights.undirectedRows(job)
        let nodeCount = rows.nodeCount
        try job.begin("Triangles", stepCount: 4 * nodeCount)
        let upward = try UpwardRows(rows, degreeMaximum: degreeMaximum, job)
        let counters = try job.forEachWorker { () throws(GraphError) in try Counter(upward, job) }
        // Nodes differ much in their work, so the parts are small.
        try job.forEachChunk(of: nodeCount, size: job.chunkSize / 16 + 1) { nodes, worker in
            counters[worker].count(from: nodes)
        }
        let counts = counters[0].counts
        let cornerCounts = try job.buffer(repeating: 0, count: job.concurrency)
        try job.forEachChunk(of: nodeCount) { [parts = counters.map(\.counts)] nodes, worker in
            var cornerCount = 0
            for node in nodes {
                let count = parts.indices.reduce(0) { $0 + parts[$1][node] }
                counts[node] = rows[node].count > degreeMaximum ? -1 : count
                cornerCount += count
            }
            cornerCounts[worker] += cornerCount
        }
        let cornerCount = cornerCounts.reduce(0, +)
        invariant(cornerCount.isMultiple(of: 3), "a triangle has not three corners")
        totalCount = cornerCount / 3
        self.counts = counts
        self.upward = upward
    }

    /// For each node, the share of the pairs of its neighbours that are neighbours too.
    package func clusteringCoefficients(_ job: Job) throws(GraphError) -> Buffer<Double> {
        let nodeCount = counts.count
        try job.begin("Clustering coefficients", stepCount: 2 * nodeCount)
        let lowerCounts = try job.forEachWorker { () throws(GraphError) in
            try job.sharedBuffer(repeating: UInt32(0), count: nodeCount)
        }
        try job.forEachChunk(of: nodeCount) { [upward] nodes, worker in
            let own = lowerCounts[worker]
            for node in nodes {
                for target in upward[NodeIndex(node)] { own[target] += 1 }
            }
        }
        let coefficients: Buffer<Double> = try job.buffer(uninitializedCount: nodeCount)
        try job.forEachChunk(of: nodeCount) { [upward, counts] nodes, _ in
            for node in nodes {
                let lowerCount = lowerCounts.indices.reduce(0) { $0 + Int(lowerCounts[$1][node]) }
                let degree = Double(lowerCount + upward[NodeIndex(node)].count)
                let pairCount = degree * (degree - 1) / 2
                coefficients[node] = pairCount > 0 ? Double(counts[node]) / pairCount : 0
            }
        }
        return coefficients
    }

    /// Calls `body` with each triangle, until it returns false.
    package func forEach(_ job: Job, _ body: (NodeIndex, NodeIndex, NodeIndex) throws(GraphError) -> Bool)
        throws(GraphError)
    {
        try job.begin("Listing triangles", stepCount: counts.count)
        let markedBy = try job.buffer(repeating: NodeIndex.none, count: counts.count)
        for low in 0..<NodeIndex(counts.count) {
            for middle in upward[low] { markedBy[middle] = low }
            for middle in upward[low] {
                for high in upward[middle] where markedBy[high] == low {
                    guard try body(low, middle, high) else { return }
                }
            }
            try job.step()
        }
    }

    /// What one thread counts.
    private struct Counter: Sendable {
        let counts: Buffer<Int>
        private let upward: UpwardRows
        /// All false between two nodes.
        private let isMarked: Buffer<Bool>
        private let empty: Stack<NodeIndex>

        init(_ upward: UpwardRows, _ job: Job) throws(GraphError) {
            self.upward = upward
            counts = try job.sharedBuffer(repeating: 0, count: upward.nodeCount)
            isMarked = try job.buffer(repeating: false, count: upward.nodeCount)
            empty = try Stack(capacity: upward.nodeCount, job)
        }

        func count(from nodes: Range<Int>) {
            var found = empty
            for low in nodes {
                let middles = upward[NodeIndex(low)]
                if middles.count < 2 { continue }
                for middle in middles {
                    isMarked[middle] = true
                    upward.prefetch(middle)
                }
                for middle in middles {
                    for high in upward[middle] { found.push(high, if: isMarked[high]) }
                    if found.isEmpty { continue }
                    counts[low] += found.count
                    counts[middle] += found.count
                    while let high = found.pop() { counts[high] += 1 }
                }
                for middle in middles { isMarked[middle] = false }
            }
        }
    }
}
