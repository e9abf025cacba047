internal import Synchronization

/// Knows whether the client of a connection is still there, and what to do when it leaves.
package final class ClientPresence: Sendable {
    private struct State {
        var hasLeft = false
        var onLeaving: (@Sendable () -> Void)?
    }
    private let state = Mutex(State())

    /// Runs `body` when the client leaves, or at once if it has already left. nil removes the body of an earlier call.
    package func onLeaving(_ body: (@Sendable () -> Void)?) {
        let isLate = state.withLock { state in
            state.onLeaving = body
            return state.hasLeft
        }
        if isLate { body?() }
    }

    func leave() {
        let body = state.withLock { state in
            state.hasLeft = true
            return state.onLeaving
        }
        body?()
    }
}
