internal import FileSystem
internal import GraphModel
internal import Storage

/// Surroundings whose idle threads help a query.
package protocol QueryHelping: QuerySurroundings {
    /// The most threads that may help one query.
    var helperCountMaximum: Int { get }
    /// Whether a core has nothing to do.
    var hasIdleCore: Bool { get }
    /// Calls `work` on another thread again and again, until it returns false or other queries need the core.
    func help(_ work: @escaping @Sendable () -> Bool)
}

/// An operator that passes nothing on before it has all rows.
protocol Gathering: Operator {
    /// Takes what another operator of the same plan has gathered from later rows. Returns false, and takes nothing,
    /// when memory is short.
    func absorb(_ other: Operator) throws(GraphError) -> Bool
    /// Prepares for more rows, after the operators before it have been reset.
    func resume()
}

/// The beginning of a query that several threads may share: a scan, operators that take each row on its own,
/// and one that gathers.
///
/// The ids are divided into *morsels*. The query's thread takes them from the front. Helpers take them from the back,
/// each with operators of its own. Their results are absorbed in the order of the ids, so groups and lists have the same
/// order as without helpers.
struct SharedScanPlan: OperatorPlan {
    let scan: ScanPlan
    let between: [any OperatorPlan]
    let gathering: any OperatorPlan
    let helpAfterNanoseconds: UInt64

    var isReusable: Bool { between.allSatisfy(\.isReusable) }

    func make(_ frame: Frame, next: Operator) -> Operator { SharedScanOperator(frame, next: next, self) }

    /// A helper's groups are absorbed by their keys, so they keep all of them.
    fileprivate var forHelpers: Self {
        guard var aggregation = gathering as? AggregatePlan else { return self }
        aggregation.unread = []
        return Self(scan: scan, between: between, gathering: aggregation, helpAfterNanoseconds: helpAfterNanoseconds)
    }
}

/// Passes rows on, but not their end.
private final class Gate: Operator {
    private let target: Operator

    init(_ frame: Frame, next: Operator) {
        target = next
        super.init(frame, next: nil)
    }

    override var takesRuns: Bool { target.takesRuns }
    override func push(_ batch: Batch) throws(GraphError) -> Bool { try target.push(batch) }
    override func weigh(_ weight: Int) throws(GraphError) { try target.weigh(weight) }
    override func drain() throws(GraphError) -> Bool { try target.drain() }
}

private final class SharedScanOperator: Operator {
    private let plan: SharedScanPlan
    fileprivate let gatherer: Operator
    private let head: Operator
    private let found: Batch

    init(_ frame: Frame, next: Operator, _ plan: SharedScanPlan) {
        self.plan = plan
        let gatherer = plan.gathering.make(frame, next: next)
        let gate = Gate(frame, next: gatherer)
        head = plan.between.reversed().reduce(gate as Operator) { $1.make(frame, next: $0) }
        found = Batch(slotCount: frame.slotCount)
        self.gatherer = gatherer
        super.init(frame, next: gatherer)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        let end = plan.scan.slot.holding == .node ? frame.transaction.nodeIDEnd : frame.transaction.relationshipIDEnd
        let start = monotonicNanoseconds()
        let probed = max(end / 32, min(end, UInt64(frame.batchRowCount)))
        try scan(0..<probed)
        guard monotonicNanoseconds() - start >= plan.helpAfterNanoseconds, frame.transaction.isReadOnly,
            let helpers = frame.control.surroundings as? any QueryHelping, helpers.helperCountMaximum > 0
        else {
            try scan(probed..<UInt64.max)
            try head.finish()
            return true
        }
        try share(probed..<end, with: helpers)
        return true
    }

    private func share(_ ids: Range<UInt64>, with helpers: any QueryHelping) throws(GraphError) {
        let morsels = Morsels(ids, count: 6 * (helpers.helperCountMaximum + 1), plan, frame)
        defer { morsels.abandon() }
        var helperCount = 0
        while let next = morsels.takeFirst() {
            while helperCount < helpers.helperCountMaximum, helpers.hasIdleCore {
                helpers.help { morsels.workOnLast() }
                helperCount += 1
            }
            try scan(next)
        }
        try head.finish()
        guard let gatherer = gatherer as? any Gathering else { return }
        while let (ids, other) = try morsels.nextResult(frame.control) {
            if let other, try gatherer.absorb(other) { continue }
            // Only this thread can spill, so it reads the morsel again.
            head.reset()
            gatherer.resume()
            try scan(ids)
            try head.finish()
        }
    }

    private func scan(_ ids: Range<UInt64>) throws(GraphError) {
        let column = plan.scan.slot.index
        var (cursor, hasMore) = (ids.lowerBound, true)
        while hasMore {
            try frame.checkControl()
            found.columns[column].ids.removeAll(keepingCapacity: true)
            hasMore = plan.scan.find(
                frame, cursor: &cursor, below: ids.upperBound, limit: frame.batchRowCount,
                into: &found.columns[column].ids)
            found.rowCount = found.columns[column].ids.count
            if found.rowCount > 0 { _ = try head.push(found) }
        }
    }

    /// What a helper does with its morsel.
    fileprivate func gather(_ ids: Range<UInt64>) throws(GraphError) -> Operator {
        // The frame and its subplans refer to each other.
        defer { frame.subplans = [] }
        try scan(ids)
        try head.finish()
        return gatherer
    }

    override func reset() {
        head.reset()
        found.trim()
        super.reset()
    }
}

/// The morsels of one execution, and what helpers have made of them.
private final class Morsels: Sendable {
    // Safety: the lock of `state` guards it. A frame or a result belongs to the one thread that has taken it out.
    private struct State: @unchecked Sendable {
        var untaken: Range<Int>
        var frames: [Frame?]
        var results: [Int: Result<Operator, GraphError>] = [:]
        var absorbedCount = 0
        /// What the results keep together.
        var heldByteCount = 0
    }

    private let ranges: [Range<UInt64>]
    private let plan: SharedScanPlan
    private let control: ExecutionControl
    private let state: Monitor<State>

    init(_ ids: Range<UInt64>, count: Int, _ plan: SharedScanPlan, _ frame: Frame) {
        let length = ids.count / count + 1
        ranges = stride(from: ids.lowerBound, to: ids.upperBound, by: length).map { $0..<$0 + UInt64(length) }
        self.plan = plan.forHelpers
        control = frame.control.forHelpers()
        let frames = ranges.map { _ in
            frame.transaction.sibling().map { transaction in
                let inner = frame.makeInner()
                inner.begin(transaction, within: frame)
                return inner
            }
        }
        state = Monitor(State(untaken: ranges.indices, frames: frames))
    }

    func takeFirst() -> Range<UInt64>? { state.withLock { $0.untaken.popFirst() }.map { ranges[$0] } }

    /// Returns false when nothing is left for a helper. Results that wait may take a quarter of the query's memory.
    func workOnLast() -> Bool {
        let taken = state.withLock { state -> (Int, Frame)? in
            guard state.heldByteCount < control.byteCountMaximum / 4, let index = state.untaken.popLast() else {
                return nil
            }
            return state.frames[index].take().map { (index, $0) }
        }
        guard let (index, frame) = taken else { return false }
        frame.adopt(control)
        let result = Result { () throws(GraphError) in
            try SharedScanOperator(frame, next: Operator(frame, next: nil), plan).gather(ranges[index])
        }
        state.change { state in
            state.results[index] = result
            state.heldByteCount = addSaturating(state.heldByteCount, frame.heldByteCount)
        }
        return true
    }

    /// Waits for the next morsel that a helper has taken; nil after the last. Call it when none is left to take.
    /// It has no operator if the helper ran out of memory.
    func nextResult(_ query: ExecutionControl) throws(GraphError) -> (ids: Range<UInt64>, Operator?)? {
        let index = state.withLock { state in
            defer { state.absorbedCount += 1 }
            return state.untaken.upperBound + state.absorbedCount
        }
        while index < ranges.count {
            try query.check()
            let result = state.wait(untilNanoseconds: monotonicNanoseconds() + 5_000_000) { $0.results[index].take() }
            if case .failure(let error) = result, error.code == .queryMemory { return (ranges[index], nil) }
            if let result { return (ranges[index], try result.get()) }
        }
        return nil
    }

    /// Ends the helpers' work soon.
    func abandon() {
        state.withLock { ($0.untaken, $0.frames) = (0..<0, []) }
        control.cancel()
    }
}
