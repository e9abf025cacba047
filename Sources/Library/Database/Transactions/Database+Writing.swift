internal import FileSystem
public import GraphModel
internal import QueryEngine
internal import Security
public import Storage
internal import Synchronization

extension Database {
    /// Runs `body` in a write transaction on a query thread, commits it, and returns once the commit is acknowledged and
    /// readable here.
    ///
    /// A lost conflict, an averted deadlock, and a lock that has to be waited for run `body` again on a newer snapshot,
    /// so it must not have effects of its own. Locks are kept from one try to the next, except after a deadlock: whoever
    /// waited for its turn has it then. Returns the id of the transaction (the bookmark), nil when nothing was written.
    ///
    /// With ``RequestOptions/requestID`` it throws `.requestCommitted`, with the transaction, when the request was
    /// committed before; that is readable here then.
    public func write<R: Sendable>(
        _ request: RequestOptions = RequestOptions(),
        _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        try requireNotReadOnly()
        try await waitUntilReady(for: request)
        let (access, origin) = (access(of: request.access), request.origin)
        return try await write(request.requestID, request.isolation) { [self] transaction throws(GraphError) in
            let value = try body(transaction)
            try AuditTrail(of: self).notingRefusal(of: origin) { () throws(GraphError) in
                try access.requireChanges(of: transaction)
            }
            transaction.usedPrivilege = max(transaction.usedPrivilege, .write)
            transaction.author = origin
            return value
        }
    }

    /// The same for a request whose bookmark is applied here.
    ///
    /// - Parameters:
    ///   - begun: the first try, if the caller has made it already.
    ///   - isSmall: whether `body` is known to change little.
    package func write<R: Sendable>(
        _ requestID: RequestID?, _ isolation: IsolationLevel?, begun: BegunWrite<R>? = nil, isSmall: Bool = false,
        _ body: @escaping @Sendable (Transaction) throws(GraphError) -> R
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        if begun == nil {
            try requireNotReadOnly()
            try await WritePacing.wait(pipeline, isSmall: isSmall)
        }
        let session = if let begun { begun.session } else { try makeSession(.suspending, isolation) }
        var tries = WriteTries(
            repeating: .transaction, in: self, session, requestID: requestID, deadline: begun?.deadline)
        defer { tries.session.release() }
        return try await finish(&tries, after: begun?.attempt) { [self] session in
            await attempt(session) { [self] () throws(TryFailure) in try run(session, requestID, body) }
        }
    }

    /// Carries out the tries of a write in a task, until one commits or the write has failed.
    ///
    /// - Parameter first: a try that the caller has made already.
    func finish<R: Sendable>(
        _ tries: inout WriteTries, after first: Attempt<R>?, _ tryOnce: (LockSession) async -> Attempt<R>
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        var made = first
        while true {
            if made == nil { try tries.prepare() }
            let attempt = if let made = made.take() { made } else { await tryOnce(tries.session) }
            switch attempt {
            case .done(let value, let transactionID, let events, let constraints):
                if let transactionID { try await conclude(transactionID, events, constraints) }
                return (value, transactionID)
            case .lost(let failure, let events):
                if case .failed(let error) = failure { await tell(events) { $0.ended(error) } }
                try await carryOut(tries.step(after: failure), &tries)
            }
        }
    }

    private func carryOut(_ step: WriteTries.Step, _ tries: inout WriteTries) async throws(GraphError) {
        let session = tries.session
        switch step {
        case .none: break
        case .awaitLock:
            let listed = listWaiting(session)
            defer { listed?.close() }
            let failure = await withCheckedContinuation { continuation in
                session.whenLocked { continuation.resume(returning: $0) }
            }
            if let failure { throw failure }
        case .awaitIndex(let wait):
            let listed = listWaiting(session)
            defer { listed?.close() }
            try await wait.suspend()
            tries.noteIndex()
        case .awaitWinner(let winner): try await waitUntilApplied(winner)
        }
    }

    private func conclude(
        _ transactionID: TransactionID, _ events: PendingEvents?, _ constraints: ConstraintWait?
    ) async throws(GraphError) {
        if let refusal = refusalToAcknowledge(transactionID) { throw refusal }
        for step in StepAfterCommit.all(events, constraints) {
            switch step {
            case .tellHandlers(let events): await tell(events) { $0.afterCommit(transactionID) }
            case .putIntoForce(let entries): try await putIntoForceAside(entries)
            case .awaitConstraints(let wait): try await wait.suspend(in: self)
            }
        }
    }

    /// Why a client must not be told of a commit any more; nil when it may. Front ends that have work left after a
    /// commit ask again before they answer.
    public func refusalToAcknowledge(_ transactionID: TransactionID) -> GraphError? {
        if pipeline.mayAcknowledge(transactionID) { return nil }
        return GraphError(
            .outcomeUnknown,
            "\(transactionID) was ordered, but this member may have lost the mastership before it could answer")
    }

    enum Attempt<R: Sendable>: Sendable {
        case done(R, TransactionID?, PendingEvents?, ConstraintWait?)
        case lost(TryFailure, PendingEvents?)
    }

    /// Runs `work` once on a query thread and commits what it makes ready.
    func attempt<R: Sendable>(
        _ session: LockSession, isUrgent: Bool = false,
        _ work: @escaping @Sendable () throws(TryFailure) -> (R, ReadyTransaction?)
    ) async -> Attempt<R> {
        do throws(GraphError) {
            return try await workers.start(isUrgent: isUrgent) { [self] done in
                attemptHere(session, work) { done(.success($0)) }
            }
        } catch {
            return .lost(.failed(error), nil)
        }
    }

    /// The same on the caller's thread, a query thread if `mayBlock`. This thread commits the write set itself: to return to
    /// the task first would take two more changes of thread.
    ///
    /// - Parameter batch: gets the commit instead.
    func attemptHere<R: Sendable>(
        _ session: LockSession, mayBlock: Bool = true, in batch: CommitBatch? = nil,
        _ work: () throws(TryFailure) -> (R, ReadyTransaction?),
        done: @escaping @Sendable (Attempt<R>) -> Void
    ) {
        do throws(TryFailure) {
            let (value, ready) = try work()
            guard let ready else {
                writingTransactions.commit(session)
                return done(.done(value, nil, nil, nil))
            }
            // The transaction has ended. The thread that orders its commit cannot use the memory that this one has freed.
            if mayBlock, ready.writeSet.count >= Store.greatEntryByteCount { returnFreeMemory() }
            // A commit that has no other to share a sync with need not wake the log's thread, while a core is free.
            let isAlone =
                openCommitCount.add(1, ordering: .relaxed).oldValue == 0 && mayBlock && workers.idleCoreCount > 0
            // But this thread would keep a large write set while it applies the entry.
            let callerWaits = isAlone && ready.writeSet.count <= Self.awaitedByteCountMaximum
            let constraints = ready.constraints
            let request = CommitRequest(ready.writeSet, under: session.authority, callerWaits: callerWaits) {
                [self, memory = ready.memory, audit = ready.audit, events = ready.events] outcome in
                openCommitCount.subtract(1, ordering: .relaxed)
                memory?.force(to: 0)
                switch outcome {
                case .success(let transactionID):
                    // Those who wait need not wait for the task to get its turn.
                    session.release()
                    writingTransactions.commit(session)
                    audit?(nil)
                    done(.done(value, transactionID, events, constraints))
                case .failure(let error):
                    audit?(error)
                    done(.lost(.failed(error), events))
                }
            }
            if let batch { return batch.add(request) }
            // A single database prepares a large commit on this thread.
            let isLong = mayBlock && single != nil && ready.writeSet.count > Self.awaitedByteCountMaximum
            if isLong { workers.whileBlocked { pipeline.commit(request) } } else { pipeline.commit(request) }
        } catch {
            if case .failed = error, session.isSuspended { return done(.lost(.waitsForLock, nil)) }
            done(.lost(error, nil))
        }
    }

    private static let awaitedByteCountMaximum = 4 << 20

    /// Lets handlers know, on a thread that they may hold up.
    private func tell(_ pending: PendingEvents?, _ body: @escaping @Sendable (PendingEvents) -> Void) async {
        guard let pending else { return }
        do throws(GraphError) { try await workers.run { .success(body(pending)) } } catch {
            // The pool takes nothing more, but the handlers were promised to hear of it.
            body(pending)
        }
    }
}

/// The first try of a write, made on an event loop, or by the job that found out that the statement writes.
package struct BegunWrite<R: Sendable>: Sendable {
    let session: LockSession
    /// No try begins after this time, in nanoseconds of the monotonic clock.
    let deadline: UInt64
    let attempt: Database.Attempt<R>

    /// False when the try has left nothing behind.
    package var hasRun: Bool { if case .lost(.runsAgain, _) = attempt { false } else { true } }
}

/// What a transaction leaves behind that is ready to be committed.
struct ReadyTransaction {
    var writeSet: [UInt8]
    let events: PendingEvents?
    let constraints: ConstraintWait?
    /// Gets the error of the commit, or nil when it has succeeded.
    let audit: (@Sendable (GraphError?) -> Void)?
    /// For ordering and applying the write set.
    let memory: MemoryReservation?

    /// Called once the outcome of the commit is known.
    func releaseMemory() { memory?.force(to: 0) }
}

extension Database {
    /// What every write is refused with; nil where they are not.
    public var refusalToWrite: GraphError? {
        if let standby { return standby.refusal }
        guard sharedOptions.all.isReadOnly else { return refusalOfCluster ?? refusalOfAccess }
        return GraphError(.readOnly, "this database is read-only (read_only=true): nothing can be changed in it")
    }

    func requireNotReadOnly() throws(GraphError) { if let refusalToWrite { throw refusalToWrite } }

    /// Throws `.requestCommitted` when a request is known here to be carried out. Whoever orders commits has the last word;
    /// a request that is looked up first need not run in vain.
    func requireNew(_ requestID: RequestID?) throws(GraphError) {
        // Without a store nothing is known. That must not replace the error of a commit, whose outcome may be unknown.
        guard let requestID, let first = committedRequest(like: requestID)?.transaction else { return }
        throw .committedBefore(requestID, in: first)
    }

    /// The request with the same ``RequestID/key``, if it is known here to be carried out.
    package func committedRequest(like id: RequestID) -> CommittedRequest? {
        (try? pipeline.readableStore())?.requests.first(like: id)
    }

    func makeSession(_ waiting: LockSession.Waiting, _ isolation: IsolationLevel?) throws(GraphError) -> LockSession {
        let authority =
            switch waiting {
            case .blocking: pipeline.makeLockAuthority { $0() }
            case .standingIn(let whileBlocked): pipeline.makeLockAuthority(whileBlocked: whileBlocked)
            case .suspending: pipeline.makeLockAuthority { [workers] body in workers.whileBlocked(body) }
            }
        let session = try pipeline.readableStore().locks.makeSession(
            waiting, timeout: sharedOptions.all.lockTimeout, authority: authority)
        session.isolation = isolation ?? defaultIsolation
        writingTransactions.begin(session)
        return session
    }

    func retryDeadline() -> UInt64 { monotonicNanoseconds() + sharedOptions.all.retryTimeout.rawValue * 1_000_000 }

    /// How a session waits for what it cannot give its thread back for.
    func onThread(_ waiting: LockSession.Waiting) -> LockSession.Waiting {
        guard case .suspending = waiting else { return waiting }
        return .standingIn { [workers] in workers.whileBlocked($0) }
    }

    /// A write transaction of the current snapshot. Where ids run out it waits for more, and goes on.
    func beginWrite(_ session: LockSession, _ requestID: RequestID?) throws(GraphError)
        -> Transaction
    {
        var writeOptions = WriteOptions()
        let isolation = session.isolation
        writeOptions.isSerializable = isolation == .serializable
        writeOptions.tracksReads = isolation == .serializable || isolation == .snapshot && session.isInteractive
        writeOptions.requestID = requestID
        let options = sharedOptions
        writeOptions.serverName = options.all.serverName
        writeOptions.writeSetByteCountMaximum = options.all.transactionByteCountMaximum
        writeOptions.refill = { [self, waiting = session.waiting] nodes, relationships throws(GraphError) in
            var failure: GraphError?
            onThread(waiting).around {
                failure = waitForOutcome { done in
                    pipeline.reserveIDs(nodes: nodes, relationships: relationships, done: done)
                }
            }
            if let failure { throw failure }
        }
        return try pipeline.readableStore().beginWrite(pipeline.reserve, locks: session, options: writeOptions)
    }

    /// Runs `body` once on this thread, over a new snapshot, up to the write set; nil when nothing was written.
    func run<R>(
        _ session: LockSession, _ requestID: RequestID?, _ body: (Transaction) throws(GraphError) -> R
    ) throws(TryFailure) -> (R, ReadyTransaction?) {
        let transaction: Transaction
        do throws(GraphError) { transaction = try beginWrite(session, requestID) } catch { throw .failed(error) }
        let scope = TransactionScope(self, session, transaction)
        scope.enter()
        defer {
            scope.leave()
            transaction.close()
        }
        do throws(GraphError) {
            let value = try body(transaction)
            if transaction.hasLockedLate { throw Self.lockedLate }
            return (value, try makeReady(transaction))
        } catch {
            let missing = transaction.missingIDs
            if missing.nodes + missing.relationships > 0 { throw .runsAgain }
            // What ended the transaction counts more than what the body made of it.
            if let failure = transaction.failure, failure.isRetryable || error.code == .transactionFailed {
                throw .failed(failure)
            }
            throw .failed(transaction.hasLockedLate && transaction.failure == nil ? Self.lockedLate : error)
        }
    }

    /// The body may have decided without what the last holder of a lock has left. Its next try has the lock from the start.
    private static let lockedLate = GraphError(
        .conflict, "the transaction got a lock after a commit that it does not see: run it again")

    /// Asks the handlers, and checks what can be checked here.
    ///
    /// - Parameter hasLocks: whether the caller has acquired the deferred locks of all writes.
    func makeReady(_ transaction: Transaction, hasLocks: Bool = false) throws(GraphError) -> ReadyTransaction? {
        if let failure = transaction.failure { throw failure }
        guard transaction.hasWrites else {
            if !hasLocks, let session = transaction.locks {
                try DeferredLocking(self, session).checkWritesWithoutEffect(of: transaction)
            }
            // A program may guard work outside of the database by a lock.
            try (transaction.locks?.authority as? ClusterLocks)?.confirm(transaction.locks?.cancellation)
            return nil
        }
        try requireNotReadOnly()
        let pending = try events.beforeCommit(transaction)
        do throws(GraphError) {
            let audit = AuditTrail(of: self).recorder(of: transaction)
            let constraints = ConstraintWait(after: transaction, in: self)
            let locked = try lockForCommit(transaction, hasLocks: hasLocks)
            try CommitCheck(database: self).require(locked)
            let writeSet = try locked.finish()
            if let error = transaction.locks?.cancellation?.cancellationError { throw error }
            return ReadyTransaction(
                writeSet: writeSet, events: pending, constraints: constraints, audit: audit, memory: locked.commitMemory
            )
        } catch {
            pending?.ended(error)
            throw error
        }
    }

    /// Returns the transaction to commit, which may have a newer snapshot.
    private func lockForCommit(_ transaction: Transaction, hasLocks: Bool) throws(GraphError) -> Transaction {
        guard let session = transaction.locks else { return transaction }
        let (locking, isSerializable) = (DeferredLocking(self, session), session.isolation == .serializable)
        if !hasLocks, transaction.defersLocks || isSerializable {
            let listed = listWaiting(session)
            defer { listed?.close() }
            let isStale = try locking.lockWrites(of: transaction, since: .start)
            if isStale, transaction.defersLocks { throw DeferredLocking.staleStatement }
        }
        return isSerializable ? try locking.validateSerializable(transaction) : transaction
    }
}
