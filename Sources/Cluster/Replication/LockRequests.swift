internal import GraphModel
internal import Storage

/// What a member asked its master for on behalf of its own transactions.
struct LockRequests {
    struct Pending {
        let request: ReplicationMessage.LockRequest
        let completion: @Sendable (Result<TransactionID, GraphError>) -> Void
        let onWait: @Sendable (LockWait) -> Void
        let deadline: Instant
        var sentAt: Instant
    }

    /// Transactions that have, or want, locks of the present mastership.
    var sessions: Set<UInt64> = []
    var pending: [UInt64: Pending] = [:]

    /// The network loses messages: what gets no answer is asked again.
    static let resendInterval: Milliseconds = 500
    /// How much longer than the master a member waits for the end of a wait.
    static let answerTime: Milliseconds = 2000

    mutating func removePending(where isOver: (Pending) -> Bool) -> [Pending] {
        let ids = pending.keys.filter { pending[$0].map(isOver) ?? false }.sorted()
        return ids.compactMap { pending.removeValue(forKey: $0) }
    }
}
