package import GraphModel

/// Decides when changes below the size threshold are merged. That makes reads fast again, returns the space of deleted
/// data, and shortens recovery.
///
/// Under steady writes no pause comes. Then the readers decide: a checkpoint is due once they have lost as much time as it
/// would take (the ski-rental rule). So such checkpoints take about as long in all as readers have lost, and none comes
/// without readers.
package struct CheckpointSchedule: Sendable {
    /// Changes of this size slow scans down, so they are merged after a short pause of the writers.
    private static let noticeableByteCount = 4 << 20
    private static let shortPause: UInt64 = 1_000
    private static let longPause: UInt64 = 30_000
    /// What a checkpoint is expected to take, in milliseconds: so much for its files, and one for so many bytes of changes.
    private static let fixedCost: UInt64 = 100
    private static let bytesPerMillisecond = 40 << 10

    private var applied = TransactionID.zero
    private var checkpointed = TransactionID.zero
    private var lastChangeAt: UInt64 = 0
    private var firstChangeAt: UInt64?
    /// When readers made the running checkpoint due.
    private var askedAt: UInt64?
    /// What the last such checkpoint took. It exceeds the estimate on a slow disk, and where hubs have changed.
    private var measuredCost: UInt64 = 0

    package init() {}

    /// The caller makes a checkpoint that is due before it asks again.
    ///
    /// - Parameters:
    ///   - readerLoss: see ``Store/readerLoss``.
    ///   - interval: the longest time that a change stays unmerged; 0 leaves checkpoints to the size threshold.
    ///   - now: milliseconds on the monotonic clock.
    package mutating func isDue(
        applied: TransactionID, checkpointed: TransactionID, byteCount: Int, readerLoss: Milliseconds,
        interval: Milliseconds, now: UInt64
    ) -> Bool {
        if applied != self.applied { lastChangeAt = now }
        if checkpointed != self.checkpointed { firstChangeAt = nil }
        if let start = askedAt.take() { measuredCost = now - start }
        (self.applied, self.checkpointed) = (applied, checkpointed)
        guard applied > checkpointed, interval > 0 else { return false }
        let first = firstChangeAt ?? now
        firstChangeAt = first
        let estimatedCost = Self.fixedCost + UInt64(byteCount / Self.bytesPerMillisecond)
        if readerLoss.rawValue >= max(estimatedCost, measuredCost) {
            askedAt = now
            return true
        }
        return now - first >= interval.rawValue
            || now - lastChangeAt >= (byteCount >= Self.noticeableByteCount ? Self.shortPause : Self.longPause)
    }
}
