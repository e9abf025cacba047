package import GraphModel

/// Centrality by the numbers of relationships on the shortest paths from all other nodes. Weights are not read.
///
/// 64 breadth-first searches run as one, with a bit for each (Then and others, 2014):
/// 1. Each node of the frontier hands its bits to its neighbours.
/// 2. The bits that a node has not seen yet are the searches that reach it at this depth. It enters the next frontier with them.
///
/// Each bit moves exactly as a search of its own would, and searches that meet share the reading of a row.
package enum Closeness: Sendable {
    /// The number of nodes that reach a node, by the sum of their distances.
    case plain
    /// That, times the share of the other nodes that reach it.
    case wassermanFaust
    /// The mean of the inverse distances from all other nodes.
    case harmonic

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<Double> {
        let nodeCount = graph.nodeCount
        let groupCount = (nodeCount + UInt64.bitWidth - 1) / UInt64.bitWidth
        try job.begin("Closeness", stepCount: groupCount)
        let lanes = try job.inLanes(count: groupCount, cost: nodeCount + graph.outgoing.entryCount) {
            () throws(GraphError) in
            try SharedSearches(graph.outgoing, sumsInverses: self == .harmonic, job)
        } _: { lane, group in
            lane.add(from: group * UInt64.bitWidth..<min(nodeCount, (group + 1) * UInt64.bitWidth))
        }
        return try job.buffer(count: nodeCount) { node in
            let sum = lanes.reduce(0) { $0 + $1.sums[node] }
            let sourceCount = Double(lanes.reduce(0) { $0 + $1.sourceCounts[node] })
            let otherCount = Double(nodeCount - 1)
            if sum == 0 { return 0 }
            switch self {
            case .plain: return sourceCount / sum
            case .wassermanFaust: return sourceCount / sum * sourceCount / otherCount
            case .harmonic: return sum / otherCount
            }
        }
    }
}

/// The sums of one lane.
private struct SharedSearches: Sendable {
    /// Of the distances to each node, or of their inverses.
    let sums: Buffer<Double>
    /// How many other nodes reach it.
    let sourceCounts: Buffer<UInt32>
    private let rows: Rows
    private let sumsInverses: Bool
    private let seen: Buffer<UInt64>
    /// The searches in whose frontier a node is.
    private let active: Buffer<UInt64>
    /// Those in whose next frontier it is. All are 0 between two depths.
    private let arriving: Buffer<UInt64>
    private var frontier: Stack<NodeIndex>
    private var next: Stack<NodeIndex>

    init(_ rows: Rows, sumsInverses: Bool, _ job: Job) throws(GraphError) {
        self.rows = rows
        self.sumsInverses = sumsInverses
        sums = try job.buffer(repeating: 0, count: rows.nodeCount)
        sourceCounts = try job.buffer(repeating: 0, count: rows.nodeCount)
        seen = try job.buffer(uninitializedCount: rows.nodeCount)
        active = try job.buffer(uninitializedCount: rows.nodeCount)
        arriving = try job.buffer(repeating: 0, count: rows.nodeCount)
        frontier = try Stack(capacity: rows.nodeCount, job)
        next = try Stack(capacity: rows.nodeCount, job)
    }

    mutating func add(from sources: Range<Int>) {
        seen.fill(with: 0)
        for source in sources {
            seen[source] = 1 << (source - sources.lowerBound)
            active[source] = seen[source]
            frontier.push(NodeIndex(source))
        }
        var depth = 0.0
        while !frontier.isEmpty {
            depth += 1
            advance()
            for node in frontier.elements {
                let searches = exchange(&arriving[node], with: 0)
                invariant(searches != 0 && searches & seen[node] == 0, "a search reaches a node twice")
                seen[node] |= searches
                active[node] = searches
                sourceCounts[node] += UInt32(searches.nonzeroBitCount)
                sums[node] += Double(searches.nonzeroBitCount) * (sumsInverses ? 1 / depth : depth)
            }
        }
    }

    private mutating func advance() {
        while let node = frontier.pop() {
            for target in rows[node].targets {
                let searches = active[node] & ~seen[target]
                if searches == 0 { continue }
                next.push(target, if: arriving[target] == 0)
                arriving[target] |= searches
            }
        }
        swap(&frontier, &next)
    }
}
