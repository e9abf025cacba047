internal import FileSystem
package import GraphModel
internal import Standby
internal import Storage

/// One server's part in a promotion, and the requests that wait for it.
package final class StandbyPromotion: Sendable {
    /// How far a database had come when the standby was promoted.
    package struct Reached: Sendable {
        package let name: String
        /// nil if it has no store.
        package let transaction: TransactionID?
        /// When the primary ordered that, in ms since 1970.
        package let orderedAt: Int64?
        /// What the primary was last known to have beyond it, with the transactions that waited for the delay.
        package let missingCount: UInt64

        init(_ database: Database, _ status: FollowerStatus.Database?) {
            let store = try? database.pipeline.readableStore()
            name = database.name
            transaction = store?.applied.transactionID
            orderedAt = store.map(\.appliedWallClockMilliseconds).flatMap { $0 > 0 ? $0 : nil }
            missingCount = status.map { $0.lagTransactions &+ $0.waitingCount } ?? 0
        }
    }

    private enum State {
        case notBegun
        case running
        case ended(Result<[Reached], GraphError>, at: Instant)
        case closed
    }

    /// For a new leader, and for the members to become level. The command waits a little longer.
    private static let patience: Milliseconds = 40_000
    private static let retryInterval: Milliseconds = 1000

    private let state: Monitor<State> = Monitor(.notBegun)

    /// Throws `.invalidRequest`.
    static func requirePossible(beside defaultDatabase: Database, _ status: FollowerStatus) throws(GraphError) {
        func refusal(_ cause: String) -> GraphError {
            GraphError(.invalidRequest, "this standby is not promoted, because \(cause)")
        }
        do throws(GraphError) { _ = try defaultDatabase.context.databases.accounts() } catch {
            throw refusal("it has no whole copy yet: \(error.message)")
        }
        guard defaultDatabase.status.isReadable else { throw refusal("it cannot read its default database") }
        // A promotion keeps what is served. Where transactions wait, an operator has to have said that this is the end.
        if status.waitingCount > 0, !status.delay.isPaused {
            throw refusal(
                "\(status.waitingCount) transactions wait for its delay. Apply them with `martlet cluster resume --to-end`, or leave them out with `martlet cluster pause`"
            )
        }
        if status.isApplying {
            throw refusal("it has not reached its target: wait for that, or run `martlet cluster pause`")
        }
    }

    /// Does the work on a thread of its own, unless it runs, is done, or has failed a moment ago.
    ///
    /// - Parameter restart: is called after a success.
    func begin(
        note: @escaping @Sendable (NoteLevel, String) -> Void, then restart: @escaping @Sendable () -> Void,
        _ work: @escaping @Sendable () throws(GraphError) -> [Reached]
    ) {
        let isDue = state.withLock { state in
            switch state {
            case .notBegun: break
            case .ended(.failure, let failedAt) where .now >= failedAt + Self.retryInterval: break
            case .running, .ended, .closed: return false
            }
            state = .running
            return true
        }
        guard isDue else { return }
        _ = DedicatedThread(name: "martlet-promote") { [self] in
            let outcome = Result(catching: work)
            Self.log(outcome, note)
            state.change { $0 = .ended(outcome, at: .now) }
            if case .success = outcome { restart() }
        }
    }

    private static func log(_ outcome: Result<[Reached], GraphError>, _ note: (NoteLevel, String) -> Void) {
        switch outcome {
        case .failure(let error): note(.error, "the promotion cannot be recorded: \(error.message)")
        case .success(let databases):
            for database in databases {
                let end = database.transaction.map { "ends with \($0)" } ?? "has no store"
                note(.warning, "\(database.name): \(end) at the promotion")
            }
        }
    }

    func outcome() async throws(GraphError) -> [Reached] {
        let deadline = Instant.now + Self.patience
        let outcome: Result<[Reached], GraphError>? = await onOwnThread { [self] in
            state.wait(untilNanoseconds: deadline.nanoseconds) { state in
                switch state {
                case .ended(let outcome, _): outcome
                case .closed: .failure(.serverIsStopping)
                case .notBegun, .running: nil
                }
            }
        }
        guard let outcome else {
            throw GraphError(
                .outcomeUnknown,
                "the promotion has begun, and goes on by itself: martlet cluster status says how far it is")
        }
        return try outcome.get()
    }

    /// Returns when no work runs any more.
    func close() {
        _ = state.wait { state -> Bool? in
            if case .running = state { return nil }
            if case .notBegun = state { state = .closed }
            return true
        }
        state.signal()
    }
}
