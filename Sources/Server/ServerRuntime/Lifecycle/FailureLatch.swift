internal import GraphModel
internal import Synchronization

/// Keeps the first failure for any number of tasks that wait for it.
final class FailureLatch: Sendable {
    private let state = Mutex<(error: GraphError?, waiters: [AsyncStream<GraphError>.Continuation])>((nil, []))

    func set(_ error: GraphError) {
        state.withLock { state in
            for waiter in state.waiters { waiter.yield(error) }
            state = (state.error ?? error, [])
        }
    }

    /// Returns nil when the task is cancelled.
    func wait() async -> GraphError? {
        let (stream, waiter) = AsyncStream.makeStream(of: GraphError.self)
        state.withLock { if let error = $0.error { waiter.yield(error) } else { $0.waiters.append(waiter) } }
        return await stream.first { _ in true }
    }
}
