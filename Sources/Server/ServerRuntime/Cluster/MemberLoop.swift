internal import Database
internal import FileSystem
internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// The thread of a member, as an event loop that also has the member's sockets. So a frame is read, handled and answered
/// without a change of thread, and clients on other loops cannot hold up a heartbeat.
final class MemberLoop: MemberThread, @unchecked Sendable {
    // Safety: the variables are used on `loop` only.

    let loop: any EventLoop
    private let name: String
    private let thread: DedicatedThread
    private var alarm: Scheduled<Void>?
    /// The time of work since the loop last had to look at its sockets.
    private var busyNanoseconds: UInt64 = 0

    /// An event loop runs tasks for as long as there are some. Clients that keep them coming must not keep it from reading.
    private static let busyNanosecondsMaximum: UInt64 = 4_000_000
    private static let pause = TimeAmount.microseconds(20)

    /// Those of members that have stopped. A loop is never shut down, because a late callback of its network may still need it.
    private static let spare = Mutex<[MemberLoop]>([])

    /// - Parameter name: of its thread.
    static func take(named name: String = "martlet-member") -> MemberLoop {
        let used = spare.withLock { loops in loops.lastIndex { $0.name == name }.map { loops.remove(at: $0) } }
        return used ?? MemberLoop(name: name)
    }

    /// Call it once the member and its network are closed.
    func giveBack() { Self.spare.withLock { $0.append(self) } }

    private init(name: String) {
        self.name = name
        let started = Monitor<(any EventLoop)?>(nil)
        thread = DedicatedThread(name: name) {
            MultiThreadedEventLoopGroup.withCurrentThreadAsEventLoop { loop in started.change { $0 = loop } }
        }
        guard let made = started.wait({ $0 }) else { preconditionFailure("a thread without its event loop") }
        loop = made
    }

    func execute(_ work: @escaping @Sendable () -> Void) {
        loop.execute { [self] in
            if busyNanoseconds >= Self.busyNanosecondsMaximum {
                busyNanoseconds = 0
                loop.scheduleTask(in: Self.pause, work)
                return
            }
            let start = monotonicNanoseconds()
            work()
            busyNanoseconds += monotonicNanoseconds() - start
        }
    }

    func setAlarm(inNanoseconds delay: UInt64, _ work: @escaping @Sendable () -> Void) {
        alarm?.cancel()
        alarm = loop.scheduleTask(in: .nanoseconds(Int64(clamping: delay)), work)
    }

    func cancelAlarm() {
        alarm?.cancel()
        alarm = nil
    }
}
