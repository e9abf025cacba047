internal import FileSystem
package import GraphModel
package import Storage

/// A transaction that SHOW TRANSACTIONS lists even while none of its statements runs: it is idle, or waits for a lock.
/// It leaves the list when it is closed or dropped.
package final class ListedTransaction: Sendable {
    package struct Activity: Sendable {
        package var statement = ""
        package var wait: LockWait?
        /// The memory of its changes.
        package var byteCount = 0
        package init() {}
    }

    private struct State {
        var control: ExecutionControl?
        var snapshot: Snapshot?
        /// Why it was terminated; nil while it is not.
        var termination: GraphError?
        var onTermination: (@Sendable () -> Void)?
    }

    let number: UInt64
    let start = monotonicNanoseconds()
    let origin: QueryOrigin?
    let activity: @Sendable () -> Activity
    private let running: RunningQueries
    private let state = BriefMutex(State())

    package init(
        in running: RunningQueries, origin: QueryOrigin?, activity: @escaping @Sendable () -> Activity = { .init() }
    ) {
        (self.running, self.origin, self.activity) = (running, origin, activity)
        number = running.nextNumber()
        running.add(self)
    }

    deinit { close() }

    package var name: String { RunningQueries.name(number) }
    package var isTerminated: Bool { state.withLock { $0.termination != nil } }

    /// What it reads, as long as that is the same between its statements. A termination lets go of it.
    package var snapshot: Snapshot? {
        get { state.withLock { $0.snapshot } }
        set { _ = state.withLock { $0.termination == nil ? exchange(&$0.snapshot, with: newValue) : nil } }
    }

    /// The control of its current statement.
    package var control: ExecutionControl? {
        get { state.withLock { $0.control } }
        set {
            state.withLock { $0.control = newValue }
            if isTerminated { newValue?.cancel() }
        }
    }

    package func onTermination(_ body: @escaping @Sendable () -> Void) { state.withLock { $0.onTermination = body } }

    package func close() {
        running.remove(transaction: number)
        snapshot = nil
    }

    package func requireNotTerminated() throws(GraphError) {
        if let error = state.withLock({ $0.termination }) { throw error }
    }

    /// - Parameter reason: nil when a client has asked for it.
    func terminate(because reason: GraphError? = nil) {
        let asked = GraphError(
            .terminated, "\(name) was ended by TERMINATE TRANSACTIONS and is rolled back: begin another one")
        let state = state.withLock { state in
            state.termination = state.termination ?? reason ?? asked
            defer { state.snapshot = nil }
            return state
        }
        if let reason { state.control?.cancel(because: reason) } else { state.control?.cancel() }
        state.onTermination?()
    }
}

extension ErrorCode {
    /// Somebody has ended the transaction, or its client is gone. Drivers do not run such a transaction again.
    package static let terminated = ErrorCode(
        "Neo.TransientError.Transaction.Terminated", httpStatus: 503, legacyException: "TransactionFailureException")
}
