internal import Glibc
internal import GraphModel
internal import Synchronization

/// A forked child has its parent's locks and files, but not the threads that would release or write them. So it may use
/// nothing that has threads, and frees nothing.
enum ForkGuard {
    private static let isChild: Atomic<Bool> = Atomic(false)
    private static let registration: Int32 = pthread_atfork(nil, nil) {
        ForkGuard.isChild.store(true, ordering: .relaxed)
    }

    static var isForked: Bool { isChild.load(ordering: .relaxed) }

    /// Call it before the first thread is started.
    static func arm() throws(GraphError) {
        try check()
        if registration != 0 { throw GraphError(.general, "forks cannot be noticed: error \(registration)") }
    }

    static func check() throws(GraphError) { if isForked { throw .forked } }
}
