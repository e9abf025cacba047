package import GraphModel
internal import Synchronization

/// The cheapest paths from one node to all others, on several threads. Weights must not be negative.
///
/// 1. Open a *bucket*: all waiting nodes that cost at most `delta` more than the cheapest.
/// 2. Relax the relationships of its nodes, all at once. A node that gets cheaper comes into the next round if its cost lies
///    within the bucket, and waits otherwise.
/// 3. When a round has no nodes, open the next bucket.
///
/// Each node is relaxed after the last change of its cost, so at the end no relationship makes a node cheaper: the costs are
/// the least. That holds for any order of the threads, and to the last bit, since rounding keeps the order of sums.
///
/// - Source: Meyer and Sanders, "Δ-stepping: a parallelizable shortest path algorithm", 2003.
package struct DeltaStepping: Sendable {
    /// Infinite for a node that cannot be reached.
    package let costs: Buffer<Double>
    private let source: NodeIndex
    private let rows: Rows

    package init(from source: NodeIndex, delta: Double, in graph: Topology, _ job: Job) throws(GraphError) {
        guard delta > 0 else { throw GraphError(.argumentError, "delta must be above 0, not \(delta)") }
        try graph.require([source])
        try graph.requireWeights(.notNegative, for: "shortest paths")
        try job.begin("Shortest paths", stepCount: graph.nodeCount)
        let relaxation = try Relaxation(graph.outgoing, job)
        let costs = relaxation.costs
        var round = try Stack<NodeIndex>(capacity: graph.nodeCount, job)
        var waiting = try NodeHeap(nodeCount: graph.nodeCount, job)
        costs[source] = 0
        waiting.lower(source, to: 0)

        var bucketEnd = -Double.infinity
        while let cheapest = waiting.popFirst() {
            let settledEnd = bucketEnd
            // Such a node has moved into an earlier bucket while it waited.
            if costs[cheapest] <= settledEnd { continue }
            bucketEnd = costs[cheapest] + delta
            round.push(cheapest)
            while let node = waiting.first, costs[node] <= bucketEnd {
                _ = waiting.popFirst()
                round.push(node, if: costs[node] > settledEnd)
            }
            while !round.isEmpty {
                let lowered = try relaxation.relax(round.elements, job)
                round.removeAll()
                for node in lowered {
                    invariant(costs[node] > settledEnd, "a settled node has become cheaper")
                    if costs[node] <= bucketEnd { round.push(node) } else { waiting.lower(node, to: costs[node]) }
                }
            }
        }
        self.costs = costs
        self.source = source
        rows = graph.outgoing
    }

    /// Gives a cheapest path to each node that can be reached, with the fewest relationships.
    ///
    /// It searches breadth first along the relationships that cost just the difference of their nodes. Noting parents in the
    /// search itself would leave ties to the threads.
    package func paths(_ job: Job) throws(GraphError) -> (NodeIndex) -> WeightedPath {
        try job.begin("Tracing paths", stepCount: costs.count)
        var search = try PathSearch(rows, job)
        try search.follow(from: source, costs: costs, job)
        return { [search] in search.path(to: $0) }
    }
}

/// The costs of a search, which many threads lower at once.
private final class Relaxation: Sendable {
    let costs: Buffer<Double>
    private let rows: Rows
    /// The nodes that this round has made cheaper, each once.
    private let lowered: Buffer<NodeIndex>
    private let isLowered: Buffer<UInt8>
    private let loweredCount: Atomic<Int> = Atomic(0)

    init(_ rows: Rows, _ job: Job) throws(GraphError) {
        self.rows = rows
        costs = try job.buffer(repeating: .infinity, count: rows.nodeCount)
        lowered = try job.buffer(uninitializedCount: rows.nodeCount)
        isLowered = try job.buffer(repeating: 0, count: rows.nodeCount)
    }

    /// Returns the nodes that have become cheaper. They are valid until the next call.
    func relax(_ nodes: Buffer<NodeIndex>, _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        try job.forEachChunk(of: nodes.count) { places, _ in
            for place in places {
                if place + 1 < places.upperBound { self.rows.prefetch(nodes[place + 1]) }
                self.relax(nodes[place])
            }
        }
        let found = lowered.cut(to: loweredCount.exchange(0, ordering: .relaxed))
        for node in found { isLowered[node] = 0 }
        return found
    }

    @inline(__always)
    private func relax(_ node: NodeIndex) {
        let own = Double(bitPattern: cost(of: node).pointee.load(ordering: .relaxed))
        let row = rows[node]
        for place in row.indices {
            let (target, weight) = row[place]
            // Floats that are not negative have the order of their bits.
            let offer = (own + weight).bitPattern
            guard offer < cost(of: target).pointee.load(ordering: .relaxed) else { continue }
            cost(of: target).pointee.min(offer, ordering: .relaxed)
            if mark(of: target).pointee.exchange(1, ordering: .relaxed) == 0 {
                lowered[loweredCount.add(1, ordering: .relaxed).oldValue] = target
            }
        }
    }

    // Safety: an atomic number has the layout of a plain one, and while threads run, all of them come here.

    @inline(__always)
    private func cost(of node: NodeIndex) -> UnsafePointer<Atomic<UInt64>> {
        UnsafeRawPointer(costs.address(Int(node))).assumingMemoryBound(to: Atomic<UInt64>.self)
    }

    @inline(__always)
    private func mark(of node: NodeIndex) -> UnsafePointer<Atomic<UInt8>> {
        UnsafeRawPointer(isLowered.address(Int(node))).assumingMemoryBound(to: Atomic<UInt8>.self)
    }
}
