internal import GraphModel
internal import Storage

/// MERGE: for each row returns what the pattern matches, or creates it when nothing matches. Each row sees what earlier
/// rows have created.
struct MergePlan: OperatorPlan {
    let match: Subplan
    let batch: BatchMerge?
    let creations: [Step.Creation]
    /// One for each creation; nil for a node.
    let bindings: [MergeBinding?]
    let path: (slot: Slot, shape: Step.PathShape)?
    let onCreate: [Assignment]
    let onMatch: [Assignment]
    let produced: [Slot]
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { MergeOperator(frame, next: next, self) }
}

private final class MergeOperator: BatchingOperator {
    private let plan: MergePlan
    /// A single row for creating the pattern: the values that it reads, and the new entities.
    private let row: Batch
    private var vectors = VectorEvaluator(usesCodes: false)

    init(_ frame: Frame, next: Operator, _ plan: MergePlan) {
        self.plan = plan
        row = Batch(slotCount: frame.slotCount)
        super.init(frame, next: next, carried: plan.carried, produced: plan.produced)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        if ColumnWriter.suits(frame), let outcomes = try plan.batch?.run(with: &vectors, frame) {
            try emit(outcomes, of: batch)
        } else {
            try mergeRowByRow(batch)
        }
        return true
    }

    private func emit(_ outcomes: [BatchMerge.Outcome], of batch: Batch) throws(GraphError) {
        let start = output.rowCount
        output.append(outcomes.map(\.row)[...], of: batch, carried)
        output.columns[produced[0].index].ids.append(contentsOf: outcomes.lazy.map { $0.id })
        frame.batch = output
        let onCreate = plan.onCreate
        let onMatch = plan.onMatch
        for (row, outcome) in zip(start..., outcomes) {
            for assignment in outcome.isCreated ? onCreate : onMatch { try assignment.apply(frame, row) }
        }
        _ = try flushIfFull()
    }

    private func mergeRowByRow(_ batch: Batch) throws(GraphError) {
        for index in 0..<batch.rowCount {
            let start = output.rowCount
            try frame.run(plan.match, index, of: batch) { found throws(GraphError) in
                for match in 0..<found.rowCount {
                    output.append(index, of: batch, carried)
                    output.append(match, of: found, produced)
                    output.rowCount += 1
                }
                return true
            }
            if output.rowCount > start {
                try apply(plan.onMatch, from: start)
            } else {
                try create(index, of: batch)
                try apply(plan.onCreate, from: start)
            }
            // Writing goes on even when no more rows are wanted.
            _ = try flushIfFull()
        }
    }

    override func reset() {
        row.trim()
        vectors.reset()
        super.reset()
    }

    private func apply(_ assignments: [Assignment], from start: Int) throws(GraphError) {
        guard !assignments.isEmpty else { return }
        frame.batch = output
        for index in start..<output.rowCount {
            for assignment in assignments { try assignment.apply(frame, index) }
        }
    }

    private func create(_ index: Int, of batch: Batch) throws(GraphError) {
        row.clear(carried)
        row.clear(produced)
        row.append(index, of: batch, carried)
        row.rowCount = 1
        for (creation, binding) in zip(plan.creations, plan.bindings) {
            frame.batch = batch
            let properties = try evaluate(creation, index, batch)
            let id = try frame.create(creation, properties, row, 0, typeRow: index)
            row.columns[creation.slot.index].ids.append(id)
            if let binding { frame.transaction.noteMerged(RelationshipID(id), binding) }
        }
        if let (slot, shape) = plan.path { row.columns[slot.index].values.append(shape.path(row, 0, frame)) }
        output.append(0, of: row, carried)
        output.append(0, of: row, produced)
        output.rowCount += 1
    }

    private func evaluate(
        _ creation: Step.Creation, _ index: Int, _ batch: Batch
    ) throws(GraphError) -> [(key: String, value: Value)] {
        let properties = try frame.properties(creation, index)
        if let missing = properties.first(where: { $0.value.isNull }) {
            throw GraphError(
                .semanticError,
                "Cannot merge with a null property: '\(missing.key)' is null, and null equals nothing"
            ).with(.mergeOfNull)
        }
        return properties
    }
}
