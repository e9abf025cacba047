internal import GraphModel
internal import Storage

/// Finds all nodes, the nodes with a label, all relationships or those of a type, for each row.
struct ScanPlan: OperatorPlan {
    let slot: Slot
    /// The label or type, as a number in the plan's ``References``.
    let name: Int?
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { ScanOperator(frame, next: next, self) }

    /// Appends the next ids below a bound. Returns false when there are no more.
    func find(
        _ frame: Frame, cursor: inout UInt64, below bound: UInt64 = .max, limit: Int,
        into ids: inout ContiguousArray<UInt64>
    ) -> Bool {
        let token = name.map(frame.token)
        if token == noToken { return false }
        return slot.holding == .node
            ? frame.transaction.scanNodes(label: token, cursor: &cursor, below: bound, limit: limit, into: &ids)
            : frame.transaction.scanRelationships(type: token, cursor: &cursor, below: bound, limit: limit, into: &ids)
    }
}

private final class ScanOperator: BatchingOperator {
    private let plan: ScanPlan

    init(_ frame: Frame, next: Operator, _ plan: ScanPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: [plan.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool { try scan(plan, for: batch) }
}

extension BatchingOperator {
    /// Pairs each row with all that a scan finds. Returns false when no more rows are wanted.
    func scan(_ plan: ScanPlan, for batch: Batch) throws(GraphError) -> Bool {
        let column = plan.slot.index
        for row in 0..<batch.rowCount {
            var cursor: UInt64 = 0
            var hasMore = true
            while hasMore {
                let room = max(1, frame.batchRowCount - output.rowCount)
                hasMore = plan.find(frame, cursor: &cursor, limit: room, into: &output.columns[column].ids)
                let found = output.columns[column].ids.count - output.rowCount
                output.append(row, of: batch, carried, count: found)
                output.rowCount += found
                if try !flushIfFull() { return false }
            }
        }
        return true
    }
}

/// Finds nodes or relationships by id, for each row.
struct IDSeekPlan: OperatorPlan {
    let slot: Slot
    let ids: Evaluator
    let mode: Step.IDSeekMode
    /// Whether the ids come from a condition such as `id(n) = 1`. An id that does not exist then gives no row. In START
    /// it is an error.
    var isSeek: Bool { mode != .start }
    let carried: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { IDSeekOperator(frame, next: next, self) }
}

private final class IDSeekOperator: BatchingOperator {
    private let plan: IDSeekPlan

    init(_ frame: Frame, next: Operator, _ plan: IDSeekPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: plan.carried, produced: [plan.slot])
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        for row in 0..<batch.rowCount {
            frame.batch = batch
            switch try plan.ids(frame, row) {
            case .list where plan.isSeek && !plan.mode.takesList: continue
            case .list(let list):
                // For a condition each entity counts once, however often the list has its id. START returns it each
                // time.
                var seen: Set<UInt64> = []
                for value in list.elements {
                    guard let id = try id(value), !plan.isSeek || seen.insert(id).inserted else { continue }
                    if try !emit(id, row, batch) { return false }
                }
            case let value:
                if let id = try id(value), try !emit(id, row, batch) { return false }
            }
        }
        return true
    }

    private func emit(_ id: UInt64, _ row: Int, _ batch: Batch) throws(GraphError) -> Bool {
        output.columns[plan.slot.index].ids.append(id)
        output.append(row, of: batch, carried)
        output.rowCount += 1
        return try flushIfFull()
    }

    /// The id in a value, if the entity exists. Otherwise returns nil for a condition, and throws for START.
    private func id(_ value: Value) throws(GraphError) -> UInt64? {
        let isNode = plan.slot.holding == .node
        let what = isNode ? "Node" : "Relationship"
        let number: UInt64
        switch value {
        case _ where plan.mode.takesElementIDs:
            guard let id = ElementID.number(namedBy: value, isNode ? .node : .relationship) else { return nil }
            number = id
        case _ where plan.mode.takesEntities:
            guard value.kindName == what else { return nil }
            number = value.entityID
        case .integer(let integer):
            guard integer >= 0 else {
                if plan.isSeek { return nil }
                throw GraphError(.entityNotFound, "\(what) with id \(integer) not found")
            }
            number = UInt64(integer)
        case .node(let id) where isNode && !plan.isSeek: number = id.rawValue
        case .relationship(let id) where !isNode && !plan.isSeek: number = id.rawValue
        case .float(let float) where plan.isSeek:
            guard let whole = Converting.exact(float), Double(whole) == float, whole >= 0 else { return nil }
            number = UInt64(whole)
        default:
            if plan.isSeek { return nil }
            throw GraphError(.typeError, "START takes ids, which are integers, not a value of type \(value.kindName)")
        }
        let exists =
            isNode
            ? frame.transaction.nodeExists(NodeID(number))
            : frame.transaction.relationship(RelationshipID(number)) != nil
        // A virtual entity has a negative id, and no MATCH finds it.
        if exists, Int64(bitPattern: number) >= 0 { return number }
        if plan.isSeek { return nil }
        throw GraphError(.entityNotFound, "\(what) with id \(number) not found")
    }
}

/// Returns a single row with a number that the store keeps, such as the number of nodes with a label.
struct StoredCountPlan: OperatorPlan {
    let count: Step.StoredCount
    let slots: [Slot]

    func make(_ frame: Frame, next: Operator) -> Operator { StoredCountOperator(frame, next: next, self) }
}

private final class StoredCountOperator: BatchingOperator {
    private let plan: StoredCountPlan

    init(_ frame: Frame, next: Operator, _ plan: StoredCountPlan) {
        self.plan = plan
        super.init(frame, next: next, carried: [], produced: plan.slots)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let count = frame.count(plan.count)
        for slot in plan.slots { output.columns[slot.index].values.append(count) }
        output.rowCount = 1
        return try flush()
    }
}

extension Frame {
    /// A number that the store keeps.
    func count(_ stored: Step.StoredCount) -> Value {
        let count =
            switch stored {
            case .nodes(nil): transaction.nodeCount()
            case .nodes(let label?): transaction.token(.label, label).map { transaction.nodeCount(label: $0) } ?? 0
            case .relationships(nil): transaction.relationshipCount()
            case .relationships(let type?):
                transaction.token(.relationshipType, type).map { transaction.relationshipCount(type: $0) } ?? 0
            }
        return .integer(Int64(count))
    }
}
