public import GraphModel
public import Storage

/// One transaction to commit.
public struct CommitRequest: Sendable {
    public typealias Outcome = Result<TransactionID, GraphError>

    public let writeSet: [UInt8]
    /// Holds the transaction's explicit locks in the whole cluster; nil if it has none. If these locks are lost, the outcome
    /// is `.masterChanged`, and nothing is applied.
    public let authority: (any LockAuthority)?
    /// Whether the caller's thread may wait for the outcome. The pipeline may then use this thread for the work.
    public let callerWaits: Bool
    /// Gets the transaction's id as soon as the commit is acknowledged *and* readable on this member, or an error. The
    /// pipeline calls it once, on any thread; it must not block.
    public let done: @Sendable (Outcome) -> Void

    public init(
        _ writeSet: [UInt8], under authority: (any LockAuthority)? = nil, callerWaits: Bool = false,
        done: @escaping @Sendable (Outcome) -> Void
    ) {
        self.writeSet = writeSet
        self.authority = authority
        self.callerWaits = callerWaits
        self.done = done
    }
}

/// Where a transaction's writes go and where its reads come from: the one seam between front ends and a single database
/// or a cluster member. Callbacks come on a thread of the pipeline and must not block.
public protocol CommitPipeline: Sendable {
    /// The store that serves reads now; throws `.unavailable` while there is none (starting, copying a store).
    func readableStore() throws(GraphError) -> Store
    /// Ids for new entities.
    var reserve: IDReserve { get }
    /// Commits a transaction. Every commit takes this way: of a statement, of a program's transaction, of the schema.
    func commit(_ request: CommitRequest)
    /// What makes the explicit locks of a transaction hold in the whole cluster; nil where there is none.
    ///
    /// - Parameter whileBlocked: runs a body that waits for the master; the thread may be one that others need.
    func makeLockAuthority(whileBlocked: @escaping @Sendable (() -> Void) -> Void) -> (any LockAuthority)?
    /// Adds at least so many ids to the reserve.
    func reserveIDs(nodes: Int, relationships: Int, done: @escaping @Sendable (GraphError?) -> Void)
    /// Calls `done` with true once a transaction is readable here, or with false when that took too long.
    func waitUntilApplied(
        _ transactionID: TransactionID, timeout: Milliseconds, done: @escaping @Sendable (Bool) -> Void)
    /// Calls `done` once there is a master, or when that took too long.
    func waitForMaster(timeout: Milliseconds, done: @escaping @Sendable () -> Void)
    /// Whether a client may still be told of a commit: a master that was stopped in between and woke up deposed must
    /// not speak for an epoch that is over.
    func mayAcknowledge() -> Bool
    /// The same for one commit. What another master has ordered does not depend on this member's lease.
    func mayAcknowledge(_ transactionID: TransactionID) -> Bool
    /// Under which mastership a commit was ordered that this pipeline has acknowledged lately; nil when that is not
    /// known, or means nothing here.
    func epoch(of transactionID: TransactionID) -> Epoch?
    /// Throws unless this member may answer a linearizable read now.
    func requireLinearizable() throws(GraphError)
    var status: DatabaseStatus { get }
    func close() async
    /// The same on a thread that may block.
    func closeBlocking()
}

extension CommitPipeline {
    public func makeLockAuthority(
        whileBlocked: @escaping @Sendable (() -> Void) -> Void
    ) -> (any LockAuthority)? { nil }

    public func mayAcknowledge(_ transactionID: TransactionID) -> Bool { mayAcknowledge() }

    public func epoch(of transactionID: TransactionID) -> Epoch? { nil }

    /// Who stands alone is its own master.
    public func waitForMaster(timeout: Milliseconds, done: @escaping @Sendable () -> Void) { done() }

    public func closeBlocking() {
        waitForOutcome { done in
            Task {
                await close()
                done(())
            }
        }
    }
}

// Shorter forms of the same call.
extension CommitPipeline {
    public func commit(_ writeSet: [UInt8], done: @escaping @Sendable (CommitRequest.Outcome) -> Void) {
        commit(CommitRequest(writeSet, done: done))
    }

    public func commit(
        _ writeSet: [UInt8], under authority: (any LockAuthority)?,
        done: @escaping @Sendable (CommitRequest.Outcome) -> Void
    ) { commit(CommitRequest(writeSet, under: authority, done: done)) }

    /// Commits and blocks the caller's thread until the outcome is known.
    public func commitAndWait(_ writeSet: [UInt8]) throws(GraphError) -> TransactionID {
        try commitAndWait(writeSet, under: nil)
    }

    func commitAndWait(
        _ writeSet: [UInt8], under authority: (any LockAuthority)?
    ) throws(GraphError) -> TransactionID {
        try waitForOutcome { done in
            commit(CommitRequest(writeSet, under: authority, callerWaits: true, done: done))
        }.get()
    }
}

/// A pipeline that wraps a cluster member.
package protocol MemberDecorator: CommitPipeline {
    var member: ClusterMember { get }
}
