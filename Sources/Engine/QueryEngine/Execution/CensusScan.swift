internal import GraphModel
internal import Storage

/// Takes the place of a query's first scan where later steps read only the labels or the type of what it finds. One row
/// then stands for all entities of a kind in a segment, with their number as its weight: see ``TallyPlan``.
struct CensusScanPlan: OperatorPlan {
    let scan: ScanPlan
    /// False where the number of equal rows makes no difference.
    let weighs: Bool

    /// nil unless the steps begin with this scan, and treat all entities of a kind alike until they group the rows.
    init?(_ scan: ScanPlan, _ steps: [Step]) {
        for step in steps.dropFirst() {
            guard step.readsOnlyKind(of: scan.slot) else { return nil }
            guard let ignoresEqualRows = step.ignoresEqualRows else { continue }
            (self.scan, weighs) = (scan, !ignoresEqualRows)
            return
        }
        return nil
    }

    func make(_ frame: Frame, next: Operator) -> Operator { CensusScanOperator(frame, next: next, self) }
}

private final class CensusScanOperator: BatchingOperator {
    private let plan: CensusScanPlan
    /// The weight that the next operator knows.
    private var sentWeight = 1

    init(_ frame: Frame, next: Operator, _ plan: CensusScanPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: [], produced: [plan.scan.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        guard frame.transaction.isReadOnly else { return try scan(plan.scan, for: batch) }
        let token = plan.scan.name.map(frame.token)
        var (cursor, hasMore, census) = (0 as UInt64, token != noToken, Census())
        while hasMore {
            try frame.checkControl()
            hasMore = frame.transaction.takeCensus(
                token, areNodes: plan.scan.slot.holding == .node, cursor: &cursor, into: &census)
            for (id, count) in census.kinds where try !emit([id], weight: plan.weighs ? count : 1) { return false }
            for start in stride(from: 0, to: census.others.count, by: frame.batchRowCount) {
                if try !emit(census.others[start...].prefix(frame.batchRowCount), weight: 1) { return false }
            }
        }
        return true
    }

    private func emit(_ ids: ArraySlice<UInt64>, weight: Int) throws(GraphError) -> Bool {
        if weight != sentWeight { try weigh(weight) }
        sentWeight = weight
        output.columns[plan.scan.slot.index].ids += ids
        output.rowCount += ids.count
        return try flushIfFull()
    }

    override func reset() {
        sentWeight = 1
        super.reset()
    }
}

extension Step {
    /// Whether its operator takes weights, and makes the same of all entities in a slot that have the same labels or type.
    fileprivate func readsOnlyKind(of slot: Slot) -> Bool {
        func isAlike(_ vector: VectorExpression?, _ slots: Set<Slot>, isRandom: Bool) -> Bool {
            !isRandom && (!slots.contains(slot) || vector?.readsOnlyKinds ?? false)
        }
        func isAlike(_ expression: Compiled) -> Bool {
            isAlike(expression.vector, expression.slots, isRandom: expression.isRandom)
        }
        switch self {
        case .filter(let predicate, _): return isAlike(predicate.vector, predicate.slots, isRandom: predicate.isRandom)
        case .project(let items): return items.allSatisfy { isAlike($0.expression) }
        case .unwind(let list, _): return isAlike(list)
        case .distinct(let slots): return !slots.contains(slot)
        case .aggregate(let keys, let aggregates):
            return keys.allSatisfy { isAlike($0.expression) }
                && aggregates.allSatisfy { aggregate in
                    if aggregate.argumentSlot == slot { return aggregate.function == .count && !aggregate.isDistinct }
                    return (aggregate.takesWeights || aggregate.ignoresEqualRows) && aggregate.parameter == nil
                        && aggregate.argument.map(isAlike) ?? true
                }
        default: return false
        }
    }
}

extension VectorExpression {
    /// Whether it reads nothing of an entity but its labels or its type.
    fileprivate var readsOnlyKinds: Bool {
        switch self {
        case .column(let slot), .entry(let slot, _): !slot.isID
        case .property, .ofProperty, .degree, .connected, .rowCount: false
        default: allOperands(\.readsOnlyKinds)
        }
    }
}
