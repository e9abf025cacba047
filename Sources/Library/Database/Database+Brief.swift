package import GraphModel
package import QueryEngine
internal import Storage

// Brief statements run where their request arrived, on an event loop, and wait for nothing there. One that fails or would
// have to wait is taken back, and runs on a query thread like any other. So that thread alone reports errors, waits for
// locks and repeats after conflicts. See decision 0046.
extension Database {
    /// Enough for a few statements on other threads, too.
    private static let briefIDCountMinimum = 16

    /// Whether a write is to be tried by ``writeBriefly(_:_:in:done:)``.
    package func isBriefWrite(_ ready: ReadyStatement) -> Bool {
        let request = ready.statement.request
        guard let plan = ready.plan, plan.isWrite, ready.statement.refusalToWrite == nil, request.requestID == nil,
            request.isolation ?? defaultIsolation != .serializable, refusalToWrite == nil, commitsAtOnce
        else { return false }
        return takesBriefTurn(plan, ready.statement)
    }

    /// Whether a commit needs neither a handler's consent nor a pause for checkpoints.
    var commitsAtOnce: Bool {
        guard events.isEmpty, clusterMember != nil || single != nil, let store = try? pipeline.readableStore() else {
            return false
        }
        return store.admitsSmallCommits
    }

    func takesBriefTurn(_ plan: PreparedQuery, _ statement: Statement) -> Bool {
        missingIDs(for: plan) == nil && plan.takesBriefTurn(statement.parameters)
    }

    /// The ids to ask for before a brief plan runs; nil when it has enough.
    private func missingIDs(for plan: PreparedQuery) -> (nodes: Int, relationships: Int)? {
        guard let brevity = plan.brevity, brevity.createsNodes || brevity.createsRelationships else { return nil }
        let left = pipeline.reserve.leftCounts
        let lacksNodes = brevity.createsNodes && left.nodes < Self.briefIDCountMinimum
        let lacksRelationships = brevity.createsRelationships && left.relationships < Self.briefIDCountMinimum
        guard lacksNodes || lacksRelationships else { return nil }
        let count = IDReserve.blockCounts.lowerBound
        return (lacksNodes ? count : 0, lacksRelationships ? count : 0)
    }

    /// Waits without a thread for the ids of a brief plan. After an election all clients lack them at once. A failure shows
    /// when the statement takes an id.
    func reserveIDs(for plan: PreparedQuery) async {
        guard clusterMember != nil, let (nodes, relationships) = missingIDs(for: plan) else { return }
        await withCheckedContinuation { continuation in
            pipeline.reserveIDs(nodes: nodes, relationships: relationships) { _ in continuation.resume() }
        }
    }

    /// Runs a statement that ``isBriefWrite(_:)`` in a transaction of its own, and adds its commit to a batch.
    ///
    /// - Parameter done: is called once, on any thread. Its argument is for ``acknowledged(_:)``.
    package func writeBriefly<Consumer: ResultConsumer & Sendable>(
        _ ready: ReadyStatement, _ consumer: Consumer, in batch: CommitBatch,
        done: @escaping @Sendable (BegunWrite<Consumer>?) -> Void
    ) {
        guard let plan = ready.plan, let session = try? makeSession(.suspending, ready.statement.request.isolation)
        else {
            return done(nil)
        }
        let (control, deadline) = (ready.control, retryDeadline())
        let number = engine.running.beginStatement(control)
        session.cancellation = control
        attemptHere(session, mayBlock: false, in: batch) { () throws(TryFailure) in
            let result = try? run(session, nil) { transaction throws(GraphError) in
                // The limit also holds for the locks of the commit.
                transaction.briefByteCountMaximum = ExecutionControl.briefByteCountMaximum
                return try control.briefly { () throws(GraphError) in
                    try run(plan, ready.statement, control, consumer, in: transaction)
                }
            }
            plan.noteBriefTry(isMiss: result == nil)
            if let result { return result }
            session.release()
            throw .runsAgain
        } done: { [engine] attempt in
            engine.running.endStatement(number, control)
            done(BegunWrite(session: session, deadline: deadline, attempt: attempt))
        }
    }

    /// The result of a try if its client may be told now that it has succeeded. Otherwise the write must be continued, by
    /// ``query(_:after:_:)`` or ``DetachedTransaction/commit(after:)``.
    package func acknowledged<R>(_ begun: BegunWrite<R>) -> (value: R, transactionID: TransactionID?)? {
        guard case .done(let value, let transactionID, nil, nil) = begun.attempt else { return nil }
        guard let transactionID else {
            begun.session.release()
            return (value, nil)
        }
        return refusalToAcknowledge(transactionID) == nil ? (value, transactionID) : nil
    }

    /// Runs a statement of an open transaction if it is brief, and nothing has to be waited for. Otherwise returns nil, and
    /// the transaction is as it was. Throws when that has ended.
    package func runBriefly<Consumer: ResultConsumer>(
        _ statement: Statement, _ control: ExecutionControl, in detached: DetachedTransaction,
        _ makeConsumer: () -> Consumer
    ) throws(GraphError) -> Consumer? {
        try detached.runBriefly(control) { runner throws(GraphError) in
            guard let plan = engine.prepared(statement.text, dialect: statement.dialect, over: runner.transaction),
                takesBriefTurn(plan, statement)
            else { return nil }
            let consumer = try runner.runBriefly { transaction throws(GraphError) in
                transaction.briefByteCountMaximum = transaction.changeByteCount + ExecutionControl.briefByteCountMaximum
                defer { transaction.briefByteCountMaximum = nil }
                return try control.briefly { () throws(GraphError) in
                    try run(plan, statement, control, makeConsumer(), in: transaction)
                }
            }
            plan.noteBriefTry(isMiss: consumer == nil)
            return consumer
        }
    }
}
