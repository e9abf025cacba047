internal import GraphModel

/// The results of a subquery that depends on its row only by some keys. Rows with equal keys share them.
final class KeyedResults {
    fileprivate var keys: RowNumbering
    /// For each column of the results, the value for each number of the keys.
    fileprivate var columns: [ContiguousArray<Value>] = []
    /// What the findings count for it.
    fileprivate var byteCount = 0

    fileprivate var rowCount = 0

    /// More keys than these are taken to be different for all rows.
    private static let countMaximum = 1 << 16
    private static let byteCountMaximum = 64 << 20
    /// Nodes of which hardly one has come twice in so many rows are taken to come from a scan.
    private static let trialRowCount = 1 << 12

    /// Whether it is worth keeping for more rows.
    fileprivate func isUseful(_ subplan: Subplan, _ frame: Frame) -> Bool {
        let areNodes = subplan.joinKeys.allSatisfy { if case .slot(let slot) = $0.shape { slot.isID } else { false } }
        if areNodes, rowCount >= Self.trialRowCount, keys.count > rowCount - rowCount / 20 { return false }
        return keys.count <= Self.countMaximum
            && byteCount <= min(Self.byteCountMaximum, frame.control.byteCountMaximum / 16)
    }

    fileprivate init(keyCount: Int) { keys = RowNumbering(keyCount: keyCount) }
}

extension Frame {
    /// The results of a subquery for all rows of a batch, column by column; nil when it has to run for each row.
    ///
    /// - Parameter compute: runs the subquery for a batch of those rows whose keys are new.
    func results(
        of subplan: Subplan, for outside: Batch, compute: (Batch) throws(GraphError) -> [ContiguousArray<Value>]
    ) -> [ContiguousArray<Value>]? {
        guard !subplan.joinKeys.isEmpty, outside.rowCount >= vectorRowCountMinimum,
            let known = findings.results[subplan.number] ?? KeyedResults(keyCount: subplan.joinKeys.count)
        else { return nil }
        let before = heldByteCount
        defer { batch = outside }
        let isComplete = (try? add(outside, to: known, subplan, compute)) != nil
        let byteCount = heldByteCount - before
        release(byteCount)
        findings.byteCount += byteCount
        known.byteCount += byteCount
        known.rowCount += outside.rowCount
        guard isComplete, known.isUseful(subplan, self) else {
            findings.byteCount -= known.byteCount
            findings.results[subplan.number] = .some(nil)
            return isComplete ? known.values : nil
        }
        findings.results[subplan.number] = known
        return known.values
    }

    private func add(
        _ outside: Batch, to known: KeyedResults, _ subplan: Subplan,
        _ compute: (Batch) throws(GraphError) -> [ContiguousArray<Value>]
    ) throws(GraphError) {
        var vectors = VectorEvaluator()
        batch = outside
        try known.keys.number(subplan.joinKeys, self, &vectors)
        if known.keys.newRows.isEmpty { return }
        let new = Batch(slotCount: slotCount)
        new.append(known.keys.newRows[...], of: outside, Array(Set(subplan.joinKeys.flatMap(\.slots))))
        for (place, values) in try compute(new).enumerated() {
            try hold(values.reduce(0) { addSaturating($0, $1.byteCount) })
            if place == known.columns.count { known.columns.append([]) }
            known.columns[place] += values
        }
    }
}

extension KeyedResults {
    /// For the rows that were numbered last.
    fileprivate var values: [ContiguousArray<Value>] {
        columns.map { column in ContiguousArray(keys.numbers.lazy.map { column[$0] }) }
    }
}
