internal import GraphModel

/// An undirected graph whose nodes stand for groups of the nodes of another. The weight within a group is a loop.
///
/// A partition has the same modularity here as it has there.
struct Level: Sendable {
    let rows: Rows
    /// The sum of each node's weights.
    let strengths: Buffer<Double>
    let totalStrength: Double
    private let resolution: Double
    private let chanceFactor: Double

    var nodeCount: Int { rows.nodeCount }

    init(_ rows: Rows, resolution: Double, _ job: Job) throws(GraphError) {
        let strengths: Buffer<Double> = try job.buffer(uninitializedCount: rows.nodeCount)
        try job.forEachChunk(of: rows.nodeCount) { nodes, _ in
            for node in nodes { strengths[node] = rows[node].strength }
        }
        self.rows = rows
        self.strengths = strengths
        self.resolution = resolution
        totalStrength = strengths.reduce(0, +)
        chanceFactor = totalStrength > 0 ? resolution / totalStrength : 0
        guard chanceFactor.isFinite, (max(1, resolution) * totalStrength).isFinite else {
            throw GraphError(
                .argumentError,
                "modularity cannot be computed for weights whose sum is \(totalStrength / 2), with a gamma of \(resolution): scale them toward 1"
            )
        }
    }

    /// What chance would put between two sets of nodes with these strengths.
    @inline(__always)
    func expectedWeight(_ one: Double, _ other: Double) -> Double { chanceFactor * one * other }

    /// The sum for each community.
    func strengths(of communities: Buffer<NodeIndex>, _ job: Job) throws(GraphError) -> Buffer<Double> {
        let sums = try job.buffer(repeating: 0.0, count: nodeCount)
        for node in communities.indices { sums[communities[node]] += strengths[node] }
        return sums
    }

    /// The next level, with one node for each group.
    ///
    /// - Parameter groups: numbered from 0 without gaps.
    func merged(by groups: Buffer<NodeIndex>, count: Int, _ job: Job) throws(GraphError) -> Level {
        let members = try Rows(nodeCount: count, isWeighted: false, job) { add in
            for node in groups.indices { add(groups[node], NodeIndex(node), 1) }
        }
        let capacity = Int(min(Double(rows.entryCount), Double(count) * Double(count)))
        let starts: Buffer<Int> = try job.buffer(uninitializedCount: count + 1)
        let targets: Buffer<NodeIndex> = try job.buffer(uninitializedCount: capacity)
        let weights: Buffer<Double> = try job.buffer(uninitializedCount: capacity)
        var tally = try WeightTally(communityCount: count, job)
        var end = 0
        for group in 0..<count {
            starts[group] = end
            for member in members[group].targets {
                for entry in rows[member] { tally.add(entry.weight, to: groups[entry.target]) }
                try job.step()
            }
            tally.drain { target, weight in
                targets[end] = target
                weights[end] = weight
                end += 1
            }
        }
        starts[count] = end
        let next = try Level(
            try Rows(starts: starts, targets: targets, weights: weights, job), resolution: resolution, job)
        invariant(abs(next.totalStrength - totalStrength) <= 1e-6 * totalStrength, "merging has lost weight")
        return next
    }

    /// Divides each community into its connected parts, and names each by its least node. That never lowers the modularity.
    func connectedParts(of communities: Buffer<NodeIndex>, _ job: Job) throws(GraphError) -> Buffer<NodeIndex> {
        let parts = try job.buffer(repeating: NodeIndex.none, count: nodeCount)
        var open = try Stack<NodeIndex>(capacity: nodeCount, job)
        for first in 0..<NodeIndex(nodeCount) where parts[first] == .none {
            parts[first] = first
            open.push(first)
            while let node = open.pop() {
                for target in rows[node].targets
                where parts[target] == .none && communities[target] == communities[first] {
                    parts[target] = first
                    open.push(target)
                }
                try job.step()
            }
        }
        return parts
    }
}

extension Buffer<NodeIndex> {
    /// Numbers communities from 0 without gaps, in the order of their first nodes. Returns how many there are.
    func renumber(_ job: Job) throws(GraphError) -> Int {
        let numbers = try job.buffer(repeating: NodeIndex.none, count: count)
        var next: NodeIndex = 0
        for node in indices {
            if numbers[self[node]] == .none {
                numbers[self[node]] = next
                next += 1
            }
            self[node] = numbers[self[node]]
        }
        return Int(next)
    }
}
