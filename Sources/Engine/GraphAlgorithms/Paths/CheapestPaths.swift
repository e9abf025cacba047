package import GraphModel

/// The paths between two nodes that visit no node twice, one after the other by rising cost (Yen, 1971; Lawler, 1972).
///
/// A *candidate* is the cheapest of a class of paths: those that begin like it up to its *spur* node, and leave that by none of
/// some excluded relationships. At first there is one class, of all paths.
///
/// 1. The cheapest candidate is the next path.
/// 2. The rest of its class is divided by the node at which a path leaves it, from the spur node on.
/// 3. A search from each such node, which avoids the nodes before it, finds the candidate of that part.
///
/// The classes never overlap and miss nothing, so each path comes once. Parallel relationships make different paths.
package struct CheapestPaths {
    private struct Candidate {
        let path: WeightedPath
        let spur: Int
        /// Places in the row of the spur node.
        let excluded: [UInt32]

        var byteCount: Int { 256 + 16 * path.nodes.count + 4 * excluded.count }
    }

    private let target: NodeIndex
    private let job: Job
    private let isAvoided: Buffer<Bool>
    private var search: PathSearch
    /// A heap.
    private var candidates: [Candidate] = []
    /// The last path. Its class is divided only if another is wanted.
    private var undivided: Candidate?
    private var meter: MemoryMeter
    private var byteCount: Int = 0

    package init(from source: NodeIndex, to target: NodeIndex, in graph: Topology, _ job: Job) throws(GraphError) {
        self.target = target
        self.job = job
        search = try ShortestPaths.search(in: graph, [source, target], job)
        isAvoided = try job.buffer(repeating: false, count: graph.nodeCount)
        meter = MemoryMeter(.graphs, in: job.account.budget)
        try addCandidate(like: WeightedPath(nodes: [source], costs: [0], places: []), upTo: 0, excluding: [])
    }

    /// nil after the last.
    package mutating func next() throws(GraphError) -> WeightedPath? {
        if let last = undivided.take() { try divide(last) }
        guard !candidates.isEmpty else { return nil }
        candidates.swapAt(0, candidates.count - 1)
        let cheapest = candidates.removeLast()
        candidates.siftDown(from: 0, by: Self.isBefore)
        byteCount -= cheapest.byteCount
        undivided = cheapest
        return cheapest.path
    }

    private static func isBefore(_ one: Candidate, _ other: Candidate) -> Bool {
        (one.path.totalCost, one.path.nodes.count) < (other.path.totalCost, other.path.nodes.count)
    }

    private mutating func divide(_ last: Candidate) throws(GraphError) {
        let path = last.path
        defer { for node in path.nodes { isAvoided[node] = false } }
        for spur in path.places.indices {
            if spur >= last.spur {
                let inherited = spur == last.spur ? last.excluded : []
                try addCandidate(like: path, upTo: spur, excluding: inherited + [path.places[spur]])
            }
            isAvoided[path.nodes[spur]] = true
        }
    }

    private mutating func addCandidate(like root: WeightedPath, upTo spur: Int, excluding excluded: [UInt32])
        throws(GraphError)
    {
        let start = root.nodes[spur]
        try search.run(from: start, at: root.costs[spur]) { _ in
            0
        } allows: { [isAvoided] node, place, next in
            !isAvoided[next] && (node != start || !excluded.contains(UInt32(place)))
        } settle: { [job, target] node throws(GraphError) in
            try job.step()
            return node != target
        }
        guard search.costs[target] < .infinity else { return }
        let rest = search.path(to: target)
        let path = WeightedPath(
            nodes: root.nodes[..<spur] + rest.nodes, costs: root.costs[..<spur] + rest.costs,
            places: root.places[..<spur] + rest.places)
        invariant(Set(path.nodes).count == path.nodes.count, "a path visits a node twice")
        let candidate = Candidate(path: path, spur: spur, excluded: excluded)
        byteCount += candidate.byteCount
        try meter.resize(to: byteCount)
        candidates.append(candidate)
        candidates.siftUp(from: candidates.count - 1, by: Self.isBefore)
    }
}
