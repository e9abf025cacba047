package import GraphModel
package import Storage

extension Database {
    /// What a first look at the graph found.
    package enum FirstLook<R: Sendable, Plan: Sendable>: Sendable {
        /// The work only reads, and this is its result.
        case read(R)
        /// The work writes. Nothing is done yet.
        case writes(Plan)
    }

    /// Runs work that may read or write; only a look at the graph tells. Takes one visit to a query thread for both.
    ///
    /// - Parameters:
    ///   - isSmall: whether the write is known to change little.
    ///   - look: gets a snapshot. It does the work if that only reads.
    ///   - write: follows at once, on the same thread, if `look` says that the work writes. Its transaction is committed, and
    ///     may run several times, as in ``write(_:_:)``.
    package func readOrWrite<R: Sendable, Plan: Sendable>(
        _ request: RequestOptions, isUrgent: Bool = false, isSmall: (Plan) -> Bool = { _ in false },
        look: @escaping @Sendable (Transaction) throws(GraphError) -> FirstLook<R, Plan>,
        write: @escaping @Sendable (Transaction, Plan) throws(GraphError) -> R
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        try await waitUntilReady(for: request)
        return try await readOrWrite(
            request.requestID, request.isolation, at: request.snapshot, isUrgent: isUrgent, isSmall: isSmall,
            look: look, write: write)
    }

    /// The same for a request whose bookmark is applied here.
    func readOrWrite<R: Sendable, Plan: Sendable>(
        _ requestID: RequestID?, _ isolation: IsolationLevel?, at snapshot: Snapshot?, isUrgent: Bool,
        isSmall: (Plan) -> Bool = { _ in false },
        look: @escaping @Sendable (Transaction) throws(GraphError) -> FirstLook<R, Plan>,
        write: @escaping @Sendable (Transaction, Plan) throws(GraphError) -> R
    ) async throws(GraphError) -> (value: R, transactionID: TransactionID?) {
        let start: Start<R, Plan> = try await workers.start(isUrgent: isUrgent) { [self] done in
            do throws(GraphError) {
                switch try Self.read(try pipeline.readableStore(), at: snapshot, look) {
                case .read(let value): done(.success(.hasRead(value)))
                case .writes(let plan):
                    // Writers have to slow down: the task waits, not the thread.
                    if try pipeline.readableStore().commitDelayNanoseconds > 0 {
                        return done(.success(.writes(plan, nil)))
                    }
                    try requireNotReadOnly()
                    try requireNew(requestID)
                    let (session, deadline) = (try makeSession(.suspending, isolation), retryDeadline())
                    attemptHere(session) { () throws(TryFailure) in
                        try run(session, requestID) { transaction throws(GraphError) in try write(transaction, plan) }
                    } done: { attempt in
                        let begun = BegunWrite(session: session, deadline: deadline, attempt: attempt)
                        done(.success(.writes(plan, begun)))
                    }
                }
            } catch {
                done(.failure(error))
            }
        }
        switch start {
        case .hasRead(let value): return (value, nil)
        case .writes(let plan, let begun):
            return try await self.write(requestID, isolation, begun: begun, isSmall: isSmall(plan)) {
                transaction throws(GraphError) in
                try write(transaction, plan)
            }
        }
    }

    private enum Start<R: Sendable, Plan: Sendable>: Sendable {
        case hasRead(R)
        case writes(Plan, BegunWrite<R>?)
    }
}
