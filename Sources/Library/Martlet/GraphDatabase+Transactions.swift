internal import Synchronization

extension GraphDatabase {
    // MARK: Reading

    /// Runs `body` over a snapshot of the graph. It sees the graph as it is now, even if others write meanwhile, and
    /// never waits for them. Inside a write transaction of the same thread it reads in that transaction.
    public func read<R>(_ body: (Transaction) throws -> R) throws -> R {
        let thrown = ThrownError()
        return try thrown.rethrow { () throws(GraphError) in
            try database.readBlocking { transaction throws(GraphError) in try thrown.catching { try body(transaction) }
            }
        }
    }

    /// The same on a thread of the database.
    public func read<R: Sendable>(_ body: @escaping @Sendable (Transaction) throws -> R) async throws -> R {
        let thrown = ThrownError()
        return try await thrown.rethrow { () async throws(GraphError) in
            try await database.read { transaction throws(GraphError) in try thrown.catching { try body(transaction) } }
        }
    }

    // MARK: Writing

    /// Runs `body` in a write transaction. When `body` returns, its changes are committed, durable and readable. When
    /// it throws, none of them remain.
    ///
    /// If the transaction loses against another one, `body` runs again on a newer snapshot. So it must not have effects
    /// outside the graph. Inside another write transaction of the same thread it becomes a part of that one. Only the
    /// outermost one commits, and an error in `body` marks all of it for rollback.
    ///
    /// - Parameter requestID: a name for these changes. If changes were already committed under this name, by this or
    ///   another process, nothing is done and `.requestCommitted` is thrown, with that transaction. So a caller can
    ///   repeat a request whose outcome it does not know. Inside another write transaction it cannot be used.
    /// - Throws: errors of `body`, `.constraintViolation` when a deleted node still has relationships, `.conflict`,
    ///   `.deadlock` and `.lockTimeout` when trying again did not help, `.transactionTooLarge`, `.readOnly`,
    ///   `.storageIO`.
    @available(*, noasync, message: "blocks its thread: use the async write")
    @discardableResult
    public func write<R>(requestID: RequestID? = nil, _ body: (Transaction) throws -> R) throws -> R {
        try write(requestID: requestID, isolation: nil, body)
    }

    /// The same at an isolation level; nil for the database's default. `body` reads one snapshot at every level.
    @available(*, noasync, message: "blocks its thread: use the async write")
    @discardableResult
    public func write<R>(
        requestID: RequestID? = nil, isolation: IsolationLevel?, _ body: (Transaction) throws -> R
    ) throws -> R {
        let thrown = ThrownError()
        return try thrown.rethrow { () throws(GraphError) in
            try database.writeBlocking(requestID: requestID, isolation: isolation) { transaction throws(GraphError) in
                try thrown.catching { try body(transaction) }
            }.value
        }
    }

    /// The same on a thread of the database.
    @discardableResult
    public func write<R: Sendable>(
        requestID: RequestID? = nil, _ body: @escaping @Sendable (Transaction) throws -> R
    ) async throws -> R {
        try await write(requestID: requestID, isolation: nil, body)
    }

    /// The same at an isolation level; nil for the database's default.
    @discardableResult
    public func write<R: Sendable>(
        requestID: RequestID? = nil, isolation: IsolationLevel?,
        _ body: @escaping @Sendable (Transaction) throws -> R
    ) async throws -> R {
        let thrown = ThrownError()
        var request = Database.RequestOptions()
        request.requestID = requestID
        request.isolation = isolation
        let options = request
        return try await thrown.rethrow { () async throws(GraphError) in
            try await database.write(options) { transaction throws(GraphError) in
                try thrown.catching { try body(transaction) }
            }.value
        }
    }

    /// Begins a write transaction that the caller finishes. If this thread already has an open one, the new one is
    /// nested in it.
    ///
    /// - Parameter requestID: as for ``write(requestID:_:)``. A nested transaction cannot have one.
    @available(*, noasync, message: "belongs to a thread: use the async write")
    public func beginTransaction(requestID: RequestID? = nil, isolation: IsolationLevel? = nil) throws(GraphError)
        -> OpenTransaction
    {
        try database.beginTransaction(requestID: requestID, isolation: isolation)
    }
}

/// Carries errors of the caller's closures through code that can only throw `GraphError`.
final class ThrownError: Sendable {
    private let error = Mutex<(any Error)?>(nil)

    func catching<R>(_ body: () throws -> R) throws(GraphError) -> R {
        error.withLock { $0 = nil }
        do { return try body() } catch let error as GraphError { throw error } catch {
            self.error.withLock { $0 = error }
            throw GraphError(.transactionFailed, "the transaction's body threw: \(error)")
        }
    }

    /// The error that the caller's closure threw, if it ended the work. Otherwise the given error.
    private func original(_ error: GraphError) -> any Error {
        guard error.code == .transactionFailed else { return error }
        return self.error.withLock { $0 } ?? error
    }

    func rethrow<R>(_ body: () throws(GraphError) -> R) throws -> R {
        do throws(GraphError) { return try body() } catch { throw original(error) }
    }

    func rethrow<R>(_ body: () async throws(GraphError) -> R) async throws -> R {
        do throws(GraphError) { return try await body() } catch { throw original(error) }
    }
}
