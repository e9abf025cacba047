internal import FileSystem

/// The one thread on which a member's engine runs.
package protocol MemberThread: Sendable {
    /// Runs `work` there, soon. Any thread may call it.
    func execute(_ work: @escaping @Sendable () -> Void)
    /// Runs `work` after a time, instead of an alarm that was set before. Only the thread itself may call it.
    func setAlarm(inNanoseconds delay: UInt64, _ work: @escaping @Sendable () -> Void)
    /// The member has no more work for it. Likewise.
    func end()
}

/// The thread of a member whose network has none to offer. It begins with its first work.
final class PlainMemberThread: MemberThread {
    private struct State {
        var work: [@Sendable () -> Void] = []
        var alarm: (at: UInt64, work: @Sendable () -> Void)?
        var thread: DedicatedThread?
        var hasEnded = false
    }

    private let state = Monitor(State())

    func execute(_ work: @escaping @Sendable () -> Void) {
        state.change { state in
            if state.hasEnded { return }
            state.work.append(work)
            if state.thread == nil { state.thread = DedicatedThread(name: "martlet-member") { [self] in run() } }
        }
    }

    func setAlarm(inNanoseconds delay: UInt64, _ work: @escaping @Sendable () -> Void) {
        state.withLock { $0.alarm = (monotonicNanoseconds() + delay, work) }
    }

    func end() { state.withLock { $0 = State(hasEnded: true) } }

    private func run() {
        while !state.withLock({ $0.hasEnded }) {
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
