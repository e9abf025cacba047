internal import GraphModel
internal import Storage

/// Operators that take each row on its own, and that several threads may share (Leis et al. 2014, morsel-driven parallelism).
///
/// An ``ExchangeOperator`` stands wherever the rows may have become many. The first one that gets enough rows deals them out.
/// Each helper has its own copy of the operators behind it, which ends in a partial aggregation, a partial top k, or a buffer.
struct ParallelPipelinePlan: OperatorPlan {
    /// The place of an exchange.
    struct Entry: Sendable {
        /// The number of operators before it.
        let position: Int
        /// The slots that its rows have.
        let slots: [Slot]
        /// A smaller batch goes on to a later exchange.
        let rowCountMinimum: Int
    }

    let operators: [any OperatorPlan]
    let entries: [Entry]
    /// The first operator, if that is the scan with which the query begins. An entry follows it.
    let scan: ScanPlan?
    /// The operator behind the others, if it is ``Gathering``.
    let gathering: (any OperatorPlan)?
    /// The slots that the rows have behind ``operators``.
    let outputs: [Slot]
    let helpAfterNanoseconds: UInt64

    var isReusable: Bool { operators.allSatisfy(\.isReusable) }

    func make(_ frame: Frame, next: Operator) -> Operator { ParallelPipelineOperator(frame, next: next, self) }

    /// The end of a helper's operators.
    func makePartialResult(_ frame: Frame) -> Operator {
        guard var plan = gathering else { return RowBuffer(frame, outputs) }
        if var aggregation = plan as? AggregatePlan {
            // Groups are absorbed by their keys, so they keep all of them.
            aggregation.unread = []
            plan = aggregation
        }
        return plan.make(frame, next: Operator(frame, next: nil))
    }
}

/// An operator that passes nothing on before it has all rows.
protocol Gathering: Operator {
    /// Takes what another operator of the same plan has gathered from the next rows. Returns false, and takes nothing,
    /// when memory is short.
    func absorb(_ other: Operator) throws(GraphError) -> Bool
}

/// Passes rows on, but not their end. So the operators before it can be emptied again and again.
final class Gate: Operator {
    private(set) var target: Operator
    private var weight = 1

    init(_ frame: Frame, target: Operator) {
        self.target = target
        super.init(frame, next: nil)
    }

    /// Lets further rows go to another operator of the same kind.
    func redirect(to other: Operator) throws(GraphError) {
        target = other
        if weight != 1 { try other.weigh(weight) }
    }

    /// Gives the target what a helper has made of the next rows. Returns false when memory is short.
    func absorb(_ partialResult: Operator) throws(GraphError) -> Bool {
        guard let buffer = partialResult as? RowBuffer else {
            return try (target as? any Gathering)?.absorb(partialResult) ?? false
        }
        for batch in buffer.batches { _ = try target.push(batch) }
        return true
    }

    override var takesRuns: Bool { target.takesRuns }
    override func push(_ batch: Batch) throws(GraphError) -> Bool { try target.push(batch) }
    override func drain() throws(GraphError) -> Bool { try target.drain() }

    override func weigh(_ weight: Int) throws(GraphError) {
        self.weight = weight
        try target.weigh(weight)
    }

    override func reset() { weight = 1 }
}

/// Keeps the rows that a helper has found.
private final class RowBuffer: Operator {
    private let slots: [Slot]
    private(set) var batches: [Batch] = []

    init(_ frame: Frame, _ slots: [Slot]) {
        self.slots = slots
        super.init(frame, next: nil)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        try frame.hold(rowsOf: batch, slots)
        try frame.hold(frame.slotCount * MemoryLayout<Column>.stride)
        let copy = Batch(slotCount: frame.slotCount)
        copy.append(all: batch, slots)
        batches.append(copy)
        return true
    }
}

private final class ParallelPipelineOperator: Operator {
    private let scan: ScanPlan?
    private let head: Operator
    private let firstExchange: ExchangeOperator?

    /// A scan is dealt out by ids if its label or type has one in so many of them. Otherwise most ranges would be empty.
    private static let sparsenessMaximum = 4

    init(_ frame: Frame, next: Operator, _ plan: ParallelPipelinePlan) {
        let end = plan.gathering?.make(frame, next: next) ?? next
        let gate = Gate(frame, target: end)
        var head: Operator = gate
        var firstExchange: ExchangeOperator?
        for position in (0...plan.operators.count).reversed() {
            if position < plan.operators.count { head = plan.operators[position].make(frame, next: head) }
            guard let entry = plan.entries.first(where: { $0.position == position }) else { continue }
            let exchange = ExchangeOperator(frame, next: head, entry, of: plan, endingIn: gate)
            head = exchange
            firstExchange = exchange
        }
        scan = plan.scan
        self.head = head
        self.firstExchange = firstExchange
        super.init(frame, next: end)
    }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        guard let scan, let firstExchange, let idCount = idCount(ofDense: scan), let helpers = firstExchange.helpers
        else { return try head.push(batch) }
        try firstExchange.deal(.scan(scan), count: idCount, with: helpers)
        return true
    }

    /// The end of the ids; nil if the scan is short or finds few of them.
    private func idCount(ofDense scan: ScanPlan) -> Int? {
        let transaction = frame.transaction
        let isOfNodes = scan.slot.holding == .node
        let idCount = Int(isOfNodes ? transaction.nodeIDEnd : transaction.relationshipIDEnd)
        guard idCount >= 4 * frame.batchRowCount else { return nil }
        guard let name = scan.name else { return idCount }
        let token = frame.token(name)
        guard token != noToken else { return nil }
        let foundCount = transaction.estimatedCount(isOfNodes ? .label : .relationshipType, token)
        return foundCount >= idCount / Self.sparsenessMaximum ? idCount : nil
    }

    override func drain() throws(GraphError) -> Bool { try head.drain() }

    override func finish() throws(GraphError) {
        try head.finish()
        try super.finish()
    }

    override func reset() {
        head.reset()
        super.reset()
    }
}
