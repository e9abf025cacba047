internal import GraphModel

/// One step of a plan. It is immutable and shared by all executions. For each frame ``make(_:next:)`` creates the
/// ``Operator`` that does the work.
protocol OperatorPlan: Sendable {
    /// Makes the operator for the executions of a frame. It passes its rows on to `next`.
    func make(_ frame: Frame, next: Operator) -> Operator
    /// Whether the operator can run again after `reset()`, which must bring it back to its first state. True if a plan says
    /// nothing else.
    var isReusable: Bool { get }
}

extension OperatorPlan {
    var isReusable: Bool { true }
}

/// One step of an execution. Operators form a chain: rows are pushed through it in batches, on the caller's thread.
class Operator {
    let frame: Frame
    private var following: Operator?
    private var undrainedByteCount = 0

    init(_ frame: Frame, next: Operator?) {
        self.frame = frame
        following = next
    }

    /// Takes a batch of rows. Returns false when no more rows are wanted.
    func push(_ batch: Batch) throws(GraphError) -> Bool { try pass(batch) }

    /// Whether it can read batches with ``Batch/runs``.
    var takesRuns: Bool { false }

    /// Passes on all rows that wait. From then on each row that it gets stands for so many equal ones: see ``TallyPlan``.
    func weigh(_ weight: Int) throws(GraphError) {
        try frame.checkStack()
        try following?.weigh(weight)
    }

    /// Makes this operator and all behind it pass on the rows that wait for a batch to fill. Whoever makes large values
    /// calls it, so that these do not gather further on. Returns false when no more rows are wanted.
    func drain() throws(GraphError) -> Bool {
        try frame.checkStack()
        return try following?.drain() ?? true
    }

    /// Counts the memory of values that it has made, and drains whenever that is enough for a batch.
    final func drainIfHeavy(adding byteCount: Int) throws(GraphError) -> Bool {
        undrainedByteCount = addSaturating(undrainedByteCount, byteCount)
        guard undrainedByteCount >= frame.batchByteCount else { return true }
        undrainedByteCount = 0
        try frame.checkControl()
        return try drain()
    }

    /// Called after the last row.
    func finish() throws(GraphError) {
        try frame.checkStack()
        try following?.finish()
    }

    /// Forgets the last execution, which must have ended without an error. Keeps memory for the next one.
    func reset() {
        undrainedByteCount = 0
        following?.reset()
    }

    /// Passes a batch on to the next operator, unless it is empty. Returns false when no more rows are wanted.
    final func pass(_ batch: Batch) throws(GraphError) -> Bool {
        guard let following else { return true }
        try frame.checkStack()
        return batch.rowCount == 0 ? true : try following.push(batch)
    }

    /// Takes the chain apart, from here on. Otherwise the end of each operator would end the next one from within, and
    /// a long chain would need much stack for that.
    final func dismantle() {
        var next = following
        following = nil
        while let last = next {
            next = last.following
            last.following = nil
        }
    }
}

/// An operator that makes new rows and collects them in batches of its own.
class BatchingOperator: Operator {
    let output: Batch
    let carried: [Slot]
    let produced: [Slot]
    /// The rows that it has passed on, in all executions.
    private(set) var flushedRowCount = 0

    /// - Parameters:
    ///   - carried: slots that are copied from the input rows.
    ///   - produced: slots that this operator fills.
    init(_ frame: Frame, next: Operator, carried: [Slot], produced: [Slot]) {
        output = Batch(slotCount: frame.slotCount)
        self.carried = carried
        self.produced = produced
        super.init(frame, next: next)
    }

    final func flushIfFull() throws(GraphError) -> Bool {
        output.rowCount >= frame.batchRowCount ? try flush() : true
    }

    /// Adds a row of the input so many times, and passes on each batch that this fills. Returns false when no more rows are wanted.
    ///
    /// - Parameter produce: appends the new columns for some of the repetitions, which are numbered from 0.
    @inline(__always)
    final func repeatRow(_ row: Int, of batch: Batch, count: Int, produce: (Range<Int>) -> Void = { _ in })
        throws(GraphError) -> Bool
    {
        var start = 0
        while start < count {
            let part = start..<min(count, start + frame.batchRowCount)
            produce(part)
            output.append(row, of: batch, carried, count: part.count)
            output.rowCount += part.count
            start = part.upperBound
            if try !flushIfFull() { return false }
        }
        return true
    }

    /// As ``flushIfFull()``, after adding rows whose new values take this many bytes.
    final func flushIfFull(addedByteCount: Int) throws(GraphError) -> Bool {
        try flushIfFull() ? drainIfHeavy(adding: addedByteCount) : false
    }

    /// The same for lists or paths of so many elements.
    final func flushIfFull(addedElementCount: Int) throws(GraphError) -> Bool {
        try flushIfFull(addedByteCount: addedElementCount * MemoryLayout<Value>.stride)
    }

    override func drain() throws(GraphError) -> Bool { try flush() ? super.drain() : false }

    final func flush() throws(GraphError) -> Bool {
        guard output.rowCount > 0 else { return true }
        try frame.checkControl()
        try frame.work.add(output.rowCount)
        flushedRowCount += output.rowCount
        defer {
            output.clear(carried)
            output.clear(produced)
            output.rowCount = 0
        }
        return try pass(output)
    }

    /// The operators behind it want all rows, because they end in an aggregation.
    override func weigh(_ weight: Int) throws(GraphError) {
        _ = try flush()
        try super.weigh(weight)
    }

    override func finish() throws(GraphError) {
        _ = try flush()
        try super.finish()
    }

    override func reset() {
        output.trim()
        super.reset()
    }
}
