internal import FileSystem
internal import Glibc
internal import Synchronization

/// Refuses connections at once when the process has no descriptor left for them. They would wait without a word otherwise, those
/// of load balancers that ask for its health too.
///
/// It keeps one descriptor in reserve. When no other is free it gives that one up, takes a waiting connection with it, says 503,
/// and goes on with the next.
final class DescriptorGuard: Sendable {
    /// Time between two looks, in nanoseconds.
    private static let interval: UInt64 = 200_000_000
    /// Connections of a port that are refused between two looks. Clients that come back at once would otherwise keep
    /// the guard from seeing that descriptors are free again, or that the server stops.
    private static let refusalCountMaximum = 256
    private static let refusal = Array(
        "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nRetry-After: 1\r\nConnection: close\r\n\r\n".utf8)

    /// Duplicates of the sockets that the servers listen with: these stay valid whatever the servers do with theirs.
    private let listeners: [Int32]
    private let limit: Int
    private let logger: Logger
    private let isClosed = Monitor(false)
    private let thread = Mutex<DedicatedThread?>(nil)

    /// - Parameters:
    ///   - ports: those of this process where connections are to be refused; the first speaks HTTP in the clear.
    ///   - limit: how many descriptors the process may have, for the message.
    init(ports: [Int], limit: Int, _ logger: Logger) {
        listeners = ports.filter { $0 != 0 }.compactMap(Self.duplicateListener)
        self.limit = limit
        self.logger = logger
        let started = DedicatedThread(name: "martlet-files") { [self] in run() }
        thread.withLock { $0 = started }
    }

    /// To be called before the servers stop to listen: the ports stay open as long as a duplicate is.
    func close() {
        isClosed.withLock { $0 = true }
        isClosed.signal()
        let running = thread.withLock { thread -> DedicatedThread? in
            defer { thread = nil }
            return thread
        }
        guard let running else { return }
        running.join()
        for listener in listeners { Glibc.close(listener) }
    }

    // MARK: The thread

    private func run() {
        var reserve = Self.openNothing()
        var refusedCount = 0
        var isShort = false
        while isClosed.wait(untilNanoseconds: monotonicNanoseconds() + Self.interval, { $0 ? true : nil }) == nil {
            if let probe = Self.openNothing() {
                if reserve == nil { reserve = probe } else { Glibc.close(probe) }
                if isShort { logger.info("descriptors are free again; connections refused: \(refusedCount)") }
                isShort = false
                refusedCount = 0
                continue
            }
            guard errno == EMFILE || errno == ENFILE else { continue }
            if !isShort {
                logger.error(
                    "no descriptor is free: new connections are refused, and files cannot be opened. The limit is \(limit) open files and connections"
                )
            }
            isShort = true
            if let held = reserve { Glibc.close(held) }
            refusedCount += refuseWaiting()
            reserve = Self.openNothing()
        }
        if let held = reserve { Glibc.close(held) }
    }

    private func refuseWaiting() -> Int {
        var count = 0
        for (index, listener) in listeners.enumerated() {
            for _ in 0..<Self.refusalCountMaximum {
                // It does not wait: the socket is the server's, which never does.
                let connection = accept(listener, nil, nil)
                if connection < 0 { break }
                if index == 0 { _ = send(connection, Self.refusal, Self.refusal.count, Int32(MSG_NOSIGNAL)) }
                Glibc.close(connection)
                count += 1
            }
        }
        return count
    }

    /// Nil, with `errno`, when no descriptor is free.
    private static func openNothing() -> Int32? {
        let descriptor = open("/dev/null", O_RDONLY | O_CLOEXEC)
        return descriptor < 0 ? nil : descriptor
    }

    // MARK: Finding the sockets

    /// The server library hands out no socket, so it is looked for among those of the process.
    private static func duplicateListener(at port: Int) -> Int32? {
        let names = (try? POSIXFileSystem().list("/proc/self/fd")) ?? []
        guard let listener = names.compactMap({ Int32($0) }).first(where: { listens($0, at: port) }) else { return nil }
        let duplicate = dup(listener)
        guard duplicate >= 0 else { return nil }
        _ = fcntl(duplicate, F_SETFD, FD_CLOEXEC)
        return duplicate
    }

    private static func listens(_ descriptor: Int32, at port: Int) -> Bool {
        var flag: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        guard getsockopt(descriptor, SOL_SOCKET, SO_ACCEPTCONN, &flag, &length) == 0, flag == 1,
            fcntl(descriptor, F_GETFL, 0) & O_NONBLOCK != 0
        else { return false }
        var address = sockaddr_storage()
        length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let code = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) }
        }
        // Of both versions of IP the port stands behind the family, the higher byte first.
        return code == 0 && withUnsafeBytes(of: address) { Int($0[2]) << 8 | Int($0[3]) } == port
    }
}
