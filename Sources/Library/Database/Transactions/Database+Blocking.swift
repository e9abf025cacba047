public import GraphModel
internal import QueryEngine
public import Storage

/// The same work on the caller's own thread, which blocks while it waits: the shortest way for a program with threads of
/// its own. Tasks of Swift's concurrency use the `async` calls.
extension Database {
    /// Closes as ``close()`` does.
    @available(*, noasync, message: "blocks its thread: use the async close")
    public func closeBlocking() {
        pipeline.closeBlocking()
        graphs.close()
        context.remove(self)
        roles.finish()
    }

    package var hasTransactionOnThisThread: Bool { TransactionScope.current(of: self) != nil }

    /// Runs `body` over a snapshot on this thread. Inside a write transaction of this thread it reads in that one.
    public func readBlocking<R>(_ body: (Transaction) throws(GraphError) -> R) throws(GraphError) -> R {
        if let scope = TransactionScope.current(of: self) { return try body(try scope.openTransaction()) }
        return try Self.read(try pipeline.readableStore(), body)
    }

    /// Runs `body` in a write transaction on this thread, commits it, and returns once the commit is durable and readable.
    ///
    /// Inside another write transaction of this thread it joins that one: nothing is committed before the outermost ends,
    /// and an error here marks all of it for rollback. Runs again as ``write(_:_:)`` does; a lock is waited for in place.
    ///
    /// - Parameter requestID: as in ``RequestOptions``; not inside another transaction.
    @available(*, noasync, message: "blocks its thread: use the async write")
    public func writeBlocking<R>(
        requestID: RequestID? = nil, _ body: (Transaction) throws(GraphError) -> R
    ) throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        try writeBlocking(requestID: requestID, isolation: nil, body)
    }

    /// The same at an isolation level; nil for the default.
    @available(*, noasync, message: "blocks its thread: use the async write")
    public func writeBlocking<R>(
        requestID: RequestID? = nil, isolation: IsolationLevel?, _ body: (Transaction) throws(GraphError) -> R
    ) throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        try requireNotReadOnly()
        if let scope = TransactionScope.current(of: self) {
            try Self.requireNone(requestID)
            try scope.require(isolation)
            return (try scope.join(body), nil)
        }
        return try writeHere(.blocking, requestID: requestID, isolation, body)
    }

    /// The same in a transaction of its own, on a thread that may belong to a pool.
    func writeHere<R>(
        _ waiting: LockSession.Waiting, requestID: RequestID?, _ isolation: IsolationLevel?,
        _ body: (Transaction) throws(GraphError) -> R
    ) throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        try requireNotReadOnly()
        try WritePacing.block(pipeline, waiting)
        var tries = WriteTries(
            repeating: .transaction, in: self, try makeSession(waiting, isolation), requestID: requestID)
        defer { tries.session.release() }
        while true {
            try tries.prepare()
            let committed: (value: R, ready: ReadyTransaction, transactionID: TransactionID)
            do throws(TryFailure) {
                let (value, ready) = try run(tries.session, requestID, body)
                guard let ready else {
                    writingTransactions.commit(tries.session)
                    return (value, nil)
                }
                do throws(GraphError) { committed = (value, ready, try submit(ready, tries.session)) } catch {
                    throw .failed(error)
                }
            } catch {
                try carryOutBlocking(tries.step(after: error), &tries)
                continue
            }
            try concludeBlocking(committed.transactionID, committed.ready, waiting)
            return (committed.value, committed.transactionID)
        }
    }

    private func carryOutBlocking(_ step: WriteTries.Step, _ tries: inout WriteTries) throws(GraphError) {
        switch step {
        // Such a session waits for its locks in place.
        case .none, .awaitLock: break
        case .awaitIndex(let wait):
            try wait.block(tries.session.waiting)
            tries.noteIndex()
        case .awaitWinner(let winner): try waitUntilAppliedBlocking(winner)
        }
    }

    /// A nested transaction is not committed by itself, so it cannot be named.
    static func requireNone(_ requestID: RequestID?) throws(GraphError) {
        if let requestID {
            throw GraphError(
                .invalidRequest,
                "a nested transaction has no request id of its own (\(requestID)): give it to the outermost")
        }
    }

    /// Commits what is ready, releases its locks, tells the handlers, and waits until what it has created is in force.
    func commitBlocking(_ ready: ReadyTransaction, _ session: LockSession) throws(GraphError) -> TransactionID {
        let transactionID = try submit(ready, session)
        try concludeBlocking(transactionID, ready, session.waiting)
        return transactionID
    }

    /// Commits what is ready, and releases its locks.
    private func submit(_ ready: ReadyTransaction, _ session: LockSession) throws(GraphError) -> TransactionID {
        defer { ready.releaseMemory() }
        let transactionID: TransactionID
        do throws(GraphError) {
            var outcome = CommitRequest.Outcome.failure(GraphError(.general, "nothing was committed"))
            session.waiting.around {
                outcome = Result { () throws(GraphError) in
                    try pipeline.commitAndWait(ready.writeSet, under: session.authority)
                }
            }
            transactionID = try outcome.get()
        } catch {
            ready.audit?(error)
            ready.events?.ended(error)
            throw error
        }
        ready.audit?(nil)
        session.release()
        writingTransactions.commit(session)
        return transactionID
    }

    private func concludeBlocking(
        _ transactionID: TransactionID, _ ready: ReadyTransaction, _ waiting: LockSession.Waiting
    ) throws(GraphError) {
        if let refusal = refusalToAcknowledge(transactionID) { throw refusal }
        for step in StepAfterCommit.all(ready.events, ready.constraints) {
            switch step {
            case .tellHandlers(let events): events.afterCommit(transactionID)
            case .putIntoForce(let entries): try putIntoForce(entries)
            case .awaitConstraints(let wait): try wait.block(in: self, waiting)
            }
        }
    }

    func waitUntilAppliedBlocking(_ transactionID: TransactionID) throws(GraphError) {
        if try pipeline.readableStore().applied.transactionID >= transactionID { return }
        let arrived = waitForOutcome { done in
            pipeline.waitUntilApplied(transactionID, timeout: options.bookmarkTimeout, done: done)
        }
        if !arrived { throw lateness(of: transactionID) }
    }

    /// Runs one statement on this thread: in this thread's open transaction, else in one of its own. The consumer is made
    /// anew for each try.
    @available(*, noasync, message: "blocks its thread: use the async query")
    public func queryBlocking<Consumer: ResultConsumer>(
        _ statement: Statement, _ makeConsumer: () -> Consumer
    ) throws(GraphError) -> (consumer: Consumer, transactionID: TransactionID?) {
        let control = statement.control ?? makeControl(statement.request)
        var plan: PreparedQuery?
        // Not a tuple: its type would be looked up at run time in each call.
        var committed: TransactionID?
        let found = try readBlocking { transaction throws(GraphError) -> Consumer? in
            let query = try engine.prepare(
                statement.text, dialect: statement.dialect, control: control, over: transaction)
            plan = query
            if query.isWrite && transaction.isReadOnly { return nil }
            if !query.commitsParts { return try run(query, statement, control, makeConsumer(), in: transaction) }
            let (consumer, transactionID) = try runAlone(query, statement, control, makeConsumer(), in: transaction)
            committed = transactionID
            return consumer
        }
        if let found { return (found, committed) }
        let result = try writeBlocking(requestID: statement.request.requestID, isolation: statement.request.isolation) {
            transaction throws(GraphError) -> Consumer in
            transaction.locks?.cancellation = control
            let query = try engine.prepare(
                statement.text, dialect: statement.dialect, control: control, over: transaction, known: plan)
            return try run(query, statement, control, makeConsumer(), in: transaction)
        }
        return (result.value, result.transactionID)
    }
}
