internal import Glibc
internal import Synchronization

/// A mutex with a condition variable, around some state. For the few threads that own a file or a queue of events and
/// sleep until there is work. Where no thread has to sleep, use `Synchronization.Mutex`.
public final class Monitor<State>: @unchecked Sendable {
    // Safety: `state` is touched only while `mutex` is held.
    @usableFromInline var state: State
    private let mutex: UnsafeMutablePointer<pthread_mutex_t>
    private let condition: UnsafeMutablePointer<pthread_cond_t>

    public init(_ state: sending State) {
        self.state = state
        mutex = .allocate(capacity: 1)
        condition = .allocate(capacity: 1)
        pthread_mutex_init(mutex, nil)
        var attributes = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(condition, &attributes)
        pthread_condattr_destroy(&attributes)
    }

    deinit {
        pthread_cond_destroy(condition)
        pthread_mutex_destroy(mutex)
        condition.deallocate()
        mutex.deallocate()
    }

    @usableFromInline func lock() { pthread_mutex_lock(mutex) }

    @usableFromInline func unlock() { pthread_mutex_unlock(mutex) }

    @inlinable
    public func withLock<R, E: Error>(_ body: (inout State) throws(E) -> R) throws(E) -> R {
        lock()
        defer { unlock() }
        return try body(&state)
    }

    /// Wakes all threads that sleep in ``wait(untilNanoseconds:_:)``. Call it after a change of the state.
    public func signal() { pthread_cond_broadcast(condition) }

    /// Changes the state, and then wakes all threads that sleep.
    package func change(_ body: (inout State) -> Void) {
        withLock(body)
        signal()
    }

    /// Wakes one sleeping thread, when any of them can do the work.
    public func signalOne() { pthread_cond_signal(condition) }

    /// Runs `body` until it returns a value, and returns that value. Sleeps between the calls until another thread
    /// calls ``signal()``.
    ///
    /// - Parameter deadline: a time of ``monotonicNanoseconds()``. Once it is reached, `body` runs a last time, and its
    ///   result is returned even if it is nil. Without a deadline the wait has no end.
    @inlinable
    public func wait<R>(untilNanoseconds deadline: UInt64? = nil, _ body: (inout State) -> R?) -> R? {
        lock()
        defer { unlock() }
        while true {
            if let result = body(&state) { return result }
            if !sleep(untilNanoseconds: deadline) { return body(&state) }
        }
    }

    /// Gives the mutex up until a signal comes. Returns false when the deadline has come first.
    @usableFromInline func sleep(untilNanoseconds deadline: UInt64?) -> Bool {
        guard let deadline else {
            pthread_cond_wait(condition, mutex)
            return true
        }
        // Condition variables cannot use a clock that runs on while the machine is suspended, so the deadline is converted.
        let now = monotonicNanoseconds()
        let end = nanoseconds(of: CLOCK_MONOTONIC) &+ (deadline > now ? deadline - now : 0)
        var time = timespec(tv_sec: Int(end / 1_000_000_000), tv_nsec: Int(end % 1_000_000_000))
        return pthread_cond_timedwait(condition, mutex, &time) != ETIMEDOUT
    }
}

#if MARTLET_TSAN
/// Replaces `Synchronization.Mutex` in builds for the thread sanitizer. The sanitizer understands the order that a
/// POSIX mutex creates, but not that of the library's own. Every module that uses mutexes declares `Mutex` as an alias
/// of it in such builds.
public struct VisibleMutex<Value: ~Copyable>: ~Copyable, @unchecked Sendable {
    // Safety: `value` is touched only while `mutex` is held.
    private let mutex: UnsafeMutablePointer<pthread_mutex_t>
    private let value: UnsafeMutablePointer<Value>

    public init(_ value: consuming sending Value) {
        mutex = .allocate(capacity: 1)
        pthread_mutex_init(mutex, nil)
        self.value = .allocate(capacity: 1)
        self.value.initialize(to: value)
    }

    deinit {
        value.deinitialize(count: 1)
        value.deallocate()
        pthread_mutex_destroy(mutex)
        mutex.deallocate()
    }

    public borrowing func withLock<R: ~Copyable, E: Error>(
        _ body: (inout sending Value) throws(E) -> sending R
    ) throws(E) -> sending R {
        pthread_mutex_lock(mutex)
        defer { pthread_mutex_unlock(mutex) }
        return try body(&value.pointee)
    }
}
#endif

/// A thread of the operating system that runs one function. For work that blocks: tasks of Swift's thread pool must
/// not.
public final class DedicatedThread: Sendable {
    private let handle: pthread_t
    private let stack: StackMapping?
    private let isJoined = Atomic(false)

    /// Starts `body` on a new thread.
    ///
    /// - Parameters:
    ///   - name: shown by `top -H` and debuggers; at most 15 bytes, the rest is cut off.
    ///   - niceness: 0 to 19. When processors are busy, threads with a higher number get less time. It has
    ///     no effect under `ulimit -d` or `-v`.
    public init(name: String, niceness: Int32 = 0, _ body: @escaping @Sendable () -> Void) {
        guard let started = Self.startWithStack(name, niceness, body) else {
            preconditionFailure("cannot start thread \(name)")
        }
        (handle, stack) = started
    }

    /// The same for a thread that one can do without; nil where the system allows no more of them.
    public init?(ifPossible name: String, niceness: Int32 = 0, _ body: @escaping @Sendable () -> Void) {
        guard let started = Self.startWithStack(name, niceness, body) else { return nil }
        (handle, stack) = started
    }

    private static func startWithStack(
        _ name: String, _ niceness: Int32, _ body: @escaping @Sendable () -> Void
    ) -> (pthread_t, StackMapping?)? {
        var attributes = pthread_attr_t()
        pthread_attr_init(&attributes)
        defer { pthread_attr_destroy(&attributes) }
        let stack = StackMapping(for: &attributes)
        if let handle = start(name, niceness, &attributes, body) { return (handle, stack) }
        stack?.unmap()
        return nil
    }

    private static func start(
        _ name: String, _ niceness: Int32, _ attributes: UnsafePointer<pthread_attr_t>?,
        _ body: @escaping @Sendable () -> Void
    ) -> pthread_t? {
        final class Box: Sendable {
            let body: @Sendable () -> Void
            init(_ body: @escaping @Sendable () -> Void) { self.body = body }
        }
        var handle = pthread_t()
        let named: @Sendable () -> Void = {
            let comm = Glibc.open("/proc/thread-self/comm", O_WRONLY | O_CLOEXEC)
            if comm >= 0 {
                let bytes = Array(name.utf8.prefix(15))
                _ = Glibc.write(comm, bytes, bytes.count)
                Glibc.close(comm)
            }
            ThreadPriority.lower(to: niceness)
            body()
        }
        let box = Unmanaged.passRetained(Box(named))
        let code = pthread_create(
            &handle, attributes,
            { argument in
                guard let argument else { return nil }
                Unmanaged<Box>.fromOpaque(argument).takeRetainedValue().body()
                return nil
            }, box.toOpaque())
        if code == 0 { return handle }
        box.release()
        return nil
    }

    /// Waits for the thread to end.
    public func join() {
        if !isJoined.exchange(true, ordering: .relaxed) { Self.join(handle, stack) }
    }

    private static func join(_ handle: pthread_t, _ stack: StackMapping?) {
        if pthread_join(handle, nil) == 0 { stack?.unmap() } else { pthread_detach(handle) }
    }

    // A thread cannot unmap the stack on which it runs. So where nobody has waited for it, another thread does.
    deinit {
        if isJoined.load(ordering: .relaxed) { return }
        // It begins detached. `pthread_detach` reads a thread after letting it go, when its stack may have been unmapped
        // (glibc's bug 19951). The stack of `handle` is ours, and stays.
        var attributes = pthread_attr_t()
        pthread_attr_init(&attributes)
        defer { pthread_attr_destroy(&attributes) }
        pthread_attr_setdetachstate(&attributes, Int32(PTHREAD_CREATE_DETACHED))
        let waiter = Self.start("martlet-join", 0, &attributes) { [handle, stack] in Self.join(handle, stack) }
        if waiter == nil { pthread_detach(handle) }
    }
}

/// A number that differs between all running threads of this process. It may be reused after its thread has ended.
public func currentThreadNumber() -> UInt { UInt(pthread_self()) }

/// Holds a separate object for each thread, none at first. The object is released when its thread ends.
public final class ThreadLocal<Object: AnyObject>: Sendable {
    private let key: pthread_key_t

    /// Takes one of the 1024 keys that a process has, for good. So create it as a global, never for each instance of
    /// something.
    public init() {
        var key = pthread_key_t()
        let code = pthread_key_create(&key) { pointer in
            if let pointer { Unmanaged<AnyObject>.fromOpaque(pointer).release() }
        }
        precondition(code == 0, "no place for a thread's own data: error \(code)")
        self.key = key
    }

    /// The calling thread's object.
    public var current: Object? {
        get {
            // Safety: only `set` below writes the place, always an `Object` that it retained.
            guard let pointer = pthread_getspecific(key) else { return nil }
            return Unmanaged<Object>.fromOpaque(pointer).takeUnretainedValue()
        }
        set {
            let before = pthread_getspecific(key)
            pthread_setspecific(key, newValue.map { Unmanaged<AnyObject>.passRetained($0).toOpaque() })
            if let before { Unmanaged<AnyObject>.fromOpaque(before).release() }
        }
    }
}

/// Lets the calling thread sleep. Only for threads that may block.
public func pauseThread(nanoseconds: UInt64) {
    var rest = timespec(tv_sec: Int(nanoseconds / 1_000_000_000), tv_nsec: Int(nanoseconds % 1_000_000_000))
    var left = timespec()
    while nanosleep(&rest, &left) != 0 && errno == EINTR { rest = left }
}

/// Nanoseconds since the machine started. The clock runs on while the machine is suspended, and is never set.
public func monotonicNanoseconds() -> UInt64 {
    nanoseconds(of: CLOCK_BOOTTIME)
}

/// The processor time that the calling thread has used, in nanoseconds.
package func threadProcessorNanoseconds() -> UInt64 { nanoseconds(of: CLOCK_THREAD_CPUTIME_ID) }

private func nanoseconds(of clock: clockid_t) -> UInt64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
}

/// Milliseconds since 1970 on the wall clock. For people and log entries. Decide nothing by it, because it can be set
/// back.
public func wallClockMilliseconds() -> Int64 {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return Int64(time.tv_sec) * 1000 + Int64(time.tv_nsec) / 1_000_000
}

/// The wall clock as seconds since 1970 and nanoseconds below a second, for the date and time functions of queries.
public func wallClockInstant() -> (seconds: Int64, nanoseconds: Int32) {
    var time = timespec()
    clock_gettime(CLOCK_REALTIME, &time)
    return (Int64(time.tv_sec), Int32(time.tv_nsec))
}
