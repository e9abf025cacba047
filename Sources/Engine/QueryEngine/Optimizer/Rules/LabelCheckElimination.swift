internal import Cypher

extension Optimizer {
    /// Drops the test of a label behind an expansion whose relationships all lead to that label. Degrees can then count them.
    ///
    /// Each snapshot has to prove that by a scan of the label. So the plan must go from a scan to a step that reads all rows, and meet about
    /// as many rows before its first selective condition.
    func eliminateLabelChecks(before readsAll: (Step) -> Bool) {
        guard options.makesAssumptions, case .nodesByLabel? = steps.first,
            let end = steps.prefix(while: { $0.isRowByRow || readsAll($0) }).lastIndex(where: readsAll),
            steps[..<end].contains(where: { $0.isExpansion || $0.isOptional })
        else { return }
        var (rows, work) = (RowEstimate(context), 0.0)
        for step in steps[..<end] {
            if case .filter(let test, _) = step, test.selectivity < 0.5 { break }
            rows.advance(over: step)
            work = max(work, rows.count)
        }
        guard work >= Double(options.sampledRowCountMinimum) else { return }
        steps[..<end] = withoutLabelChecks(steps[..<end], nodeCountMaximum: 2 * work)[...]
    }

    private func withoutLabelChecks(_ steps: ArraySlice<Step>, nodeCountMaximum: Double) -> [Step] {
        var arrivals: [Slot: Hop] = [:]
        return steps.compactMap { step in
            switch step {
            case .expand(let own) where own.length == nil: arrivals[own.to] = own.hop
            case .optional(let inner, let nulls, let row):
                return .optional(
                    withoutLabelChecks(inner[...], nodeCountMaximum: nodeCountMaximum), nulls: nulls, row: row)
            case .filter(let test, false):
                guard case .label(let node, let name)? = test.vector, let hop = arrivals[node],
                    case let label = context.references.names[name].text,
                    estimator.nodeCount(label: label) <= nodeCountMaximum, mayAssume([.leadsOnlyTo(label: label, hop)])
                else { break }
                context.assumptions.append(.leadsOnlyTo(label: label, hop))
                return nil
            default: break
            }
            return step
        }
    }
}
