internal import GraphModel

/// A pattern comprehension or `COLLECT { }` that runs once for all rows of a batch, so that its steps work on vectors.
///
/// An operator makes the lists before it evaluates an expression row by row, and drops them afterwards. After an error, and
/// where the lists are long, there are none, and each row runs the subquery on its own.
struct ListSubquery: Sendable {
    let subplan: Subplan
    /// The slot in which the subplan keeps the number of the outer row.
    let row: Slot
    let element: Slot

    /// For the lists of one batch together.
    fileprivate static let byteCountMaximum = 16 << 20
    /// No client gets it: the rows then run on their own.
    fileprivate static let tooLong = GraphError(.queryMemory, "the lists of a batch are too long to be made together")
}

extension Frame {
    /// Fills ``batchLists`` for the batch that expressions read. Returns the memory that it holds for them, in bytes.
    @inline(__always)
    func makeLists(_ subqueries: [ListSubquery]) -> Int {
        subqueries.isEmpty || batch.rowCount < vectorRowCountMinimum ? 0 : subqueries.reduce(0) { $0 + make($1) }
    }

    /// - Parameter byteCount: what ``makeLists(_:)`` has returned.
    @inline(__always)
    func dropLists(_ subqueries: [ListSubquery], _ byteCount: Int) {
        if subqueries.isEmpty { return }
        for subquery in subqueries { batchLists[subquery.subplan.number] = [] }
        release(byteCount)
    }

    private func make(_ subquery: ListSubquery) -> Int {
        let shared = results(of: subquery.subplan, for: batch) { rows throws(GraphError) in
            batch = rows
            guard let lists = try lists(subquery) else { throw ListSubquery.tooLong }
            return [lists]
        }
        if let shared {
            batchLists[subquery.subplan.number] = shared[0]
            return 0
        }
        let before = heldByteCount
        if let lists = try? lists(subquery) {
            batchLists[subquery.subplan.number] = lists
        } else {
            release(heldByteCount - before)
        }
        return heldByteCount - before
    }

    private func lists(_ subquery: ListSubquery) throws(GraphError) -> ContiguousArray<Value>? {
        var elements = ContiguousArray(repeating: [Value](), count: batch.rowCount)
        var byteCount = 0
        try run(subquery.subplan, forAllOf: batch, numberedIn: subquery.row) { found throws(GraphError) in
            let more = found.byteCount([subquery.element])
            byteCount = addSaturating(byteCount, more)
            if byteCount > ListSubquery.byteCountMaximum { return false }
            try hold(more)
            let rows = found.columns[subquery.row.index].ids
            var start = 0
            while start < found.rowCount {
                let (row, end) = (Int(rows[start]), rows[start...].firstIndex { $0 != rows[start] } ?? rows.count)
                if subquery.element.isID {
                    elements[row] += (start..<end).lazy.map { found.value(subquery.element, $0) }
                } else {
                    elements[row] += found.columns[subquery.element.index].values[start..<end]
                }
                start = end
            }
            return true
        }
        if byteCount > ListSubquery.byteCountMaximum { return nil }
        var lists: ContiguousArray<Value> = []
        let empty = Value.list([])
        for own in elements { lists.append(own.isEmpty ? empty : try list(own)) }
        return lists
    }
}
