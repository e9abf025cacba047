internal import GraphModel

/// The rows of a grouping or DISTINCT whose keys came after its table was full: hybrid hashing (DeWitt et al. 1984).
///
/// The rows are numbered, and sorted by the hash of their keys. That makes each group contiguous and keeps its order, so a
/// second operator of the same kind can take a few groups at a time. Its results are sorted by the numbers of their first
/// rows. They follow those of the table, and so all come in the same order as without spilling.
final class HashOverflow {
    /// Makes the plan of the second operator. Each result must have the least number of its rows in the slot `number`.
    typealias Reducer = (_ keys: [Compiled], _ number: Slot) -> any OperatorPlan

    let frame: Frame
    private let keys: [(expression: Compiled, slot: Slot)]
    private let number: Slot
    private let hash: Slot
    private let weight: Slot
    private let inputs: [Slot]
    private let outputs: [Slot]
    private let spilledSlots: [Slot]
    private let reducer: any OperatorPlan
    private let rows: ExternalSort
    private let results: ExternalSort
    private var rowCount: Int64 = 0

    /// How many slots it adds to those of the plan.
    static func extraSlotCount(keyCount: Int) -> Int { 3 + keyCount }

    /// - Parameters:
    ///   - inputs: what the second operator reads beside the keys.
    ///   - outputs: the slots of its results.
    init(
        _ frame: Frame, in directory: SpillDirectory, keys: [Compiled], inputs: [Slot], outputs: [Slot],
        _ reducer: Reducer
    ) throws(GraphError) {
        // Batches make room for slots that the plan does not have.
        let extra = (0..<Self.extraSlotCount(keyCount: keys.count)).map {
            Slot(index: frame.slotCount + $0, holding: .value)
        }
        (self.frame, self.inputs, self.outputs, spilledSlots) = (frame, inputs, outputs, inputs + extra)
        (number, hash, weight) = (extra[0], extra[1], extra[2])
        self.keys = Array(zip(keys, extra[3...]))
        self.reducer = reducer(extra[3...].map(Compiled.reading), extra[0])
        func sort(by slot: Slot, _ slots: [Slot]) throws(GraphError) -> ExternalSort {
            try ExternalSort(frame, in: directory, by: [.init(slot: slot, isDescending: false, text: "")], slots: slots)
        }
        rows = try sort(by: extra[1], inputs + extra)
        results = try sort(by: extra[0], outputs + [extra[0]])
    }

    /// Takes the rows of the frame's batch that have no group. Their keys are computed again, so none may be random.
    func add(rowsWithout groups: ContiguousArray<Int>, weight: Int = 1) throws(GraphError) {
        let (batch, taken) = (frame.batch, Batch(slotCount: frame.slotCount))
        var byteCount = 0
        for row in groups.indices where groups[row] < 0 {
            var hasher = Hasher()
            for (key, slot) in keys {
                let value = try key.evaluate(frame, row)
                hasher.combine(value)
                byteCount = addSaturating(byteCount, value.byteCount)
                taken.columns[slot.index].values.append(value)
            }
            taken.append(row, of: batch, inputs)
            taken.columns[number.index].values.append(.integer(rowCount))
            taken.columns[hash.index].values.append(.integer(Int64(hasher.finalize() >> 32)))
            taken.columns[self.weight.index].values.append(.integer(Int64(weight)))
            (taken.rowCount, rowCount) = (taken.rowCount + 1, rowCount + 1)
            guard byteCount >= frame.batchByteCount else { continue }
            try rows.add(taken)
            taken.truncate(to: 0)
            byteCount = 0
        }
        if taken.rowCount > 0 { try rows.add(taken) }
    }

    /// Computes the results. That reads the graph, so it comes before any row of the table is passed on.
    func reduce() throws(GraphError) {
        let (sink, batch) = (TakingSink(frame, next: nil), Batch(slotCount: frame.slotCount))
        sink.take = { [results] found throws(GraphError) in
            try results.add(found)
            return true
        }
        let reducer = reducer.make(frame, next: sink)
        var otherByteCount: Int { frame.heldByteCount - rows.heldByteCount - results.heldByteCount }
        let (before, length) = (otherByteCount, min(frame.batchRowCount, 256))
        var (last, partCount) = ((hash: Value.null, weight: Value.null), 0)
        // Of the rows in the batch, and of those that the second operator has got since it began anew.
        var batchByteCount = 0
        var partByteCount = 0
        func push(endsPart: Bool) throws(GraphError) {
            if case .integer(let weight) = last.weight { try reducer.weigh(Int(weight)) }
            if batch.rowCount > 0 { _ = try reducer.push(batch) }
            batch.truncate(to: 0)
            batchByteCount = 0
            guard endsPart else { return }
            try reducer.finish()
            reducer.reset()
            frame.release(otherByteCount - before)
            partCount = 0
            partByteCount = 0
        }
        try rows.forEachRow { source, row throws(GraphError) in
            let next = (hash: source.value(hash, row), weight: source.value(weight, row))
            let endsPart = (partCount >= length || partByteCount >= frame.batchByteCount) && next.hash != last.hash
            let isFull = batch.rowCount >= length || batchByteCount >= frame.batchByteCount
            if endsPart || isFull || next.weight != last.weight { try push(endsPart: endsPart) }
            batch.append(row, of: source, spilledSlots)
            let byteCount = source.byteCount(spilledSlots, row: row)
            batchByteCount += byteCount
            partByteCount += byteCount
            (batch.rowCount, partCount, last) = (batch.rowCount + 1, partCount + 1, next)
            return true
        }
        try push(endsPart: true)
    }

    /// Lets an operator pass the results on.
    func passResults(by owner: Operator) throws(GraphError) {
        try forEachResult { batch throws(GraphError) in
            let byteCount = batch.byteCount(outputs)
            return try owner.pass(batch) ? owner.drainIfHeavy(adding: byteCount) : false
        }
    }

    /// Hands the results to `take` in batches, until that returns false.
    func forEachResult(_ take: (Batch) throws(GraphError) -> Bool) throws(GraphError) {
        var byteCount = 0
        let batch = Batch(slotCount: frame.slotCount)
        try results.forEachRow { source, row throws(GraphError) in
            batch.append(row, of: source, outputs)
            batch.rowCount += 1
            byteCount = addSaturating(byteCount, source.byteCount(outputs, row: row))
            guard batch.rowCount >= frame.batchRowCount || byteCount >= frame.batchByteCount else { return true }
            byteCount = 0
            defer { batch.truncate(to: 0) }
            return try take(batch)
        }
        if batch.rowCount > 0 { _ = try take(batch) }
    }
}
