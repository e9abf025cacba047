package import GraphModel

/// Decides when changes below the size threshold are merged. That makes reads fast again, returns the space of deleted
/// data, and shortens recovery.
package struct CheckpointSchedule: Sendable {
    /// Changes of this size slow scans down, so they are merged after a short pause of the writers.
    private static let noticeableByteCount = 4 << 20
    private static let shortPause: UInt64 = 1_000
    private static let longPause: UInt64 = 30_000

    private var applied = TransactionID.zero
    private var checkpointed = TransactionID.zero
    private var lastChangeAt: UInt64 = 0
    private var firstChangeAt: UInt64?

    package init() {}

    /// - Parameters:
    ///   - interval: the longest time that a change stays unmerged; 0 leaves checkpoints to the size threshold.
    ///   - now: milliseconds on the monotonic clock.
    package mutating func isDue(
        applied: TransactionID, checkpointed: TransactionID, byteCount: Int, interval: Milliseconds, now: UInt64
    ) -> Bool {
        if applied != self.applied { lastChangeAt = now }
        if checkpointed != self.checkpointed { firstChangeAt = nil }
        (self.applied, self.checkpointed) = (applied, checkpointed)
        guard applied > checkpointed, interval > 0 else { return false }
        let first = firstChangeAt ?? now
        firstChangeAt = first
        return now - first >= interval.rawValue
            || now - lastChangeAt >= (byteCount >= Self.noticeableByteCount ? Self.shortPause : Self.longPause)
    }
}
