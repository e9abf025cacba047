package import GraphModel

extension Transaction {
    /// About how many relationships an expansion of a node goes through. Unlike ``degree(_:_:types:)`` it takes the same
    /// time however many of them are new.
    package func expansionCost(_ node: UInt64, _ direction: Direction, types: [TokenID]) -> Int {
        var cost = hasOwnAdjacency ? writes?.edges.count(at: node) ?? 0 : 0
        if direction != .incoming { cost += storedCost(node, isIncoming: false, types) }
        if direction != .outgoing { cost += storedCost(node, isIncoming: true, types) }
        return cost
    }

    private func storedCost(_ node: UInt64, isIncoming: Bool, _ types: [TokenID]) -> Int {
        var cost = 0
        if let (adjacency, slot) = base.adjacency(node, isIncoming: isIncoming) {
            adjacency.pointee.forEachGroup(slot, types: types) { cost += $1.count }
        }
        guard view.hasChangedRun(node, isIncoming: isIncoming, types: changedTypes.among(types)) else { return cost }
        for layer in view.layers {
            cost += layer.node(node)?.pointee.withDelta(isIncoming: isIncoming) { $0.added.elements.count } ?? 0
        }
        return cost
    }

    /// The fastest way to the relationships between two nodes: expand `near` in `direction`, and look for `far`.
    @inline(__always)
    package func search(
        from: UInt64, to: UInt64, _ direction: Direction, types: [TokenID]
    ) -> (near: NodeID, direction: Direction, far: UInt64) {
        let cost = expansionCost(from, direction, types: types)
        // So few are searched faster than the other node is asked.
        let turns = cost > 8 && cost > expansionCost(to, direction.reversed, types: types)
        return turns ? (NodeID(to), direction.reversed, from) : (NodeID(from), direction, to)
    }
}
