internal import CWords
internal import GraphModel
internal import Storage

/// The columns of values that an expansion carries, with one row for all relationships of a node instead of one for each.
/// In `WITH a, score MATCH (a)-->(b) RETURN b, sum(score / 2)` the score is then copied and divided once for each `a`.
final class Runs {
    private let slots: [Slot]
    private let rows: Batch
    /// For each of `rows`, how many rows of the whole batch it stands for.
    private var lengths: ContiguousArray<Int> = []
    private var vectors = VectorEvaluator()
    private let repeated = Vector()

    init(_ slots: [Slot], _ frame: Frame) {
        self.slots = slots
        rows = Batch(slotCount: frame.slotCount)
    }

    /// Adds rows of a batch, from `first` on, each as often as `counts` says.
    func append(from first: Int, of batch: Batch, counts: ContiguousArray<Int>) {
        defer { rows.rowCount = lengths.count }
        guard counts.contains(0) else {
            for slot in slots {
                rows.columns[slot.index].values += batch.columns[slot.index].values[first..<first + counts.count]
            }
            return lengths += counts
        }
        for (index, count) in counts.enumerated() where count > 0 {
            rows.append(first + index, of: batch, slots)
            lengths.append(count)
        }
    }

    /// Fills these columns of the whole batch.
    func expand(into batch: Batch) {
        batch.clear(slots)
        batch.append(from: 0, of: rows, slots, counts: lengths)
    }

    func removeAll() {
        rows.clear(slots)
        rows.rowCount = 0
        lengths.removeAll(keepingCapacity: true)
    }

    /// Forgets the execution.
    func reset() {
        removeAll()
        vectors.reset()
    }

    /// Whether an expression reads these columns.
    func has(_ expression: Compiled) -> Bool { slots.contains(where: expression.slots.contains) }

    /// The numbers that an expression gives for all rows of the whole batch; nil when it gives other values.
    func evaluate(_ expression: Compiled, _ frame: Frame) -> Vector? {
        let whole = frame.batch
        defer { frame.batch = whole }
        frame.batch = rows
        vectors.begin()
        guard let values = vectors.evaluate(expression.vector, frame), values.isNumeric else { return nil }
        repeated.begin(values.kind, count: whole.rowCount)
        let (source, target) = (values.cells, repeated.cells)
        lengths.withUnsafeBufferPointer {
            if let times = $0.baseAddress { martlet_repeat(source.words, times, $0.count, target.count, target.words) }
        }
        guard values.hasNulls else { return repeated }
        var start = 0
        for (run, length) in lengths.enumerated() {
            if source.isNull[run] { for row in start..<start + length { repeated.setNull(row) } }
            start += length
        }
        return repeated
    }

    /// Calls `body` with each row of the whole batch and the value of an expression for it.
    func forEachValue(
        _ expression: Compiled, _ frame: Frame, _ body: (Int, Value) throws(GraphError) -> Void
    ) throws(GraphError) {
        let whole = frame.batch
        defer { frame.batch = whole }
        var start = 0
        for (run, length) in lengths.enumerated() {
            frame.batch = rows
            let value = try expression.evaluate(frame, run)
            for row in start..<start + length { try body(row, value) }
            start += length
        }
    }
}
