package import GraphModel

/// Random walks with the bias of node2vec (Grover and Leskovec, 2016).
///
/// A step draws a relationship by its weight, times a bias: `1 / returnFactor` back to the node before, 1 to a neighbour of
/// that one, and `1 / inOutFactor` to any other.
///
/// 1. Draw by the weights alone, and accept with the chance of the bias by the greatest bias.
/// 2. After some refusals, add up the biased weights of the whole row, and draw by those.
///
/// Both ways give the wanted chances, so their mixture does. A walk ends early at a node without relationships.
package struct RandomWalks: Sendable {
    /// In nodes.
    package var length: Int = 80
    package var walksPerNode: Int = 10
    package var returnFactor: Double = 1
    package var inOutFactor: Double = 1
    /// nil stands for all. A node without relationships begins no walk.
    package var sources: [NodeIndex]?
    package var seed: UInt64 = 0

    private static let tryCountMaximum: Int = 8

    package init() {}

    /// Calls `body` with each walk, until it returns false. The next walk overwrites it.
    package func forEach(in graph: Topology, _ job: Job, _ body: (Buffer<NodeIndex>) throws(GraphError) -> Bool)
        throws(GraphError)
    {
        try check(graph)
        let draw = try NeighbourDraw(in: graph, job)
        let walkCount = multiplySaturating(sources?.count ?? graph.nodeCount, walksPerNode)
        try job.begin("Random walks", stepCount: multiplySaturating(walkCount, length))
        try forEach(by: draw, job, body)
    }

    func check(_ graph: Topology) throws(GraphError) {
        try require(length, in: 1..., "walkLength", is: "at least 1")
        try require(walksPerNode, in: 1..., "walksPerNode", is: "at least 1")
        try require(returnFactor, in: 1e-100...1e100, "returnFactor", is: "above 0")
        try require(inOutFactor, in: 1e-100...1e100, "inOutFactor", is: "above 0")
        try graph.require(sources ?? [])
    }

    /// The same for options that have been checked.
    func forEach(by draw: NeighbourDraw, _ job: Job, _ body: (Buffer<NodeIndex>) throws(GraphError) -> Bool)
        throws(GraphError)
    {
        let rows = draw.rows
        let walk: Buffer<NodeIndex> = try job.buffer(uninitializedCount: length)
        let sourceCount = sources?.count ?? rows.nodeCount
        var random = SplitMix(seed: seed)
        for place in 0..<sourceCount {
            walk[0] = sources?[place] ?? NodeIndex(place)
            for _ in 0..<(rows[walk[0]].isEmpty ? 0 : walksPerNode) {
                var count = 1
                while count < length, !rows[walk[count - 1]].isEmpty {
                    let before = count > 1 ? walk[count - 2] : nil
                    walk[count] = next(from: walk[count - 1], after: before, draw, &random)
                    count += 1
                    try job.step()
                }
                try job.step()
                guard try body(walk.cut(to: count)) else { return }
            }
        }
    }

    private func next(from node: NodeIndex, after before: NodeIndex?, _ draw: NeighbourDraw, _ random: inout SplitMix)
        -> NodeIndex
    {
        guard let before, returnFactor != 1 || inOutFactor != 1 else { return draw.neighbour(of: node, &random) }
        func bias(to target: NodeIndex) -> Double {
            if target == before { return 1 / returnFactor }
            return draw.leads(from: before, to: target) ? 1 : 1 / inOutFactor
        }
        let greatestBias = max(1, 1 / returnFactor, 1 / inOutFactor)
        for _ in 0..<Self.tryCountMaximum {
            let target = draw.neighbour(of: node, &random)
            if random.fraction() * greatestBias < bias(to: target) { return target }
        }
        let row = draw.rows[node]
        var rest = random.fraction() * row.reduce(0) { $0 + $1.weight * bias(to: $1.target) }
        for entry in row.dropLast() {
            rest -= entry.weight * bias(to: entry.target)
            if rest < 0 { return entry.target }
        }
        return row.targets[row.count - 1]
    }
}

extension RandomAccessCollection where Index == Int {
    /// The first place at which a test holds that also holds at all later ones; the end if there is none.
    @inlinable package func partitionPoint(where holds: (Element) -> Bool) -> Int {
        var low = startIndex
        var high = endIndex
        while low < high {
            let middle = low + (high - low) / 2
            if holds(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
