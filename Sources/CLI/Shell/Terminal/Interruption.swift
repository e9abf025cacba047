internal import Glibc
internal import Synchronization

/// Ctrl-C, as an error that ends a statement and the script around it.
struct Interruption: Error, CustomStringConvertible {
    let description = "interrupted; a write that was already committing may have taken effect"

    private static let flag = Atomic(false)
    private static let thread = Atomic<UInt>(0)

    /// From now on Ctrl-C ends a read of the calling thread, and not the process.
    static func listen() {
        flag.store(false, ordering: .relaxed)
        thread.store(pthread_self(), ordering: .relaxed)
        var action = sigaction()
        action.__sigaction_handler.sa_handler = { signal in
            let thread = Interruption.thread.load(ordering: .relaxed)
            if thread == pthread_self() {
                Interruption.flag.store(true, ordering: .relaxed)
            } else {
                pthread_kill(thread, signal)
            }
        }
        sigaction(SIGINT, &action, nil)
        var none = sigset_t()
        pthread_sigmask(SIG_SETMASK, &none, nil)
    }

    /// Call it before the listening thread ends.
    static func stopListening() { signal(SIGINT, SIG_DFL) }

    /// Whether ``check()`` would throw.
    static var isPending: Bool { flag.load(ordering: .relaxed) }

    /// Throws once for each Ctrl-C.
    static func check() throws(Interruption) {
        if flag.exchange(false, ordering: .relaxed) { throw Interruption() }
    }
}
