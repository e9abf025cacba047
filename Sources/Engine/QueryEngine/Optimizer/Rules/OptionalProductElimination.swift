internal import GraphModel

extension Optimizer {
    /// In `MATCH (a) OPTIONAL MATCH (a)-->(b) OPTIONAL MATCH (a)<--(c) RETURN a, count(DISTINCT b), collect(DISTINCT c.name)`
    /// it looks for `c` only with the first `b` of each row. The others get null, which the aggregates leave out. So the rows
    /// are as many as `b` and `c` together, not their product.
    func avoidProductsOfOptionalMatches() {
        for end in steps.indices.reversed() {
            guard case .aggregate(let keys, let aggregates) = steps[end], steps[end].ignoresEqualRows == true,
                !keys.contains(where: \.expression.isRandom)
            else { continue }
            let first = end - steps[..<end].reversed().prefix { $0.isOptional && $0.isRowByRow }.count
            // By the index of the step before which the rows are numbered.
            var numbers: [Int: Slot] = [:]
            let (original, keySlots) = (steps, Set(keys.flatMap(\.expression.slots)))
            for index in first..<end {
                guard case .optional(let inner, let nulls, let row) = original[index],
                    keySlots.isDisjoint(with: original[index..<end].flatMap(\.writes)),
                    aggregates.allSatisfy({ $0.skipsNulls(of: nulls) }),
                    Array(original[(index + 1)..<end]).liveSlots(after: [])[0].isDisjoint(with: nulls)
                else { continue }
                let needed = [original[index]].liveSlots(after: keySlots.union(nulls))[0]
                let others = original[..<index].reversed().prefix {
                    $0.onlyMatches && needed.isDisjoint(with: $0.writes)
                }
                guard others.contains(where: { !$0.isFilter }) else { continue }
                let number = numbers[index - others.count] ?? context.slot(.node)
                numbers[index - others.count] = number
                steps[index] = .optional([.firstOfEach(number)] + inner, nulls: nulls, row: row)
            }
            for (index, slot) in numbers.sorted(by: { $0.key > $1.key }) { steps.insert(.numberRows(slot), at: index) }
        }
    }
}

extension Step {
    /// Whether it is a part of a pattern that keeps the order of its rows.
    fileprivate var onlyMatches: Bool {
        switch self {
        case .optional, .filter: isRowByRow
        case .expand(let expansion): isRowByRow && !expansion.goesByStartNodes
        default: false
        }
    }
}

extension Step.Aggregate {
    /// Whether it reads none of these slots, or only one that makes its argument null where it is null.
    fileprivate func skipsNulls(of slots: [Slot]) -> Bool {
        guard let argument, parameter == nil, !argument.isRandom else { return false }
        if argument.slots.isDisjoint(with: slots) { return true }
        if let parts = argument.composite { return parts.subject.map { argument.slots == [$0] } ?? false }
        if case .slot = argument.shape { return true }
        return argument.shape.isProperty
    }
}
