import TestSupport

/// How long a machine's syncs take.
struct SyncTiming {
    /// Each one takes at least this long, and a random part of the spread.
    var minimumMicroseconds: UInt64 = 30
    var spreadMicroseconds: UInt64 = 200
    /// None ends before this moment of the run.
    var stalledUntil: UInt64 = 0

    /// The nanoseconds that so many syncs in a row take, if they begin now.
    func draw(count: Int, now: UInt64, _ random: inout SeededGenerator) -> UInt64 {
        let microseconds = (0..<count).reduce(0) { sum, _ in
            sum + minimumMicroseconds + random.below(spreadMicroseconds)
        }
        return max(now, stalledUntil) - now + microseconds * 1000
    }

    /// A file is replaced by a sync of its new content, and one of its directory.
    static let replacementCount = 2
}
