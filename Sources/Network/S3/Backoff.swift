internal import FileSystem

/// The pauses between the tries of one request, which double up to a maximum.
struct Backoff {
    private static let pauseNanosecondsMaximum: UInt64 = 2_000_000_000

    private let patienceSeconds: Double
    private let start = monotonicNanoseconds()
    private var pauseNanoseconds: UInt64 = 50_000_000

    /// - Parameter patienceSeconds: for how long tries may begin.
    init(patienceSeconds: Double) { self.patienceSeconds = patienceSeconds }

    /// Blocks until the next try is due. Returns false at once when the time is up.
    mutating func pause() -> Bool {
        guard Double(monotonicNanoseconds() - start) / 1e9 < patienceSeconds else { return false }
        pauseThread(nanoseconds: pauseNanoseconds)
        pauseNanoseconds = min(2 * pauseNanoseconds, Self.pauseNanosecondsMaximum)
        return true
    }
}
