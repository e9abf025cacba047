internal import Synchronization

/// A thread of low priority that does something every now and then, until it is stopped.
package final class PeriodicThread: Sendable {
    private let isStopped = Monitor(false)
    private let thread = Mutex<DedicatedThread?>(nil)
    private let name: String
    private let isUrgent: Bool

    /// - Parameter isUrgent: whether it keeps the normal priority.
    package init(name: String, isUrgent: Bool = false) {
        self.name = name
        self.isUrgent = isUrgent
    }

    /// - Parameter work: is done again and again; returns for how many nanoseconds to pause then.
    package func start(_ work: @escaping @Sendable () -> UInt64) {
        let isStopped = isStopped
        let started = DedicatedThread(name: name) { [isUrgent] in
            if !isUrgent { lowerThreadPriority() }
            var pause: UInt64 = 0
            while !(isStopped.wait(untilNanoseconds: monotonicNanoseconds() + pause) { $0 ? true : nil } ?? false) {
                pause = work()
            }
        }
        thread.withLock { $0 = started }
    }

    package func stop() {
        isStopped.withLock { $0 = true }
        isStopped.signal()
        thread.withLock { thread in
            thread?.join()
            thread = nil
        }
    }
}
