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

    func make(_ frame: Frame, next: Operator) -> Operator { JoinedScanOperator(frame, next: next, self) }
}

private final class JoinedScanOperator: BatchingOperator {
    private struct Table {
        /// Clauses behind `CALL { … } IN TRANSACTIONS` see one transaction after the other.
        let transaction: Transaction
        var keys: RowNumbering
        /// The nodes, sorted by the number of their keys, and where those of each number begin.
        var nodes: ContiguousArray<UInt64> = []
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
        super.init(frame, next: next, carried: plan.scan.carried, produced: [plan.scan.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        rowCount += batch.rowCount
        guard rowCount > Self.plainRowCountMaximum, findKeys(of: batch), let table else {
            frame.isJoinExact[plan.scan.slot] = false
            return try scan(plan.scan, for: batch)
        }
        frame.isJoinExact[plan.scan.slot] = table.isExact && frame.isJoinExact[plan.scan.slot] ?? true
        for (row, number) in table.keys.numbers.enumerated() where number >= 0 {
            var start = table.starts[number]
            let end = table.starts[number + 1]
            while start < end {
                let count = min(end - start, frame.batchRowCount)
                output.columns[plan.scan.slot.index].ids.append(contentsOf: table.nodes[start..<start + count])
                output.append(row, of: batch, carried, count: count)
                output.rowCount += count
                start += count
                if try !flushIfFull() { return false }
            }
        }
        return true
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

    private func makeTable() throws(GraphError) -> Table {
        let (keys, column) = (nodeKeys, plan.scan.slot.index)
        var table = Table(transaction: frame.transaction, keys: RowNumbering(keyCount: keys.count))
        var found: ContiguousArray<(node: UInt64, number: Int)> = []
        let part = Batch(slotCount: frame.slotCount)
        var (cursor, hasMore, filter) = (0 as UInt64, true, RowFilter())
        while hasMore {
            try frame.checkControl()
            part.clear(produced)
            hasMore = plan.scan.find(frame, cursor: &cursor, limit: 1024, into: &part.columns[column].ids)
            part.rowCount = part.columns[column].ids.count
            for test in plan.join.tests where part.rowCount > 0 { try filter.keep(part, produced, where: test, frame) }
            try frame.hold(part.rowCount * 24)
            frame.batch = part
            vectors.begin()
            try table.keys.number(keys, frame, &vectors)
            for row in 0..<part.rowCount where !keys.indices.contains(where: { table.keys.isNull(key: $0, row, frame) })
            {
                found.append((part.columns[column].ids[row], table.keys.numbers[row]))
            }
        }
        table.keys.close()
        table.isExact = frame.transaction.isReadOnly && table.keys.areValuesPlain
        table.starts = ContiguousArray(repeating: 0, count: table.keys.count + 1)
        for entry in found { table.starts[entry.number] += 1 }
        for number in table.starts.indices.dropFirst() { table.starts[number] += table.starts[number - 1] }
        table.nodes = ContiguousArray(repeating: 0, count: found.count)
        for entry in found.reversed() {
            table.starts[entry.number] -= 1
            table.nodes[table.starts[entry.number]] = entry.node
        }
        return table
    }

    override func reset() {
        (table, hasFailed, rowCount) = (nil, false, 0)
        vectors.reset()
        super.reset()
    }
}
