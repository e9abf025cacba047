internal import Cypher
internal import FileSystem
internal import GraphModel
internal import Storage
internal import Synchronization

/// CALL { … } IN TRANSACTIONS: collects rows, and runs a subplan for them in a transaction of its own. The rows that the
/// subplan returns go on once that is committed.
struct InTransactionsPlan: OperatorPlan {
    let call: Step.InTransactions
    let subplan: Subplan
    let outputs: [Slot]
    let status: Slot?
    let carried: [Slot]
    var isReusable: Bool { false }

    func make(_ frame: Frame, next: Operator) -> Operator { InTransactionsOperator(frame, next: next, self) }
}

private final class InTransactionsOperator: BatchingOperator {
    private let plan: InTransactionsPlan
    /// What the subplan runs in. It has other transactions than the operators around it.
    private let inside: Frame
    /// Whether the subplan returns nothing. Then the rows themselves go on.
    private let isUnit: Bool
    /// The rows of the next transaction.
    private let waiting: Batch
    private let kept: [Slot]
    /// What the subplan has returned, and for which of the rows.
    private let found: Batch
    private var origins: ContiguousArray<Int> = []
    private var rowCountMaximum = 0
    /// Whether an error has ended the sequence of transactions.
    private var isBroken = false
    private var waitingByteCount = 0

    private static let usualRowCount = 1000
    private static let usualRetrySeconds = 30.0
    private static let number = Atomic<UInt64>(0)

    init(_ frame: Frame, next: Operator, _ plan: InTransactionsPlan) {
        self.plan = plan
        inside = frame.makeInner()
        isUnit = plan.call.outputs.isEmpty
        waiting = Batch(slotCount: frame.slotCount)
        found = Batch(slotCount: frame.slotCount)
        kept = Set(plan.carried + plan.subplan.imports).sorted { $0.index < $1.index }
        super.init(frame, next: next, carried: plan.carried, produced: plan.outputs + [plan.status].compactMap { $0 })
    }

    // As in an execution, this breaks the cycle of the frame and its subplans.
    deinit { inside.subplans = [] }

    override func push(_ batch: Batch) throws(GraphError) -> Bool {
        if rowCountMaximum == 0 { rowCountMaximum = try self.rowCount() }
        for row in 0..<batch.rowCount {
            waiting.append(row, of: batch, kept)
            waiting.rowCount += 1
            try holdLastWaiting()
            if waiting.rowCount == rowCountMaximum { try runWaiting() }
        }
        // Writing goes on even when no more rows are wanted.
        return true
    }

    private func holdLastWaiting() throws(GraphError) {
        try frame.hold(
            waitingByteCount + waiting.byteCount(kept, row: waiting.rowCount - 1), insteadOf: &waitingByteCount)
    }

    /// Its rows wait for their transaction, and the operators behind it read another snapshot.
    override func drain() -> Bool { true }

    override func finish() throws(GraphError) {
        try runWaiting()
        let around = frame.exchange(try frame.requireCommits().latest())
        defer { _ = frame.exchange(around) }
        try super.finish()
    }

    private func rowCount() throws(GraphError) -> Int {
        guard let count = plan.call.rowCount else { return Self.usualRowCount }
        let value = try count.evaluate(frame, 0)
        guard case .integer(let number) = value, number > 0 else {
            throw GraphError(.argumentError, "OF … ROWS takes a whole number above 0, not \(value.notation)")
        }
        return Int(clamping: number)
    }

    // MARK: One transaction

    private enum Outcome {
        case committed(String)
        case failed(String, GraphError)
        case notStarted
    }

    private func runWaiting() throws(GraphError) {
        guard waiting.rowCount > 0 else { return }
        try frame.checkControl()
        let commits = try frame.requireCommits()
        defer {
            frame.release(exchange(&waitingByteCount, with: 0))
            waiting.clear(kept)
            waiting.rowCount = 0
        }
        let outcome = isBroken ? Outcome.notStarted : try commitWaiting(commits)
        try passOn(outcome, try commits.latest())
    }

    private func commitWaiting(_ commits: any PartialCommits) throws(GraphError) -> Outcome {
        let name = "transaction-\(Self.number.wrappingAdd(1, ordering: .relaxed).newValue)"
        do throws(GraphError) {
            try retrying(commits) { () throws(GraphError) in
                try commits.commit { transaction throws(GraphError) in try run(in: transaction) }
            }
            frame.statistics.add(inside.statistics)
            return .committed(name)
        } catch {
            // Nobody knows what became of the rows, or nobody waits for the others.
            if plan.call.onError == .fail || error.code == .outcomeUnknown || frame.control.isOver { throw error }
            isBroken = plan.call.onError == .break
            return .failed(name, error)
        }
    }

    /// Runs the subplan for all waiting rows.
    private func run(in transaction: Transaction) throws(GraphError) {
        // What an earlier try has left.
        found.clear(plan.outputs)
        found.rowCount = 0
        origins.removeAll(keepingCapacity: true)
        inside.end()
        inside.begin(transaction, within: frame)
        for row in 0..<waiting.rowCount {
            try inside.run(plan.subplan, row, of: waiting) { batch throws(GraphError) in
                if isUnit { return true }
                try inside.hold(rowsOf: batch, plan.outputs)
                found.append(all: batch, plan.outputs)
                origins.append(contentsOf: repeatElement(row, count: batch.rowCount))
                return true
            }
        }
    }

    /// Tries again for a while where ON ERROR RETRY says so and the error may pass.
    private func retrying(
        _ commits: any PartialCommits, _ body: () throws(GraphError) -> Void
    ) throws(GraphError) {
        guard plan.call.retries else { return try body() }
        let end = monotonicNanoseconds() + UInt64(try retrySeconds() * 1e9)
        var pause: UInt64 = 10_000_000
        while true {
            do throws(GraphError) { return try body() } catch {
                guard error.isRetryable, monotonicNanoseconds() < end else { throw error }
                try frame.checkControl()
            }
            commits.pause(nanoseconds: pause)
            pause = min(pause * 2, 1_000_000_000)
        }
    }

    private func retrySeconds() throws(GraphError) -> Double {
        guard let seconds = plan.call.retrySeconds else { return Self.usualRetrySeconds }
        let value = try seconds.evaluate(frame, 0)
        let number: Double? =
            switch value {
            case .integer(let number): Double(number)
            case .float(let number): number
            default: nil
            }
        // More than a year is as good as for ever, and fits into the clock.
        guard let number, number >= 0, number < 4e7 else {
            throw GraphError(
                .argumentError, "RETRY FOR … SECONDS takes a number that is not negative, not \(value.notation)")
        }
        return number
    }

    // MARK: Rows

    /// Passes the rows on. What follows reads what was committed.
    private func passOn(_ outcome: Outcome, _ latest: Transaction) throws(GraphError) {
        let around = frame.exchange(latest)
        defer { _ = frame.exchange(around) }
        let status = Self.status(of: outcome)
        guard case .committed = outcome, !isUnit else {
            for row in 0..<waiting.rowCount {
                output.appendNull(plan.outputs)
                try emit(row, status)
            }
            _ = try flush()
            return
        }
        for index in 0..<found.rowCount {
            output.append(index, of: found, plan.outputs)
            try emit(origins[index], status)
        }
        _ = try flush()
        found.clear(plan.outputs)
        found.rowCount = 0
    }

    private func emit(_ row: Int, _ status: Value) throws(GraphError) {
        output.append(row, of: waiting, carried)
        if let slot = plan.status { output.columns[slot.index].values.append(status) }
        output.rowCount += 1
        _ = try flushIfFull()
    }

    private static func status(of outcome: Outcome) -> Value {
        var (name, message, isStarted, isCommitted) = (Value.null, Value.null, true, false)
        switch outcome {
        case .committed(let transaction): (name, isCommitted) = (.string(transaction), true)
        case .failed(let transaction, let error): (name, message) = (.string(transaction), .string(error.message))
        case .notStarted: isStarted = false
        }
        return .map(
            MapValue([
                ("committed", .boolean(isCommitted)), ("errorMessage", message), ("started", .boolean(isStarted)),
                ("transactionId", name),
            ]))
    }
}
