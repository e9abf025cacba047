internal import Cypher
internal import GraphModel
internal import Storage

extension Optimizer {
    /// Chooses the nodes of a page first, in `MATCH (a) OPTIONAL MATCH … WITH a, collect(…) … ORDER BY a.x LIMIT 10`. Each node
    /// is one group there, whatever the optional parts find. Without a grouping each node gives at least one row.
    func limitBeforeOptionalMatches() {
        guard let node = steps.first?.distinctNode,
            let start = steps.indices.dropFirst().first(where: { !steps[$0].isFilter }),
            let end = steps[start...].firstIndex(where: { !$0.isOptional }),
            end > start
        else { return }
        var (rest, key) = (steps[end...], node)
        if case .aggregate(let keys, _) = steps[end] {
            guard keys.count == 1, keys[0].slot.holding == .node, case .slot(node) = keys[0].expression.shape else {
                return
            }
            (rest, key) = (rest.dropFirst(), keys[0].slot)
        }
        var items: [(expression: Compiled, slot: Slot)] = []
        for step in rest {
            switch step {
            case .project(let own):
                items += own.filter { $0.expression.slots == [key] && !$0.expression.isRandom }
            case .limit(let limit) where !limit.isRandom && key != node: return steps.insert(.limit(limit), at: start)
            case .sort(let order, let skip, let limit?) where !limit.isRandom && skip?.isRandom != true:
                guard order.allSatisfy({ own in items.contains { $0.slot == own.slot } }) else { return }
                items.removeAll { item in !order.contains { $0.slot == item.slot } }
                let first: [Step] = [.project(items), .sort(order, skip: nil, limit: limit.after(skip))]
                return steps.insert(contentsOf: (key == node ? [] : [.entity(from: node, to: key)]) + first, at: start)
            default: return
            }
        }
    }

}

extension Step {
    /// The slot of a first step that finds each node once.
    fileprivate var distinctNode: Slot? {
        switch self {
        case .allNodes(let slot), .nodesByLabel(let slot, _): slot
        case .indexSeek(let seek): seek.slot
        default: nil
        }
    }

}
