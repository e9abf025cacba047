internal import FileSystem
internal import GraphModel
internal import Replication
internal import Synchronization

/// Holds the requests of clients back that would wake more databases than the member's ``WakeWindow`` has places for.
final class WakeGate: Sendable {
    /// Called once: with nil when the request may go on.
    typealias Continuation = @Sendable (GraphError?) -> Void

    private struct Waiter {
        let database: DatabaseID
        let since: Instant
        let resume: Continuation
    }

    private struct State {
        var window: WakeWindow
        /// As of the last heartbeat, and those that have been admitted since.
        var awake: Set<DatabaseID> = []
        var waiters: [Waiter] = []
        var isClosed: Bool = false

        mutating func admits(_ database: DatabaseID) -> Bool {
            if awake.count < window.size { awake.insert(database) }
            return awake.contains(database)
        }
    }

    private let state: BriefMutex<State>
    private let timeout: Milliseconds
    private let electionPauseMilliseconds: Atomic<UInt64> = Atomic(0)

    init(_ options: ReplicationOptions) {
        let window = WakeWindow(leaseTime: options.leaseTime, heartbeatInterval: options.heartbeatInterval)
        state = BriefMutex(State(window: window))
        timeout = options.writeTimeout
    }

    func note(gap: Milliseconds) { state.withLock { $0.window.note(gap: gap) } }

    func note(delay: Milliseconds) { state.withLock { $0.window.note(delay: delay) } }

    /// See ``WakeWindow/electionPause(electingCount:)``.
    var electionPause: Milliseconds { Milliseconds(electionPauseMilliseconds.load(ordering: .relaxed)) }

    /// For a request to a database that rests.
    func enter(_ database: DatabaseID, _ resume: @escaping Continuation) {
        let passes = state.withLock { state in
            if state.isClosed || state.admits(database) { return true }
            state.waiters.append(Waiter(database: database, since: .now, resume: resume))
            return false
        }
        if passes { resume(nil) }
    }

    /// Lets the waiting requests go on for which there is a place now, the oldest first, and refuses those that have waited too
    /// long. Call it once in a heartbeat interval.
    ///
    /// - Returns: how many databases the watch may wake.
    func beat(awake: Set<DatabaseID>, electingCount: Int, now: Instant) -> Int {
        var admitted: [Waiter] = []
        var refused: [Waiter] = []
        let window = state.withLock { state in
            state.awake = awake
            let hasWaiters = !state.waiters.isEmpty || electingCount > state.window.size
            state.window.adjust(awakeCount: awake.count, hasWaiters: hasWaiters)
            for waiter in exchange(&state.waiters, with: []) {
                if state.admits(waiter.database) {
                    admitted.append(waiter)
                } else if now >= waiter.since + timeout {
                    refused.append(waiter)
                } else {
                    state.waiters.append(waiter)
                }
            }
            return state.window
        }
        let pause = window.electionPause(electingCount: electingCount)
        electionPauseMilliseconds.store(pause.rawValue, ordering: .relaxed)
        for waiter in admitted { waiter.resume(nil) }
        for waiter in refused { waiter.resume(overloaded(awakeCount: awake.count)) }
        return window.wakeAllowance(awakeCount: awake.count + admitted.count, electingCount: electingCount)
    }

    /// From now on every request passes, and finds its database closed.
    func close() {
        let waiters = state.withLock { state in
            state.isClosed = true
            return exchange(&state.waiters, with: [])
        }
        for waiter in waiters { waiter.resume(nil) }
    }

    private func overloaded(awakeCount: Int) -> GraphError {
        GraphError(
            .overloaded,
            "this database rests, and \(awakeCount) others have taken all the time of this member for \(timeout): nothing was applied. Try again later, or give the members more processor time"
        )
    }
}
