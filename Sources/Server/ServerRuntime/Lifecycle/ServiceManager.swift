internal import Glibc
package import GraphModel
internal import NIOCore
internal import NIOPosix

/// The service manager that started this process, where it wants to hear how the process is: systemd, by sd_notify(3).
///
/// Without one, everything here does nothing.
package final class ServiceManager: Sendable {
    /// Kept open: a process that has no descriptor left must still say that it is alive.
    private let descriptor: Int32
    /// The manager's socket, as the kernel takes its name; empty where nobody wants to hear anything.
    private let name: [UInt8]
    /// How often the manager wants a sign of life, in microseconds; nil when it wants none.
    private let watchdogMicroseconds: UInt64?

    /// - Parameter environment: that of this process; `NOTIFY_SOCKET`, `WATCHDOG_USEC` and `WATCHDOG_PID` count.
    package init(_ environment: [String: String]) {
        var name = Array((environment["NOTIFY_SOCKET"] ?? "").utf8)
        // Such a name is no file, and the kernel wants a zero there.
        if name.first == UInt8(ascii: "@") { name[0] = 0 }
        let isUsable = !name.isEmpty && name.count < MemoryLayout<sockaddr_un>.size - MemoryLayout<sa_family_t>.size
        let opened = isUsable ? socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0) : -1
        descriptor = opened
        self.name = opened < 0 ? [] : name
        let isMeant = environment["WATCHDOG_PID"].map { $0 == "\(getpid())" } ?? true
        watchdogMicroseconds = isMeant ? environment["WATCHDOG_USEC"].flatMap { UInt64($0) } : nil
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    package var isPresent: Bool { !name.isEmpty }

    /// Sends assignments such as `READY=1`. Does not wait, and ignores errors: nothing depends on it here.
    package func tell(_ assignments: String...) {
        guard isPresent else { return }
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + name.count)
        let text = Array(assignments.joined(separator: "\n").utf8)
        _ = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                sendto(descriptor, text, text.count, Int32(MSG_NOSIGNAL) | Int32(MSG_DONTWAIT), $0, length)
            }
        }
    }

    /// Says that the process stops, and how long that may take: the manager would end it before.
    package func tellStopping(limit: Milliseconds) {
        // Longer than a year makes no difference, and would not fit.
        tell("STOPPING=1", "STATUS=stops", "EXTEND_TIMEOUT_USEC=\(min(limit.rawValue, 1 << 35) * 1000)")
    }

    /// From now on shows signs of life, twice in the time that the manager allows, as long as every event loop works: they
    /// serve all clients, and nothing on them may wait.
    package func showLife() {
        guard isPresent, let watchdogMicroseconds, watchdogMicroseconds > 1 else { return }
        let loops = MultiThreadedEventLoopGroup.singleton.makeIterator().map { $0 }
        loops.first?.scheduleRepeatedTask(
            initialDelay: .zero, delay: .microseconds(Int64(clamping: watchdogMicroseconds / 2))
        ) { [self] _ in visit(loops[...]) }
    }

    private func visit(_ loops: ArraySlice<any EventLoop>) {
        guard let next = loops.first else { return tell("WATCHDOG=1") }
        next.execute { self.visit(loops.dropFirst()) }
    }
}
