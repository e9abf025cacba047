internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Uses the numbers that the store keeps for a `count(*)` over all nodes, the nodes with a label, or the
    /// relationships of a type. Then no entity has to be read.
    func answerCountsFromStore() {
        for index in steps.indices {
            guard case .aggregate(let keys, let aggregates) = steps[index], keys.isEmpty,
                let found = steps.countableSource(before: index)
            else { continue }
            guard
                aggregates.allSatisfy({ aggregate in
                    aggregate.function == .count
                        && (aggregate.argument == nil
                            || aggregate.argumentSlot.map { found.slots.contains($0) } ?? false)
                })
            else { return }
            steps.replaceSubrange(found.range, with: [.count(found.count, aggregates.map(\.slot))])
            return
        }
    }

}

extension [Step] {
    /// The stored number of the plan's rows; nil unless it only lists entities.
    var storedRowCount: Step.StoredCount? { countableSource(before: count)?.count }

    /// The stored number of the rows before an aggregation. nil unless these steps are the beginning of the plan and
    /// only list entities.
    fileprivate func countableSource(before end: Int) -> (
        range: ClosedRange<Int>, count: Step.StoredCount, slots: [Slot]
    )? {
        switch end {
        case 1:
            switch self[0] {
            case .allNodes(let slot): return (0...1, .nodes(label: nil), [slot])
            case .nodesByLabel(let slot, let label): return (0...1, .nodes(label: label), [slot])
            case .allRelationships(let slot): return (0...1, .relationships(type: nil), [slot])
            case .relationshipsByType(let slot, let type): return (0...1, .relationships(type: type), [slot])
            default: return nil
            }
        case 2:
            guard case .allNodes(let slot) = self[0], case .expand(let expansion) = self[1], expansion.length == nil,
                expansion.from == slot, expansion.unique.isEmpty,
                !expansion.isInto, expansion.direction != .both, expansion.types.count <= 1
            else { return nil }
            return (0...2, .relationships(type: expansion.types.first), [expansion.relationship])
        default: return nil
        }
    }

}
