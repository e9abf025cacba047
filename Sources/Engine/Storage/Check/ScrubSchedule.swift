package import GraphModel

/// When the next pass of the ``Scrubber`` begins. Times are milliseconds on a monotonic clock.
package struct ScrubSchedule: Sendable {
    /// Nothing remembers the passes before a start, and a server may restart more often than its interval.
    private static let firstPauseMaximum: UInt64 = 10 * 60_000

    private var pauseStart: UInt64
    private var isFirst = true

    package init(now: UInt64) { pauseStart = now }

    /// - Parameter interval: 0 is never.
    package func isDue(interval: Milliseconds, now: UInt64) -> Bool {
        let pause = isFirst ? min(interval.rawValue, Self.firstPauseMaximum) : interval.rawValue
        return pause > 0 && now - pauseStart >= pause
    }

    package mutating func endPass(now: UInt64) {
        pauseStart = now
        isFirst = false
    }
}
