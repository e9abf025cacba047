/// Lets a thread that hands out many results wake each receiver once, after the last of them. A receiver that is woken at the
/// first may take the sender's core, and the two would then change places for every result.
package enum Wakeups {
    private final class Pending {
        var depth = 0
        var calls: [() -> Void] = []
    }

    private static let onThread = ThreadLocal<Pending>()

    /// Runs `body`, and then what it has passed to ``post(_:)``.
    package static func gathering(_ body: () -> Void) {
        let pending = onThread.current ?? Pending()
        if onThread.current == nil { onThread.current = pending }
        pending.depth += 1
        body()
        pending.depth -= 1
        if pending.depth == 0 { release() }
    }

    /// Whether this thread is within ``gathering(_:)``.
    package static var areGathered: Bool { onThread.current?.depth ?? 0 > 0 }

    /// Calls `wake` at the end of this thread's ``gathering(_:)``, or at once outside of one.
    package static func post(_ wake: @escaping () -> Void) {
        guard let pending = onThread.current, pending.depth > 0 else { return wake() }
        pending.calls.append(wake)
    }

    /// Makes the calls that have gathered so far. For a thread that is about to wait.
    package static func release() {
        while let wake = onThread.current?.calls.popLast() { wake() }
    }
}
