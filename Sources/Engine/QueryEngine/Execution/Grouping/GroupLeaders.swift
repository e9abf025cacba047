internal import GraphModel
internal import Storage

/// Drops each row that comes after enough rows of its group in its own batch or an earlier one, by the first key of a sort.
///
/// It compares ranks of 64 bits. A row with a higher rank comes later, and equal ranks decide nothing. So the rows that stay
/// are still sorted.
struct GroupLeadersPlan: OperatorPlan {
    let step: Step.GroupLeaders
    /// The slots that are needed afterwards.
    let slots: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { GroupLeadersOperator(frame, next: next, self) }
}

private final class GroupLeadersOperator: Operator {
    private let plan: GroupLeadersPlan
    private let keys: [Compiled]
    private var numbering: RowNumbering
    /// For each group its lowest ranks so far, in ascending order.
    private var lowest: ContiguousArray<Int64> = []
    /// The number of ranks that each group has there.
    private var count = 1
    /// The rank of each row of the batch.
    private var ranks: ContiguousArray<Int64> = []
    /// Whether the ranks stand for texts or for numbers; nil before the first ones.
    private var ranksTexts: Bool?
    /// Set when there are too many groups.
    private var passesAll = false
    private var vectors = VectorEvaluator()
    private var selection: ContiguousArray<Int> = []

    init(_ frame: Frame, next: Operator, _ plan: GroupLeadersPlan) {
        self.plan = plan
        keys = plan.step.keys.flatMap(\.keyParts)
        numbering = RowNumbering(keyCount: keys.count)
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        vectors.begin()
        guard !passesAll, let order = vectors.evaluate(plan.step.order.vector, frame), order.kind != .null,
            order.kind != .boolean, ranksTexts ?? (order.kind == .text) == (order.kind == .text), try numberGroups()
        else { return try pass(batch) }
        ranksTexts = order.kind == .text
        let (cells, kind, mask) = (order.cells, order.kind, plan.step.isDescending ? -1 : 0 as Int64)
        ranks.overwrite(count: cells.count) { for row in cells.rows { $0[row] = cells.rank(row, kind) ^ mask } }
        let (groups, count) = (keys.isEmpty ? nil : numbering.numbers, count)
        let counted = try rowsWithAllValues(
            among: cells.rows.filter { ranks[$0] < lowest[((groups?[$0] ?? 0) + 1) * count - 1] })
        lowest.withUnsafeMutableBufferPointer { lowest in
            for row in counted {
                let (rank, first) = (ranks[row], (groups?[row] ?? 0) * count)
                var place = first + count - 1
                if rank >= lowest[place] { continue }
                while place > first, lowest[place - 1] > rank {
                    (lowest[place], place) = (lowest[place - 1], place - 1)
                }
                lowest[place] = rank
            }
        }
        selection.removeAll(keepingCapacity: true)
        for row in cells.rows where ranks[row] <= lowest[((groups?[row] ?? 0) + 1) * count - 1] {
            selection.append(row)
        }
        batch.keep(selection, plan.slots)
        return try pass(batch)
    }

    /// Returns false when the ranks of all groups would take too much memory.
    private func numberGroups() throws(GraphError) -> Bool {
        if lowest.isEmpty { count = max(1, try frame.rowCount(plan.step.count.evaluate, "LIMIT")) }
        if !keys.isEmpty { try numbering.number(keys, frame, &vectors) }
        let groupCount = keys.isEmpty ? 1 : numbering.count
        passesAll =
            count > Step.GroupLeaders.countMaximum
            || groupCount * count * 8 > min(32 << 20, frame.control.byteCountMaximum / 16)
        if passesAll { return false }
        try frame.hold((groupCount * count - lowest.count) * 8)
        lowest += repeatElement(.max, count: groupCount * count - lowest.count)
        return true
    }

    private func rowsWithAllValues(among rows: [Int]) throws(GraphError) -> [Int] {
        var rows = rows
        for value in plan.step.values {
            if rows.count * 8 > frame.batch.rowCount, let vector = vectors.evaluate(value.vector, frame) {
                if vector.hasNulls { rows.removeAll { vector.cells.isNull[$0] } }
            } else {
                for row in exchange(&rows, with: []) where try !value.evaluate(frame, row).isNull { rows.append(row) }
            }
        }
        return rows
    }

    override func reset() {
        (lowest, ranks, ranksTexts, passesAll) = ([], [], nil, false)
        numbering.removeAll()
        vectors.reset()
        super.reset()
    }
}

extension Vector.Cells {
    @inline(__always)
    fileprivate func rank(_ row: Int, _ kind: Vector.Kind) -> Int64 {
        if isNull[row] { return .max }
        guard kind == .text else {
            let number = kind == .integer ? Double(words[row]) : float(row)
            return (number == 0 ? 0 : number).orderedBits
        }
        return Int64(IndexKey.head(text(row)) >> 1)
    }
}
