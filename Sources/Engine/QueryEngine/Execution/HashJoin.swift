internal import GraphModel
internal import Storage

/// An adaptive hash join of the rows with the matches of a sub-pattern, on one node. The rows keep their order.
///
/// Rows run the nested loop until it has cost as much as the table would. So too high an estimate of the rows does no harm.
/// The nested loop also serves rows that differ in what the build side reads, and all rows if the table is too large.
struct HashJoinPlan: OperatorPlan {
    let step: Step.HashJoin
    let build: Subplan
    let nestedLoop: Subplan
    let produced: [Slot]
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { HashJoinOperator(frame, next: next, self) }
}

private final class HashJoinOperator: BatchingOperator {
    private struct Table {
        let matches: Batch
        /// The first match of each node, and the next one of each match; -1 for none.
        var first = IntegerTable()
        var next: ContiguousArray<Int> = []
        var byteCount = 0
    }

    private let plan: HashJoinPlan
    private var table: Table?
    private var hasFailed = false
    /// The values that the build side reads, and the number of rows that have had them in a row.
    private var arguments: [Value] = []
    private var rowCount = 0
    private var pairs: (rows: ContiguousArray<Int>, matches: ContiguousArray<Int>) = ([], [])

    init(_ frame: Frame, next: Operator, _ plan: HashJoinPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: plan.produced)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        guard let table = table(for: batch) else { return try runNestedLoop(batch) }
        for (row, node) in batch.columns[plan.step.node.index].ids.enumerated() {
            var match = table.first.find(Int64(bitPattern: node))
            while match >= 0 {
                pairs.rows.append(row)
                pairs.matches.append(match)
                if pairs.rows.count >= frame.batchRowCount, try !emitPairs(batch, table.matches) { return false }
                match = table.next[match]
            }
        }
        return try emitPairs(batch, table.matches)
    }

    private func runNestedLoop(_ batch: Batch) throws(GraphError) -> Bool {
        var wantsMore = true
        try frame.run(plan.nestedLoop, forAllOf: batch, numberedIn: plan.step.row) { found throws(GraphError) in
            let rows = found.columns[plan.step.row.index].ids
            pairs.rows.append(count: found.rowCount) { Int(rows[$0]) }
            pairs.matches.append(count: found.rowCount) { $0 }
            wantsMore = try emitPairs(batch, found)
            return wantsMore
        }
        return wantsMore
    }

    private func emitPairs(_ batch: Batch, _ matches: Batch) throws(GraphError) -> Bool {
        output.append(orNull: pairs.matches[...], of: matches, produced)
        output.append(pairs.rows[...], of: batch, carried)
        pairs.rows.removeAll(keepingCapacity: true)
        pairs.matches.removeAll(keepingCapacity: true)
        return try flushIfFull()
    }

    private func table(for batch: Batch) -> Table? {
        if hasFailed { return nil }
        if !hasArguments(batch) {
            frame.release(table.take()?.byteCount ?? 0)
            (arguments, rowCount) = (plan.build.imports.map { batch.value($0, 0) }, 0)
            if !hasArguments(batch) { return nil }
        }
        rowCount += batch.rowCount
        // A full batch is likely to be followed by more.
        if table == nil, rowCount * (batch.rowCount >= frame.batchRowCount ? 4 : 1) >= plan.step.breakEvenRowCount {
            let before = frame.heldByteCount
            // The nested loop meets the same error if it concerns a row.
            table = try? build(batch)
            hasFailed = table == nil
            if hasFailed { frame.release(frame.heldByteCount - before) }
        }
        return table
    }

    private func hasArguments(_ batch: Batch) -> Bool {
        arguments.count == plan.build.imports.count
            && zip(plan.build.imports, arguments).allSatisfy { slot, wanted in
                (0..<batch.rowCount).allSatisfy { batch.value(slot, $0).isIdentical(to: wanted) }
            }
    }

    /// nil when the table would take more than a quarter of the query's memory.
    private func build(_ batch: Batch) throws(GraphError) -> Table? {
        var table = Table(matches: Batch(slotCount: frame.slotCount))
        let (slots, limit) = (produced + [plan.step.node], min(frame.control.byteCountMaximum / 4, 1 << 32))
        try frame.run(plan.build, 0, of: batch) { found throws(GraphError) in
            table.matches.append(all: found, slots)
            try frame.hold(table.matches.rowCount * (40 + 16 * slots.count), insteadOf: &table.byteCount)
            return table.byteCount <= limit
        }
        guard table.byteCount <= limit else { return nil }
        table.next = ContiguousArray(repeating: -1, count: table.matches.rowCount)
        for (match, node) in table.matches.columns[plan.step.node.index].ids.enumerated() {
            let first = table.first.find(Int64(bitPattern: node))
            if first < 0 {
                table.first.insert(Int64(bitPattern: node), match)
            } else {
                (table.next[match], table.next[first]) = (table.next[first], match)
            }
        }
        return table
    }

    override func reset() {
        (table, hasFailed, arguments, rowCount, pairs) = (nil, false, [], 0, ([], []))
        super.reset()
    }
}

extension Value {
    /// Whether no condition can tell the two apart. Lists and maps must be the same object.
    fileprivate func isIdentical(to other: Value) -> Bool {
        switch (self, other) {
        case (.list, _), (.map, _): container === other.container
        case (.integer, .float), (.float, .integer): false
        default: self == other
        }
    }
}
