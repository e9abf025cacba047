internal import FileSystem

/// The one thread on which a member's engine runs.
package protocol MemberThread: Sendable {
    /// Runs `work` there, soon. Any thread may call it.
    func execute(_ work: @escaping @Sendable () -> Void)
    /// Runs `work` after a time, instead of an alarm that was set before. Only the thread itself may call it.
    func setAlarm(inNanoseconds delay: UInt64, _ work: @escaping @Sendable () -> Void)
    /// The member rests, or has ended. Likewise.
    func cancelAlarm()
}

/// The thread of a member whose network has none to offer. It exists only while there is work or an alarm.
final class PlainMemberThread: MemberThread {
    private struct State {
        var work: [@Sendable () -> Void] = []
        var alarm: (at: UInt64, work: @Sendable () -> Void)?
        var isRunning: Bool = false
    }

    private let state: Monitor<State> = Monitor(State())

    func execute(_ work: @escaping @Sendable () -> Void) {
        let wasRunning = state.withLock { state in
            state.work.append(work)
            return exchange(&state.isRunning, with: true)
        }
        if wasRunning { state.signal() } else { ThreadStarter.shared.insist(name: "martlet-member", run) }
    }

    func setAlarm(inNanoseconds delay: UInt64, _ work: @escaping @Sendable () -> Void) {
        state.withLock { $0.alarm = (monotonicNanoseconds() + delay, work) }
    }

    func cancelAlarm() { state.withLock { $0.alarm = nil } }

    private func goesOn() -> Bool {
        state.withLock { state in
            state.isRunning = !state.work.isEmpty || state.alarm != nil
            return state.isRunning
        }
    }

    @Sendable private func run() {
        while goesOn() {
            let due = state.wait(untilNanoseconds: state.withLock { $0.alarm?.at }) { state in
                state.work.isEmpty ? nil : exchange(&state.work, with: [])
            }
            guard let due else {
                state.withLock { $0.alarm.take() }?.work()
                continue
            }
            for work in due { work() }
        }
    }
}

extension ThreadStarter {
    /// Where the system has no thread to give, it tries again until one has ended.
    func insist(name: String, niceness: Int32 = 0, _ body: @escaping @Sendable () -> Void) {
        start(name: name, niceness: niceness, body) { [self] in
            let retryNanoseconds: UInt64 = 1_000_000
            pauseThread(nanoseconds: retryNanoseconds)
            insist(name: name, niceness: niceness, body)
        }
    }
}
