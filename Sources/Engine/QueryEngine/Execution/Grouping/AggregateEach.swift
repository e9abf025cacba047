internal import GraphModel

/// A subquery that ends with aggregates of all its rows. It runs once for a whole batch, and each row of the batch is a
/// group.
struct AggregateEachPlan: OperatorPlan {
    let subplan: Subplan
    /// The slot in which the subplan keeps the number of the outer row.
    let row: Slot
    let aggregates: [Step.Aggregate]

    func make(_ frame: Frame, next: Operator) -> Operator { AggregateEachOperator(frame, next: next, self) }
}

private final class AggregateEachOperator: Operator {
    private let plan: AggregateEachPlan
    private let aggregators: [Aggregator]
    private var groups: ContiguousArray<Int> = []
    private var vectors = VectorEvaluator()

    init(_ frame: Frame, next: Operator, _ plan: AggregateEachPlan) {
        self.plan = plan
        aggregators = plan.aggregates.map { Aggregator.make($0, isGrouped: true, frame) }
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let columns =
            if let shared = frame.results(of: plan.subplan, for: batch, compute: aggregate) { shared } else {
                try aggregate(batch)
            }
        for (values, aggregate) in zip(columns, plan.aggregates) { batch.columns[aggregate.slot.index].values = values }
        return try pass(batch)
    }

    /// The results for all rows, aggregate by aggregate.
    private func aggregate(_ batch: Batch) throws(GraphError) -> [ContiguousArray<Value>] {
        for aggregator in aggregators { aggregator.grow(to: batch.rowCount) }
        let heldBefore = frame.heldByteCount
        defer {
            for aggregator in aggregators { aggregator.reset() }
            frame.release(frame.heldByteCount - heldBefore)
        }
        try frame.run(plan.subplan, forAllOf: batch, numberedIn: plan.row) { found throws(GraphError) in
            groups.removeAll(keepingCapacity: true)
            groups.append(count: found.rowCount) { [rows = found.columns[plan.row.index].ids] in Int(rows[$0]) }
            frame.batch = found
            vectors.begin()
            for aggregator in aggregators { try aggregator.accumulate(frame, groups, &vectors) }
            return true
        }
        return try aggregators.map { aggregator throws(GraphError) in
            var values: ContiguousArray<Value> = []
            try aggregator.appendResults(0..<batch.rowCount, to: &values)
            return values
        }
    }

    override func reset() {
        vectors.reset()
        super.reset()
    }
}
