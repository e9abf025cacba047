package import GraphModel
package import Storage

/// Finds the paths without a repeated node, the cheapest first (Yen, 1971).
///
/// 1. The cheapest path is the first candidate.
/// 2. The cheapest candidate is the next path.
/// 3. Each of its nodes gives a candidate: the path up to that node, and from there the cheapest way that avoids the nodes
///    before it, and that leaves every path so far with the same beginning.
///
/// Any other path leaves the paths so far at some node, and the candidate of that node is no dearer. So none is missed.
package struct RankedPaths {
    /// Of an id in a path, which is kept in an array and in a set.
    private static let byteCountOfID: Int = 2 * MemoryLayout<UInt64>.stride

    private let expander: PathExpander
    private let cost: CostEvaluator

    package init(_ expander: PathExpander, cost: CostEvaluator) {
        self.expander = expander
        self.cost = cost
    }

    /// Calls `body` with each path until it returns false.
    package func forEachPath(
        from start: NodeID, to end: NodeID, in transaction: Transaction, control: TraversalControl,
        _ body: (WeightedPath) throws(GraphError) -> Bool
    ) throws(GraphError) {
        var search = CheapestPath(expander, cost, estimate: nil)
        guard let first = try search.findSinglePath(from: start, to: end, in: transaction, control: control) else {
            return
        }
        let prices = ResolvedCost(cost, in: transaction)
        var known: [Path] = [first.path]
        var isKnown: Set<Path> = [first.path]
        var byteCount = 0
        var candidates = MinimumHeap()
        candidates.push(first.weight, 0)
        var given: [Path] = []
        while let (weight, index) = candidates.pop() {
            let path = known[index]
            invariant(Set(path.nodes).count == path.nodes.count, "no node occurs twice")
            guard try body(WeightedPath(path, weight: weight)) else { return }
            given.append(path)
            var sameBeginning = given
            for (place, step) in path.relationships.enumerated() {
                try control.require(byteCount)
                search.avoidedNodes = Set(path.nodes[..<place].map(\.rawValue))
                search.avoidedRelationships = Set(sameBeginning.map { $0.relationships[place].rawValue })
                // These lead on, since they have not reached the end.
                sameBeginning.removeAll { $0.relationships[place] != step }
                let rest = try search.findSinglePath(
                    from: path.nodes[place], to: end, in: transaction, control: control)
                guard let rest = rest?.path else { continue }
                let candidate = Path(
                    nodes: Array(path.nodes[..<place]) + rest.nodes,
                    relationships: Array(path.relationships[..<place]) + rest.relationships)
                guard isKnown.insert(candidate).inserted else { continue }
                var sum = 0.0
                for relationship in candidate.relationships { sum += try prices.cost(relationship, in: transaction) }
                candidates.push(sum, known.count)
                known.append(candidate)
                byteCount += Self.byteCountOfID * (candidate.nodes.count + candidate.relationships.count)
            }
        }
    }
}
