internal import GraphModel
internal import Synchronization

/// What the operator hears of recurring work that no request waits for, and when it is tried again after a failure.
final class BackgroundJob: Sendable {
    private struct Failure {
        let message: String
        let pauseNanoseconds: UInt64
    }

    private static let firstPauseNanoseconds: UInt64 = 500_000_000
    private static let pauseNanosecondsMaximum: UInt64 = 8_000_000_000

    /// In the plural, as in `checkpoints`.
    private let name: String
    private let failure = Mutex<Failure?>(nil)

    init(_ name: String) { self.name = name }

    /// nil unless the last try has failed.
    var problem: String? { failure.withLock { $0.map { "\(name) fail, and are tried again: \($0.message)" } } }

    /// Returns the pause before the next try, which doubles. Only the first failure in a row is noted.
    func failed(_ error: GraphError, _ note: (String) -> Void) -> UInt64 {
        let before = failure.withLock { $0 }
        let pause =
            before.map { min(2 * $0.pauseNanoseconds, Self.pauseNanosecondsMaximum) } ?? Self.firstPauseNanoseconds
        failure.withLock { $0 = Failure(message: error.message, pauseNanoseconds: pause) }
        if before == nil, let problem { note(problem) }
        return pause
    }

    func succeeded(_ note: (String) -> Void) {
        if failure.withLock({ $0.take() }) != nil { note("\(name) work again") }
    }
}
