internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Lets the first aggregation or DISTINCT take entities as they come, where each row has another one anyway.
    func dropNeedlessDistinct() {
        var different: Slot?
        for (index, step) in steps.enumerated() {
            switch step {
            case .allNodes(let slot) where index == 0, .nodesByLabel(let slot, _) where index == 0: different = slot
            case .indexSeek(let seek) where index == 0: different = seek.slot
            case .filter, .project: continue
            case .expand(let expansion)
            where expansion.from == different && expansion.length == nil && expansion.direction != .both:
                different = expansion.relationship
            case .distinct(let slots) where different.map(slots.contains) ?? false:
                steps.remove(at: index)
                return dropNeedlessDistinct()
            case .aggregate(let keys, var aggregates) where different != nil:
                for place in aggregates.indices where aggregates[place].argumentSlot == different {
                    aggregates[place].isDistinct = false
                }
                return steps[index] = .aggregate(keys: keys, aggregates: aggregates)
            default: return
            }
        }
    }

}
