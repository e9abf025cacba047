package import Authentication
public import Database
public import GraphModel
internal import HTTPServer
internal import NIOCore
internal import NIOPosix
internal import Glibc
internal import QueryEngine
package import Security
internal import Synchronization
public import Transport

/// The Bolt front end of a server: what drivers speak.
///
/// One port takes Bolt in the clear and over TLS, both also within a WebSocket, and tells whoever speaks HTTP where to go.
public final class BoltService: Sendable {
    /// Whether clients use TLS.
    public enum TLSLevel: String, Sendable {
        case disabled = "DISABLED"
        case optional = "OPTIONAL"
        case required = "REQUIRED"
    }

    public struct Options: Sendable {
        public var host = "127.0.0.1"
        /// 0 is chosen by the kernel.
        public var port = 7687
        /// Where clients reach this server, when that is not where it listens.
        public var advertisedHost: String?
        public var advertisedPort: Int?
        /// Longest message.
        public var messageByteCountMaximum = 64 << 20
        /// Drivers are told to give up a server that is silent for so long. A busy one sends keep-alive messages.
        public var receiveTimeout: Milliseconds = 5000
        public var tlsLevel = TLSLevel.disabled
        /// What TLS shows; needed where it is not disabled.
        public var security: TLSServer?
        /// The JSON document for a client that speaks HTTP, by what it calls this server.
        public var discover: @Sendable (_ host: String) -> [UInt8] = { _ in Array("{}".utf8) }
        /// Knows the users; nil while authentication is off.
        package var authenticator: Authenticator?
        package var audit: AuditLog?
        /// The web pages that may write while authentication is off, beside those of loopback.
        package var allowedOrigins: WebOrigins = WebOrigins()
        /// 0 is no limit.
        package var connectionCountMaximum = 0
        /// Whether members, too, name only the address that the client has used.
        package var routesAtServer = false
        /// Of a routing table that names the members.
        package var routingLifetime: Milliseconds = 10_000
        /// nil for a server that stands alone.
        package var relays: Relays?
        /// Gets the name that each client gives itself.
        package var noticeAgent: @Sendable (String) -> Void = { _ in }
        public init() {}
    }

    /// The default one. Requests may name any other of its server.
    private let database: Database
    private let options: Options
    private let state = Mutex(State())
    private let connections = OpenConnections()

    private struct State {
        var listener: (any Channel)?
        var port = 0
    }

    public init(_ database: Database, options: Options = Options()) {
        self.database = database
        self.options = options
    }

    /// The port it listens on; 0 while it does not.
    public var port: Int { state.withLock { $0.port } }

    /// Where clients reach this server: `host:port`.
    public var address: String {
        HostPort(host: options.advertisedHost ?? options.host, port: options.advertisedPort ?? port).description
    }

    /// Whether somebody has said where clients reach this server.
    public var isAdvertised: Bool { options.advertisedHost != nil || options.advertisedPort != nil }

    /// Listens, and returns the port. Throws `.network` when the address cannot be listened on.
    @discardableResult
    public func start() async throws(GraphError) -> Int {
        let backend = makeBackend()
        // The transactions of a machine that is gone would hold their locks for ever.
        let channel = try await listen(host: options.host, port: options.port, [.noticesAbsence], preparation(backend))
        let port = channel.localAddress?.port ?? 0
        state.withLock { $0 = State(listener: channel, port: port) }
        options.relays?.offer(.bolt) { [options, connections] channel, greeting in
            let connection = BoltConnection(channel, backend, name: connections.nextName())
            connection.takeOver(try RelayedSession(decoding: greeting.details), from: greeting.clientAddress)
            connection.relay.hopCount = greeting.hopCount
            try channel.pipeline.syncOperations.addHandler(BoltConnectionHandler(connection))
            guard Self.register(connection, in: connections, options) else { throw ChannelError.inputClosed }
        }
        database.change { options in
            options.operations.routingTable = { [weak self] name, address, zone throws(GraphError) in
                guard let self else { return nil }
                let status = try database.context.databases.routingStatus(of: name).status
                return routingTable(of: status, reachedAt: address, zone: zone)
            }
            options.operations.connections = { [connections] in connections.listed }
        }
        return port
    }

    /// Serves one end of a pair of sockets, and returns the other. Throws `.network`.
    package func connectWithinProcess() throws(GraphError) -> Int32 {
        var ends: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends) == 0 else {
            throw GraphError(.network, "cannot make a pair of sockets: \(String(cString: strerror(errno)))")
        }
        let prepare = preparation(makeBackend())
        // After a failure the client finds its end closed.
        _ = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelInitializer { channel in channel.eventLoop.makeCompletedFuture { try prepare(channel) } }
            .withConnectedSocket(ends[0])
        return ends[1]
    }

    private func makeBackend() -> BoltBackend {
        BoltBackend(
            defaultDatabase: database,
            messageByteCountMaximum: options.messageByteCountMaximum,
            receiveTimeoutSeconds: Int64(max(1, min(options.receiveTimeout.rawValue / 1000, 86_400))),
            authenticator: options.authenticator, audit: options.audit, allowedOrigins: options.allowedOrigins,
            isBehindProxy: options.routesAtServer,
            relays: options.relays, noticeAgent: options.noticeAgent,
            advertisedAddress: { [weak self] local in
                guard let self, !options.routesAtServer else { return nil }
                if isAdvertised { return address }
                return local?.ipAddress.map { HostPort(host: $0, port: self.port).description }
            },
            routes: { [weak self] status, request in
                guard let self else { return RoutingTable(alone: "") }
                var table = routingTable(of: status, reachedAt: request.address, zone: request.zone)
                if request.expiresAtOnce, table.routers.count > 1 { table.lifetimeSeconds = 0 }
                return table
            })
    }

    /// What sets up the channel of each new client.
    private func preparation(_ backend: BoltBackend) -> @Sendable (any Channel) throws -> Void {
        { [options, connections] channel in
            let connection = BoltConnection(channel, backend, name: connections.nextName())
            let detector = ProtocolDetector(
                connection, options.tlsLevel, options.security, discover: options.discover)
            try channel.pipeline.syncOperations.addHandler(detector)
            if !Self.register(connection, in: connections, options) {
                channel.eventLoop.execute { channel.close(promise: nil) }
            }
        }
    }

    /// Counts a new connection. Returns false when there are too many.
    private static func register(_ connection: BoltConnection, in connections: OpenConnections, _ options: Options)
        -> Bool
    {
        let (metrics, closed) = (connection.backend.context.bolt, connection.channel.closeFuture)
        metrics.connectionOpened()
        closed.whenComplete { _ in metrics.connectionClosed() }
        return connections.add(connection, until: closed, limit: options.connectionCountMaximum)
    }

    /// - Parameter used: the address that the client says it has used.
    private func routingTable(of status: DatabaseStatus, reachedAt used: String?, zone: String?) -> RoutingTable {
        // Behind a proxy, or in a container, only the client of a single server knows how it has come here.
        if options.routesAtServer, let used { return RoutingTable(alone: used) }
        guard var table = RoutingTable(of: status, zone: zone) else {
            return RoutingTable(alone: isAdvertised ? address : used ?? address)
        }
        table.lifetimeSeconds = Int64(options.routingLifetime.rawValue / 1000)
        return table
    }

    /// Ends connections as soon as their clients have nothing open here. What has begun goes on.
    public func drain() { connections.drain(isLast: false) }

    /// Stops listening, lets transactions end for at most `limit`, then closes all connections.
    public func stop(limit: Milliseconds = 30_000) async {
        let listener = state.withLock { state in
            defer { state = State() }
            return state.listener
        }
        guard let listener else { return }
        options.relays?.offer(.bolt, nil)
        try? await listener.close().get()
        connections.drain(isLast: true)
        let watchdog = listener.eventLoop.scheduleTask(in: .milliseconds(Int64(clamping: limit.rawValue))) {
            [connections] in connections.close()
        }
        await connections.untilNone()
        watchdog.cancel()
    }
}

/// What connections work with.
struct BoltBackend: Sendable {
    let defaultDatabase: Database
    let waiting = WaitingResults()
    let batches = LoopBatches()
    let messageByteCountMaximum: Int
    let receiveTimeoutSeconds: Int64
    /// nil while authentication is off.
    let authenticator: Authenticator?
    let audit: AuditLog?
    let allowedOrigins: WebOrigins
    /// Whether routing tables name only the address that the client has used.
    let isBehindProxy: Bool
    let relays: Relays?
    let noticeAgent: @Sendable (String) -> Void
    /// By the address at which a client has connected; nil where this server cannot know it.
    let advertisedAddress: @Sendable (SocketAddress?) -> String?
    let routes: @Sendable (DatabaseStatus, RouteRequest) -> RoutingTable

    var context: ServerContext { defaultDatabase.context }

    /// After most transient errors a driver asks the same member again. One that is isolated gives the code after which it does not.
    func sendingDriverAway(_ error: GraphError) -> GraphError {
        let needsOthers = error.code == .noQuorum || error.code == .bookmarkTimeout
        guard needsOthers, !isBehindProxy, defaultDatabase.status.isIsolated else { return error }
        return GraphError(.unavailable, error.message)
    }
}
