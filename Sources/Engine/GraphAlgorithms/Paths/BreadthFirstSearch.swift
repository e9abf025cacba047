package import GraphModel

/// The nodes that one node reaches, by rising depth.
///
/// Each depth is found in the cheaper of two ways (Beamer, Asanović and Patterson, 2012):
/// - *Forward*: read the rows of the frontier, and take the nodes that have not been seen.
/// - *Backward*: for each node that has not been seen, read its incoming row up to a node that has.
///
/// Such a node is in the frontier, since an earlier one would have reached it. So both ways find the same nodes, and backward
/// spares most relationships once the frontier is large.
package struct BreadthFirstSearch: Sendable {
    package struct Outcome: Sendable {
        package let nodes: Buffer<NodeIndex>
        /// For each depth from 0 on, where its nodes end.
        package let depthEnds: Buffer<UInt32>
    }

    /// The search ends with the first of these that it meets.
    package var targets: [NodeIndex] = []
    package var depthMaximum: Int = .max

    /// Backward is taken once the frontier's rows are more than this part of all that it might have to read.
    private static let backwardDivisor: Int = 14

    package init() {}

    package func run(from source: NodeIndex, in graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try graph.require([source] + targets)
        try job.begin("Breadth-first search", stepCount: graph.nodeCount)
        let seen = try NodeBits(nodeCount: graph.nodeCount, job)
        let wanted = Set(targets)
        var nodes = try Stack<NodeIndex>(capacity: graph.nodeCount, job)
        var depthEnds = try Stack<UInt32>(capacity: graph.nodeCount, job)
        var unreadCount = graph.outgoing.entryCount
        var start = 0
        seen.insert(source)
        nodes.push(source)
        while start < nodes.count {
            let frontier = start..<nodes.count
            if !wanted.isEmpty, let place = frontier.first(where: { wanted.contains(nodes[$0]) }) {
                depthEnds.push(UInt32(place + 1))
                return Outcome(nodes: nodes.elements.cut(to: place + 1), depthEnds: depthEnds.elements)
            }
            depthEnds.push(UInt32(nodes.count))
            if depthEnds.count > depthMaximum { break }
            let forwardCost = frontier.reduce(0) { $0 + graph.outgoing[nodes[$1]].count }
            let backwardCost = unreadCount + (graph.nodeCount - nodes.count) + seen.words.count
            if forwardCost > backwardCost / Self.backwardDivisor {
                try Self.stepBackward(graph.incoming, seen, &nodes, job)
            } else {
                try Self.stepForward(from: frontier, graph.outgoing, seen, &nodes, job)
            }
            unreadCount -= forwardCost
            start = frontier.upperBound
        }
        return Outcome(nodes: nodes.elements, depthEnds: depthEnds.elements)
    }

    private static func stepForward(
        from frontier: Range<Int>, _ rows: Rows, _ seen: NodeBits, _ nodes: inout Stack<NodeIndex>, _ job: Job
    ) throws(GraphError) {
        let prefetchDistance = 8
        for place in frontier {
            if place + prefetchDistance < frontier.upperBound { rows.prefetch(nodes[place + prefetchDistance]) }
            for target in rows[nodes[place]].targets where !seen.contains(target) {
                seen.insert(target)
                nodes.push(target)
            }
            try job.step()
        }
    }

    private static func stepBackward(_ rows: Rows, _ seen: NodeBits, _ nodes: inout Stack<NodeIndex>, _ job: Job)
        throws(GraphError)
    {
        let found: Buffer<UInt64> = try job.buffer(uninitializedCount: seen.words.count)
        try job.forEachChunk(of: found.count, size: job.chunkSize / 16 + 1) { words, _ in
            for word in words {
                var bits: UInt64 = 0
                NodeBits.forEach(in: ~seen.words[word], ofWord: word) { node in
                    if node < rows.nodeCount, rows[node].targets.contains(where: seen.contains) { bits |= 1 &<< node }
                }
                found[word] = bits
            }
        }
        for word in found.indices {
            seen.words[word] |= found[word]
            NodeBits.forEach(in: found[word], ofWord: word) { nodes.push($0) }
        }
    }
}

/// A set of nodes, with one bit for each.
private struct NodeBits: Sendable {
    let words: Buffer<UInt64>

    init(nodeCount: Int, _ job: Job) throws(GraphError) {
        words = try job.buffer(repeating: 0, count: nodeCount / UInt64.bitWidth + 1)
    }

    @inline(__always)
    func contains(_ node: NodeIndex) -> Bool { words[Int(node) / UInt64.bitWidth] &>> node & 1 != 0 }

    @inline(__always)
    func insert(_ node: NodeIndex) { words[Int(node) / UInt64.bitWidth] |= 1 &<< node }

    @inline(__always)
    static func forEach(in bits: UInt64, ofWord word: Int, _ body: (NodeIndex) -> Void) {
        var rest = bits
        while rest != 0 {
            body(NodeIndex(truncatingIfNeeded: word &* UInt64.bitWidth &+ rest.trailingZeroBitCount))
            rest &= rest &- 1
        }
    }
}
