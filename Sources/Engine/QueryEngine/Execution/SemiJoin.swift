internal import GraphModel
internal import Storage

/// The other way to answer `EXISTS { (a)-->(b) WHERE b.rare = 1 }` for many nodes `a`: to match the pattern once, from its
/// strictest element, and to keep all `a` that it finds.
///
/// The planner does not know how many rows will ask. So the first rows run the subquery, until they have cost about as
/// much as the set does.
struct SemiJoin: Sendable {
    /// The node of the row that asks.
    let node: Slot
    /// Finds all nodes for which the subquery has a match, in the slot `found`.
    let subplan: Subplan
    let found: Slot
    /// The number of rows from which on the set is worth its making.
    let rowCountMinimum: Int

    /// What an execution knows of a semi-join.
    final class State {
        fileprivate var rowCount = 0
        fileprivate var isMade = false
        fileprivate var nodes = IDSet()

        /// Whether the subquery has a match for a node.
        func contains(_ node: UInt64) -> Bool { node != noID && nodes.contains(node) }

        /// The same for many nodes: 1 for those that have a match, else 0.
        func test(_ ids: ContiguousArray<UInt64>, into result: Vector) {
            let nodes = nodes
            result.produce(.integer, ids.count) { ids[$0] != noID && nodes.contains(ids[$0]) ? 1 : 0 }
        }
    }
}

extension Frame {
    /// The set for so many more rows; nil when they have to run the subquery.
    func nodes(of join: SemiJoin, forRowCount rowCount: Int) -> SemiJoin.State? {
        let state = findings.semiJoins[join.subplan.number] ?? makeState(join)
        if state.isMade { return state }
        state.rowCount += rowCount
        if state.rowCount < join.rowCountMinimum { return nil }
        let nodes = find { () throws(GraphError) -> IDSet? in
            var nodes = IDSet(expectedMaximum: Int(transaction.nodeIDEnd))
            // The subplan reads nothing of the row.
            try run(join.subplan, 0) { batch in
                nodes.insert(contentsOf: batch.columns[join.found.index].ids, count: batch.rowCount)
                return true
            }
            try hold(nodes.byteCount)
            return nodes
        }
        guard let nodes else {
            state.rowCount = .min
            return nil
        }
        (state.nodes, state.isMade) = (nodes, true)
        return state
    }

    private func makeState(_ join: SemiJoin) -> SemiJoin.State {
        let state = SemiJoin.State()
        findings.semiJoins[join.subplan.number] = state
        return state
    }
}
