public import GraphModel

/// Extends explicit locks beyond this process. In a cluster the master keeps the explicit locks of all members, and
/// this object asks it on behalf of one transaction.
///
/// A transaction first acquires the lock in its own process, then here. So the transactions of one process take turns
/// among themselves.
public protocol LockAuthority: AnyObject, Sendable {
    /// Blocks until the transaction holds the lock in the whole cluster, and everything that the last holder committed
    /// is readable here. Returns at once when the transaction has the lock already.
    ///
    /// - Throws: `.deadlock` or `.lockTimeout`; `.masterChanged` when the locks it had are lost; `.noMaster` and other
    ///   errors while the cluster accepts no writes.
    func acquire(_ entity: EntityID, _ mode: LockMode, timeout: Milliseconds) throws(GraphError)
    /// Releases all locks of the transaction.
    func release()
}
