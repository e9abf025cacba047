internal import FileSystem
internal import Synchronization

/// Counts and times the checkpoints that a store has completed since it was opened.
package final class CheckpointMeter: Sendable {
    package struct Figures: Sendable {
        package var count: UInt64 = 0
        package var totalNanoseconds: UInt64 = 0
        package var latestNanoseconds: UInt64 = 0
        /// When the latest one ended, in milliseconds since 1970; 0 before the first.
        package var latestEnd: Int64 = 0
    }

    private let current = Mutex(Figures())

    package var figures: Figures { current.withLock { $0 } }

    /// - Parameter start: in nanoseconds of the monotonic clock.
    func noteCheckpoint(since start: UInt64) {
        let nanoseconds = monotonicNanoseconds() - start
        let end = wallClockMilliseconds()
        current.withLock { figures in
            figures.count += 1
            figures.totalNanoseconds += nanoseconds
            figures.latestNanoseconds = nanoseconds
            figures.latestEnd = end
        }
    }
}
