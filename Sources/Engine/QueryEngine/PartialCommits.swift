package import GraphModel
package import Storage

/// Commits parts of a statement, each in a transaction of its own, for `CALL { … } IN TRANSACTIONS`. Whoever runs a
/// statement outside of an open transaction has one. Used on the thread that runs the statement.
package protocol PartialCommits: AnyObject {
    /// Runs `body` in a new write transaction, commits it, and returns once its changes can be read here. `body` may
    /// run several times.
    func commit(_ body: (Transaction) throws(GraphError) -> Void) throws(GraphError)
    /// A read transaction that sees everything that was committed so far. It is valid until the next commit.
    func latest() throws(GraphError) -> Transaction
    /// The same as a new transaction, which stays valid until the caller closes it.
    func beginRead() throws(GraphError) -> Transaction

    /// Sleeps, and lets others use the processor.
    func pause(nanoseconds: UInt64)
}

extension GraphError {
    /// What a statement is refused with that commits parts of its work, but runs in an open transaction.
    static let needsImplicitTransaction = GraphError(
        .transactionStartFailed,
        "A query with 'CALL { ... } IN TRANSACTIONS' can only be executed in an implicit transaction, but tried to execute in an explicit transaction."
    )
}
