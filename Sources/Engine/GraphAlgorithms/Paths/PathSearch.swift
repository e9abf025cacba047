internal import GraphModel

/// A way along relationships.
package struct WeightedPath: Sendable, Equatable {
    package var nodes: [NodeIndex]
    /// The cost up to each node.
    package var costs: [Double]
    /// For each relationship, its place in the row of its first node. That tells parallel ones apart.
    package var places: [UInt32]

    package var totalCost: Double { costs.last ?? 0 }
}

extension WeightedPath {
    /// Only the ends of a path.
    package init(from source: NodeIndex, to target: NodeIndex, cost: Double) {
        self.init(nodes: [source, target], costs: [0, cost], places: [0])
    }
}

/// Dijkstra's search and A*, for weights that are not negative. It can run many times, and each run costs only what it reaches.
///
/// 1. *Settle* the waiting node with the least cost plus estimate.
/// 2. Each neighbour that is cheaper through it gets that cost, and waits.
///
/// Every cheaper way would lead through a waiting node, so a settled node has its least cost. With estimates that holds for the
/// target, provided that none is too high; other nodes may be settled again.
struct PathSearch: Sendable {
    private struct Arrival {
        let parent: NodeIndex
        let place: UInt32
    }

    /// Infinite for a node that the last run has not reached.
    let costs: Buffer<Double>
    private let rows: Rows
    private let arrivals: Buffer<Arrival>
    private var reached: Stack<NodeIndex>
    private var waiting: NodeHeap

    init(_ rows: Rows, _ job: Job) throws(GraphError) {
        self.rows = rows
        costs = try job.buffer(repeating: .infinity, count: rows.nodeCount)
        arrivals = try job.buffer(uninitializedCount: rows.nodeCount)
        reached = try Stack(capacity: rows.nodeCount, job)
        waiting = try NodeHeap(nodeCount: rows.nodeCount, job)
    }

    /// - Parameter settle: gets the nodes by rising cost, and returns whether to go on.
    @inline(__always)
    mutating func run<Failure: Error>(from source: NodeIndex, settle: (NodeIndex) throws(Failure) -> Bool)
        throws(Failure)
    {
        if rows.isWeighted {
            return try run(from: source, at: 0, estimate: { _ in 0 }, allows: { _, _, _ in true }, settle: settle)
        }
        // With equal weights, the order in which nodes are reached is that of their costs.
        begin(at: source, cost: 0)
        var next = 0
        while next < reached.count, try settle(reached[next]) {
            let node = reached[next]
            next += 1
            for (place, target) in rows[node].targets.enumerated() where costs[target] == .infinity {
                reach(target, from: node, place, cost: costs[node] + 1)
            }
        }
    }

    /// - Parameters:
    ///   - estimate: of the cost from a node to the target.
    ///   - allows: whether the relationship at a place of a node's row may be used.
    @inline(__always)
    mutating func run<Failure: Error>(
        from source: NodeIndex, at startCost: Double, estimate: (NodeIndex) -> Double,
        allows: (_ node: NodeIndex, _ place: Int, _ target: NodeIndex) -> Bool,
        settle: (NodeIndex) throws(Failure) -> Bool
    ) throws(Failure) {
        begin(at: source, cost: startCost)
        waiting.lower(source, to: 0)
        while let node = waiting.popFirst(), try settle(node) {
            if let next = waiting.first { rows.prefetch(next) }
            let row = rows[node]
            let own = costs[node]
            for place in row.indices {
                let (target, weight) = row[place]
                let cost = own + weight
                guard cost < costs[target], allows(node, place, target) else { continue }
                reach(target, from: node, place, cost: cost)
                waiting.lower(target, to: cost + estimate(target))
            }
        }
    }

    /// Runs breadth first along the relationships that agree with the least costs, which are known.
    mutating func follow(from source: NodeIndex, costs known: Buffer<Double>, _ job: Job) throws(GraphError) {
        begin(at: source, cost: 0)
        var next = 0
        while next < reached.count {
            let node = reached[next]
            next += 1
            for (place, entry) in rows[node].enumerated() where costs[entry.target] == .infinity {
                let cost = costs[node] + entry.weight
                if cost == known[entry.target], cost < .infinity { reach(entry.target, from: node, place, cost: cost) }
            }
            try job.step()
        }
    }

    /// From the source of the last run to a node that it has settled.
    func path(to target: NodeIndex) -> WeightedPath {
        let nodes = sequence(first: target) { arrivals[$0].parent == .none ? nil : arrivals[$0].parent }.reversed()
        return WeightedPath(
            nodes: nodes, costs: nodes.map { costs[$0] }, places: nodes.dropFirst().map { arrivals[$0].place })
    }

    private mutating func begin(at source: NodeIndex, cost: Double) {
        while let node = reached.pop() { costs[node] = .infinity }
        waiting.removeAll()
        reach(source, from: .none, 0, cost: cost)
    }

    @inline(__always)
    private mutating func reach(_ node: NodeIndex, from parent: NodeIndex, _ place: Int, cost: Double) {
        reached.push(node, if: costs[node] == .infinity)
        costs[node] = cost
        arrivals[node] = Arrival(parent: parent, place: UInt32(truncatingIfNeeded: place))
    }
}
