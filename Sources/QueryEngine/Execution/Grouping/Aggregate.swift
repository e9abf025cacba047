internal import GraphModel
internal import Storage

/// Groups rows and computes aggregates for each group.
struct AggregatePlan: OperatorPlan {
    let keys: [(expression: Compiled, slot: Slot)]
    let aggregates: [Step.Aggregate]
    /// Whether a key has the same value each time that it is computed for a node.
    var isGraphSteady = false

    func make(_ frame: Frame, next: Operator) -> Operator { AggregateOperator(frame, next: next, self) }

    /// Whether columns of values are read only by arguments that read nothing else and can be computed from ``Runs``.
    fileprivate var takesRuns: Bool {
        func readsOnlyIDs(_ expression: Compiled?) -> Bool { expression?.slots.allSatisfy(\.isID) ?? true }
        return keys.allSatisfy { readsOnlyIDs($0.expression) }
            && aggregates.allSatisfy { aggregate in
                guard readsOnlyIDs(aggregate.parameter) else { return false }
                guard let argument = aggregate.argument, !readsOnlyIDs(argument) else { return true }
                return !aggregate.isDistinct && aggregate.function != .count && !argument.isRandom
                    && aggregate.keptCount == nil && argument.composite == nil
                    && !argument.slots.contains(where: \.isID)
            }
    }
}

private final class AggregateOperator: BatchingOperator, Gathering {
    private let keys: [Compiled]
    /// What rows are numbered by.
    private let keyParts: [Compiled]
    private let aggregators: [(aggregator: Aggregator, slot: Slot)]
    private var numbering: RowNumbering
    /// A row for each group, with the keys of its first row.
    private let groups: Batch
    private var vectors = VectorEvaluator()
    private let plan: AggregatePlan
    private var total = RowTotal()
    private let nodeGroups: NodeGroups?

    override var takesRuns: Bool { plan.takesRuns }

    init(_ frame: Frame, next: Operator, _ plan: AggregatePlan) {
        self.plan = plan
        keys = plan.keys.map(\.expression)
        keyParts = keys.flatMap(\.keyParts)
        aggregators = plan.aggregates.map { (Aggregator.make($0, isGrouped: !plan.keys.isEmpty, frame), $0.slot) }
        numbering = RowNumbering(keyCount: keyParts.count)
        nodeGroups = plan.isGraphSteady ? NodeGroups(keyParts) : nil
        groups = Batch(slotCount: keys.isEmpty ? 0 : frame.slotCount)
        super.init(frame, next: next, carried: plan.keys.map(\.slot), produced: plan.aggregates.map(\.slot))
        grow(to: keys.isEmpty ? 1 : 0)
    }

    private func grow(to count: Int) {
        groups.rowCount = count
        for (aggregator, _) in aggregators { aggregator.grow(to: count) }
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        try total.add(batch)
        let numbers: Groups
        if let nodeGroups, nodeGroups.isWorthwhile(for: batch, frame) {
            numbers = try nodeGroups.group(batch, frame) { nodes throws(GraphError) in
                try group(nodes, by: keys, keyParts) ?? []
            }
            vectors.begin()
        } else {
            numbers = try group(batch, by: keys, keyParts)
        }
        for (aggregator, _) in aggregators { try aggregator.accumulate(frame, numbers, &vectors) }
        return true
    }

    override func weigh(_ weight: Int) {
        total.weight = weight
        for (aggregator, _) in aggregators { aggregator.weight = weight }
    }

    /// The group of each row; nil when there are no keys. Makes the groups that are new.
    private func group(_ batch: Batch, by keys: [Compiled], _ parts: [Compiled]) throws(GraphError) -> ContiguousArray<
        Int
    >? {
        frame.batch = batch
        try frame.checkControl()
        vectors.begin()
        if keys.isEmpty { return nil }
        try numbering.number(parts, frame, &vectors)
        if numbering.newRows.isEmpty { return numbering.numbers }
        try frame.hold(numbering.newRows.count * (16 * keys.count + 48 * aggregators.count))
        var part = 0
        for (key, slot) in zip(keys, carried) {
            if case .slot(let source) = key.shape, source.isID, slot.isID {
                let ids = batch.columns[source.index].ids
                for row in numbering.newRows { groups.columns[slot.index].ids.append(ids[row]) }
            } else if slot.isID {
                groups.columns[slot.index].ids += numbering.newValues(ofKey: part, frame).lazy.map(\.entityID)
            } else if key.isKeyOfParts {
                for row in numbering.newRows {
                    let value = try key.evaluate(frame, row)
                    try frame.hold(value.byteCount)
                    groups.columns[slot.index].values.append(value)
                }
            } else {
                groups.columns[slot.index].values += numbering.newValues(ofKey: part, frame)
            }
            part += key.isKeyOfParts ? key.keyParts.count : 1
        }
        grow(to: numbering.count)
        return numbering.numbers
    }

    func absorb(_ other: Operator) throws(GraphError) {
        guard let other = other as? AggregateOperator else { return }
        try total.add(other.total.count)
        let stored = zip(keys, carried).map { $0.stored(in: $1) }
        let numbers = try group(other.groups, by: stored, stored.flatMap(\.keyParts)) ?? [0]
        for (own, theirs) in zip(aggregators, other.aggregators) {
            try own.aggregator.absorb(theirs.aggregator, numbers, frame)
        }
    }

    override func finish() throws(GraphError) {
        for start in stride(from: 0, to: groups.rowCount, by: frame.batchRowCount) {
            let part = start..<min(start + frame.batchRowCount, groups.rowCount)
            for slot in carried {
                if slot.isID {
                    output.columns[slot.index].ids.append(contentsOf: groups.columns[slot.index].ids[part])
                } else {
                    output.columns[slot.index].values.append(contentsOf: groups.columns[slot.index].values[part])
                }
            }
            for (aggregator, slot) in aggregators {
                try aggregator.appendResults(part, to: &output.columns[slot.index].values)
            }
            output.rowCount = part.count
            if try !flush() { break }
        }
        try super.finish()
    }

    override func reset() {
        if total.weight != 1 { weigh(1) }
        total = RowTotal()
        nodeGroups?.reset()
        numbering.removeAll()
        vectors.reset()
        groups.clear(carried)
        groups.trim()
        for (aggregator, _) in aggregators { aggregator.reset() }
        grow(to: keys.isEmpty ? 1 : 0)
        super.reset()
    }
}

extension Value {
    /// The id of a node or relationship; `noID` for any other value.
    var entityID: UInt64 {
        switch self {
        case .node(let id): id.rawValue
        case .relationship(let id): id.rawValue
        default: noID
        }
    }
}

/// Passes on each combination of values once.
struct DistinctPlan: OperatorPlan {
    let keys: [Compiled]
    let slots: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { DistinctOperator(frame, next: next, self) }
}

private final class DistinctOperator: Operator {
    private let keys: [Compiled]
    private let slots: [Slot]
    private var numbering: RowNumbering
    private var vectors = VectorEvaluator()

    init(_ frame: Frame, next: Operator, _ plan: DistinctPlan) {
        // Rows without any column are all equal.
        keys =
            plan.keys.isEmpty
            ? [Compiled(evaluate: { _, _ in .null }, slots: [], text: "null")] : plan.keys.flatMap(\.keyParts)
        slots = plan.slots
        numbering = RowNumbering(keyCount: keys.count)
        super.init(frame, next: next)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        frame.batch = batch
        vectors.begin()
        try numbering.number(keys, frame, &vectors)
        batch.keep(numbering.newRows, slots)
        return try pass(batch)
    }

    override func reset() {
        numbering.removeAll()
        vectors.reset()
        super.reset()
    }
}
