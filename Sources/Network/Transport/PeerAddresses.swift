internal import FileSystem
internal import Glibc
internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Finds the addresses of peers, so that a slow name server keeps no healthy ones apart.
///
/// Each name has at most one look-up under way, on a thread of its own. So no name waits for another one. Where the look-up is
/// slow or fails, the name's last addresses are used. They may be out of date, but a process that is not meant hangs up.
final class PeerAddresses: Sendable {
    struct Answer: Sendable {
        /// Empty for a name that has never been found.
        let addresses: [SocketAddress]
        /// Whether the name server has just said so.
        let isCurrent: Bool
    }

    private struct Name {
        var last: [SocketAddress] = []
        /// Those who wait for the look-up under way; nil while there is none.
        var waiters: [UInt64: @Sendable (Answer) -> Void]?
        var nextWaiter: UInt64 = 0
    }

    /// How long a look-up is waited for where there are last addresses.
    private static let patience: TimeAmount = .milliseconds(100)

    private let lookUp: @Sendable (HostPort) -> [SocketAddress]
    private let loop: any EventLoop
    private let names: Mutex<[HostPort: Name]> = Mutex([:])

    init(lookUp: @escaping @Sendable (HostPort) -> [SocketAddress], on loop: any EventLoop) {
        self.lookUp = lookUp
        self.loop = loop
    }

    /// Calls `done` once, on any thread.
    func find(_ target: HostPort, done: @escaping @Sendable (Answer) -> Void) {
        if let literal = try? SocketAddress(ipAddress: target.host, port: target.port) {
            return done(Answer(addresses: [literal], isCurrent: true))
        }
        let (waiter, isFirst, last) = names.withLock { names in
            var name = names[target] ?? Name()
            let isFirst = name.waiters == nil
            name.nextWaiter += 1
            if isFirst { name.waiters = [:] }
            name.waiters?[name.nextWaiter] = done
            names[target] = name
            return (name.nextWaiter, isFirst, name.last)
        }
        if isFirst { startLookUp(of: target) }
        guard !last.isEmpty else { return }
        loop.scheduleTask(in: Self.patience) { [self] in
            let stillWaiting = names.withLock { $0[target]?.waiters?.removeValue(forKey: waiter) }
            stillWaiting?(Answer(addresses: last, isCurrent: false))
        }
    }

    private func startLookUp(of target: HostPort) {
        ThreadStarter.shared.start(name: "martlet-names") { [self] in
            end(target, found: lookUp(target))
        } otherwise: { [self] in
            end(target, found: [])
        }
    }

    private func end(_ target: HostPort, found: [SocketAddress]) {
        let (waiters, last) = names.withLock { names in
            if !found.isEmpty { names[target]?.last = found }
            return (names[target]?.waiters.take() ?? [:], names[target]?.last ?? [])
        }
        for waiter in waiters.values { waiter(Answer(addresses: last, isCurrent: !found.isEmpty)) }
    }

    /// Asks the system, and blocks meanwhile. Returns no address for a name that is not found.
    @Sendable static func askSystem(_ target: HostPort) -> [SocketAddress] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(target.host, String(target.port), &hints, &first) == 0, let first else { return [] }
        defer { freeaddrinfo(first) }
        return sequence(first: first) { $0.pointee.ai_next }.compactMap { entry -> SocketAddress? in
            guard let bytes = UnsafeRawPointer(entry.pointee.ai_addr) else { return nil }
            switch entry.pointee.ai_family {
            case AF_INET: return SocketAddress(bytes.load(as: sockaddr_in.self), host: target.host)
            case AF_INET6: return SocketAddress(bytes.load(as: sockaddr_in6.self), host: target.host)
            default: return nil
            }
        }
    }
}

/// Gives NIO addresses that are known already. It then tries them as those of any name, within the time limit of a connection.
struct KnownAddresses: Resolver, Sendable {
    let addresses: [SocketAddress]
    let loop: any EventLoop

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
        loop.makeSucceededFuture(addresses.filter { $0.protocol == .inet })
    }

    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
        loop.makeSucceededFuture(addresses.filter { $0.protocol == .inet6 })
    }

    func cancelQueries() {}
}
