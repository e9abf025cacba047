internal import Cypher

/// One of several assignments to an entity.
struct PendingProperty: Sendable {
    let key: String
    let value: Compiled
    /// The place in the frame that holds the value until all are computed.
    let local: Int
}

extension Planner {
    /// Joins consecutive assignments to the properties of one entity, so that `SET n.x = n.y, n.y = n.x` swaps them.
    ///
    /// This is Neo4j's rule. Any other item between two assignments, or another SET, lets the second see the first. In Cypher 1.8
    /// each assignment sees those before it.
    ///
    /// - Parameter updates: one for each item.
    func joiningAssignments(_ updates: [Step.Update], of items: [SetItem]) -> [Step.Update] {
        guard context.dialect == .cypher9 else { return updates }
        var joined: [Step.Update] = []
        var start = 0
        while start < items.count {
            var end = start + 1
            while end < items.count, items[end].continuesAssignments(of: items[start]) { end += 1 }
            joined += join(updates[start..<end])
            start = end
        }
        return joined
    }

    private func join(_ run: ArraySlice<Step.Update>) -> [Step.Update] {
        guard run.count > 1, case .property(let target, _, _)? = run.first else { return Array(run) }
        var pending: [PendingProperty] = []
        for case .property(_, let key, let value) in run {
            pending.append(PendingProperty(key: key, value: value, local: context.local()))
        }
        return [.properties(target, pending)]
    }
}

extension SetItem {
    fileprivate func continuesAssignments(of first: SetItem) -> Bool {
        guard !beginsClause, case .property(let target, _, _) = kind, case .property(let other, _, _) = first.kind
        else {
            return false
        }
        return computedEntry == nil && first.computedEntry == nil && target.isSame(as: other)
    }
}
