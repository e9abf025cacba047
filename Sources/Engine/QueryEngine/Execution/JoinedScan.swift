internal import GraphModel
internal import Storage

/// A hash join: a scan of nodes for each row, of which only those are wanted whose keys equal the row's. Without
/// keys it is a Cartesian product, with the nodes that pass the tests and that its probes leave. A part of the pattern may run in place of the
/// scan, and the keys may then be those of its relationship.
///
/// It only leaves out nodes that cannot be equal. The equalities and tests stay in the plan as filters. So it may scan plainly
/// instead: for the first few rows, when the table would not fit in memory, and when a key fails with an error. The
/// filters do nothing as long as all rows came from a table of plain values.
///
/// A few rows from a list get a table with only their own keys. If more rows follow, those get the whole table.
///
/// A change of the graph ends the table. Where that happens again and again, as in MERGE, a ``NodeLookup`` takes over.
struct JoinedScanPlan: OperatorPlan {
    let scan: ScanPlan
    let join: Step.Join
    /// Runs in place of the scan.
    let part: Subplan?
    /// The slots of nodes and relationships that it fills.
    let produced: [Slot]
    /// The keys of the join's `properties`, as numbers in the plan's ``References``.
    let keys: [Int]
    /// Its place among the frame's ``Findings``. So one table serves all runs of a subquery.
    let number: Int

    /// What an execution knows of a join.
    final class State {
        fileprivate var table: Table?
        fileprivate var hasFailed = false
        fileprivate var probeTable: ProbeTable?
        /// The rows that have come since there is a table, up to those for which the probes get theirs.
        fileprivate var unprobedCount = 0
        /// The rows that have come, but for those whose scan has ended early.
        fileprivate var rowCount = 0
        /// What such scans have found. A subquery that ends at its first match may never need a table.
        fileprivate var scannedCount = 0

        fileprivate var isNew: Bool { rowCount == 0 && scannedCount == 0 && table == nil && !hasFailed }
    }

    func make(_ frame: Frame, next: Operator) -> Operator { JoinedScanOperator(frame, next: next, self) }
}

private struct Table {
    var keys: RowNumbering
    /// The ids for each slot, sorted by the number of their keys, and where those of each number begin.
    var columns: [ContiguousArray<UInt64>] = []
    var starts: ContiguousArray<Int> = []
    /// Whether nodes with the number of a row's keys are sure to fulfil the equalities.
    var isExact = false
}

private final class JoinedScanOperator: BatchingOperator {
    private let plan: JoinedScanPlan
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
        let known = frame.findings.joins[plan.number]
        if !frame.transaction.isReadOnly, !plan.keys.isEmpty, plan.part == nil,
            let lookup = frame.lookup(for: plan, hasGraphChanged: known == nil), let hashes = hashes(of: batch)
        {
            frame.isJoinExact[plan.scan.slot] = false
            return try push(batch, hashes, lookup)
        }
        let state = known ?? makeState()
        guard let table = table(for: batch, state) else {
            frame.isJoinExact[plan.scan.slot] = false
            let before = flushedRowCount
            let isComplete =
                if let part = plan.part { try run(part, forEachRowOf: batch) } else { try scan(plan.scan, for: batch) }
            if isComplete { state.rowCount += batch.rowCount } else { state.scannedCount += flushedRowCount - before }
            return isComplete
        }
        frame.isJoinExact[plan.scan.slot] = table.isExact && frame.isJoinExact[plan.scan.slot] ?? true
        let probeTable = probeTable(of: table, for: batch, state)
        for (row, number) in table.keys.numbers.enumerated() where number >= 0 {
            if let probeTable {
                frame.batch = batch
                if let nodes = probeTable.nodes(plan.join.probes, row, frame) {
                    if try emit([nodes], nodes.indices, row, of: batch) { continue }
                    return false
                }
            }
            if try !emit(table.columns, table.starts[number]..<table.starts[number + 1], row, of: batch) {
                return false
            }
        }
        return true
    }

    /// Pairs a row with some entities. Returns false when no more rows are wanted.
    ///
    /// - Parameter columns: one for each slot that the join fills.
    @inline(__always)
    private func emit(
        _ columns: [ContiguousArray<UInt64>], _ range: Range<Int>, _ row: Int, of batch: Batch
    ) throws(GraphError) -> Bool {
        var start = range.lowerBound
        while start < range.upperBound {
            let count = min(range.upperBound - start, frame.batchRowCount)
            for index in produced.indices {
                output.columns[produced[index].index].ids.append(contentsOf: columns[index][start..<start + count])
            }
            output.append(row, of: batch, carried, count: count)
            output.rowCount += count
            start += count
            if try !flushIfFull() { return false }
        }
        return true
    }

    /// nil without probes, for the first rows, and when it cannot be made.
    private func probeTable(of table: Table, for batch: Batch, _ state: JoinedScanPlan.State) -> ProbeTable? {
        guard !plan.join.probes.isEmpty, state.unprobedCount <= ProbeTable.plainRowCountMaximum else {
            return state.probeTable
        }
        state.unprobedCount += batch.rowCount
        guard state.unprobedCount > ProbeTable.plainRowCountMaximum else { return nil }
        state.probeTable = frame.find { () throws(GraphError) in
            try ProbeTable(plan.join.probes, of: table.columns[0], in: plan.scan.slot, frame)
        }
        return state.probeTable
    }

    /// For each row the hash of the values that it wants; nil after an error, which the filters meet if it counts.
    private func hashes(of batch: Batch) -> [Int64?]? {
        frame.batch = batch
        return try? (0..<batch.rowCount).map { row throws(GraphError) in
            try NodeLookup.hash(plan.keys.count) { key throws(GraphError) in
                try plan.join.properties[key].value.evaluate(frame, row)
            }
        }
    }

    private func push(_ batch: Batch, _ hashes: [Int64?], _ lookup: NodeLookup) throws(GraphError) -> Bool {
        for case (let row, let hash?) in hashes.enumerated() {
            let nodes = lookup.nodes(hash)
            if try !emit([nodes], nodes.indices, row, of: batch) { return false }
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

    private func makeState() -> JoinedScanPlan.State {
        let state = JoinedScanPlan.State()
        frame.findings.joins[plan.number] = state
        return state
    }

    /// About what a whole scan finds.
    private var wholeCount: Int {
        guard plan.scan.slot.holding == .node else { return frame.transaction.estimatedRelationshipCount }
        guard let label = plan.scan.name.map(frame.token) else { return frame.transaction.estimatedNodeCount }
        return label == noToken ? 0 : frame.transaction.estimatedCount(.label, label)
    }

    /// The table, with the numbers of the rows' keys; nil when there is none.
    private func table(for batch: Batch, _ state: JoinedScanPlan.State) -> Table? {
        if plan.join.followsList, state.isNew, batch.rowCount > Self.plainRowCountMaximum,
            batch.rowCount < frame.batchRowCount
        {
            state.rowCount = batch.rowCount
            return table(withKeysOf: batch)
        }
        if state.table == nil {
            let scanCount = state.rowCount + batch.rowCount + state.scannedCount / max(1, wholeCount)
            guard scanCount > Self.plainRowCountMaximum, !state.hasFailed else { return nil }
            state.table = frame.find { () throws(GraphError) in try makeTable(RowNumbering(keyCount: nodeKeys.count)) }
        }
        // The filters meet the same error if it concerns a row that they get.
        if var table = state.table.take(), (try? number(batch, by: rowKeys, in: &table.keys)) != nil {
            state.table = table
        }
        state.hasFailed = state.table == nil
        return state.table
    }

    /// The same for one batch alone.
    private func table(withKeysOf batch: Batch) -> Table? {
        frame.find { () throws(GraphError) in
            var wanted = RowNumbering(keyCount: rowKeys.count)
            try number(batch, by: rowKeys, in: &wanted)
            wanted.close()
            var table = try makeTable(wanted)
            try number(batch, by: rowKeys, in: &table.keys)
            return table
        }
    }

    private func number(_ batch: Batch, by keys: [Compiled], in numbering: inout RowNumbering) throws(GraphError) {
        frame.batch = batch
        vectors.begin()
        try numbering.number(keys, frame, &vectors)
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

    /// - Parameter numbering: if it is closed, the table has only the keys that it knows.
    private func makeTable(_ numbering: consuming RowNumbering) throws(GraphError) -> Table {
        let keys = nodeKeys
        var table = Table(keys: numbering)
        let rows = Batch(slotCount: frame.slotCount)
        // The number of each of these rows.
        var numbers: ContiguousArray<Int> = []
        var kept: ContiguousArray<Int> = []
        try findAll { found throws(GraphError) in
            try number(found, by: keys, in: &table.keys)
            let (own, nullKeys) = (table.keys.numbers, keys.indices.filter(table.keys.hasNull))
            kept.removeAll(keepingCapacity: true)
            for row in own.indices where own[row] >= 0 {
                if nullKeys.contains(where: { table.keys.isNull(key: $0, row, frame) }) { continue }
                kept.append(row)
                numbers.append(own[row])
            }
            try frame.hold(kept.count * (16 + 16 * produced.count))
            if kept.count == found.rowCount { return rows.append(all: found, produced) }
            for slot in produced {
                let ids = found.columns[slot.index].ids
                for row in kept { rows.columns[slot.index].ids.append(ids[row]) }
            }
        }
        table.keys.close()
        table.isExact = frame.transaction.isReadOnly && table.keys.areValuesPlain
        table.starts = ContiguousArray(repeating: 0, count: table.keys.count + 1)
        for number in numbers { table.starts[number] += 1 }
        for number in table.starts.indices.dropFirst() { table.starts[number] += table.starts[number - 1] }
        var order = ContiguousArray(repeating: 0, count: numbers.count)
        for row in numbers.indices.reversed() {
            table.starts[numbers[row]] -= 1
            order[table.starts[numbers[row]]] = row
        }
        table.columns = produced.map { slot in
            let ids = rows.columns[slot.index].ids
            return ContiguousArray(order.lazy.map { ids[$0] })
        }
        return table
    }

    override func reset() {
        vectors.reset()
        super.reset()
    }
}
