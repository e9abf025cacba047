internal import GraphModel

/// What an operator has done with some rows.
enum SliceOutcome {
    /// It has taken them.
    case taken(wantsMore: Bool)
    /// It has done nothing, because the values that it makes of them exceed ``Frame/byteCountMaximum(for:)``.
    case tooHeavy
}

extension Frame {
    /// The most bytes of new values that an operator may make of these rows at once.
    func byteCountMaximum(for batch: Batch) -> Int { batch.rowCount > 1 ? batchByteCount : .max }
}

extension Batch {
    /// Offers all rows at once, and smaller and smaller slices while `take` finds them too heavy. Returns false when no more
    /// rows are wanted.
    ///
    /// Expressions change nothing, so an operator may drop the values of one try and compute them again. It must take a
    /// single row.
    ///
    /// - Parameter take: gets the rows, and where they are in this batch.
    @inline(__always)
    func offerInSlices(_ take: (Batch, Range<Int>) throws(GraphError) -> SliceOutcome) throws(GraphError) -> Bool {
        if case .taken(let wantsMore) = try take(self, 0..<rowCount) { return wantsMore }
        return try offerSlices(take)
    }

    private func offerSlices(_ take: (Batch, Range<Int>) throws(GraphError) -> SliceOutcome) throws(GraphError) -> Bool
    {
        let shrinkFactor = 4
        runs?.expand(into: self)
        var sliceRowCount = max(1, rowCount / shrinkFactor)
        var start = 0
        while start < rowCount {
            let rows = start..<min(start + sliceRowCount, rowCount)
            switch try take(slice(rows), rows) {
            case .taken(wantsMore: false): return false
            case .taken(wantsMore: true): start = rows.upperBound
            case .tooHeavy:
                assert(rows.count > 1, "a single row is never too heavy")
                sliceRowCount = max(1, rows.count / shrinkFactor)
            }
        }
        return true
    }

    /// A batch with some of its rows, in all columns that are filled.
    private func slice(_ rows: Range<Int>) -> Batch {
        let part = Batch(slotCount: 0)
        part.rowCount = rows.count
        part.indexedColumn = indexedColumn
        part.columns = columns
        for (index, column) in columns.stored.enumerated() {
            part.columns.stored[index] = Column(
                ids: column.ids.count >= rowCount ? ContiguousArray(column.ids[rows]) : [],
                values: column.values.count >= rowCount ? ContiguousArray(column.values[rows]) : [])
        }
        return part
    }
}
