internal import GraphModel
internal import Storage

/// What a member asked its master for on behalf of its own transactions.
struct LockRequests {
    struct Pending {
        let request: ReplicationMessage.LockRequest
        let completion: @Sendable (Result<TransactionID, GraphError>) -> Void
        let onWait: @Sendable (LockWait) -> Void
        /// Both are set when it is sent.
        var deadline: Instant
        var sentAt: Instant
        /// How often it has been granted, and given back because this member was behind.
        var yieldCount: Int = 0

        func afterYielding() -> Pending {
            var next = self
            next.yieldCount += 1
            return next
        }
    }

    /// Granted, while the last change under its locks is not readable here.
    struct CatchingUp {
        let pending: Pending
        let lastChange: TransactionID
        let since: Instant
        /// Whether the locks have been given back.
        var hasYielded: Bool = false
    }

    /// Transactions that have, or want, locks of the present mastership.
    var sessions: Set<UInt64> = []
    /// Those of them that have asked for explicit locks, which the master does not release by itself.
    var explicitSessions: Set<UInt64> = []
    var pending: [UInt64: Pending] = [:]
    var catchingUp: [UInt64: CatchingUp] = [:]

    /// The network loses messages: what gets no answer is asked again.
    static let resendInterval: Milliseconds = 500
    /// How much longer than the master a member waits for the end of a wait.
    static let answerTime: Milliseconds = 2000

    mutating func removePending(where isOver: (Pending) -> Bool) -> [Pending] {
        let ids = pending.keys.filter { pending[$0].map(isOver) ?? false }.sorted()
        return ids.compactMap { pending.removeValue(forKey: $0) }
    }
}
