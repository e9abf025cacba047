internal import CMartlet

/// A mutex for short critical sections that every query or every commit enters, on any number of threads.
///
/// `Synchronization.Mutex` hands itself to the thread that has waited longest, and that thread must be woken first. So
/// once two threads have met at it, all of them go on at the pace of the scheduler. A ``BriefMutex`` goes to whichever
/// thread asks while it is free. A thread that finds it taken tries again for a while, then sleeps until it is free
/// (`CBriefLock`).
///
/// Code inside must neither wait for the disk or the network nor call unknown code.
///
/// Locking and unlocking are calls of C functions that the optimiser cannot look into. With inlined Swift atomics the
/// optimiser moved the retain of an object that was read inside to after the unlocking, when the object could already
/// be gone.
public struct BriefMutex<Value: ~Copyable>: ~Copyable, @unchecked Sendable {
    // Safety: `value` is touched only by the thread that holds the lock of `word`.
    @usableFromInline let word: UnsafeMutablePointer<UInt32>
    @usableFromInline let value: UnsafeMutablePointer<Value>

    public init(_ value: consuming sending Value) {
        word = .allocate(capacity: 1)
        word.initialize(to: 0)
        self.value = .allocate(capacity: 1)
        self.value.initialize(to: value)
    }

    deinit {
        value.deinitialize(count: 1)
        value.deallocate()
        word.deallocate()
    }

    @usableFromInline @inline(never)
    borrowing func lock() { martlet_brief_lock(word) }

    @usableFromInline @inline(never)
    borrowing func unlock() { martlet_brief_unlock(word) }

    @inlinable
    public borrowing func withLock<R: ~Copyable, E: Error>(
        _ body: (inout sending Value) throws(E) -> sending R
    ) throws(E) -> sending R {
        lock()
        defer { unlock() }
        return try body(&value.pointee)
    }
}
