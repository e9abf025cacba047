internal import FileSystem
public import GraphModel
package import QueryEngine
package import Security
public import Storage
internal import Synchronization

/// A write transaction that belongs to no thread: each of its steps runs on a query thread. For front ends whose clients
/// begin, use and end a transaction in requests of their own.
///
/// One step runs at a time; another one meanwhile is refused, not kept waiting. A step that throws ends the transaction,
/// which is rolled back. Nothing is run again by itself. It sees what was committed when its first step began, and its
/// own writes. Dropped without an end it is rolled back.
///
/// The server's front ends begin *interactive* ones. These queue for their locks, and run a stale statement again.
public final class DetachedTransaction: Sendable {
    private struct State {
        /// Made by the first step.
        var runner: StatementRunner?
        var hasEnded = false
    }

    private let database: Database
    private let session: LockSession
    private let requestID: RequestID?
    /// Set for an interactive one.
    private let listed: ListedTransaction?
    /// Locked for the time of a step; ``isBusy`` sees to it that nobody waits for that.
    private let state = Monitor(State())
    private let isBusy = Atomic<Bool>(false)
    /// See ``name(_:)``.
    private let lateRequestID: Mutex<RequestID?> = Mutex(nil)

    /// Steps that may be under way at once. Each may wait for a lock and needs a thread that stands in for its own.
    static let stepCountMaximum = 1024

    init(_ database: Database, _ session: LockSession, _ requestID: RequestID?, listed: ListedTransaction? = nil) {
        self.database = database
        self.session = session
        self.requestID = requestID
        self.listed = listed
        listed?.onTermination { [weak self] in try? self?.rollBack() }
    }

    /// Runs a step on a query thread.
    ///
    /// - Throws: besides what `body` throws `.transactionConfined` while another step runs and `.transactionClosed` after
    ///   the end; these two change nothing. `.overloaded` when too many steps run, `.masterChanged` when the store was
    ///   replaced meanwhile.
    public func run<R: Sendable>(
        _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> R {
        try await run(nil, isRepeatable: { false }, body)
    }

    /// - Parameter isRepeatable: whether `body` may run again, because the client has seen nothing of it.
    package func run<R: Sendable>(
        _ control: ExecutionControl?, isRepeatable: @escaping @Sendable () -> Bool,
        _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> R {
        try claim()
        defer { release() }
        do throws(GraphError) {
            try enter()
            defer { leave() }
            return try await database.workers.run(isUrgent: control?.isUrgent ?? false) { [self] in
                Result { () throws(GraphError) -> R in
                    try step(control) { runner throws(GraphError) in try runner.run(isRepeatable: isRepeatable, body) }
                }
            }
        } catch {
            end()
            throw error
        }
    }

    /// Gives a request id to a transaction that has begun without one, because the id depends on its statements.
    package func name(_ id: RequestID) {
        invariant(requestID == nil, "a transaction gets a second request id")
        lateRequestID.withLock { $0 = id }
    }

    /// Runs a last step and commits; the transaction has ended then, in any case but those in which ``run(_:)`` changes
    /// nothing. The id of the commit; nil when nothing was written.
    public func commit<R: Sendable>(
        _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        try await commit(nil, body)
    }

    /// Commits for a client, who must still be allowed to do all that the transaction has done.
    ///
    /// - Parameter control: with one, `body` runs statements, and may run again.
    package func commit<R: Sendable>(
        by client: Access, _ control: ExecutionControl?,
        _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        let access = database.access(of: client)
        return try await commit(control) { [self] transaction throws(GraphError) -> R in
            try requireCommit(of: transaction, by: access)
            return try body(transaction)
        }
    }

    private func requireCommit(of transaction: Transaction, by access: Access) throws(GraphError) {
        try AuditTrail(of: database).notingRefusal(of: transaction.author as? QueryOrigin) { () throws(GraphError) in
            try access.requireCommit(of: transaction)
        }
    }

    /// Commits for the program that holds the database. `control` ends its waits.
    package func commit(endedBy control: ExecutionControl) async throws(GraphError) -> TransactionID? {
        try await commit(nil) { $0.locks?.cancellation = control }.transactionID
    }

    private func commit<R: Sendable>(
        _ control: ExecutionControl?, _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        try claim()
        defer {
            end()
            release()
        }
        if state.withLock({ $0.runner?.transaction.hasWrites ?? false }),
            (try? database.pipeline.readableStore())?.isSaturated == true
        {
            try await WritePacing.wait(
                database.pipeline, isSmall: control == nil && state.withLock { $0.runner?.isSmall ?? true })
        }
        let result = Monitor<R?>(nil)
        let attempt = await attemptCommit(control, inline: control == nil && isQuickToCommit) {
            runner throws(GraphError) in
            let value = control == nil ? try runner.execute(body) : try runner.run(isRepeatable: { true }, body)
            result.withLock { $0 = value }
            return value
        }
        return try await conclude(attempt, control, result.withLock { $0 })
    }

    /// Tries again where that helps, and tells the outcome.
    ///
    /// - Parameter result: of the last step; nil when that has failed.
    private func conclude<R: Sendable>(
        _ first: Database.Attempt<R>, _ control: ExecutionControl?, _ result: R?
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        // Handlers of events have seen the changes, and are asked only once.
        let hasHandlers = if case .lost(_, .some) = first { true } else { false }
        let isRepeatable = listed != nil && session.isolation != .serializable && result != nil && !hasHandlers
        var tries = WriteTries(
            repeating: isRepeatable ? .commit : .nothing, in: database, session, requestID: requestID, control: control)
        let (value, transactionID) = try await database.finish(&tries, after: first) { [self] _ in
            await attemptCommit(control) { runner throws(GraphError) in
                guard let result, try runner.refresh() else { throw Self.readsAreStale }
                return result
            }
        }
        return (value, transactionID ?? state.withLock { $0.runner?.transaction.lastSeparateCommit })
    }

    private static let readsAreStale: GraphError = GraphError(
        .conflict, "another transaction has changed data that this one has read: nothing was applied, run it again")

    /// Whether the commit waits for nothing, and takes less time than a change of thread.
    private var isQuickToCommit: Bool {
        listed != nil && session.isolation != .serializable && database.events.isEmpty
            && database.single?.isBusy != true
            && state.withLock { $0.runner?.isSmall ?? true } && !confirmsLocks
    }

    /// Whether the commit has to ask the master for the locks of a transaction that has written nothing.
    private var confirmsLocks: Bool {
        state.withLock { $0.runner?.transaction.hasWrites == false }
            && (session.authority as? ClusterLocks)?.needsConfirmation == true
    }

    /// Not counted as a step: those of others may wait for just this.
    private func attemptCommit<R: Sendable>(
        _ control: ExecutionControl?, inline: Bool = false,
        _ prepare: @escaping @Sendable (inout StatementRunner) throws(GraphError) -> R
    ) async -> Database.Attempt<R> {
        let work: @Sendable () throws(TryFailure) -> (R, ReadyTransaction?) = { [self] () throws(TryFailure) in
            try makeReady(control, prepare)
        }
        guard inline else { return await database.attempt(session, isUrgent: control?.isUrgent ?? false, work) }
        return await withCheckedContinuation { continuation in
            database.attemptHere(session, mayBlock: false, work) { continuation.resume(returning: $0) }
        }
    }

    private func makeReady<R>(
        _ control: ExecutionControl?, _ prepare: (inout StatementRunner) throws(GraphError) -> R
    ) throws(TryFailure) -> (R, ReadyTransaction?) {
        do throws(GraphError) {
            return try step(control) { runner throws(GraphError) in
                let value = try prepare(&runner)
                var ready = try runner.execute { transaction throws(GraphError) in
                    try database.makeReady(transaction, hasLocks: transaction.defersLocks)
                }
                if let id = lateRequestID.withLock({ $0 }), let unnamed = ready?.writeSet {
                    ready?.writeSet = WriteSet.named(unnamed, id)
                }
                try listed?.requireNotTerminated()
                return (value, ready)
            }
        } catch {
            throw .failed(error)
        }
    }

    // MARK: On an event loop

    /// Runs a step of an interactive transaction on the caller's thread, if it may be brief. Throws as ``run(_:)`` does.
    func runBriefly<R>(
        _ control: ExecutionControl, _ body: (inout StatementRunner) throws(GraphError) -> R?
    ) throws(GraphError) -> R? {
        try claim()
        defer { release() }
        do throws(GraphError) {
            return try step(control) { runner throws(GraphError) in runner.mayRunBriefly ? try body(&runner) : nil }
        } catch {
            end()
            throw error
        }
    }

    /// Checks an interactive transaction on the caller's thread, and adds its commit to a batch. Returns false, with nothing
    /// done, where that could take a while.
    ///
    /// - Parameter done: is called once, on any thread. The caller must pass its argument to ``acknowledged(_:)``.
    package func commitBriefly(
        by client: Access, in batch: CommitBatch, done: @escaping @Sendable (BegunWrite<Void>) -> Void
    ) -> Bool {
        guard isQuickToCommit, database.commitsAtOnce, (try? claim()) != nil else { return false }
        let access = database.access(of: client)
        database.attemptHere(session, mayBlock: false, in: batch) { () throws(TryFailure) in
            try makeReady(nil) { runner throws(GraphError) in
                try runner.execute { transaction throws(GraphError) in try requireCommit(of: transaction, by: access) }
            }
        } done: { [session] attempt in
            done(BegunWrite(session: session, deadline: .max, attempt: attempt))
        }
        return true
    }

    /// Ends the transaction if its commit may be acknowledged now, and returns the id of that. Otherwise
    /// ``commit(after:)`` must follow.
    package func acknowledged(_ begun: BegunWrite<Void>) -> TransactionID? {
        guard case .done(_, .some, _, _) = begun.attempt,
            let transactionID = database.acknowledged(begun)?.transactionID
        else { return nil }
        end()
        release()
        return transactionID
    }

    /// Brings a commit to its end that ``commitBriefly(by:in:done:)`` has begun. Returns nil when nothing was written.
    package func commit(after begun: BegunWrite<Void>) async throws(GraphError) -> TransactionID? {
        defer {
            end()
            release()
        }
        return try await conclude(begun.attempt, nil, ()).transactionID
    }

    // MARK: Rolling back

    /// Rolls back and releases the locks. Does nothing when it has ended. Throws `.transactionConfined` while a step runs.
    public func rollBack() throws(GraphError) {
        guard isBusy.compareExchange(expected: false, desired: true, ordering: .acquiringAndReleasing).exchanged else {
            throw Self.busy
        }
        end()
        isBusy.store(false, ordering: .releasing)
    }

    // MARK: Steps

    private static let busy = GraphError(
        .transactionConfined, "another request uses this transaction right now: a transaction does one thing at a time")

    private func claim() throws(GraphError) {
        try listed?.requireNotTerminated()
        guard isBusy.compareExchange(expected: false, desired: true, ordering: .acquiringAndReleasing).exchanged else {
            throw Self.busy
        }
        if state.withLock({ $0.hasEnded }) {
            release()
            throw GraphError(.transactionClosed, "this transaction has ended: begin another one")
        }
    }

    private func release() {
        isBusy.store(false, ordering: .sequentiallyConsistent)
        // Whoever terminated it during the step could not roll it back.
        if listed?.isTerminated == true { try? rollBack() }
    }

    private func enter() throws(GraphError) {
        let count = database.detachedSteps.wrappingAdd(1, ordering: .relaxed).newValue
        if count > Self.stepCountMaximum {
            leave()
            throw GraphError(
                .overloaded,
                "\(Self.stepCountMaximum) open transactions are at work already: this one is rolled back, try it again later"
            )
        }
    }

    private func leave() { database.detachedSteps.wrappingSubtract(1, ordering: .relaxed) }

    private func step<R>(
        _ control: ExecutionControl?, _ body: (inout StatementRunner) throws(GraphError) -> R
    ) throws(GraphError) -> R {
        listed?.control = control
        session.cancellation = control
        defer {
            listed?.control = nil
            session.cancellation = nil
        }
        return try state.withLock { state throws(GraphError) in
            guard try database.pipeline.readableStore().locks === session.manager else {
                throw GraphError(.masterChanged, "the store that this transaction began in is gone: begin another one")
            }
            var runner =
                if let begun = state.runner.take() { begun } else {
                    StatementRunner(
                        database, session, try database.beginWrite(session, requestID))
                }
            defer {
                listed?.snapshot = Snapshot(of: runner.transaction)
                state.runner = runner
            }
            runner.transaction.takeOver()
            return try body(&runner)
        }
    }

    private func end() {
        listed?.close()
        state.withLock { state in
            state.runner.take()?.transaction.close()
            state.hasEnded = true
        }
        session.release()
    }
}

extension Database {
    /// Begins a write transaction that belongs to no thread.
    ///
    /// - Parameter request: a bookmark in it is waited for; its id is that of the whole transaction.
    public func beginDetached(
        _ request: RequestOptions = RequestOptions()
    ) async throws(GraphError) -> DetachedTransaction {
        try requireNotReadOnly()
        try await waitUntilReady(for: request)
        return DetachedTransaction(
            self, try makeDetachedSession(request.requestID, request.isolation), request.requestID)
    }

    /// The same for who has nothing to wait for.
    public func beginDetachedAtOnce(requestID: RequestID? = nil) throws(GraphError) -> DetachedTransaction {
        try requireNotReadOnly()
        return DetachedTransaction(self, try makeDetachedSession(requestID, nil), requestID)
    }

    /// Begins the explicit transaction of a client whose bookmark is applied here. It may only read, so a read-only database
    /// refuses its writes, and not its beginning.
    package func beginInteractive(_ request: RequestOptions) throws(GraphError) -> DetachedTransaction {
        let session = try makeDetachedSession(request.requestID, request.isolation)
        let listed = list(session, origin: request.origin)
        session.deferLocks(name: listed.name)
        session.isInteractive = true
        return DetachedTransaction(self, session, request.requestID, listed: listed)
    }

    private func makeDetachedSession(_ requestID: RequestID?, _ isolation: IsolationLevel?) throws(GraphError)
        -> LockSession
    {
        try requireNew(requestID)
        return try makeSession(.standingIn { [workers] body in workers.whileBlocked(body) }, isolation)
    }
}
