internal import FileSystem

/// How long a test with a long random run goes on, when it would else do a count that takes minutes.
///
/// `MARTLET_RUN_SECONDS` says how many seconds each such run may take; what it has not come to by then is left to `make soak`,
/// which sets no limit. Without the variable there is none either.
///
/// A run that has shared its core with other tests goes on until its thread has had those seconds, for twice as long at most.
package struct RunLimit: Sendable {
    /// In nanoseconds.
    private let limit: UInt64?
    private let start = monotonicNanoseconds()
    private let processorStart = threadProcessorNanoseconds()

    /// Begins now.
    package init() {
        let seconds = processEnvironment()["MARTLET_RUN_SECONDS"].flatMap { Double($0) }
        limit = seconds.map { UInt64(max(0, min($0, 1e6)) * 1e9) }
    }

    /// Whether the run goes on. On a machine however slow, `minimum` of its steps are done, of which `done` are.
    package func allowsMore(after done: Int, atLeast minimum: Int) -> Bool {
        guard let limit, done >= minimum else { return true }
        let elapsed = monotonicNanoseconds() - start
        return elapsed < limit || elapsed < 2 * limit && threadProcessorNanoseconds() < processorStart + limit
    }
}
