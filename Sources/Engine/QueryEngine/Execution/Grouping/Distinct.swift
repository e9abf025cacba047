internal import GraphModel

/// Passes on each combination of values once.
struct DistinctPlan: OperatorPlan {
    let keys: [Compiled]
    let slots: [Slot]
    var maySpill = true

    func make(_ frame: Frame, next: Operator) -> Operator { DistinctOperator(frame, next: next, self) }
}

private final class DistinctOperator: Operator {
    private let keys: [Compiled]
    private let slots: [Slot]
    private var numbering: RowNumbering
    private var vectors = VectorEvaluator()
    private let maySpill: Bool
    private var overflow: HashOverflow?

    init(_ frame: Frame, next: Operator, _ plan: DistinctPlan) {
        // Rows without any column are all equal.
        keys =
            plan.keys.isEmpty
            ? [Compiled(evaluate: { _, _ in .null }, slots: [], text: "null")] : plan.keys.flatMap(\.keyParts)
        slots = plan.slots
        maySpill = plan.maySpill && !plan.keys.contains(where: \.isRandom)
        numbering = RowNumbering(keyCount: keys.count)
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        try batch.offerInSlices { rows, _ throws(GraphError) in
            frame.batch = rows
            vectors.begin()
            let isNumbered = try numbering.number(
                keys, byteCountMaximum: frame.byteCountMaximum(for: rows), frame, &vectors)
            return isNumbered ? .taken(wantsMore: try take(numbered: rows)) : .tooHeavy
        }
    }

    private func take(numbered batch: Batch) throws(GraphError) -> Bool {
        if let overflow {
            try overflow.add(rowsWithout: numbering.numbers)
            return true
        }
        batch.keep(numbering.newRows, slots)
        guard try pass(batch) else { return false }
        if maySpill,
            let directory = frame.spillDirectory(holding: numbering.heldByteCount, counted: numbering.heldByteCount)
        {
            numbering.close()
            overflow = try HashOverflow(frame, in: directory, keys: keys, inputs: slots, outputs: slots) {
                keys, number in
                DistinctPlan(keys: keys, slots: slots + [number], maySpill: false)
            }
        }
        return true
    }

    override func finish() throws(GraphError) {
        if let overflow = overflow.take() {
            try overflow.reduce()
            try overflow.passResults(by: self)
        }
        try super.finish()
    }

    override func reset() {
        overflow = nil
        numbering.removeAll()
        vectors.reset()
        super.reset()
    }
}
