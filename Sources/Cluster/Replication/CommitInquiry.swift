internal import GraphModel
internal import Storage

/// Finds the outcome of a forwarded commit in this member's log, when the master's reply does not come.
///
/// The write set can only be ordered in the epoch of its tag, and epochs never decrease along the log. So once an entry
/// of a later epoch is applied here, the commit is either applied too, or will never be.
final class CommitInquiry {
    let tag: CommitTag
    private let watch: CommitTagWatch
    /// Set when the reply may never come.
    var isInDoubt = false

    init(_ tag: CommitTag, in store: Store) {
        (self.tag, watch) = (tag, store.commitTags)
        watch.add(tag)
    }

    deinit { watch.remove(tag) }

    /// nil while it is unknown. A copy of another store does not tell.
    func outcome(in store: Store) -> Result<TransactionID, GraphError>? {
        guard store.commitTags === watch else { return nil }
        let applied = store.applied
        if let transaction = watch.transaction(of: tag) {
            return transaction <= applied.transactionID ? .success(transaction) : nil
        }
        guard applied.epoch > tag.epoch else { return nil }
        return .failure(
            GraphError(
                .masterChanged, "the master of \(tag.epoch) ended before the commit: nothing was applied, try again"))
    }
}
