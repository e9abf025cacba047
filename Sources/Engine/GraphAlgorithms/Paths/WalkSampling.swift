package import GraphModel

/// A share of the nodes that keeps the local structure of a graph, by a random walk with restarts (Leskovec and Faloutsos, 2006).
///
/// 1. The walk begins at a start node. At each step it may go back to one, and must where it cannot go on.
/// 2. Each node that it visits is taken, until there are enough.
/// 3. After many steps without a new node, a random one that is not taken replaces the start nodes.
///
/// Step 3 bounds the steps for each node of the sample.
package struct WalkSampling: Sendable {
    package struct Outcome: Sendable {
        package let isTaken: Buffer<Bool>
        /// The given ones, and those that chance has added.
        package let startCount: Int
    }

    package var ratio: Double = 0.15
    package var restartProbability: Double = 0.1
    /// None stands for a random one.
    package var starts: [NodeIndex] = []
    /// A step is less likely the more neighbours both nodes share (Li and others, 2019), so the walk leaves dense parts sooner.
    package var avoidsCommonNeighbours: Bool = false
    package var seed: UInt64 = 0

    private static let idleStepCountMaximum: Int = 100

    package init() {}

    package func run(on graph: Topology, _ job: Job) throws(GraphError) -> Outcome {
        try require(ratio, in: Double.leastNonzeroMagnitude...1, "samplingRatio", is: "above 0 and at most 1")
        try require(restartProbability, in: 0...1, "restartProbability", is: "from 0 to 1")
        try graph.require(starts)
        let draw = try NeighbourDraw(in: graph, job)
        let wantedCount = Int((ratio * Double(graph.nodeCount)).rounded())
        try job.begin("Sampling", stepCount: 4 * wantedCount)
        var random = SplitMix(seed: seed)
        let spareStarts = try job.buffer(count: graph.nodeCount) { NodeIndex($0) }
        random.shuffle(spareStarts.indices, of: spareStarts)
        var nextSpare = 0
        let isTaken = try job.buffer(repeating: false, count: graph.nodeCount)
        var takenCount = 0
        var starts = starts
        var startCount = starts.count
        var idleStepCount = 0
        var last: NodeIndex?
        while takenCount < wantedCount {
            if starts.isEmpty || idleStepCount >= Self.idleStepCountMaximum {
                while isTaken[spareStarts[nextSpare]] { nextSpare += 1 }
                starts.removeAll(keepingCapacity: true)
                starts.append(spareStarts[nextSpare])
                startCount += 1
                last = nil
            }
            let node = last.flatMap { step(from: $0, draw, &random) } ?? starts[random.number(below: starts.count)]
            let isNew = !exchange(&isTaken[node], with: true)
            takenCount += isNew ? 1 : 0
            idleStepCount = isNew ? 0 : idleStepCount + 1
            last = node
            try job.step()
        }
        return Outcome(isTaken: isTaken, startCount: startCount)
    }

    /// nil for a restart. A step that is rejected stays at the node.
    private func step(from node: NodeIndex, _ draw: NeighbourDraw, _ random: inout SplitMix) -> NodeIndex? {
        if draw.rows[node].isEmpty || random.fraction() < restartProbability { return nil }
        let next = draw.neighbour(of: node, &random)
        guard avoidsCommonNeighbours else { return next }
        let isNextSmaller = draw.rows[next].count < draw.rows[node].count
        let fewer = draw.rows[isNextSmaller ? next : node].targets
        let commonCount = fewer.count { draw.leads(from: isNextSmaller ? node : next, to: $0) }
        return random.fraction() * Double(fewer.count) < Double(commonCount) ? node : next
    }
}
