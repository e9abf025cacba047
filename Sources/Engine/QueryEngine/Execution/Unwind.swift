internal import GraphModel

/// UNWIND: makes a row for each element of a list.
struct UnwindPlan: OperatorPlan {
    let list: Compiled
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
        frame.batch = batch
        let listByteCount = frame.makeLists(plan.list.lists)
        defer { frame.dropLists(plan.list.lists, listByteCount) }
        for row in 0..<batch.rowCount {
            frame.batch = batch
            let unwound = try plan.list.evaluate(frame, row)
            switch unwound {
            case .null: continue
            case .list(let list) where list.typeApart == nil:
                if try !emit(list.elements[...], row, batch) { return false }
            // A single value counts as a list with one element.
            case let value: if try !emit([value], row, batch) { return false }
            }
            if try !drainIfHeavy(adding: unwound.byteCount) { return false }
        }
        return true
    }

    private func emit(_ values: ArraySlice<Value>, _ row: Int, _ batch: Batch) throws(GraphError) -> Bool {
        var rest = values
        while !rest.isEmpty {
            let part = rest.prefix(max(1, frame.batchRowCount - output.rowCount))
            output.columns[plan.slot.index].values.append(contentsOf: part)
            output.append(row, of: batch, carried, count: part.count)
            output.rowCount += part.count
            if try !flushIfFull() { return false }
            rest = rest.dropFirst(part.count)
        }
        return true
    }
}

/// UNWIND of a list that the query writes out: makes a row for each of its parts. The list itself is never made.
struct UnwindPartsPlan: OperatorPlan {
    let list: Composite
    let slot: Slot
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { UnwindPartsOperator(frame, next: next, self) }
}

private final class UnwindPartsOperator: BatchingOperator {
    private let plan: UnwindPartsPlan
    private var vectors = VectorEvaluator()

    init(_ frame: Frame, next: Operator, _ plan: UnwindPartsPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: [plan.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        try batch.offerInSlices { rows, _ throws(GraphError) in
            var values: ContiguousArray<Value> = []
            values.reserveCapacity(rows.rowCount * plan.list.parts.count)
            frame.batch = rows
            vectors.begin()
            let byteCountMaximum = frame.byteCountMaximum(for: rows)
            let areMade = try plan.list.forEachPart(frame, &vectors, byteCountMaximum: byteCountMaximum) {
                values.append($1)
            }
            return areMade ? .taken(wantsMore: try emit(values, rows)) : .tooHeavy
        }
    }

    private func emit(_ values: ContiguousArray<Value>, _ batch: Batch) throws(GraphError) -> Bool {
        let count = plan.list.parts.count
        var row = 0
        while row < batch.rowCount {
            let rowCount = min(batch.rowCount - row, max(1, (frame.batchRowCount - output.rowCount) / count))
            output.columns[plan.slot.index].values += values[row * count..<(row + rowCount) * count]
            output.append(from: row, of: batch, carried, counts: ContiguousArray(repeating: count, count: rowCount))
            output.rowCount += rowCount * count
            if try !flushIfFull() { return false }
            row += rowCount
        }
        return try drainIfHeavy(adding: values.reduce(0) { addSaturating($0, $1.byteCount) })
    }

    override func reset() {
        vectors.reset()
        super.reset()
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
                output.columns[plan.slot.index].values.append(count: count) { .integer(number &+ Int64($0) &* step) }
                output.append(row, of: batch, carried, count: count)
                output.rowCount += count
                if try !flushIfFull() { return false }
                (number, left) = (number &+ Int64(count) &* step, left - Int128(count))
            }
        }
        return true
    }
}
