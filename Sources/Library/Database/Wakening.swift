internal import FileSystem
internal import GraphModel
internal import QueryEngine

/// Wakes a thread or a task that waits for one of several events. The first one counts.
final class Wakening: Sendable {
    private struct State {
        var isAwake = false
        var task: CheckedContinuation<Void, Never>?
    }
    private let state = Monitor(State())

    func wake() {
        let task = state.withLock { state in
            state.isAwake = true
            return state.task.take()
        }
        state.signal()
        task?.resume()
    }

    /// Lets the calling task wait. What ends the query ends the wait.
    ///
    /// - Parameter limit: ends the wait too, in nanoseconds of the monotonic clock.
    func wait(_ control: ExecutionControl, until limit: UInt64? = nil) async {
        control.whenCancelled { [self] in wake() }
        defer { control.whenCancelled(nil) }
        let timer = Self.deadline(of: control, limit).map { deadline in
            Task {
                let now = monotonicNanoseconds()
                try? await Task.sleep(nanoseconds: deadline - min(now, deadline))
                wake()
            }
        }
        defer { timer?.cancel() }
        await withCheckedContinuation { continuation in
            let isAwake = state.withLock { state in
                if !state.isAwake { state.task = continuation }
                return state.isAwake
            }
            if isAwake { continuation.resume() }
        }
    }

    /// The same for the calling thread.
    func block(_ control: ExecutionControl, until limit: UInt64? = nil) {
        control.whenCancelled { [self] in wake() }
        defer { control.whenCancelled(nil) }
        _ = state.wait(untilNanoseconds: Self.deadline(of: control, limit)) { $0.isAwake ? true : nil }
    }

    private static func deadline(of control: ExecutionControl, _ limit: UInt64?) -> UInt64? {
        [control.deadlineNanoseconds, limit].compactMap(\.self).min()
    }
}
