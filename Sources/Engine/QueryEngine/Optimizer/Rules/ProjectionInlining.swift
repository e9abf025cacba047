internal import Cypher
internal import GraphModel

extension [Step] {
    /// Each projection that an aggregation takes over makes its expressions deeper.
    private static let inlinedCountMaximum = 4

    /// Lets an aggregation read properties itself, if the projections before it do nothing else. `WITH n.age
    /// AS age RETURN age, count(age)` then groups vectors, and makes no values.
    func inliningProjections() -> [Step] {
        var result: [Step] = []
        for var step in self {
            if let merged = result.last.flatMap(step.takingOver) {
                result.removeLast()
                step = merged
            }
            // A copy of entities need not stand between projections.
            if case .entity(let from, _) = step, from.isID {
                let projections = result.reversed().prefix { if case .project = $0 { true } else { false } }
                result.insert(step, at: result.count - projections.count)
                continue
            }
            var depth = 0
            while depth < Self.inlinedCountMaximum, case .aggregate(let keys, let aggregates) = step,
                case .project(let items)? = result.last, let inlined = Self.inline(items, keys, aggregates)
            {
                result.removeLast()
                (step, depth) = (inlined, depth + 1)
            }
            result.append(step)
        }
        return result
    }

    private static func inline(
        _ items: [(expression: Compiled, slot: Slot)], _ keys: [(expression: Compiled, slot: Slot)],
        _ aggregates: [Step.Aggregate]
    ) -> Step? {
        // The step that makes a late list reads the slots that its argument has now.
        if aggregates.contains(where: \.isLate) { return nil }
        var known: [Slot: Compiled] = [:]
        for item in items {
            // A calculation may fail, so it must not be left out.
            let isUsed = (keys.map(\.expression) + aggregates.compactMap(\.argument)).contains {
                $0.slots.contains(item.slot)
            }
            guard item.expression.isLookUp || isUsed && item.expression.isReadByVectors else { return nil }
            known[item.slot] = item.expression
        }
        var newKeys: [(expression: Compiled, slot: Slot)] = []
        for key in keys {
            guard let expression = key.expression.inlining(items) else { return nil }
            newKeys.append((expression, key.slot))
        }
        var newAggregates: [Step.Aggregate] = []
        for aggregate in aggregates {
            if let parameter = aggregate.parameter, !parameter.slots.isDisjoint(with: known.keys) { return nil }
            var argument: Compiled?
            if let old = aggregate.argument {
                guard let new = old.inlining(items) else { return nil }
                argument = new
            }
            newAggregates.append(
                .init(
                    function: aggregate.function, argument: argument,
                    argumentSlot: aggregate.argumentSlot.flatMap { known[$0] == nil ? $0 : nil },
                    isDistinct: aggregate.isDistinct, parameter: aggregate.parameter, slot: aggregate.slot,
                    text: aggregate.text, keptCount: aggregate.keptCount))
        }
        return .aggregate(keys: newKeys, aggregates: newAggregates)
    }
}

extension Step {
    /// One step for `WITH DISTINCT x` and this one, if this only has aggregates of x: they can be distinct themselves.
    fileprivate func takingOver(_ before: Step) -> Step? {
        guard case .distinct(let slots) = before, let slot = slots.first, slots.count == 1, !slot.isID,
            case .aggregate(let keys, let aggregates) = self, keys.isEmpty, aggregates.count == 1,
            let only = aggregates.first, only.argumentSlot == slot, only.parameter == nil
        else { return nil }
        let distinct = Aggregate(
            function: only.function, argument: only.argument, argumentSlot: slot, isDistinct: true, slot: only.slot,
            text: "\(only.text) of distinct values")
        return .aggregate(keys: [], aggregates: [distinct])
    }
}
