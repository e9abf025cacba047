internal import Synchronization

/// Publishes a member's role to any number of streams.
package final class RoleFeed: Sendable {
    private struct State {
        var role: DatabaseStatus.Role
        /// nil after the end.
        var streams: [AsyncStream<DatabaseStatus.Role>.Continuation]? = []
    }

    private let state: Mutex<State>

    init(_ role: DatabaseStatus.Role) { state = Mutex(State(role: role)) }

    /// The current role, then each change.
    package func subscribe() -> AsyncStream<DatabaseStatus.Role> {
        AsyncStream(bufferingPolicy: .bufferingNewest(64)) { stream in
            state.withLock { state in
                guard state.streams != nil else { return stream.finish() }
                stream.yield(state.role)
                state.streams?.append(stream)
            }
        }
    }

    func publish(_ role: DatabaseStatus.Role) {
        state.withLock { state in
            guard exchange(&state.role, with: role) != role else { return }
            state.streams?.removeAll { if case .terminated = $0.yield(role) { true } else { false } }
        }
    }

    func finish() { for stream in state.withLock({ $0.streams.take() }) ?? [] { stream.finish() } }
}
