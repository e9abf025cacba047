internal import GraphModel

/// For each node, the others with the best scores, the best first. Of equal scores the lesser node is the better.
package struct BestMatches: Sendable {
    package struct Match: Sendable, BitwiseCopyable {
        package let score: Double
        package let node: NodeIndex
        /// Whether it has yet to take part in a round of ``NearestNeighbours``.
        var isNew: Bool = true

        fileprivate func beats(_ other: Match, prefersLow: Bool) -> Bool {
            score == other.score ? node < other.node : (score < other.score) == prefersLow
        }
    }

    /// The most matches of one node.
    let capacity: Int
    private let prefersLow: Bool
    private let counts: Buffer<UInt32>
    private let matches: Buffer<Match>

    init(nodeCount: Int, capacity: Int, prefersLow: Bool = false, _ job: Job) throws(GraphError) {
        self.capacity = max(1, min(capacity, nodeCount - 1))
        self.prefersLow = prefersLow
        counts = try job.buffer(repeating: 0, count: nodeCount)
        matches = try job.buffer(uninitializedCount: multiplySaturating(nodeCount, self.capacity))
    }

    package var nodeCount: Int { counts.count }

    /// Valid as long as the matches.
    package subscript(node: Int) -> UnsafeMutableBufferPointer<Match> {
        matches.stretch(node * capacity..<node * capacity + Int(counts[node]))
    }

    /// Returns whether it is among the best. Only one thread offers to a node, and no other node twice.
    @discardableResult @inline(__always)
    func offer(_ other: NodeIndex, score: Double, to node: Int) -> Bool {
        let match = Match(score: score, node: other)
        let first = node * capacity
        var place = first + Int(counts[node])
        if score.isNaN { return false }
        if counts[node] == capacity {
            place -= 1
            guard match.beats(matches[place], prefersLow: prefersLow) else { return false }
        } else {
            counts[node] += 1
        }
        while place > first, match.beats(matches[place - 1], prefersLow: prefersLow) {
            matches[place] = matches[place - 1]
            place -= 1
        }
        matches[place] = match
        return true
    }

    /// Keeps so many of each node at most, and none with a lower score.
    func keep(_ countMaximum: Int, from scoreMinimum: Double) {
        for node in 0..<nodeCount {
            counts[node] = UInt32(self[node].prefix(countMaximum).count { $0.score >= scoreMinimum })
        }
    }

    func removeAll(of node: Int) { counts[node] = 0 }

    /// Keeps the best so many of all nodes together. Of equal scores, those of lesser nodes stay.
    func keepBestOfAll(_ count: Int, _ job: Job) throws(GraphError) {
        var keys = try GrowingBuffer<Double>(job)
        let sign: Double = prefersLow ? 1 : -1
        for node in 0..<nodeCount {
            for match in self[node] { try keys.append(sign * match.score) }
        }
        guard count < keys.count else { return }
        let sorted = keys.elements
        var all = sorted.stretch(sorted.indices)
        all.sort()
        let lastKey = sorted[count - 1]
        var tieCount = count - sorted.partitionPoint { $0 >= lastKey }
        for node in 0..<nodeCount {
            let betterCount = self[node].count { sign * $0.score < lastKey }
            let keptTieCount = min(tieCount, self[node].count { sign * $0.score == lastKey })
            tieCount -= keptTieCount
            counts[node] = UInt32(betterCount + keptTieCount)
        }
    }
}
