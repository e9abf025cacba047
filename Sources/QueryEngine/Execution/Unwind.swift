internal import GraphModel

/// UNWIND: makes a row for each element of a list.
struct UnwindPlan: OperatorPlan {
    let list: Evaluator
    let slot: Slot
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { UnwindOperator(frame, next: next, self) }
}

private final class UnwindOperator: BatchingOperator {
    private let plan: UnwindPlan

    init(_ frame: Frame, next: Operator, _ plan: UnwindPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: [plan.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        for row in 0..<batch.rowCount {
            frame.batch = batch
            switch try plan.list(frame, row) {
            case .null: continue
            case .list(let list):
                for element in list.elements where try !emit(element, row, batch) { return false }
            // A single value counts as a list with one element.
            case let value: if try !emit(value, row, batch) { return false }
            }
        }
        return true
    }

    private func emit(_ value: Value, _ row: Int, _ batch: Batch) throws(GraphError) -> Bool {
        output.columns[plan.slot.index].values.append(value)
        output.append(row, of: batch, carried)
        output.rowCount += 1
        return try flushIfFull()
    }
}

/// UNWIND of `range()`: makes a row for each number. The numbers are never kept as a list.
struct UnwindRangePlan: OperatorPlan {
    let bounds: [Evaluator]
    let slot: Slot
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { UnwindRangeOperator(frame, next: next, self) }
}

private final class UnwindRangeOperator: BatchingOperator {
    private let plan: UnwindRangePlan

    init(_ frame: Frame, next: Operator, _ plan: UnwindRangePlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: [plan.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        for row in 0..<batch.rowCount {
            frame.batch = batch
            let (first, last, step) = try Function.range(plan.bounds, frame, row)
            var number = first
            var left = (Int128(last) - Int128(first) + Int128(step)) / Int128(step)
            while left > 0 {
                let count = Int(min(left, Int128(max(1, frame.batchRowCount - output.rowCount))))
                output.columns[plan.slot.index].values += (0..<count).lazy.map { [number] in
                    Value.integer(number &+ Int64($0) &* step)
                }
                output.append(row, of: batch, carried, count: count)
                output.rowCount += count
                if try !flushIfFull() { return false }
                (number, left) = (number &+ Int64(count) &* step, left - Int128(count))
            }
        }
        return true
    }
}
