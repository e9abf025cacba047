package import GraphModel
internal import Synchronization

/// What a master must have applied before it answers a linearizable read, as in Raft.
///
/// The member's thread writes it before it tells anybody of a commit. So a reader on any thread finds every commit here
/// that a member can have shown or confirmed.
package final class ReadIndex: Sendable {
    private let value = Atomic<UInt64>(0)

    package init() {}

    package var transactionID: TransactionID { TransactionID(value.load(ordering: .acquiring)) }

    func set(_ transactionID: TransactionID) { value.store(transactionID.rawValue, ordering: .releasing) }
}
