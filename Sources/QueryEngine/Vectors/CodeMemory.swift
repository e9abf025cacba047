internal import GraphModel
internal import Storage

/// Remembers what an expression gives for each string that the segments keep only once, where the expression reads
/// nothing but that property. `p.country = 'FI'` or `toLower(p.country)` then is computed once for each country in each
/// segment, and the other rows only look their code up.
struct CodeMemory {
    /// By code; -1 where nothing is known yet.
    private var answers: ContiguousArray<Int32> = []
    private var generation: UInt32 = 0
    private var codes: Vector?
    private var rowCount = 0

    /// Replaces `numbers` by an answer for each row of the frame's batch.
    ///
    /// - Parameter answer: computes one row. A negative answer is not remembered.
    /// - Returns: false, and no answers, when codes would not save work.
    mutating func answer(
        _ expression: VectorExpression?, _ frame: Frame, into numbers: inout ContiguousArray<Int>,
        _ answer: (Int) throws(GraphError) -> Int
    ) throws(GraphError) -> Bool {
        rowCount += frame.batch.rowCount
        guard rowCount >= frame.batchRowCount, frame.batch.rowCount >= frame.vectorRowCountMinimum,
            let (slot, key) = expression?.onlyProperty, let cells = readCodes(slot, key, frame)
        else { return false }
        let hitCount = frame.hitCount
        numbers.overwrite(count: cells.count) { _ in }
        var row = 0
        while row < cells.count {
            row = numbers.withUnsafeMutableBufferPointer { answers.lookUp(cells.words, from: row, into: $0) }
            if row == cells.count { break }
            numbers[row] = try answer(row)
            if cells.words[row] >= 0 { answers[Int(cells.words[row])] = Int32(truncatingIfNeeded: numbers[row]) }
            row += 1
        }
        frame.hitCount = hitCount &+ cells.count
        return true
    }

    private mutating func readCodes(_ slot: Slot, _ name: Int, _ frame: Frame) -> Vector.Cells? {
        let (key, areNodes) = (frame.token(name), slot.holding == .node)
        let (count, generation) = frame.transaction.codes(key, ofNodes: areNodes)
        // The first row with a code costs as much as several rows of a vector.
        guard count > 0, rowCount >= 4 * count else { return nil }
        if answers.isEmpty || generation != self.generation {
            (answers, self.generation) = (ContiguousArray(repeating: -1, count: count + 1), generation)
        }
        let vector = codes ?? Vector()
        codes = vector
        frame.transaction.readCodes(key, of: frame.batch.columns[slot.index].ids, areNodes: areNodes, into: vector)
        let cells = vector.cells
        let missingCount = cells.rows.reduce(0) { $0 &+ Int(UInt64(bitPattern: cells.words[$1]) >> 63) }
        return missingCount * 4 <= cells.count ? cells : nil
    }

    /// Forgets the execution.
    mutating func reset() { if rowCount > 0 { self = CodeMemory() } }
}
