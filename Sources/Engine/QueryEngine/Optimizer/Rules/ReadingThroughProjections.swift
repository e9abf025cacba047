internal import GraphModel

// Lets an expression run before the projection whose columns it reads. It computes these columns itself then.

extension CompiledPredicate {
    /// nil unless it works on vectors.
    func reading(through items: [(expression: Compiled, slot: Slot)]) -> CompiledPredicate? {
        guard !isRandom, let inputs = ProjectedInputs(items, readBy: vector, slots) else { return nil }
        return CompiledPredicate(
            test: { [test] frame, row throws(GraphError) in
                try inputs.compute(frame, row)
                defer { inputs.dropLarge(frame.batch, row) }
                return try test(frame, row)
            }, slots: inputs.slots, text: text, vector: inputs.vector, subqueries: subqueries, selectivity: selectivity)
    }
}

extension Compiled {
    /// The expression, with the slots of a projection replaced by their expressions; nil when that is not possible.
    func inlining(_ items: [(expression: Compiled, slot: Slot)]) -> Compiled? {
        guard let item = items.first(where: { slots.contains($0.slot) }) else { return self }
        if case .slot = shape { return item.expression }
        return reading(through: items)
    }

    /// nil unless it works on vectors, and the columns take little time. Other expressions may compute them too.
    private func reading(through items: [(expression: Compiled, slot: Slot)]) -> Compiled? {
        guard !isRandom, composite == nil, let inputs = ProjectedInputs(items, readBy: vector, slots),
            inputs.items.allSatisfy(\.expression.isLookUp)
        else { return nil }
        return Compiled(
            evaluate: { [evaluate] frame, row throws(GraphError) in
                try inputs.compute(frame, row)
                defer { inputs.dropLarge(frame.batch, row) }
                return try evaluate(frame, row)
            }, slots: inputs.slots, text: text, vector: inputs.vector)
    }
}

/// The items of a projection that an expression reads.
private struct ProjectedInputs {
    let items: [(expression: Compiled, slot: Slot)]
    /// What the expression reads before the projection.
    let slots: Set<Slot>
    /// The expression with the items in place of their columns.
    let vector: VectorExpression

    init?(_ all: [(expression: Compiled, slot: Slot)], readBy vector: VectorExpression?, _ slots: Set<Slot>) {
        let items = all.filter { slots.contains($0.slot) }
        guard items.allSatisfy({ $0.expression.vector != nil && !$0.expression.isRandom }),
            let vector = vector?.replacingColumns({ slot in items.first { $0.slot == slot }?.expression.vector })
        else { return nil }
        (self.items, self.vector) = (items, vector)
        self.slots = items.reduce(slots.subtracting(items.map(\.slot))) { $0.union($1.expression.slots) }
    }

    /// Fills their columns for one row.
    func compute(_ frame: Frame, _ row: Int) throws(GraphError) {
        for item in items { frame.batch.put(try item.expression.evaluate(frame, row), item.slot, row) }
    }

    /// Nobody counts these columns, so they must not keep a large value for each row.
    func dropLarge(_ batch: Batch, _ row: Int) {
        for item in items where batch.columns[item.slot.index].values[row].byteCount > Value.smallByteCountMaximum {
            batch.put(.null, item.slot, row)
        }
    }
}
