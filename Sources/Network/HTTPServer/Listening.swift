// Names of the error numbers that NIO reports, and of the options of sockets.
internal import Glibc
package import GraphModel
package import NIOCore
internal import NIOPosix

/// What a listener's connections have beside the defaults.
package struct ConnectionTraits: OptionSet, Sendable {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    /// A client may close its side and still get an answer.
    package static let allowsHalfClosure = ConnectionTraits(rawValue: 1)
    /// Ends connections to machines that are gone after two minutes, even if both sides are silent.
    package static let noticesAbsence = ConnectionTraits(rawValue: 2)
}

/// Accepts connections on one address until the channel that it returns is closed.
///
/// - Parameter prepare: called for each connection, on its event loop.
/// - Throws: `.network` when the address cannot be listened on.
package func listen(
    host: String, port: Int, _ traits: ConnectionTraits, _ prepare: @escaping @Sendable (any Channel) throws -> Void
) async throws(GraphError) -> any Channel {
    var bootstrap = ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .serverChannelOption(ChannelOptions.backlog, value: 1024)
        .serverChannelOption(ChannelOptions.socketOption(.so_reuseaddr), value: 1)
        // Without this handler, an event loop would ask for the next connection again and again while no file descriptor
        // is free.
        .serverChannelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let handler = AcceptBackoffHandler(shouldForwardIOErrorCaught: false)
                try channel.pipeline.syncOperations.addHandler(handler)
            }
        }
        .childChannelInitializer { channel in channel.eventLoop.makeCompletedFuture { try prepare(channel) } }
    if traits.contains(.allowsHalfClosure) {
        bootstrap = bootstrap.childChannelOption(ChannelOptions.allowRemoteHalfClosure, value: true)
    }
    if traits.contains(.noticesAbsence) {
        bootstrap =
            bootstrap
            .childChannelOption(ChannelOptions.socketOption(.so_keepalive), value: 1)
            .childChannelOption(ChannelOptions.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: 60)
            .childChannelOption(ChannelOptions.tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: 15)
            .childChannelOption(ChannelOptions.tcpOption(.init(rawValue: TCP_KEEPCNT)), value: 4)
    }
    do { return try await bootstrap.bind(host: host, port: port).get() } catch {
        throw listenError(error, "\(host):\(port)")
    }
}

private func listenError(_ error: any Error, _ place: String) -> GraphError {
    if let error = error as? IOError {
        switch error.errnoCode {
        case EADDRINUSE:
            return GraphError(
                .network,
                "\(place) is in use by another process: stop it, or name another port (0 lets the kernel choose one)")
        case EACCES:
            return GraphError(.network, "\(place) may not be listened on by this user: name a port above 1023")
        case EADDRNOTAVAIL:
            return GraphError(.network, "\(place) cannot be listened on: it is not an address of this machine")
        default: break
        }
    }
    return GraphError(.network, "\(place) cannot be listened on: \(error)")
}

extension SocketAddress {
    /// `host:port`, for people.
    package var hostAndPort: String { "\(ipAddress ?? ""):\(port ?? 0)" }
}
