internal import FileSystem
internal import Synchronization

/// Threads for work that blocks, with a bounded queue.
final class JobThreads: Sendable {
    typealias Job = @Sendable () -> Void

    private struct Queue {
        var jobs: [Job] = []
        var isClosed: Bool = false
    }

    private let queue: Monitor<Queue> = Monitor(Queue())
    private let threads: Mutex<[DedicatedThread]>

    /// Jobs that may wait. What comes beyond that is refused.
    static let waitingCountMaximum: Int = 1000

    init(name: String, count: Int, niceness: Int32) {
        let started = (0..<count).map { [queue] _ in
            DedicatedThread(name: name, niceness: niceness) {
                while let job = Self.next(in: queue) { job() }
            }
        }
        threads = Mutex(started)
    }

    /// Waits for a job; nil at the end.
    private static func next(in queue: Monitor<Queue>) -> Job? {
        queue.wait { queue -> Job?? in
            if !queue.jobs.isEmpty { return .some(queue.jobs.removeFirst()) }
            return queue.isClosed ? .some(nil) : nil
        } ?? nil
    }

    /// Runs a job on a thread. False when too many wait already, or the threads have ended: it never runs then.
    func start(_ job: @escaping Job) -> Bool {
        let isAccepted = queue.withLock { queue -> Bool in
            guard !queue.isClosed, queue.jobs.count < Self.waitingCountMaximum else { return false }
            queue.jobs.append(job)
            return true
        }
        if isAccepted { queue.signalOne() }
        return isAccepted
    }

    /// Ends the threads once everything that waits is done.
    func close() {
        queue.change { $0.isClosed = true }
        for thread in threads.withLock({ exchange(&$0, with: []) }) { thread.join() }
    }
}
