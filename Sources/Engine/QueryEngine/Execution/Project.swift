internal import GraphModel
internal import Storage

/// Computes the values of expressions, as new columns. Large ones for a slice of the batch at a time.
///
/// The last projection makes no values for a receiver that takes vectors. Nothing else reads these columns, and the vectors
/// of its last part stay as they are until the next batch.
struct ProjectPlan: OperatorPlan {
    /// Later ones may read the columns of earlier ones. All are in one operator, because a query may have thousands of
    /// them.
    let parts: [[(expression: Compiled, slot: Slot)]]

    func make(_ frame: Frame, next: Operator) -> Operator { ProjectOperator(frame, next: next, self) }
}

private final class ProjectOperator: Operator {
    private struct Item {
        let evaluate: Evaluator
        let vector: VectorExpression?
        let shape: Compiled.Shape
        let lists: [ListSubquery]
        let target: Int
    }
    private let parts: [[Item]]
    /// Whether its rows are the query's result, and an error leaves no subquery half done.
    private let isLast: Bool
    private let sink: ResultSink?
    private var failedRow = 0
    private var vectors = VectorEvaluator()
    /// When the values of a batch take more bytes than this, their memory is accounted for until the batch has been
    /// passed on.
    private static let largeByteCount = 1 << 20

    init(_ frame: Frame, next: Operator, _ plan: ProjectPlan) {
        parts = plan.parts.map { items in
            items.map { expression, slot in
                Item(
                    evaluate: expression.evaluate,
                    vector: expression.vector.flatMap { $0.isNoFasterThanRows ? nil : $0 },
                    shape: expression.shape, lists: expression.lists, target: slot.index)
            }
        }
        sink = next as? ResultSink
        isLast = sink != nil && frame.subplans.isEmpty
        super.init(frame, next: next)
    }

    /// The memory of the values that it has computed for a batch.
    private struct Weight {
        var byteCount = 0
        /// The part of it that the frame knows of.
        var heldByteCount = 0
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        try batch.offerInSlices { rows, _ throws(GraphError) in try take(rows) }
    }

    private func take(_ batch: Batch) throws(GraphError) -> SliceOutcome {
        frame.batch = batch
        var weight = Weight()
        defer { frame.release(weight.heldByteCount) }
        let borrower = sink?.takesVectors == true ? sink : nil
        defer { borrower?.returnVectors() }
        do throws(GraphError) {
            for place in parts.indices {
                let isLastPart = place == parts.count - 1
                if try compute(parts[place], batch, &weight, lendingTo: isLastPart ? borrower : nil) { continue }
                dropValues(of: batch)
                return .tooHeavy
            }
        } catch {
            borrower?.returnVectors()
            // The client gets the rows before the one that fails, as if rows were computed one by one.
            if isLast, error.isEvaluationError, frame.transaction.isReadOnly, failedRow > 0, failedRow < batch.rowCount
            {
                batch.truncate(to: failedRow)
                _ = try push(batch)
            }
            throw error
        }
        return .taken(wantsMore: try pass(batch) ? drainIfHeavy(adding: weight.byteCount) : false)
    }

    private func dropValues(of batch: Batch) {
        for item in parts.joined() where item.target != batch.indexedColumn { batch.columns[item.target].values = [] }
    }

    override func reset() {
        vectors.reset()
        super.reset()
    }

    /// Returns false when it has stopped because the values are too large.
    private func compute(_ items: [Item], _ batch: Batch, _ weight: inout Weight, lendingTo borrower: ResultSink?)
        throws(GraphError) -> Bool
    {
        vectors.begin()
        let byteCountMaximum = frame.byteCountMaximum(for: batch)
        for item in items {
            if batch.indexedColumn == item.target, batch.columns[item.target].values.count == batch.rowCount {
                continue
            }
            // Outside of the batch, so that the loops need not go through it for each row.
            var values: ContiguousArray<Value> = []
            swap(&values, &batch.columns[item.target].values)
            defer { swap(&values, &batch.columns[item.target].values) }
            // Each row needs a value anyway, so a vector is worth it only for more rows than elsewhere.
            let areFew = batch.rowCount / 2 < frame.vectorRowCountMinimum
            if areFew, batch.rowCount > 2, case .nodeProperty(let nodes, let name) = item.shape {
                frame.transaction.prefetch(frame.token(name), ofNodes: batch.columns[nodes.index].ids)
            }
            let vector = areFew ? nil : vectors.evaluate(item.vector, frame)
            if let borrower, let vector, vector.textByteCount <= Self.largeByteCount {
                values.removeAll(keepingCapacity: true)
                borrower.borrow(vector, forColumn: item.target)
                continue
            }
            if let vector, vector.kind != .text {
                vector.write(to: &values)
                continue
            }
            values.removeAll(keepingCapacity: true)
            values.reserveCapacity(batch.rowCount)
            let (evaluate, listByteCount) = (item.evaluate, frame.makeLists(item.lists))
            defer { frame.dropLists(item.lists, listByteCount) }
            var texts = SharedTexts()
            defer { failedRow = values.count }
            for row in 0..<batch.rowCount {
                let value =
                    if let vector { texts.value(row, of: vector, made: values) } else { try evaluate(frame, row) }
                weight.byteCount = addSaturating(weight.byteCount, value.byteCount(after: values.last))
                if weight.byteCount > byteCountMaximum { return false }
                values.append(value)
                if weight.byteCount - weight.heldByteCount > Self.largeByteCount {
                    try hold(&weight)
                }
            }
        }
        return true
    }

    private func hold(_ weight: inout Weight) throws(GraphError) {
        let more = weight.byteCount - weight.heldByteCount
        weight.heldByteCount = weight.byteCount
        try frame.hold(more)
    }
}

extension Vector {
    /// Of all its texts together.
    fileprivate var textByteCount: Int {
        let cells = cells
        return kind == .text ? cells.rows.reduce(0) { $0 &+ cells.lengths[$1] } : 0
    }
}

/// Lets rows share one value where their texts lie at the same address, as repeated strings in a segment do.
private struct SharedTexts {
    /// By a few bits of an address, the last row that had such a one, plus 1.
    private var rows = SIMD64<UInt16>()

    /// - Parameter made: the values of the rows before.
    mutating func value(_ row: Int, of vector: Vector, made: ContiguousArray<Value>) -> Value {
        let cells = vector.cells
        let place = Int(truncatingIfNeeded: (UInt64(bitPattern: cells.words[row]) &* 0x9E37_79B9_7F4A_7C15) >> 58)
        let earlier = Int(rows[place]) - 1
        if earlier >= 0, cells.words[earlier] == cells.words[row], cells.lengths[earlier] == cells.lengths[row],
            cells.lengths[row] > 0
        {
            return made[earlier]
        }
        rows[place] = UInt16(exactly: row + 1) ?? 0
        return vector.value(row)
    }
}
