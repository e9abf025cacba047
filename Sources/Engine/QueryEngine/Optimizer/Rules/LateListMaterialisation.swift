internal import GraphModel

extension Optimizer {
    /// Lets `collect` keep only ids where a condition or a limit drops groups before anything reads their lists. A projection
    /// makes the lists of the groups that stay.
    func makeListsLate() {
        for index in steps.indices.reversed() {
            guard case .aggregate(let keys, var aggregates) = steps[index], !keys.isEmpty else { continue }
            for (place, list) in aggregates.enumerated()
            where list.function == .collect && !list.isDistinct && list.keptCount == nil {
                guard let element = list.argument, !element.mayFail, !element.slots.isEmpty,
                    element.slots.allSatisfy(\.isID), let late = latePlace(of: list.slot, behind: index)
                else { continue }
                for between in index + 1..<late {
                    guard case .project(let items) = steps[between] else { continue }
                    aggregates += items.filter { $0.expression.slots.contains(list.slot) }.map {
                        list.size(in: $0.slot)
                    }
                    steps[between] = .project(items.filter { !$0.expression.slots.contains(list.slot) })
                }
                let ids = context.slot(.value)
                aggregates[place] = .init(
                    function: .collect, argument: element, argumentSlot: list.argumentSlot, isDistinct: false,
                    slot: ids,
                    text: list.text, isLate: true)
                steps.insert(.project([(LateList(element).made(from: ids, text: list.text), list.slot)]), at: late)
            }
            steps[index] = .aggregate(keys: keys, aggregates: aggregates)
        }
        steps.removeAll { if case .project(let items) = $0 { items.isEmpty } else { false } }
    }

    /// The last place for making a list that the aggregation at an index collects; nil when no group is dropped before it is
    /// read. Steps before that place may read its size.
    private func latePlace(of list: Slot, behind index: Int) -> Int? {
        var place: Int?
        for (next, step) in zip(steps.indices, steps).dropFirst(index + 1) {
            switch step {
            case .project(let items):
                let readers = items.map(\.expression).filter { $0.slots.contains(list) }
                if readers.allSatisfy({ if case .size = $0.shape { true } else { false } }) { continue }
                return isTop(at: next, withoutReading: list) ? next : place
            case _ where step.reads.contains(list): return place
            case .filter, .skip, .limit, .sort(_, _, .some): place = next + 1
            case .sort: continue
            default: return place
            }
        }
        return place
    }

    /// Whether projections lead to a sort with a limit, which runs them only for the rows that it keeps.
    private func isTop(at index: Int, withoutReading list: Slot) -> Bool {
        var dependent: Set<Slot> = [list]
        for step in steps[index...] {
            if case .sort(let keys, _, .some) = step { return !dependent.contains(keys[0].slot) }
            guard case .project(let items) = step else { break }
            dependent.formUnion(items.filter { !$0.expression.slots.isDisjoint(with: dependent) }.map(\.slot))
        }
        return false
    }
}
