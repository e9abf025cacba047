internal import FileSystem
internal import GraphModel
internal import Security
internal import Storage
internal import Synchronization

/// A plan with its operators, ready to run. The operators are made once and used for many executions, one after the
/// other.
final class Execution {
    private let plan: Plan
    private let frame: Frame
    private let head: Operator
    private let sink: ResultSink
    /// The input of the first operator: a single row without columns.
    private let source: Batch
    /// Operators remember what they have read of a snapshot. So they serve only users who see the same part of it.
    let filter: Rights?

    init(_ plan: Plan, _ running: RunningQueries, filter: Rights?) {
        self.plan = plan
        self.filter = filter
        frame = Frame(plan, running)
        sink = ResultSink(frame, plan.resultLayout)
        var head: Operator = sink
        for plan in plan.operators.reversed() { head = plan.make(frame, next: head) }
        self.head = head
        source = Batch(slotCount: plan.slotCount)
    }

    // The operators refer to the frame, and the frame to its subplans. This breaks the cycle.
    deinit {
        frame.subplans = []
        frame.endReservation()
        head.dismantle()
    }

    func run(
        in transaction: Transaction, parameters: [String: Value], control: ExecutionControl, depth: Int = 0,
        commits: (any PartialCommits)? = nil, onBatch: (ResultBatch, Transaction) throws(GraphError) -> Void
    ) throws(GraphError) -> QueryStatistics {
        invariant(control.filter == filter, "operators serve users who see different parts of the graph")
        try frame.begin(transaction, parameters, control, commits)
        frame.innerStatements.depth = depth
        sink.takesVectors = depth == 0 && control.takesVectors
        try control.check()
        if plan.profiledCount > 0 { frame.profile = Profile(operatorCount: plan.profiledCount) }
        return try withoutActuallyEscaping(onBatch) { onBatch throws(GraphError) in
            sink.onBatch = onBatch
            // The closure must not be reachable any more when this function returns.
            defer { sink.onBatch = nil }
            source.rowCount = 1
            _ = try head.push(source)
            try head.finish()
            if let profile = frame.profile {
                frame.statistics.plan = PlanDescription(plan, profile, hidesEstimates: control.filter != nil)
            }
            return frame.statistics
        }
    }

    /// Roughly the most memory that the operators have kept, in bytes.
    var heldByteCount: Int { max(frame.heldByteCount, frame.heldByteCountPeak) }

    /// Prepares for the next execution. Call it only after one that ended without an error.
    func reset() {
        head.reset()
        source.trim()
        frame.end()
    }
}

/// Limits how many idle executions all plans of an engine keep together, because each of them takes some memory.
///
/// Operators keep their buffers for the next run, which after a long one may be megabytes. No budget counts these. So only the
/// few plans that have most recently had a long run keep its execution.
final class IdleAllowance: Sendable {
    private struct Owner: Sendable { weak var executions: IdleExecutions? }

    /// In less time a run cannot fill much memory.
    fileprivate static let longNanoseconds: UInt64 = 1_000_000
    private static let longOwnerCountMaximum = 6

    /// The latest comes last.
    private let longOwners = BriefMutex<[Owner]>([])
    private let count = Atomic<Int>(0)
    private let countMaximum: Int

    init(countMaximum: Int) { self.countMaximum = countMaximum }

    var isUsedUp: Bool { count.load(ordering: .relaxed) >= countMaximum }

    func add(_ change: Int) { count.add(change, ordering: .relaxed) }

    fileprivate func noteLongRun(of executions: IdleExecutions) {
        let oldest = longOwners.withLock { owners -> Owner? in
            owners.removeAll { $0.executions === executions }
            owners.append(Owner(executions: executions))
            return owners.count > Self.longOwnerCountMaximum ? owners.removeFirst() : nil
        }
        oldest?.executions?.dropAll()
    }
}

/// The executions of one plan that are not in use at the moment.
final class IdleExecutions: Sendable {
    // Safety: a thread takes an execution out of the locked list, and no other thread uses it until it is put back.
    private struct Idle: @unchecked Sendable {
        var list: [Execution] = []
    }

    private let idle = BriefMutex(Idle())
    private let allowance: IdleAllowance
    /// One plan is rarely run by more threads than this at the same time.
    private static let countMaximum = 4

    init(_ allowance: IdleAllowance) { self.allowance = allowance }

    deinit { dropAll() }

    func take(for filter: Rights?) -> Execution? {
        let execution = idle.withLock { idle in
            idle.list.lastIndex { $0.filter == filter }.map { idle.list.remove(at: $0) }
        }
        if execution != nil { allowance.add(-1) }
        return execution
    }

    /// Where the list is full, the oldest makes room: nobody may ask for its rights again.
    ///
    /// - Parameter nanoseconds: the time of its run.
    func put(_ execution: Execution, after nanoseconds: UInt64) {
        if nanoseconds >= IdleAllowance.longNanoseconds { allowance.noteLongRun(of: self) }
        if allowance.isUsedUp { return }
        let oldest = idle.withLock { idle in
            idle.list.append(execution)
            return idle.list.count > Self.countMaximum ? idle.list.removeFirst() : nil
        }
        if oldest == nil { allowance.add(1) }
    }

    var count: Int { idle.withLock { $0.list.count } }

    func dropAll() {
        let dropped = idle.withLock { idle in
            defer { idle.list = [] }
            return idle
        }
        allowance.add(-dropped.list.count)
    }
}

/// The last operator. It passes the batches on to the caller.
final class ResultSink: Operator {
    private let layout: ResultLayout
    private var storage: ResultStorage
    var onBatch: ((ResultBatch, Transaction) throws(GraphError) -> Void)?
    var takesVectors: Bool = false

    init(_ frame: Frame, _ layout: ResultLayout) {
        self.layout = layout
        storage = ResultStorage(layout)
        super.init(frame, next: nil)
    }

    /// Lets a vector stand for a column of the next batch, until ``returnVectors()``.
    func borrow(_ vector: Vector, forColumn index: Int) {
        guard let place = layout.slots.firstIndex(where: { $0.index == index }) else { return }
        if storage.vectors.isEmpty { storage.vectors.append(contentsOf: repeatElement(nil, count: layout.slots.count)) }
        storage.vectors[place] = vector
    }

    func returnVectors() { storage.vectors.removeAll(keepingCapacity: true) }

    /// Moves the batch's columns into the result without copying them. Afterwards it moves them back, unless the caller
    /// has kept the result.
    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        guard let onBatch, !layout.columns.isEmpty else { return true }
        try frame.checkControl()
        exchangeColumns(with: batch)
        try onBatch(ResultBatch(rowCount: batch.rowCount, storage, control: frame.control), frame.transaction)
        if isKnownUniquelyReferenced(&storage) {
            exchangeColumns(with: batch)
        } else {
            invariant(storage.vectors.isEmpty, "the receiver has kept a batch with vectors")
            storage = ResultStorage(layout)
        }
        return true
    }

    private func exchangeColumns(with batch: Batch) {
        // The arrays are moved to local variables meanwhile. So each object's field is accessed once, not once for each
        // column.
        var own: ContiguousArray<Column> = []
        var others = Columns()
        swap(&own, &storage.columns)
        swap(&others, &batch.columns)
        for index in 0..<layout.slots.count {
            let slot = layout.slots[index]
            if slot.isID {
                swap(&own[index].ids, &others[slot.index].ids)
            } else {
                swap(&own[index].values, &others[slot.index].values)
            }
        }
        swap(&own, &storage.columns)
        swap(&others, &batch.columns)
    }
}
