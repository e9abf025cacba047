extension [Step] {
    /// Lets projections make paths, and the lists of variable lengths, from their columns. They come behind the conditions
    /// that do not read them, and a top k runs them only for the rows that it keeps.
    func makingPathsLate(needed: Set<Slot>) -> [Step] {
        // Backwards, with the slots that are needed before the last of these steps.
        var (result, live) = ([Step](), needed)
        func make(_ expression: Compiled, in slot: Slot) {
            guard live.remove(slot) != nil else { return }
            let passed = result.reversed().prefix { $0.isFilter && !$0.reads.contains(slot) }
            result.insert(.project([(expression, slot)]), at: result.count - passed.count)
            live.formUnion(expression.slots)
        }
        for step in reversed() {
            if case .path(let slot, let shape) = step, let columns = shape.columns {
                make(columns.path, in: slot)
                continue
            }
            if case .expand(let own) = step, let hops = own.hops, !own.tellsOnlyLength, !own.wantsOnePath {
                make(hops.relationshipList, in: own.relationship)
            }
            result.append(step)
            live = [step].liveSlots(after: live)[0]
        }
        return result.reversed()
    }
}
