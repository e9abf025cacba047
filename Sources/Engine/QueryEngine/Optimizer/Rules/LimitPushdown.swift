internal import GraphModel

extension Planner {
    /// Lets SKIP and LIMIT come before the projections that they follow, so that values are made only for the rows that
    /// stay. A sort that then comes just before them keeps only few rows.
    func limitEarly() {
        guard context.rewords else { return }
        for index in steps.indices {
            switch steps[index] {
            case .skip, .limit: break
            default: continue
            }
            var place = index
            while place > 0, case .project = steps[place - 1] {
                steps.swapAt(place - 1, place)
                place -= 1
            }
        }
        for index in steps.indices.dropLast().reversed() {
            guard case .sort(let keys, _, nil) = steps[index] else { continue }
            if case .limit(let limit) = steps[index + 1], !limit.isRandom {
                steps[index] = .sort(keys, skip: nil, limit: limit)
            } else if case .skip(let skip) = steps[index + 1],
                case .limit(let limit)? = steps.dropFirst(index + 2).first,
                !limit.isRandom
            {
                steps[index...index + 1] = [.sort(keys, skip: skip, limit: limit)]
            }
        }
    }

    /// Chooses the nodes of a page first, in `MATCH (a) OPTIONAL MATCH … WITH a, collect(…) … ORDER BY a.x LIMIT 10`. Each node
    /// is one group there, whatever the optional parts find. Without a grouping each node gives at least one row.
    func limitBeforeOptionalMatches() {
        guard context.rewordsReading, let node = steps.first?.distinctNode,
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

    var isOptional: Bool { if case .optional = self { true } else { false } }
    var isExpansion: Bool { if case .expand = self { true } else { false } }
    var isFilter: Bool { if case .filter = self { true } else { false } }
}

extension Compiled {
    /// The number after LIMIT, with the rows that SKIP leaves out.
    func after(_ skip: Compiled?) -> Compiled {
        guard let skip else { return self }
        let sum: Evaluator = { frame, _ throws(GraphError) in
            .integer(
                Int64(addSaturating(try frame.rowCount(skip.evaluate, "SKIP"), try frame.rowCount(evaluate, "LIMIT"))))
        }
        return Compiled(evaluate: sum, slots: [], text: "\(skip.text) + \(text)")
    }
}
