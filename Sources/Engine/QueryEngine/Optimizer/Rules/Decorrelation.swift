extension Planner {
    /// Steps that do for whole batches what the subquery does for each row; nil when there are none.
    func withoutApply(_ inner: Planner, _ isSameForAllRows: Bool) -> [Step]? {
        guard context.allows(.decorrelation), context.isGraphSteady, !inner.columns.isEmpty else { return nil }
        // At the beginning of a query there is only one row.
        if isOutermost, steps.isEmpty { return inner.steps }
        // To find such rows takes longer than to pass them on again.
        if isSameForAllRows, inner.steps.contains(where: { $0.isFilter || !$0.keepsRowsApart }) { return nil }
        guard let end = inner.steps.firstIndex(where: { !$0.keepsRowsApart }) else { return inner.steps }
        if case .sort = inner.steps[end] {
            let row = context.slot(.node)
            return inner.steps.sortingEach(row).map { [.numberRows(row)] + $0 }
        }
        let (before, behind) = (Array(inner.steps[..<end]), inner.steps[(end + 1)...])
        guard case .aggregate(let keys, let aggregates) = inner.steps[end], keys.isEmpty,
            behind.allSatisfy(\.keepsRowsApart),
            // These would keep the values of a whole batch at once, although the results do not have them.
            aggregates.allSatisfy({ !$0.isDistinct && $0.parameter == nil }),
            // On its own, a row's search for extremes need not follow every path.
            !aggregates.allSatisfy(\.ignoresEqualRows)
                || before.count(where: { !$0.writes.isEmpty }) <= 1
                    && !before.contains(where: \.hasVariableLength)
        else { return nil }
        return [.aggregateEach(before, aggregates, row: context.slot(.node))] + behind
    }
}

extension [Step] {
    /// The values of a row that alone decide what the steps of a subquery find, so that they run once for each distinct
    /// input: the keys of a join, or up to two nodes. None where there are no such values, or the steps are too cheap.
    ///
    /// - Parameter needed: the slots that are read behind the steps.
    func decidingKeys(needing needed: Set<Slot>, _ context: PlanContext) -> [Compiled] {
        let keys = joinKeys(needing: needed)
        guard keys.isEmpty, context.allows(.memoisation), allSatisfy(\.isRowByRow) else { return keys }
        let inputs = liveSlots(after: needed)[0].sorted { $0.index < $1.index }
        let isCostly = count(where: \.isCostly) > 1 || contains(where: \.hasVariableLength)
        guard isCostly, contains(where: \.isExpansion), inputs.count <= 2, inputs.allSatisfy({ $0.holding == .node })
        else { return [] }
        return inputs.map(Compiled.reading)
    }
}

extension Step {
    /// Whether it reads more of the graph than a label.
    fileprivate var isCostly: Bool {
        if case .filter(let test, _) = self { test.label == nil } else { isExpansion }
    }
}
