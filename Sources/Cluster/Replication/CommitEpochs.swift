public import GraphModel
internal import Synchronization

/// Under which mastership the latest commits of this member's clients were ordered. Written by the member's thread
/// before it tells who waits, read by any.
public final class CommitEpochs: Sendable {
    private struct Span {
        let epoch: Epoch
        var first: TransactionID
        var last: TransactionID
    }
    /// Masterships in their order; all transactions between two of the same one are of it, too.
    private let spans = Mutex<[Span]>([])
    private static let spanCountMaximum = 16
    /// The lease under which this member, as master, has last told its clients of commits.
    private let lease = Mutex<(epoch: Epoch, end: Instant)?>(nil)

    public init() {}

    func note(_ transactionID: TransactionID, _ epoch: Epoch) {
        spans.withLock { spans in
            if let index = spans.lastIndex(where: { $0.epoch == epoch }) {
                spans[index].first = min(spans[index].first, transactionID)
                spans[index].last = max(spans[index].last, transactionID)
                return
            }
            spans.append(Span(epoch: epoch, first: transactionID, last: transactionID))
            if spans.count > Self.spanCountMaximum { spans.removeFirst() }
        }
    }

    func noteLease(of epoch: Epoch, until end: Instant) { lease.withLock { $0 = (epoch, end) } }

    /// The end of that lease, if the transaction was ordered under it. nil when another master has ordered it.
    package func leaseEnd(for transactionID: TransactionID) -> Instant? {
        guard let lease = lease.withLock({ $0 }), epoch(of: transactionID) == lease.epoch else { return nil }
        return lease.end
    }

    /// nil when it is not known here.
    public func epoch(of transactionID: TransactionID) -> Epoch? {
        spans.withLock { spans in
            spans.last { $0.first <= transactionID && transactionID <= $0.last }?.epoch
        }
    }
}
