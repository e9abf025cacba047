internal import GraphModel

/// What the latest transactions have changed and claimed. The ``Sequencer`` checks write sets against it.
///
/// It has two generations. When the young one is full, the old one is forgotten as a whole, and its tables serve the next.
/// So nothing is ever removed key by key, and a large transaction is remembered as long as a small one.
struct ConflictWindow {
    private struct Generation {
        var changes = RecentChanges()
        var claims = RecentClaims()
        var keyCount = 0
        /// Its newest transaction.
        var last: TransactionID
    }

    /// Changes up to this transaction have been forgotten. A write set with an older snapshot cannot be checked.
    private(set) var floor: TransactionID
    private var young: Generation
    private var old: Generation

    /// At least so many of the latest changes and claims are remembered.
    private static var generationKeyCount: Int { 250_000 }

    init(after transaction: TransactionID) {
        floor = transaction
        young = Generation(last: transaction)
        old = Generation(last: transaction)
    }

    /// The last changes of an entity. Those up to the snapshot may be left out.
    func changes(of entity: Sequencer.EntityKey, after snapshot: TransactionID) -> RecentChanges.Changes {
        var changes = RecentChanges.Changes()
        if young.last > snapshot { young.changes.find(entity, after: snapshot, into: &changes) }
        if old.last > snapshot { old.changes.find(entity, after: snapshot, into: &changes) }
        return changes
    }

    /// The last transaction after a snapshot that has claimed a key.
    func lastClaim(of key: LockTable.Key, after snapshot: TransactionID) -> TransactionID? {
        if let last = young.claims.lastClaim(of: key, after: snapshot) { return last }
        return old.last > snapshot ? old.claims.lastClaim(of: key, after: snapshot) : nil
    }

    /// Starts loading what is looked up or recorded for some commands.
    func prefetch(_ block: UnsafeBufferPointer<EntityCommand>) { young.changes.prefetch(block) }

    /// Returns whether the write set has created a relationship at a node that others can know.
    mutating func record(_ writeSet: WriteSet, as transaction: TransactionID) -> Bool {
        invariant(floor <= old.last && old.last <= young.last && young.last < transaction, "generations overlap")
        let (changeCount, attaches) = young.changes.record(writeSet, as: transaction)
        young.claims.record(writeSet.claimedKeys, transaction)
        young.keyCount += changeCount + writeSet.claimedKeys.count
        young.last = transaction
        if young.keyCount >= Self.generationKeyCount { forgetOld() }
        return attaches
    }

    private mutating func forgetOld() {
        floor = old.last
        swap(&young, &old)
        young.changes.removeAll()
        young.claims.removeAll()
        young.keyCount = 0
        young.last = old.last
    }
}
