internal import CMartlet
internal import GraphModel

/// For each node of an undirected graph, its distinct neighbours of higher rank. The rank is the degree, and then the index.
struct UpwardRows: Sendable {
    private struct Span {
        let start: Int
        let count: Int
    }

    private let spans: Buffer<Span>
    private let targets: Buffer<NodeIndex>

    var nodeCount: Int { spans.count }

    /// - Parameter degreeMaximum: a node with more relationships has no row, and is in none.
    init(_ rows: Rows, degreeMaximum: Int, _ job: Job) throws(GraphError) {
        let nodeCount = rows.nodeCount
        // Each chunk packs its rows from where its whole rows would begin, so no pass has to count them first.
        let chunkSize = job.chunkSize
        let chunkStarts = try job.buffer(repeating: 0, count: nodeCount / chunkSize + 2)
        let degrees: Buffer<UInt32> = try job.buffer(uninitializedCount: nodeCount)
        try job.forEachChunk(of: nodeCount) { nodes, _ in
            var entryCount = 0
            for node in nodes {
                entryCount += rows[node].count
                // A node that is left out ranks below all of its neighbours.
                degrees[node] = rows[node].count > degreeMaximum ? 0 : UInt32(rows[node].count)
            }
            chunkStarts[nodes.lowerBound / chunkSize + 1] = entryCount
        }
        for chunk in chunkStarts.indices.dropFirst() { chunkStarts[chunk] += chunkStarts[chunk - 1] }
        let spans: Buffer<Span> = try job.buffer(uninitializedCount: nodeCount)
        let targets: Buffer<NodeIndex> = try job.buffer(uninitializedCount: rows.entryCount)
        let marks = try job.forEachWorker { () throws(GraphError) in try job.buffer(repeating: false, count: nodeCount)
        }
        @Sendable @inline(__always) func rank(_ node: NodeIndex) -> UInt64 {
            UInt64(degrees[node]) << 32 | UInt64(node)
        }
        try job.forEachChunk(of: nodeCount) { nodes, worker in
            let isMarked = marks[worker]
            var end = chunkStarts[nodes.lowerBound / chunkSize]
            for node in nodes {
                let start = end
                let own = degrees[node] == 0 ? .max : rank(NodeIndex(node))
                for target in rows[node].targets {
                    targets[end] = target
                    end &+= rank(target) > own ? 1 : 0
                }
                end = Self.removeRepeats(start..<end, of: targets, isMarked)
                spans[node] = Span(start: start, count: end - start)
            }
        }
        self.spans = spans
        self.targets = targets
    }

    /// Returns the new end.
    ///
    /// - Parameter isMarked: all false, before and afterwards.
    @inline(__always)
    private static func removeRepeats(_ places: Range<Int>, of targets: Buffer<NodeIndex>, _ isMarked: Buffer<Bool>)
        -> Int
    {
        var end = places.lowerBound
        for place in places {
            let target = targets[place]
            targets[end] = target
            end &+= isMarked[target] ? 0 : 1
            isMarked[target] = true
        }
        for place in places.lowerBound..<end { isMarked[targets[place]] = false }
        return end
    }

    // Safety: a span lies within `targets`, and the caller keeps these rows while it reads one.
    @inline(__always)
    subscript(node: NodeIndex) -> UnsafeBufferPointer<NodeIndex> {
        let span = spans[node]
        return UnsafeBufferPointer(start: targets.base + span.start, count: span.count)
    }

    /// Starts loading the beginning of a row that will be read soon.
    @inline(__always)
    func prefetch(_ node: NodeIndex) { martlet_prefetch(self[node].baseAddress) }
}
