internal import ProcedureAPI
internal import GraphModel

/// Calls a procedure for each row. Passes on a row for each row that it returns, or the row itself if the procedure has
/// no fields.
struct CallPlan: OperatorPlan {
    let procedure: Procedure
    let arguments: [Evaluator]
    let outputs: [(field: Int, slot: Slot)]
    let isUnit: Bool
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { CallOperator(frame, next: next, self) }
}

private final class CallOperator: BatchingOperator {
    private let plan: CallPlan
    private let yielded: [Int]

    init(_ frame: Frame, next: Operator, _ plan: CallPlan) {
        self.plan = plan
        yielded = plan.outputs.map(\.field)
        super.init(frame, next: next, carried: plan.carried, produced: plan.outputs.map(\.slot))
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        for row in 0..<batch.rowCount {
            frame.batch = batch
            var given: [Value] = []
            for argument in plan.arguments { given.append(try argument(frame, row)) }
            for case .node(let id) in given { try frame.transaction.requireAllocated(id.rawValue, isNode: true) }
            let arguments = Arguments(plan.procedure.name, plan.procedure.parameters, given, yielded: yielded)
            var wantsMore = true
            frame.releaseReads()
            switch plan.procedure.body {
            case .rows(let body):
                wantsMore = try emit(
                    all: try readingCommitted { () throws(GraphError) in try body(frame, arguments) }, row, of: batch)
            case .stream(let body):
                try body(frame, arguments) { values throws(GraphError) in
                    wantsMore = values.isEmpty && !plan.isUnit ? try flush() : try emit(values, row, of: batch)
                    return wantsMore
                }
            }
            // What writes does so for all rows.
            if !wantsMore, !plan.procedure.isWrite { return false }
        }
        return true
    }

    override func drain() throws(GraphError) -> Bool { try readingCommitted(super.drain) }

    override func finish() throws(GraphError) { try readingCommitted(super.finish) }

    /// Later calls and clauses see the batches that the procedure has committed.
    private func readingCommitted<Result>(_ body: () throws(GraphError) -> Result) throws(GraphError) -> Result {
        guard plan.procedure.commitsBatches, frame.commitsParts else { return try body() }
        let around = frame.exchange(try frame.requireCommits().beginRead())
        defer { frame.exchange(around).close() }
        return try body()
    }

    private func emit(all found: [[Value]], _ row: Int, of batch: Batch) throws(GraphError) -> Bool {
        let heldByteCount = found.reduce(0) { sum, values in
            values.reduce(addSaturating(sum, 32)) { addSaturating($0, $1.byteCount) }
        }
        try frame.hold(heldByteCount)
        defer { frame.release(heldByteCount) }
        for values in plan.isUnit ? [[]] : found where try !emit(values, row, of: batch) { return false }
        return true
    }

    private func emit(_ values: [Value], _ row: Int, of batch: Batch) throws(GraphError) -> Bool {
        frame.releaseReads()
        for (field, slot) in plan.outputs { output.columns[slot.index].values.append(values[field]) }
        output.append(row, of: batch, carried)
        output.rowCount += 1
        let byteCount = values.reduce(0) { addSaturating($0, $1.byteCount) }
        return try flushIfFull(addedByteCount: byteCount)
    }
}
