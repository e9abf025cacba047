internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Goes through the relationships by their ids where nothing reads their nodes. Their properties then lie side by
    /// side, and the store knows their number.
    func scanRelationships() {
        guard let start = FirstExpansion(steps, context.references) else { return }
        let (expansion, rest) = (start.expansion, Array(steps[start.end...]))
        let live = rest.liveSlots(after: needed)[0]
        guard expansion.direction != .both, expansion.types.count <= 1, live.isSubset(of: [expansion.relationship]),

            // Only before an aggregation or DISTINCT: rows that leave as they are found keep the order of their nodes.
            rest.first(where: { !$0.isRowByRow })?.ignoresEqualRows != nil
        else { return }
        var isOnlyCounted = false
        if case .aggregate(let keys, let aggregates) = rest[0], keys.isEmpty {
            isOnlyCounted = aggregates.allSatisfy {
                $0.function == .count && ($0.argument == nil || $0.argumentSlot != nil)
            }
        }
        // The scan passes the relationships of all other types too.
        guard isOnlyCounted || estimator.relationshipCount(expansion.types) * 8 >= estimator.relationshipCount([]),
            mayAssume(start.assumptions)
        else {
            return
        }
        let scan = expansion.types.first.map { Step.relationshipsByType(expansion.relationship, type: $0) }
        steps = [scan ?? .allRelationships(expansion.relationship)] + rest
        context.assumptions += start.assumptions
    }

}
