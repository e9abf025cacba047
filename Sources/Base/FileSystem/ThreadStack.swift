internal import CMartlet
internal import Glibc

/// The stack of the calling thread, for code that recurses as deep as its input demands.
public enum ThreadStack {
    /// The address at which such code has to stop. Below it there is room for calls that check nothing: a quarter of the
    /// stack, at most 2 MiB.
    public static var floor: UInt {
        if let known = pthread_getspecific(key) { return UInt(bitPattern: known) }
        let floor = measure()
        pthread_setspecific(key, UnsafeRawPointer(bitPattern: floor))
        return floor
    }

    /// Roughly the address of the last call. Stacks grow towards lower addresses.
    public static var position: UInt {
        var mark: UInt8 = 0
        return withUnsafeMutablePointer(to: &mark) { UInt(bitPattern: $0) }
    }

    private static let reserveMaximum = 2 << 20

    /// Holds the floor of each thread as if it were a pointer. nil where it is not known yet.
    private static let key: pthread_key_t = {
        var key = pthread_key_t()
        let code = pthread_key_create(&key, nil)
        precondition(code == 0, "no place for a thread's own data: error \(code)")
        return key
    }()

    /// 1, below all stacks, when the system does not say where the stack is.
    private static func measure() -> UInt {
        var lowest: UInt = 0
        var byteCount = 0
        guard martlet_thread_stack(&lowest, &byteCount) == 0 else { return 1 }
        return lowest + UInt(min(byteCount / 4, reserveMaximum))
    }
}
