internal import GraphModel
internal import Storage

/// A hash join: a scan of nodes for each row, of which only those are wanted whose keys equal the row's. Without
/// keys it is a Cartesian product, with the nodes that pass the tests.
///
/// It only leaves out nodes that cannot be equal. The equalities and tests stay in the plan as filters. So it may scan plainly
/// instead: for the first few rows, when the table would not fit in memory, and when a key fails with an error. The
/// filters do nothing as long as all rows came from a table of plain values.
struct JoinedScanPlan: OperatorPlan {
    let scan: ScanPlan
    let join: Step.Join
    /// Runs in place of the scan.
    let part: Subplan?
    /// The slots of nodes and relationships that it fills.
    let produced: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { JoinedScanOperator(frame, next: next, self) }
}

private final class JoinedScanOperator: BatchingOperator {
    private struct Table {
        /// Clauses behind `CALL { … } IN TRANSACTIONS` see one transaction after the other.
        let transaction: Transaction
        var keys: RowNumbering
        /// The ids for each slot, sorted by the number of their keys, and where those of each number begin.
        var columns: [ContiguousArray<UInt64>] = []
        var starts: ContiguousArray<Int> = []
        var byteCount = 0
        /// Whether nodes with the number of a row's keys are sure to fulfil the equalities.
        var isExact = false
    }

    private let plan: JoinedScanPlan
    private var table: Table?
    private var hasFailed = false
    private var rowCount = 0
    private var vectors = VectorEvaluator()
    private static let sameForAll = [Compiled(evaluate: { _, _ in .integer(0) }, slots: [], text: "0")]
    private var nodeKeys: [Compiled] { plan.join.nodeKeys.isEmpty ? Self.sameForAll : plan.join.nodeKeys }
    private var rowKeys: [Compiled] { plan.join.rowKeys.isEmpty ? Self.sameForAll : plan.join.rowKeys }
    /// To make the table costs about as much as so many scans.
    private static let plainRowCountMaximum = 4

    init(_ frame: Frame, next: Operator, _ plan: JoinedScanPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.scan.carried, produced: plan.produced)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        rowCount += batch.rowCount
        guard rowCount > Self.plainRowCountMaximum, findKeys(of: batch), let table else {
            frame.isJoinExact[plan.scan.slot] = false
            guard let part = plan.part else { return try scan(plan.scan, for: batch) }
            return try run(part, forEachRowOf: batch)
        }
        frame.isJoinExact[plan.scan.slot] = table.isExact && frame.isJoinExact[plan.scan.slot] ?? true
        for (row, number) in table.keys.numbers.enumerated() where number >= 0 {
            var start = table.starts[number]
            let end = table.starts[number + 1]
            while start < end {
                let count = min(end - start, frame.batchRowCount)
                for index in produced.indices {
                    output.columns[produced[index].index].ids.append(
                        contentsOf: table.columns[index][start..<start + count])
                }
                output.append(row, of: batch, carried, count: count)
                output.rowCount += count
                start += count
                if try !flushIfFull() { return false }
            }
        }
        return true
    }

    private func run(_ part: Subplan, forEachRowOf batch: Batch) throws(GraphError) -> Bool {
        var wantsMore = true
        for row in 0..<batch.rowCount where wantsMore {
            try frame.run(part, row, of: batch) { found throws(GraphError) in
                output.append(row, of: batch, carried, count: found.rowCount)
                output.append(all: found, produced)
                wantsMore = try flushIfFull()
                return wantsMore
            }
        }
        return wantsMore
    }

    /// Numbers the keys of the rows. Returns false when there is no table.
    private func findKeys(of batch: Batch) -> Bool {
        if hasFailed { return false }
        let heldByOthers = frame.heldByteCount - (table?.byteCount ?? 0)
        do throws(GraphError) {
            if table?.transaction !== frame.transaction {
                frame.release(table.take()?.byteCount ?? 0)
                table = try makeTable()
                table?.byteCount = frame.heldByteCount - heldByOthers
            }
            frame.batch = batch
            vectors.begin()
            try table?.keys.number(rowKeys, frame, &vectors)
        } catch {
            // The filters meet the same error if it concerns a row that they get.
            frame.release(frame.heldByteCount - heldByOthers)
            (table, hasFailed) = (nil, true)
        }
        return !hasFailed
    }

    /// Calls `take` with batches of all that the scan or the part finds.
    private func findAll(_ take: (Batch) throws(GraphError) -> Void) throws(GraphError) {
        if let part = plan.part {
            return try frame.run(part, 0) { found throws(GraphError) in
                try take(found)
                return true
            }
        }
        let (found, column) = (Batch(slotCount: frame.slotCount), plan.scan.slot.index)
        var (cursor, hasMore, filter) = (0 as UInt64, true, RowFilter())
        while hasMore {
            try frame.checkControl()
            found.clear(produced)
            hasMore = plan.scan.find(frame, cursor: &cursor, limit: 1024, into: &found.columns[column].ids)
            found.rowCount = found.columns[column].ids.count
            for test in plan.join.tests where found.rowCount > 0 {
                try filter.keep(found, produced, where: test, frame)
            }
            try take(found)
        }
    }

    private func makeTable() throws(GraphError) -> Table {
        let keys = nodeKeys
        var table = Table(transaction: frame.transaction, keys: RowNumbering(keyCount: keys.count))
        let rows = Batch(slotCount: frame.slotCount)
        // The rows without a null among their keys.
        var entries: ContiguousArray<(row: Int, number: Int)> = []
        try findAll { found throws(GraphError) in
            try frame.hold(found.rowCount * (16 + 16 * produced.count))
            frame.batch = found
            vectors.begin()
            try table.keys.number(keys, frame, &vectors)
            for row in 0..<found.rowCount
            where !keys.indices.contains(where: { table.keys.isNull(key: $0, row, frame) }) {
                entries.append((rows.rowCount + row, table.keys.numbers[row]))
            }
            rows.append(all: found, produced)
        }
        table.keys.close()
        table.isExact = frame.transaction.isReadOnly && table.keys.areValuesPlain
        table.starts = ContiguousArray(repeating: 0, count: table.keys.count + 1)
        for entry in entries { table.starts[entry.number] += 1 }
        for number in table.starts.indices.dropFirst() { table.starts[number] += table.starts[number - 1] }
        var order = ContiguousArray(repeating: 0, count: entries.count)
        for entry in entries.reversed() {
            table.starts[entry.number] -= 1
            order[table.starts[entry.number]] = entry.row
        }
        table.columns = produced.map { slot in
            let ids = rows.columns[slot.index].ids
            return ContiguousArray(order.lazy.map { ids[$0] })
        }
        return table
    }

    override func reset() {
        (table, hasFailed, rowCount) = (nil, false, 0)
        vectors.reset()
        super.reset()
    }
}
