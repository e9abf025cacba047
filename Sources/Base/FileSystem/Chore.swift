internal import Synchronization

/// Recurring background work of one store, which has a thread only while it runs. See ``ChoreCrew``.
package final class Chore: Sendable {
    /// The shortest pause that does not end before the crew's next round.
    package static let nextRound: UInt64 = 1

    private let crew: ChoreCrew
    private let stopped: Monitor<Bool> = Monitor(false)
    /// A time of the monotonic clock.
    private let dozesUntil: Atomic<UInt64> = Atomic(0)

    package init(_ crew: ChoreCrew) { self.crew = crew }

    /// Long work looks at this now and then.
    package var isStopped: Bool { stopped.withLock { $0 } }

    /// Call it once.
    ///
    /// - Parameters:
    ///   - isDue: is asked at each round of the crew while the chore rests. All chores of the crew wait for it, so it
    ///     must not block or touch a disk.
    ///   - work: returns the least time until it runs again, in nanoseconds. After 0, `isDue` is asked at once.
    package func start(when isDue: @escaping @Sendable () -> Bool, _ work: @escaping @Sendable () -> UInt64) {
        crew.add(ChoreCrew.Job(chore: self, isDue: isDue, work: work))
    }

    /// The crew does not ask whether the chore is due for so long, or until ``wake()``.
    package func doze(nanoseconds: UInt64) {
        dozesUntil.store(monotonicNanoseconds() + nanoseconds, ordering: .sequentiallyConsistent)
    }

    /// Ends a doze. Any thread may call it; it does not wait.
    package func wake() { dozesUntil.store(0, ordering: .sequentiallyConsistent) }

    func isAwake(at now: UInt64) -> Bool { dozesUntil.load(ordering: .sequentiallyConsistent) <= now }

    /// Lets the work sleep and keep its place in the crew. Returns early when the chore is stopped.
    package func pause(nanoseconds: UInt64) {
        _ = stopped.wait(untilNanoseconds: monotonicNanoseconds() + nanoseconds) { $0 ? true : nil }
    }

    /// Waits for the work, if it runs. It will not run again.
    package func stop() {
        stopped.change { $0 = true }
        crew.remove(self)
    }
}
