internal import GraphModel

/// Finds the incoming relationships of all nodes, or those of any direction, by following the outgoing ones and
/// exchanging their ends. It needs each node of the graph once, and no other column.
struct TurnedExpandPlan: OperatorPlan {
    private let expansion: Step.Expansion
    private let outgoing: ExpandPlan

    init(_ expansion: Step.Expansion, types: [Int], isRelationshipNeeded: Bool) {
        self.expansion = expansion
        outgoing = ExpandPlan(
            expansion: Step.Expansion(
                from: expansion.from, to: expansion.to, relationship: expansion.relationship, direction: .outgoing,
                types: expansion.types, isInto: false, unique: [], length: nil),
            types: types, isRelationshipNeeded: isRelationshipNeeded, isEndNeeded: true, carried: [expansion.from])
    }

    func make(_ frame: Frame, next: Operator) -> Operator {
        let slots = [expansion.from, expansion.to] + (outgoing.isRelationshipNeeded ? [expansion.relationship] : [])
        return outgoing.make(frame, next: TurnOperator(frame, next: next, expansion, slots))
    }
}

private final class TurnOperator: BatchingOperator {
    private let from: Int
    private let to: Int
    private let isOfBothDirections: Bool

    init(_ frame: Frame, next: Operator, _ expansion: Step.Expansion, _ slots: [Slot]) {
        (from, to, isOfBothDirections) = (expansion.from.index, expansion.to.index, expansion.direction == .both)
        super.init(frame, next: next, carried: slots, produced: [])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        // The next operator may change the batch, so the rows are copied first.
        for slot in carried {
            let target = slot.index == from ? to : slot.index == to ? from : slot.index
            let ids = batch.columns[slot.index].ids
            output.columns[target].ids.append(contentsOf: ids)
        }
        output.rowCount = batch.rowCount
        guard isOfBothDirections else { return try flush() }
        // Without a direction, a relationship from a node to itself counts once.
        let (starts, ends) = (batch.columns[from].ids, batch.columns[to].ids)
        if zip(starts, ends).contains(where: ==) {
            output.keep(ContiguousArray(starts.indices.lazy.filter { starts[$0] != ends[$0] }), carried)
        }
        if output.rowCount == 0 { output.clear(carried) }
        return try flush() ? pass(batch) : false
    }
}
