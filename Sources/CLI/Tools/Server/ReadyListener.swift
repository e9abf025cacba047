internal import GraphModel
internal import Glibc

/// Hears from a process that is being started that it is ready, as systemd would (sd_notify(3)).
final class ReadyListener: Sendable {
    /// What `NOTIFY_SOCKET` has to be for that process.
    let name = "@martlet-start.\(getpid()).\(UInt64.random(in: .min ... .max))"
    private let descriptor: Int32

    init() throws(GraphError) {
        descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        // The kernel has a zero where people write @: the name is no file, and goes with the socket.
        let bytes = [0] + Array(name.utf8.dropFirst())
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + bytes.count)
        let code = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { bind(descriptor, $0, length) }
        }
        guard descriptor >= 0, code == 0 else {
            let reason = String(cString: strerror(errno))
            throw GraphError(.network, "cannot make a socket to hear from the new process: \(reason)")
        }
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// Waits for the next message, for 100 ms at most, and says whether it is that the process is ready.
    func hearsReady() -> Bool {
        var waiting = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        guard poll(&waiting, 1, 100) == 1 else { return false }
        var bytes = [UInt8](repeating: 0, count: 4096)
        let count = recv(descriptor, &bytes, bytes.count, 0)
        return String(decoding: bytes[..<max(count, 0)], as: UTF8.self).split(separator: "\n").contains("READY=1")
    }
}
