/// Does one kind of ``Chore``, such as checkpoints, for all stores of a process, at low priority.
///
/// 1. One thread, the watcher, asks each resting chore at every interval whether it is due, unless it dozes. So an
///    idle store costs neither a thread nor a wake-up.
/// 2. Due chores wait in one queue, first come first served.
/// 3. The head of the queue gets a thread as soon as the ``Limits`` allow it. A thread ends when it finds nothing to do.
///
/// A chore rests, waits or runs, so it never runs twice at once. The watcher exists while there are chores.
package final class ChoreCrew: Sendable {
    /// Many short runs take turns on a few threads. A long run stops counting as recent, so that a large or stuck store
    /// does not hold up the others.
    package struct Limits: Sendable {
        package var runningCountMaximum: Int = 16
        package var recentCountMaximum: Int = processorCount()
        package var recentNanoseconds: UInt64 = 1_000_000_000

        package init() {}
    }

    struct Job: Sendable {
        let chore: Chore
        let isDue: @Sendable () -> Bool
        let work: @Sendable () -> UInt64

        fileprivate var id: ObjectIdentifier { ObjectIdentifier(chore) }
    }

    private struct State {
        /// With the time from which each may run again.
        var resting: [ObjectIdentifier: (job: Job, until: UInt64)] = [:]
        var waiting: [Job] = []
        /// With the time at which each was given a thread.
        var running: [ObjectIdentifier: UInt64] = [:]
        /// Running ones for which the system had no thread. The watcher does them.
        var orphans: [Job] = []
        var hasWatcher: Bool = false

        var isEmpty: Bool { resting.isEmpty && waiting.isEmpty && running.isEmpty }

        /// Moves the head of the queue to the running ones, if the limits allow it.
        mutating func admit(_ limits: Limits) -> Job? {
            guard !waiting.isEmpty, running.count < limits.runningCountMaximum else { return nil }
            let now = monotonicNanoseconds()
            let recentCount = running.values.count { now - $0 < limits.recentNanoseconds }
            guard recentCount < limits.recentCountMaximum else { return nil }
            let job = waiting.removeFirst()
            running[job.id] = now
            return job
        }
    }

    private static let niceness: Int32 = 10

    private let name: String
    private let intervalNanoseconds: UInt64
    private let limits: Limits
    private let state: Monitor<State> = Monitor(State())

    /// - Parameter name: of its threads.
    package init(name: String, intervalNanoseconds: UInt64, limits: Limits = Limits()) {
        self.name = name
        self.intervalNanoseconds = intervalNanoseconds
        self.limits = limits
    }

    func add(_ job: Job) {
        let needsWatcher = state.withLock { state in
            if job.chore.isStopped { return false }
            state.resting[job.id] = (job: job, until: 0)
            return !exchange(&state.hasWatcher, with: true)
        }
        if needsWatcher { startWatcher() }
    }

    /// The chore must be marked as stopped, so that nobody puts it back.
    func remove(_ chore: Chore) {
        let id = ObjectIdentifier(chore)
        state.change { state in
            state.resting[id] = nil
            state.waiting.removeAll { $0.id == id }
        }
        _ = state.wait { $0.running[id] == nil ? true : nil }
    }

    // MARK: The watcher

    private func startWatcher() {
        ThreadStarter.shared.start(name: name, niceness: Self.niceness) { [self] in
            repeat {
                queueDueJobs()
                while let job = state.withLock({ $0.admit(limits) }) { startThread(for: job) }
            } while waitForNextRound()
        } otherwise: { [self] in
            let retryNanoseconds: UInt64 = 1_000_000
            pauseThread(nanoseconds: retryNanoseconds)
            startWatcher()
        }
    }

    private func queueDueJobs() {
        let now = monotonicNanoseconds()
        let rested = state.withLock { state in
            // By index, since a copy of each job would touch its closures, and most chores doze.
            let entries = state.resting.values
            let awake = entries.indices.filter { entries[$0].until <= now && entries[$0].job.chore.isAwake(at: now) }
            return awake.map { entries[$0].job }
        }
        for job in rested where job.isDue() {
            state.withLock { state in
                // It may have been stopped meanwhile.
                if state.resting.removeValue(forKey: job.id) != nil { state.waiting.append(job) }
            }
        }
    }

    /// Returns false when the watcher has to end.
    private func waitForNextRound() -> Bool {
        let deadline = monotonicNanoseconds() + intervalNanoseconds
        _ = state.wait(untilNanoseconds: deadline) { $0.isEmpty || !$0.orphans.isEmpty ? true : nil }
        while let orphan = state.withLock({ $0.orphans.popLast() }) { run(orphan) }
        return state.withLock { state in
            state.hasWatcher = !state.isEmpty
            return state.hasWatcher
        }
    }

    // MARK: Running

    private func startThread(for first: Job) {
        ThreadStarter.shared.start(name: name, niceness: Self.niceness) { [self] in
            run(first)
            while let next = state.withLock({ $0.admit(limits) }) { run(next) }
        } otherwise: { [self] in
            state.change { $0.orphans.append(first) }
        }
    }

    private func run(_ job: Job) {
        let pause: UInt64? = job.chore.isStopped ? nil : job.work()
        let isDueAgain = pause == 0 && job.isDue()
        state.change { state in
            let start = state.running.removeValue(forKey: job.id)
            precondition(start != nil, "a chore ran without being admitted")
            guard let pause, !job.chore.isStopped else { return }
            if isDueAgain {
                state.waiting.append(job)
            } else {
                state.resting[job.id] = (job: job, until: monotonicNanoseconds() + pause)
            }
        }
    }
}
