internal import GraphModel

extension Frame {
    /// Records that an operator keeps this many bytes, until it releases them or the execution ends. Throws
    /// `.queryMemory` when the query keeps more than it may, and `.memoryBudget` when the server has no room.
    func hold(_ byteCount: Int) throws(GraphError) {
        heldByteCount = addSaturating(heldByteCount, byteCount)
        if keptByteCount > control.byteCountMaximum {
            if lookupByteCount > 0 { giveUpLookups() }
            if keptByteCount > control.byteCountMaximum { throw tooMuchMemory() }
        }
        if keptByteCount > reservedByteCount { try reserve(keptByteCount) }
    }

    /// What operators may hold beyond their reservation.
    static var unreservedByteCount: Int { 128 << 10 }

    @inline(never)
    private func reserve(_ byteCount: Int) throws(GraphError) {
        let reservation = share.reservation ?? MemoryReservation(.queries, in: control.memory.budget)
        share.reservation = reservation
        let wanted = min(byteCount, 1 << 48) * QueryMemory.overheadFactor
        if control.memory.takesOnlySpare, !reservation.resizeIfSpare(to: wanted) { throw tooMuchMemory() }
        try reservation.resize(to: wanted)
        share.coveredByteCount = addSaturating(byteCount, Self.unreservedByteCount)
        control.reservedByteCount = reservation.byteCount
    }

    private var reservedByteCount: Int { share.coveredByteCount }

    func endReservation() { share = QueryReservation() }

    /// The memory that an operator may keep although others need it. Shorter runs would make too many passes.
    var runByteCount: Int {
        control.memory.spill?.forcedByteCount
            ?? min(control.byteCountMaximum / 16, control.memory.budget.limit / 128, 64 << 20)
    }

    /// Where an operator has to spill to; nil while it may keep its rows.
    ///
    /// - Parameters:
    ///   - byteCount: what it holds.
    ///   - counted: how much of that the frame knows of.
    func spillDirectory(holding byteCount: Int, counted: Int) -> SpillDirectory? {
        guard let directory = control.memory.spill else { return nil }
        if let forced = directory.forcedByteCount { return byteCount >= forced ? directory : nil }
        let budget = control.memory.budget
        guard byteCount >= runByteCount / 8 else { return nil }
        let isShort =
            budget.isUnderPressure || addSaturating(keptByteCount, byteCount - counted) > control.byteCountMaximum / 2
        return isShort && (byteCount >= runByteCount || budget.byteCount > budget.limit / 4 * 3) ? directory : nil
    }

    /// What operators hold, and what outlives the runs of subplans.
    private var keptByteCount: Int { addSaturating(heldByteCount, (lastFindings?.byteCount ?? 0) + lookupByteCount) }

    /// Records that memory counted by ``hold(_:)`` is free again.
    func release(_ byteCount: Int) {
        heldByteCountPeak = max(heldByteCountPeak, keptByteCount)
        heldByteCount -= byteCount
        // A smaller reservation is never refused.
        if keptByteCount < reservedByteCount - 4 * Self.unreservedByteCount { try? reserve(keptByteCount) }
    }

    /// Records that what took `held` bytes so far now takes `byteCount`.
    func hold(_ byteCount: Int, insteadOf held: inout Int) throws(GraphError) {
        if byteCount < held { release(held - byteCount) } else { try hold(byteCount - held) }
        held = byteCount
    }

    private func tooMuchMemory() -> GraphError {
        GraphError(
            .queryMemory,
            "the query needs more memory than one may hold, \(control.byteCountMaximum) bytes: ask for fewer rows at once, or raise the limit"
        )
    }

    /// Records the memory of rows that an operator keeps.
    func hold(rowsOf batch: Batch, _ slots: [Slot]) throws(GraphError) { try hold(batch.byteCount(slots)) }

    /// Counts one step of a loop inside an expression. Every 4096 steps it checks whether the query must end, and
    /// throws if so.
    @inline(__always)
    func step() throws(GraphError) { try step(1) }

    /// Counts the steps of copying or scanning so many bytes.
    @inline(__always)
    func step(forBytes byteCount: Int) throws(GraphError) { try step(min(byteCount >> 10, 4096)) }

    /// Counts several steps at once, for a loop that does little in each of them.
    @inline(__always)
    func step(_ count: Int) throws(GraphError) {
        stepCount &+= count
        if stepCount >= 4096 {
            stepCount = 0
            try checkControl()
        }
    }
}

extension Batch {
    /// Roughly the memory of these columns, in bytes.
    func byteCount(_ slots: [Slot]) -> Int {
        var sum = 0
        for slot in slots {
            if slot.isID {
                sum = addSaturating(sum, rowCount * MemoryLayout<UInt64>.stride)
            } else {
                // Rows that were made of one row share its large values.
                let values = columns[slot.index].values
                for row in values.indices {
                    sum = addSaturating(sum, values[row].byteCount(after: row > 0 ? values[row - 1] : nil))
                }
            }
        }
        return sum
    }

    /// The same for one row.
    func byteCount(_ slots: [Slot], row: Int) -> Int {
        slots.reduce(0) { sum, slot in
            if slot.isID { return sum + MemoryLayout<UInt64>.stride }
            let values = columns[slot.index].values
            return addSaturating(sum, values[row].byteCount(after: row > 0 ? values[row - 1] : nil))
        }
    }
}

extension Value {
    /// The memory that it adds to a column in which `previous` comes before it.
    @inline(__always)
    func byteCount(after previous: @autoclosure () -> Value?) -> Int {
        let whole = byteCount
        guard whole > Self.smallByteCountMaximum, let object, object === previous()?.object else { return whole }
        return MemoryLayout<Value>.stride
    }

    /// The object of a value that can be large.
    private var object: AnyObject? {
        switch self {
        case .string(let string): string
        case .bytes(let bytes): bytes
        default: container
        }
    }

    /// Up to this size it is not worth asking whether rows share a value.
    static var smallByteCountMaximum: Int { 256 }

    /// The object of a list or map.
    @inline(__always)
    var container: AnyObject? {
        switch self {
        case .list(let list): list
        case .map(let map): map
        default: nil
        }
    }
}

// MARK: Values that queries make

/// Limits for a single value that a query makes. Code that goes through a value recurses to its depth and meets every
/// part of it.
enum ValueLimit {
    static let depthMaximum = 1000
    /// The largest size of a single value, in bytes, even if the query may use more.
    static let byteCountMaximum = 4 << 30
}

extension Frame {
    /// The most bytes that a single value may take in this execution.
    var valueByteCountMaximum: Int { min(control.byteCountMaximum, ValueLimit.byteCountMaximum) }

    /// Throws `.queryMemory` when a value of this many bytes would be too large. The budget counts the largest one, and as
    /// much again for what it is made of.
    @inline(__always)
    func requireRoom(forValueOf byteCount: Int) throws(GraphError) {
        if byteCount > valueByteCountMaximum { throw tooLarge() }
        if byteCount > Self.unreservedByteCount, case let total = addSaturating(keptByteCount, byteCount),
            total > reservedByteCount
        {
            try reserve(total)
        }
    }

    /// Reserves memory that a function takes only while it runs. Filling it takes time too, so it counts as steps.
    func reserve(scratchByteCount: Int) throws(GraphError) {
        try step(forBytes: scratchByteCount)
        let total = addSaturating(keptByteCount, scratchByteCount / QueryMemory.overheadFactor)
        if total > reservedByteCount { try reserve(total) }
    }

    private func tooLarge() -> GraphError {
        GraphError(
            .queryMemory,
            "a value becomes larger than \(valueByteCountMaximum) bytes, the most that one may take: build less at once, or raise the limit of what a query may hold"
        )
    }

    /// Makes a list for an expression. Throws `.queryMemory` when it is too large, and `.argumentError` when it is
    /// nested too deeply.
    func list(_ elements: [Value]) throws(GraphError) -> Value { try limited(.list(elements)) }

    /// Makes a map for an expression, with the same limits.
    func map(of entries: [(key: String, value: Value)]) throws(GraphError) -> Value {
        try limited(.map(MapValue(entries)))
    }

    /// Returns the value. Throws when it is too large or nested too deeply.
    func limited(_ value: Value) throws(GraphError) -> Value {
        try requireRoom(forValueOf: value.byteCount)
        return try Self.limitedInDepth(value)
    }

    static func limitedInDepth(_ value: Value) throws(GraphError) -> Value {
        guard value.depth > ValueLimit.depthMaximum else { return value }
        throw GraphError(
            .argumentError,
            "lists and maps stand \(value.depth) deep inside one another, \(ValueLimit.depthMaximum) is the most")
    }
}
