internal import GraphModel

/// Runs a subplan for each row. Passes on one row for each row that the subplan returns. A unit subquery runs only for
/// its effects, and the row itself is passed on.
struct ApplyPlan: OperatorPlan {
    let subplan: Subplan
    let outputs: [Slot]
    let isUnit: Bool
    /// Whether the subplan reads nothing of the row, changes nothing, and finds the same each time.
    let isSameForAllRows: Bool
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { ApplyOperator(frame, next: next, self) }
}

private final class ApplyOperator: BatchingOperator {
    private let plan: ApplyPlan

    init(_ frame: Frame, next: Operator, _ plan: ApplyPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: plan.outputs)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        if plan.isSameForAllRows, let found = frame.rows(of: plan.subplan, produced, for: batch) {
            if found.rowCount == 1 {
                output.append(0, of: found, produced, count: batch.rowCount)
                output.append(all: batch, carried)
                return try flushIfFull()
            }
            for row in 0..<batch.rowCount where try !emit(found, row, of: batch) { return false }
            return true
        }
        var wantsMore = true
        for row in 0..<batch.rowCount {
            try frame.run(plan.subplan, row, of: batch) { found throws(GraphError) in
                if !plan.isUnit { wantsMore = try emit(found, row, of: batch) }
                return wantsMore
            }
            if plan.isUnit {
                output.append(row, of: batch, carried)
                output.rowCount += 1
                wantsMore = try flushIfFull()
            }
            if !wantsMore { return false }
        }
        return true
    }

    /// Passes on a row with each row that was found for it.
    private func emit(_ found: Batch, _ row: Int, of batch: Batch) throws(GraphError) -> Bool {
        for index in 0..<found.rowCount {
            output.append(row, of: batch, carried)
            output.append(index, of: found, produced)
            output.rowCount += 1
            if try !flushIfFull(addedByteCount: found.byteCount(produced, row: index)) { return false }
        }
        return true
    }
}

/// FOREACH: runs updates for each element of a list, one element after the other.
struct ForEachPlan: OperatorPlan {
    let list: Evaluator
    let element: Slot
    let subplan: Subplan

    func make(_ frame: Frame, next: Operator) -> Operator { ForEachOperator(frame, next: next, self) }
}

private final class ForEachOperator: Operator {
    private let plan: ForEachPlan

    init(_ frame: Frame, next: Operator, _ plan: ForEachPlan) {
        self.plan = plan
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        // The current element is in a column of its own, which has an entry for each row of the batch.
        let column = plan.element.index
        batch.columns[column].values = ContiguousArray(repeating: .null, count: batch.rowCount)
        for row in 0..<batch.rowCount {
            frame.batch = batch
            guard let elements = ExpressionCompiler.elements(try plan.list(frame, row)) else { continue }
            for element in elements {
                batch.columns[column].values[row] = element
                try frame.run(plan.subplan, row, of: batch) { _ throws(GraphError) in true }
            }
        }
        _ = try pass(batch)
        return true
    }
}

/// UNION: runs several subplans for each row, one after the other, and puts their results into the same columns.
struct UnionPlan: OperatorPlan {
    struct Branch: Sendable {
        let subplan: Subplan
        let columns: [Slot]
    }
    let branches: [Branch]
    let outputs: [Slot]
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { UnionOperator(frame, next: next, self) }
}

private final class UnionOperator: BatchingOperator {
    private let plan: UnionPlan

    init(_ frame: Frame, next: Operator, _ plan: UnionPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: plan.outputs)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        var wantsMore = true
        for row in 0..<batch.rowCount {
            for branch in plan.branches where wantsMore {
                try frame.run(branch.subplan, row, of: batch) { found throws(GraphError) in
                    for (from, to) in zip(branch.columns, plan.outputs) { copy(found, from, to) }
                    output.append(row, of: batch, carried, count: found.rowCount)
                    output.rowCount += found.rowCount
                    wantsMore = try flushIfFull(addedByteCount: found.byteCount(branch.columns))
                    return wantsMore
                }
            }
        }
        return wantsMore
    }

    private func copy(_ batch: Batch, _ from: Slot, _ to: Slot) {
        if to.isID {
            output.columns[to.index].ids.append(contentsOf: batch.columns[from.index].ids)
        } else if !from.isID {
            output.columns[to.index].values.append(contentsOf: batch.columns[from.index].values)
        } else {
            for row in 0..<batch.rowCount { output.columns[to.index].values.append(batch.value(from, row)) }
        }
    }
}
