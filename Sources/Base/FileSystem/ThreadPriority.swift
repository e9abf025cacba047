internal import Glibc

/// Lets some threads of a process go before others when processors are busy.
///
/// That does the opposite under `ulimit -d` or `-v`. There every large allocation maps memory and every release unmaps it,
/// and each takes the kernel's lock on the mappings of the process. A thread of low priority is handed that lock like any
/// other, and then waits for a processor while all threads wait for it. So under such a limit all keep the same priority.
package enum ThreadPriority {
    /// The niceness of work in the background.
    fileprivate static let background: Int32 = 10

    /// Whether ``lower(to:)`` does anything in this process.
    package static let canDiffer: Bool = !MemoryLimits.countsMappings

    /// For the calling thread, and for good. Where the system does not allow it, the thread keeps its priority.
    ///
    /// Work that can wait for a processor can also wait for the disk, so the thread may use the ``MemoryOverflow``.
    static func lower(to niceness: Int32) {
        if niceness > 0 { MemoryOverflow.beginBackgroundWork() }
        if niceness > 0, canDiffer { set(niceness) }
    }

    /// Lets other processes go first. Call it before the threads that do the work are made: they inherit the priority.
    package static func lowerForProcess() { set(background) }

    private static func set(_ niceness: Int32) {
        // On Linux each thread has its own priority, and 0 means the calling thread.
        _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, niceness)
    }
}

/// Lowers the calling thread's priority for good, so that all others go first when processors are busy. For work in the
/// background. Does nothing under `ulimit -d` or `-v`, and where the system does not allow it.
public func lowerThreadPriority() {
    ThreadPriority.lower(to: ThreadPriority.background)
}
