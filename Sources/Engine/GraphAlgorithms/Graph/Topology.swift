package import GraphModel

/// What an algorithm knows of a graph: numbered nodes, and relationships that may have a weight.
///
/// There may be loops and parallel relationships. In an undirected graph each relationship is in the rows of both its nodes,
/// so a loop is in one row twice.
package struct Topology: Sendable {
    package let outgoing: Rows
    /// The same as ``outgoing`` in an undirected graph.
    package let incoming: Rows
    package let isUndirected: Bool
    /// The least and the greatest weight; nil if one is not a number.
    private let weightRange: ClosedRange<Double>?

    package var nodeCount: Int { outgoing.nodeCount }
    package var isWeighted: Bool { outgoing.isWeighted }

    private init(outgoing: Rows, incoming: Rows, isUndirected: Bool, weightRange: ClosedRange<Double>?) {
        self.outgoing = outgoing
        self.incoming = incoming
        self.isUndirected = isUndirected
        self.weightRange = weightRange
    }

    /// Makes a graph of parallel lists, with one place for each relationship.
    ///
    /// - Throws: `.argumentError` for lists of different lengths, and for a node that is not below `nodeCount`.
    package init(
        nodeCount: Int, sources: Buffer<NodeIndex>, targets: Buffer<NodeIndex>, weights: Buffer<Double>? = nil,
        isUndirected: Bool, _ job: Job
    ) throws(GraphError) {
        guard (0..<Int(NodeIndex.none)).contains(nodeCount) else {
            throw GraphError(
                .argumentError, "a graph cannot have \(nodeCount) nodes: the most is \(NodeIndex.none - 1)")
        }
        guard targets.count == sources.count, weights?.count ?? sources.count == sources.count else {
            throw GraphError(
                .argumentError, "each of the \(sources.count) sources needs one target, and one weight or none")
        }
        if let last = [sources.max(), targets.max()].compactMap({ $0 }).max() {
            try Self.require(last, below: nodeCount)
        }
        func rows(from: Buffer<NodeIndex>, to: Buffer<NodeIndex>) throws(GraphError) -> Rows {
            try Rows(nodeCount: nodeCount, isWeighted: weights != nil, job) { add throws(GraphError) in
                for place in from.indices {
                    let weight = weights?[place] ?? 1
                    add(from[place], to[place], weight)
                    if isUndirected { add(to[place], from[place], weight) }
                    try job.step()
                }
            }
        }
        let passCount = isUndirected ? 2 : 4
        try job.begin("Building the graph", stepCount: passCount * sources.count)
        outgoing = try rows(from: sources, to: targets)
        incoming = isUndirected ? outgoing : try rows(from: targets, to: sources)
        self.isUndirected = isUndirected
        weightRange = Self.range(of: weights)
    }

    /// Makes the same graph as lists would that have the entries of these rows. A directed one shares the rows.
    ///
    /// - Parameter weights: one for each entry, row after row.
    package init(_ rows: Rows, weights: Buffer<Double>? = nil, isUndirected: Bool, _ job: Job) throws(GraphError) {
        let given = if let weights { try rows.weighted(by: weights, job) } else { rows.withoutWeights }
        try job.begin("Building the graph", stepCount: 2 * rows.nodeCount)
        incoming = try Rows(nodeCount: rows.nodeCount, isWeighted: given.isWeighted, job) { add throws(GraphError) in
            for node in 0..<NodeIndex(rows.nodeCount) {
                let row = given[node]
                for place in row.indices {
                    let (target, weight) = row[place]
                    if isUndirected { add(node, target, weight) }
                    add(target, node, weight)
                }
                try job.step()
            }
        }
        outgoing = isUndirected ? incoming : given
        self.isUndirected = isUndirected
        weightRange = Self.range(of: weights)
    }

    private static func range(of weights: Buffer<Double>?) -> ClosedRange<Double>? {
        weights?.contains(where: \.isNaN) == true ? nil : (weights?.min() ?? 1)...(weights?.max() ?? 1)
    }

    /// The same graph with a weight of 1 everywhere. Nothing is copied.
    package var withoutWeights: Topology {
        Topology(
            outgoing: outgoing.withoutWeights, incoming: incoming.withoutWeights, isUndirected: isUndirected,
            weightRange: 1...1)
    }

    /// The same graph with every relationship turned round. Nothing is copied.
    package var reversed: Topology {
        Topology(outgoing: incoming, incoming: outgoing, isUndirected: isUndirected, weightRange: weightRange)
    }

    /// The rows of the same graph without directions. Those of a directed graph are copied.
    func undirectedRows(_ job: Job) throws(GraphError) -> Rows {
        if isUndirected { return outgoing }
        try job.begin("Dropping the directions", stepCount: 2 * nodeCount)
        return try Rows(nodeCount: nodeCount, isWeighted: isWeighted, job) { add throws(GraphError) in
            for node in 0..<NodeIndex(nodeCount) {
                for entry in outgoing[node] { add(node, entry.target, entry.weight) }
                for entry in incoming[node] { add(node, entry.target, entry.weight) }
                try job.step()
            }
        }
    }

    /// The rows with each neighbour once, in rising order, and with the sum of its weights. A sum of 0 is left out.
    ///
    /// Turning rows round, node after node, sorts the new rows. So that is done twice.
    func mergedRows(keepingLoops: Bool = true, _ job: Job) throws(GraphError) -> (outgoing: Rows, incoming: Rows) {
        try job.begin("Merging parallel relationships", stepCount: 4 * nodeCount)
        var tally = try WeightTally(communityCount: nodeCount, job)
        let turned = try Rows(nodeCount: nodeCount, isWeighted: true, job) { add throws(GraphError) in
            for node in 0..<NodeIndex(nodeCount) {
                for entry in outgoing[node] where keepingLoops || entry.target != node {
                    tally.add(entry.weight, to: entry.target)
                }
                tally.drain { target, sum in add(target, node, sum) }
                try job.step()
            }
        }
        if isUndirected { return (turned, turned) }
        let merged = try Rows(nodeCount: nodeCount, isWeighted: true, job) { add throws(GraphError) in
            for node in 0..<NodeIndex(nodeCount) {
                for entry in turned[node] { add(entry.target, node, entry.weight) }
                try job.step()
            }
        }
        return (merged, turned)
    }

    // MARK: Checks of arguments

    enum WeightRule: String {
        case finite = "finite"
        case notNegative = "finite and not negative"
        case positive = "finite and above 0"
    }

    /// Throws `.argumentError` unless all weights follow the rule.
    func requireWeights(_ rule: WeightRule, for algorithm: String) throws(GraphError) {
        let extremes = weightRange.map { [$0.lowerBound, $0.upperBound] } ?? [.nan]
        for weight in extremes {
            if weight.isFinite, rule == .finite || weight > 0 || rule == .notNegative && weight == 0 { continue }
            throw GraphError(
                .argumentError,
                "a relationship has the weight \(weight), but those of \(algorithm) must be \(rule.rawValue): correct it, or use no weights"
            )
        }
    }

    /// Throws `.argumentError` unless the graph has these nodes.
    func require(_ nodes: [NodeIndex]) throws(GraphError) {
        for node in nodes { try Self.require(node, below: nodeCount) }
    }

    /// Throws `.argumentError` unless each node has a community, and these are numbered as nodes are.
    func require(communities: Buffer<NodeIndex>) throws(GraphError) {
        guard communities.count == nodeCount, communities.allSatisfy({ $0 < nodeCount }) else {
            throw GraphError(.argumentError, "each of the \(nodeCount) nodes needs a community below \(nodeCount)")
        }
    }

    private static func require(_ node: NodeIndex, below nodeCount: Int) throws(GraphError) {
        if node < nodeCount { return }
        throw GraphError(.argumentError, "there is no node \(node) in a graph of \(nodeCount): they count from 0")
    }
}

/// Throws `.argumentError` unless an option lies in a range.
func require<Number: Comparable>(
    _ value: Number, in range: some RangeExpression<Number>, _ name: String, is wanted: String
)
    throws(GraphError)
{
    guard range.contains(value) else { throw GraphError(.argumentError, "\(name) must be \(wanted), not \(value)") }
}
