package import GraphModel

/// The few nodes from which something spreads furthest, if it passes each relationship by chance. Weights are not read.
///
/// This is the greedy choice of Kempe, Kleinberg and Tardos (2003), evaluated lazily (CELF; Leskovec and others, 2007).
/// 1. Each simulation fixes which relationships pass. A node's *gain* is the mean number of nodes that it reaches there, and
///    that no chosen node reaches.
/// 2. Take the node whose last known gain is greatest. If that is from before the last choice, compute it again and put the
///    node back. Otherwise choose it.
///
/// A choice can only lower the gains of others. So an old gain is an upper bound, and step 2 chooses the best node.
package struct InfluenceMaximization: Sendable {
    package struct Choice: Sendable, BitwiseCopyable {
        package let node: NodeIndex
        package let gain: Double
    }

    package var seedCount: Int = 1
    package var probability: Double = 0.1
    package var simulationCount: Int = 100
    package var seed: UInt64 = 0

    package init() {}

    /// In the order of choice.
    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Buffer<Choice> {
        try require(seedCount, in: 1..., "seedSetSize", is: "at least 1")
        try require(probability, in: 0...1, "propagationProbability", is: "from 0 to 1")
        try require(simulationCount, in: 1...Int(Int32.max), "monteCarloSimulations", is: "from 1 to \(Int32.max)")
        let nodeCount = graph.nodeCount
        try job.begin("Influence maximization", stepCount: multiplySaturating(2 * nodeCount, simulationCount))
        var cascades = try Cascades(self, graph.outgoing, job)
        var waiting = try NodeHeap(nodeCount: nodeCount, job)
        let gains: Buffer<Double> = try job.buffer(uninitializedCount: nodeCount)
        for node in 0..<NodeIndex(nodeCount) {
            gains[node] = try cascades.gain(of: node, isChosen: false, job)
            waiting.lower(node, to: -gains[node])
        }
        // For each node, how many had been chosen when its gain was computed.
        let ages = try job.buffer(repeating: 0, count: nodeCount)
        var choices = try Stack<Choice>(capacity: min(seedCount, nodeCount), job)
        while choices.count < seedCount, let node = waiting.popFirst() {
            let isCurrent = ages[node] == choices.count
            let gain = try cascades.gain(of: node, isChosen: isCurrent, job)
            invariant(gain <= gains[node], "a choice has raised the gain of another node")
            if isCurrent {
                choices.push(Choice(node: node, gain: gain))
            } else {
                gains[node] = gain
                ages[node] = choices.count
                waiting.lower(node, to: -gain)
            }
        }
        return choices.elements
    }
}

/// The simulations, and what the chosen nodes reach in them.
private struct Cascades {
    private let options: InfluenceMaximization
    private let rows: Rows
    /// For each simulation and node.
    private let isReached: Buffer<Bool>
    private var found: Stack<NodeIndex>

    init(_ options: InfluenceMaximization, _ rows: Rows, _ job: Job) throws(GraphError) {
        self.options = options
        self.rows = rows
        isReached = try job.buffer(repeating: false, count: multiplySaturating(rows.nodeCount, options.simulationCount))
        found = try Stack(capacity: rows.nodeCount, job)
    }

    /// - Parameter isChosen: whether what it reaches stays reached.
    mutating func gain(of source: NodeIndex, isChosen: Bool, _ job: Job) throws(GraphError) -> Double {
        var count = 0
        for simulation in 0..<options.simulationCount {
            let first = simulation * rows.nodeCount
            found.removeAll()
            if !exchange(&isReached[first + Int(source)], with: true) { found.push(source) }
            var next = 0
            while next < found.count {
                let node = found[next]
                next += 1
                // The same numbers whenever this simulation comes to this node.
                var random = SplitMix(seed: options.seed, stream: UInt64(first + Int(node)))
                for target in rows[node].targets where random.fraction() < options.probability {
                    if !exchange(&isReached[first + Int(target)], with: true) { found.push(target) }
                }
            }
            for place in found.indices where !isChosen { isReached[first + Int(found[place])] = false }
            count += found.count
            try job.step(1 + found.count)
        }
        return Double(count) / Double(options.simulationCount)
    }
}
