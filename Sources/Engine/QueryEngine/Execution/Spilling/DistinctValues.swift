internal import GraphModel

/// The values that an aggregate with DISTINCT has seen in each group.
///
/// Once memory is short, its table takes no more. Pairs of a group and a value that it lacks go to a ``HashOverflow``,
/// which gives each of them back once, in the order of their first rows. The aggregate has had none of them before.
struct DistinctValues {
    private var table: RowNumbering
    private var overflow: Overflow?

    private struct Overflow {
        let pairs: HashOverflow
        let group: Slot
        let value: Slot
    }

    init(for aggregate: Step.Aggregate, isGrouped: Bool) {
        let count = aggregate.argument?.keyParts.count ?? 1
        table = RowNumbering(keyCount: aggregate.isDistinct ? count + (isGrouped ? 1 : 0) : 0)
    }

    /// Takes the rows of the frame's batch, in slices where their values are large.
    ///
    /// - Parameter takeNew: gets a table whose new rows the aggregate must take now, and their groups. The frame's batch is
    ///   the slice.
    mutating func add(
        _ argument: Compiled, within groups: Groups, _ frame: Frame, _ vectors: inout VectorEvaluator,
        takeNew: (inout RowNumbering, Groups) throws(GraphError) -> Void
    ) throws(GraphError) {
        let whole = frame.batch
        _ = try whole.offerInSlices { batch, rows throws(GraphError) in
            if batch === whole { return try take(argument, within: groups, frame, &vectors, takeNew) }
            frame.batch = batch
            vectors.begin()
            defer {
                frame.batch = whole
                vectors.begin()
            }
            return try take(argument, within: groups.map { ContiguousArray($0[rows]) }, frame, &vectors, takeNew)
        }
    }

    private mutating func take(
        _ argument: Compiled, within groups: Groups, _ frame: Frame, _ vectors: inout VectorEvaluator,
        _ takeNew: (inout RowNumbering, Groups) throws(GraphError) -> Void
    ) throws(GraphError) -> SliceOutcome {
        if overflow == nil, !argument.isRandom,
            let directory = frame.spillDirectory(holding: table.heldByteCount, counted: table.heldByteCount)
        {
            try beginOverflow(in: directory, frame)
        }
        let byteCountMaximum = frame.byteCountMaximum(for: frame.batch)
        guard try table.number(argument.keyParts, within: groups, byteCountMaximum: byteCountMaximum, frame, &vectors)
        else { return .tooHeavy }
        if let overflow { try spillUnknown(argument, within: groups, to: overflow, frame) }
        try takeNew(&table, groups)
        return .taken(wantsMore: true)
    }

    private func spillUnknown(_ argument: Compiled, within groups: Groups, to overflow: Overflow, _ frame: Frame)
        throws(GraphError)
    {
        let unknown = Batch(slotCount: 0)
        var byteCount = 0
        for row in table.numbers.indices where table.numbers[row] < 0 {
            let value = try argument.evaluate(frame, row)
            if value.isNull { continue }
            unknown.columns[overflow.group.index].values.append(.integer(Int64(groups?[row] ?? 0)))
            unknown.columns[overflow.value.index].values.append(value)
            unknown.rowCount += 1
            byteCount = addSaturating(byteCount, value.byteCount)
            guard byteCount >= frame.batchByteCount else { continue }
            try Self.spill(unknown, to: overflow, frame)
            byteCount = 0
        }
        try Self.spill(unknown, to: overflow, frame)
    }

    private static func spill(_ pairs: Batch, to overflow: Overflow, _ frame: Frame) throws(GraphError) {
        let rows = exchange(&frame.batch, with: pairs)
        defer { frame.batch = rows }
        try overflow.pairs.add(rowsWithout: ContiguousArray(repeating: -1, count: pairs.rowCount))
        pairs.truncate(to: 0)
    }

    private mutating func beginOverflow(in directory: SpillDirectory, _ frame: Frame) throws(GraphError) {
        table.close()
        let first = frame.slotCount + HashOverflow.extraSlotCount(keyCount: 2)
        let slots = [first, first + 1].map { Slot(index: $0, holding: .value) }
        let pairs = try HashOverflow(
            frame, in: directory, keys: slots.map(Compiled.reading), inputs: slots, outputs: slots
        ) {
            keys, number in DistinctPlan(keys: keys, slots: slots + [number], maySpill: false)
        }
        overflow = Overflow(pairs: pairs, group: slots[0], value: slots[1])
    }

    /// Hands over the spilled values with their groups. Call it after the last row.
    mutating func takeSpilled(_ take: (Value, _ group: Int, Frame) throws(GraphError) -> Void) throws(GraphError) {
        guard let overflow = overflow.take() else { return }
        try overflow.pairs.reduce()
        try overflow.pairs.forEachResult { batch throws(GraphError) in
            for row in 0..<batch.rowCount {
                guard case .integer(let group) = batch.value(overflow.group, row) else { continue }
                try take(batch.value(overflow.value, row), Int(group), overflow.pairs.frame)
            }
            return true
        }
    }

    mutating func removeAll() {
        table.removeAll()
        overflow = nil
    }
}
