internal import Glibc
package import GraphModel

/// For each node, the shares of the shortest paths between all other nodes that lead through it (Brandes, 2001).
///
/// For each source:
/// 1. Find the costs of all nodes. A relationship is *tight* if the cost at its end is that at its start plus its weight.
/// 2. By rising cost, count the shortest paths to each node: the sum over its tight incoming relationships.
/// 3. By falling cost, give each node its part of the dependency of every tight successor, by these counts.
///
/// The tight relationships are exactly those of shortest paths, and weights above 0 keep them free of cycles. Parallel
/// relationships make different paths. An undirected graph counts each pair once.
package struct Betweenness: Sendable {
    /// Uses only so many sources, drawn with a chance in proportion to their degrees. The scores are not scaled up.
    package var sampleSize: Int?
    package var seed: UInt64 = 0

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<Double> {
        try graph.requireWeights(.positive, for: "betweenness")
        try require(sampleSize ?? 1, in: 1..., "samplingSize", is: "at least 1")
        let sources = try sources(in: graph, job)
        try job.begin("Betweenness", stepCount: sources.count)
        let lanes = try job.inLanes(count: sources.count, cost: graph.nodeCount + graph.outgoing.entryCount) {
            () throws(GraphError) in
            try Dependencies(graph.outgoing, job)
        } _: { lane, number in
            lane.add(from: sources[number])
        }
        let factor = graph.isUndirected ? 0.5 : 1
        return try job.buffer(count: graph.nodeCount) { node in factor * lanes.reduce(0) { $0 + $1.scores[node] } }
    }

    /// A weighted sample without replacement: the nodes with the least exponential keys (Efraimidis and Spirakis, 2006).
    private func sources(in graph: Topology, _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        guard let sampleSize, sampleSize < graph.nodeCount else {
            return try job.buffer(count: graph.nodeCount) { NodeIndex($0) }
        }
        var random = SplitMix(seed: seed)
        var heap = try NodeHeap(nodeCount: graph.nodeCount, job)
        for node in 0..<NodeIndex(graph.nodeCount) where !graph.outgoing[node].isEmpty {
            heap.lower(node, to: -log(1 - random.fraction()) / Double(graph.outgoing[node].count))
        }
        var sample = try Stack<NodeIndex>(capacity: sampleSize, job)
        while sample.count < sampleSize, let node = heap.popFirst() { sample.push(node) }
        return sample.elements
    }
}

/// The sums of one lane.
private struct Dependencies: Sendable {
    let scores: Buffer<Double>
    private let rows: Rows
    private var search: PathSearch
    private let empty: Stack<NodeIndex>
    private let pathCounts: Buffer<Double>
    /// One more than the dependency of a node, by its number of paths.
    private let shares: Buffer<Double>

    init(_ rows: Rows, _ job: Job) throws(GraphError) {
        self.rows = rows
        scores = try job.buffer(repeating: 0, count: rows.nodeCount)
        search = try PathSearch(rows, job)
        empty = try Stack(capacity: rows.nodeCount, job)
        pathCounts = try job.buffer(repeating: 0, count: rows.nodeCount)
        shares = try job.buffer(uninitializedCount: rows.nodeCount)
    }

    mutating func add(from source: NodeIndex) {
        var order = empty
        search.run(from: source) { node in
            order.push(node)
            return true
        }
        pathCounts[source] = 1
        for node in order.elements {
            forEachTightSuccessor(of: node) { pathCounts[$0] += pathCounts[node] }
        }
        for node in order.elements.reversed() {
            var share = 0.0
            forEachTightSuccessor(of: node) { share += shares[$0] }
            if node != source { scores[node] += share * pathCounts[node] }
            shares[node] = pathCounts[node] > 0 ? share + 1 / pathCounts[node] : 0
            pathCounts[node] = 0
        }
    }

    @inline(__always)
    private func forEachTightSuccessor(of node: NodeIndex, _ body: (NodeIndex) -> Void) {
        let cost = search.costs[node]
        for entry in rows[node] {
            let next = search.costs[entry.target]
            // Rounding can swallow a small weight.
            if next == cost + entry.weight, next > cost { body(entry.target) }
        }
    }
}
