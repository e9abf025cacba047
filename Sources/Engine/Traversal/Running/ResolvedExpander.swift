internal import GraphModel
internal import Storage

/// An expander whose names have been looked up in one store.
struct ResolvedExpander: Sendable {
    private struct Group {
        let direction: Direction
        /// Empty for all types.
        let types: [TokenID]
    }
    private var groups: [Group] = []
    private let custom: (@Sendable (TraversalPosition) throws(GraphError) -> [RelationshipID])?

    init(_ expander: PathExpander, in transaction: Transaction) {
        switch expander.kind {
        case .all(let direction):
            groups = [Group(direction: direction, types: [])]
            custom = nil
        case .types(let rules, let isOrdered):
            custom = nil
            // First outgoing relationships, then incoming ones, then those in both directions, each in the order in
            // which they were added. Neo4j 1.8 does the same, and programs from that time rely on it.
            let directions: [Direction?] = isOrdered ? [nil] : [.outgoing, .incoming, .both]
            for direction in directions {
                for rule in rules where direction == nil || rule.direction == direction {
                    // A type that the store does not know has no relationships.
                    guard let type = transaction.token(.relationshipType, rule.type) else { continue }
                    groups.append(Group(direction: rule.direction, types: [type]))
                }
            }
        case .custom(let body, _): custom = body
        }
    }

    /// Appends the relationships of a node, and the nodes at their other ends. `position` is only made for a closure.
    ///
    /// Throws `.argumentError` when a closure returns a relationship of another node.
    func expand(
        _ node: UInt64, in transaction: Transaction, position: @autoclosure () -> TraversalPosition,
        into expansion: inout Expansion
    ) throws(GraphError) {
        for group in groups {
            transaction.expand(
                NodeID(node), group.direction, types: group.types, neighbours: &expansion.neighbours,
                relationships: &expansion.relationships)
        }
        guard let custom else { return }
        for id in try custom(position()) {
            guard let record = transaction.relationship(id) else { continue }
            let isOutgoing = record.start.rawValue == node
            guard isOutgoing || record.end.rawValue == node else {
                throw GraphError(
                    .argumentError,
                    "the expander named relationship \(id.rawValue) at node \(node), but it goes from node \(record.start.rawValue) to node \(record.end.rawValue)"
                )
            }
            expansion.neighbours.append(isOutgoing ? record.end.rawValue : record.start.rawValue)
            expansion.relationships.append(id.rawValue)
        }
    }

    /// The same for a search that has no paths.
    func expand(
        _ node: UInt64, in transaction: Transaction, into expansion: inout Expansion
    ) throws(GraphError) {
        try expand(
            node, in: transaction, position: TraversalPosition(NodeID(node), in: transaction), into: &expansion)
    }
}
