internal import FileSystem

/// Does the long work of one member's engine: validating, applying, and the frames of two slaves at the same time. Its
/// threads exist only while there is such work.
final class BulkWorkers: Sendable {
    private struct Job {
        let work: @Sendable () -> Void
    }

    private struct State {
        var jobs: [Job] = []
        var threadCount: Int = 0
        var busyCount: Int = 0
        var isClosed: Bool = false
    }

    private static let threadCountMaximum: Int = 4
    private static let niceness: Int32 = 5
    /// So long a thread waits for the next job.
    private static let lingerNanoseconds: UInt64 = 200_000_000

    private let state: Monitor<State> = Monitor(State())

    /// The caller bounds the number of jobs.
    func submit(_ work: @escaping @Sendable () -> Void) {
        let needsThread = state.withLock { state in
            if state.isClosed { return false }
            state.jobs.append(Job(work: work))
            let wantedCount = min(state.busyCount + state.jobs.count, Self.threadCountMaximum)
            guard state.threadCount < wantedCount else { return false }
            state.threadCount += 1
            return true
        }
        state.signal()
        guard needsThread else { return }
        ThreadStarter.shared.insist(name: "martlet-bulk", niceness: Self.niceness) { [self] in
            while runNext() {}
        }
    }

    /// Returns false when the thread has to end.
    private func runNext() -> Bool {
        _ = state.wait(untilNanoseconds: monotonicNanoseconds() + Self.lingerNanoseconds) { state in
            state.jobs.isEmpty && !state.isClosed ? nil : true
        }
        let job = state.withLock { state -> Job? in
            guard !state.jobs.isEmpty else {
                state.threadCount -= 1
                return nil
            }
            state.busyCount += 1
            return state.jobs.removeFirst()
        }
        guard let job else {
            state.signal()
            return false
        }
        job.work()
        state.withLock { $0.busyCount -= 1 }
        return true
    }

    /// Returns when the jobs that it has taken are done.
    func close() {
        state.change { $0.isClosed = true }
        _ = state.wait { $0.threadCount == 0 ? true : nil }
    }
}
