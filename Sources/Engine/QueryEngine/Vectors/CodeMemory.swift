internal import GraphModel
internal import Storage

/// Remembers what an expression gives for each string that the segments keep only once, where the expression reads
/// nothing but that property. `p.country = 'FI'` or `toLower(p.country)` then is computed once for each country in each
/// segment, and the other rows only look their code up.
///
/// Other strings of nodes have no codes. Once there have been more rows than nodes, the id serves as the code. Labels and
/// types have codes too, for `labels(n)` and `type(r)`. Integers that lie close together are their own codes, where the
/// expression would go row by row. Dates and times have one code for each period that the expression tells apart
/// (``TemporalGrain``): `date.truncate('month', p.made)` is computed once for each day.
struct CodeMemory {
    /// What it needs once it is used.
    private final class Parts {
        let codes = Vector()
        /// The rows whose answers must be computed.
        let unknown: Batch
        var vectors = VectorEvaluator(usesCodes: false)
        var computed: ContiguousArray<Int> = []
        /// The code of each of these rows.
        var unknownCodes: ContiguousArray<Int> = []
        /// The first `waitingCount` are the rows that wait for an answer. Meanwhile each has -2 less the number of its
        /// row in `unknown` as its answer.
        var waiting: ContiguousArray<Int> = []
        var waitingCount = 0

        init(_ frame: Frame) { unknown = Batch(slotCount: frame.slotCount) }
    }

    /// Replaces the numbers by an answer for each row of the frame's batch. A negative answer is not remembered.
    /// Returns false when it gives up.
    typealias Computation = (inout VectorEvaluator, inout ContiguousArray<Int>) throws(GraphError) -> Bool

    /// What the codes stand for.
    private enum Meaning: Equatable {
        case strings(generation: UInt32)
        case nodes(TransactionID)
        case kinds(TransactionID)
        /// Code 0 stands for null, and code 1 for this integer.
        case integers(from: Int64)
        case periods(Temporal.Sort)
    }

    /// With more nodes the answers would take too much memory.
    static let nodeCountMaximum = 1 << 21

    private static let integerCount = 1 << 16

    /// By code; -1 where nothing is known yet. During a call, -2 and less stand for the rows of ``Parts/unknown``.
    private var answers: ContiguousArray<Int32> = []
    private var meaning: Meaning?
    private var parts: Parts?
    private var rowCount = 0
    /// After a batch in which many rows had no code, it waits until `rowCount` reaches this.
    private var pauseEnd = 0
    private var hasMetOtherValues = false
    /// Made for the first batch, and given up when a batch has no codes of periods.
    private var temporals: TemporalProperty?
    private var mayHavePeriods = true

    /// Replaces `numbers` by an answer for each row of the frame's batch.
    ///
    /// - Parameter compute: gets a batch with the first row of each new code, and with the rows that have no code.
    /// - Returns: false, and no answers, when codes would not save work or `compute` gives up.
    mutating func answer(
        _ expression: VectorExpression?, _ frame: Frame, into numbers: inout ContiguousArray<Int>,
        _ compute: Computation
    ) throws(GraphError) -> Bool {
        rowCount += frame.batch.rowCount
        guard rowCount >= max(frame.batchRowCount, pauseEnd), frame.batch.rowCount >= frame.vectorRowCountMinimum,
            let expression, let (slot, key) = expression.onlyInput, let parts = readCodes(slot, key, expression, frame)
        else { return false }
        let (batch, codes, hitCount) = (frame.batch, parts.codes.cells, frame.hitCount)
        defer { (frame.batch, frame.hitCount) = (batch, hitCount &+ (key == nil ? 0 : codes.count)) }
        numbers.overwrite(count: codes.count) { lookUp(codes, batch.columns[slot.index].ids, slot, parts, into: $0) }
        if parts.waitingCount == 0 { return true }
        frame.batch = parts.unknown
        parts.vectors.begin()
        var isComputed = false
        defer { if !isComputed { meaning = nil } }
        isComputed = try compute(&parts.vectors, &parts.computed)
        guard isComputed else { return false }
        let (computed, waiting) = (parts.computed, parts.waiting[..<parts.waitingCount])
        numbers.withUnsafeMutableBufferPointer { numbers in
            for row in waiting { numbers[row] = computed[-2 &- numbers[row]] }
        }
        var missingCount = 0
        for (code, answer) in zip(parts.unknownCodes, computed) {
            if code >= 0 { answers[code] = Int32(truncatingIfNeeded: answer) } else { missingCount += 1 }
        }
        if missingCount * 4 > codes.count { pauseEnd = rowCount + 8 * codes.count }
        return true
    }

    private mutating func lookUp(
        _ codes: Vector.Cells, _ ids: ContiguousArray<UInt64>, _ slot: Slot, _ parts: Parts,
        into numbers: UnsafeMutableBufferPointer<Int>
    ) {
        parts.waitingCount = 0
        let only = UnsafeBufferPointer(start: codes.words, count: codes.count).onlyValue
        if let only, only >= 0, answers[Int(only)] >= 0 { return numbers.update(repeating: Int(answers[Int(only)])) }
        let first = answers.lookUp(codes.words, codes.rows, into: numbers.baseAddress)
        if first == codes.count { return }
        var (unknown, unknownCodes, waitingCount) = (ContiguousArray<UInt64>(), ContiguousArray<Int>(), 0)
        parts.waiting.overwrite(count: codes.count) { waiting in
            answers.withUnsafeMutableBufferPointer { answers in
                for row in first..<codes.count {
                    let code = Int(truncatingIfNeeded: codes.words[row])
                    var answer = answers.indices.contains(code) ? answers[code] : -1
                    if answer == -1 {
                        answer = Int32(-2 - unknown.count)
                        if answers.indices.contains(code) { answers[code] = answer }
                        unknown.append(ids[row])
                        unknownCodes.append(code)
                    }
                    // Without a branch: in a new segment, rows that wait and rows that do not follow in no order.
                    (numbers[row], waiting[waitingCount]) = (Int(answer), row)
                    waitingCount &+= answer < 0 ? 1 : 0
                }
            }
        }
        (parts.unknown.columns[slot.index].ids, parts.unknown.rowCount) = (unknown, unknown.count)
        (parts.unknownCodes, parts.waitingCount) = (unknownCodes, waitingCount)
    }

    private mutating func readCodes(_ slot: Slot, _ name: Int?, _ expression: VectorExpression, _ frame: Frame)
        -> Parts?
    {
        let (transaction, ids, areNodes) = (
            frame.transaction, frame.batch.columns[slot.index].ids, slot.holding == .node
        )
        guard let key = name.map(frame.token) else {
            let count = transaction.kindCount(ofNodes: areNodes)
            guard transaction.isReadOnly, rowCount >= count else { return nil }
            let parts = begin(.kinds(transaction.snapshotTransactionID), count, frame)
            transaction.readKinds(of: ids, areNodes: areNodes, into: parts.codes)
            return parts
        }
        let (count, generation) = transaction.codes(key, ofNodes: areNodes)
        // The first row with a code costs as much as several rows of a vector.
        if count > 0, rowCount >= count {
            let parts = begin(.strings(generation: generation), count + 1, frame)
            transaction.readCodes(key, of: ids, areNodes: areNodes, into: parts.codes)
            return parts
        }
        if count == 0, mayHavePeriods, expression.goesRowByRow || expression.isProperty,
            let parts = readPeriods(slot, key, expression.temporalGrain, frame)
        {
            return parts
        }
        if count == 0, !hasMetOtherValues, expression.goesRowByRow,
            let parts = readIntegers(key, of: ids, areNodes: areNodes, frame)
        {
            return parts
        }
        let end = Int(transaction.nodeIDEnd)
        guard count == 0, areNodes, transaction.isReadOnly, end <= Self.nodeCountMaximum, rowCount > 2 * end,
            let first = ids.first
        else { return nil }
        // Numbers are read as fast as answers.
        if meaning == nil {
            guard first != noID, case .string? = transaction.property(key, ofNode: NodeID(first)) else { return nil }
        }
        let parts = begin(.nodes(transaction.snapshotTransactionID), end, frame)
        parts.codes.produce(.integer, ids.count) { ids[$0] < end ? Int64(truncatingIfNeeded: ids[$0]) : -1 }
        return parts
    }

    private mutating func readPeriods(_ slot: Slot, _ key: TokenID, _ grain: TemporalGrain, _ frame: Frame) -> Parts? {
        let property = temporals ?? TemporalProperty()
        mayHavePeriods = property.read(slot, key, frame) && property.hasCodes(grain)
        temporals = mayHavePeriods ? property : nil
        guard mayHavePeriods, let sort = property.sort else { return nil }
        let parts = begin(.periods(sort), TemporalProperty.periodCountMaximum + 1, frame)
        property.findCodes(grain, into: parts.codes)
        return parts
    }

    private mutating func readIntegers(_ key: TokenID, of ids: ContiguousArray<UInt64>, areNodes: Bool, _ frame: Frame)
        -> Parts?
    {
        let codes = ownParts(frame).codes
        guard frame.transaction.read(key, of: ids, areNodes: areNodes, into: codes), codes.kind == .integer else {
            hasMetOtherValues = codes.kind != .null
            return nil
        }
        let cells = codes.cells
        var lowest =
            (cells.rows.first { !cells.isNull[$0] }.map { cells.words[$0] } ?? 0) &- Int64(Self.integerCount / 2)
        if case .integers(let known) = meaning { lowest = known }
        let parts = begin(.integers(from: lowest), Self.integerCount + 1, frame)
        for row in cells.rows {
            let distance = cells.words[row] &- lowest
            cells.words[row] = cells.isNull[row] ? 0 : 0..<Int64(Self.integerCount) ~= distance ? distance + 1 : -1
        }
        return parts
    }

    private mutating func begin(_ meaning: Meaning, _ codeCount: Int, _ frame: Frame) -> Parts {
        if meaning != self.meaning { (answers, self.meaning) = (.init(repeating: -1, count: codeCount), meaning) }
        return ownParts(frame)
    }

    private mutating func ownParts(_ frame: Frame) -> Parts {
        let parts = self.parts ?? Parts(frame)
        self.parts = parts
        return parts
    }

    /// Forgets the execution.
    mutating func reset() { if rowCount > 0 { self = CodeMemory() } }
}

extension UnsafeBufferPointer where Element: FixedWidthInteger {
    /// The value that all elements have; nil when they differ.
    @inline(__always)
    var onlyValue: Element? {
        guard let first, last == first, self[count / 2] == first, self[count / 3] == first else { return nil }
        // Without an early end the loop uses vector instructions.
        return reduce(0) { $0 | ($1 ^ first) } == 0 ? first : nil
    }
}
