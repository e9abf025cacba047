internal import FileSystem
internal import Glibc
public import GraphModel
public import NIOCore
internal import NIOPosix

/// The connections between the processes of a cluster. Frames to one peer arrive in order, but some may be lost: those
/// that cannot be queued are dropped. The protocols above send again.
///
/// A peer is known by the address on which it listens. The side that dials sends its own address first. So answers can
/// go back over the same connection, even if this side cannot be dialled. Then it sends the address that it has dialled,
/// and a process that is not meant hangs up.
public final class TCPNetwork: Sendable {
    /// Handle events on the network. They are called on an event loop and must not block.
    public struct Handlers: Sendable {
        public var received: @Sendable (_ frame: [UInt8], _ peer: String) -> Void
        /// The connection in use with a peer has ended. The peer's process may be gone, and frames may be lost.
        public var linkDown: @Sendable (_ peer: String) -> Void
        /// The peer's machine refused a connection, and there is no other one. So no process listens there.
        public var connectionRefused: @Sendable (_ peer: String) -> Void
        /// A peer was refused. The line is for the operator, and comes at most once in ten seconds for each peer.
        public var refused: @Sendable (_ line: String) -> Void
        public init(
            received: @escaping @Sendable ([UInt8], String) -> Void, linkDown: @escaping @Sendable (String) -> Void,
            connectionRefused: @escaping @Sendable (String) -> Void = { _ in },
            refused: @escaping @Sendable (String) -> Void = { _ in }
        ) {
            self.received = received
            self.linkDown = linkDown
            self.connectionRefused = connectionRefused
            self.refused = refused
        }
    }

    public struct Options: Sendable {
        /// The most bytes that may wait for one peer. Further frames for it are dropped. A single larger frame is
        /// allowed.
        public var queuedByteCountMaximum = 64 << 20
        /// A connection is cut when the peer has not acknowledged sent bytes for this long. Otherwise it would only
        /// recover with TCP's own retries. After a network failure these are minutes apart.
        public var stallTimeout: Milliseconds = 5000
        package var identity = PeerIdentity.anyBut([])
        var fallback: PeerFallback?
        /// Finds the IP addresses of a name, and may block.
        package var lookUp: @Sendable (HostPort) -> [SocketAddress] = PeerAddresses.askSystem
        public init() {}
        package init(identity: PeerIdentity, fallback: PeerFallback? = nil) {
            (self.identity, self.fallback) = (identity, fallback)
        }
    }

    /// The pause between two attempts to reach a peer.
    static let redialDelay = TimeAmount.milliseconds(100)
    static let connectTimeout = TimeAmount.milliseconds(500)
    /// A peer that was dialled must show its certificate within this time.
    static let handshakeTimeout = TimeAmount.seconds(2)
    /// A process that connects must say who it is within this time.
    static let greetingTimeout = TimeAmount.seconds(5)
    /// Frames are combined into writes of about this many bytes.
    static let batchByteCount = 256 << 10

    private struct State {
        var peers: [String: Peer] = [:]
        /// Bytes of frames that this process is sending to itself.
        var ownByteCount = 0
        /// When a refusal was last reported, for each peer.
        var refusals: [String: NIODeadline] = [:]
        /// The peers that are dialled in the fallback's way.
        var fallbackPeers: Set<String> = []
        var isClosed = false
    }
    private static let refusalPause = TimeAmount.seconds(10)
    private static let refusalCountMaximum = 64

    /// The address by which peers know this process.
    public let ownAddress: String
    private let options: Options
    private let security: PeerSecurity?
    private let group: any EventLoopGroup
    private let ownLoop: any EventLoop
    private let addresses: PeerAddresses
    private let channels = OpenChannels()
    /// The threads of all databases send. At the standard mutex the event loop would get one turn for each of theirs, and
    /// could not read as fast as the peers write.
    private let state: BriefMutex<State> = BriefMutex(State())
    private let handlers: BriefMutex<Handlers?> = BriefMutex(nil)

    /// - Parameter security: when it is set, all connections use TLS, and both sides show a certificate. When it is
    ///   nil, none do.
    public init(
        ownAddress: String, options: Options = Options(), security: PeerSecurity? = nil, group: any EventLoopGroup
    ) {
        self.ownAddress = ownAddress
        self.options = options
        self.security = security
        self.group = group
        ownLoop = group.next()
        addresses = PeerAddresses(lookUp: options.lookUp, on: ownLoop)
    }

    /// Sets the handlers. Frames that arrive before are dropped.
    public func setHandlers(_ handlers: Handlers) { self.handlers.withLock { $0 = handlers } }

    /// Begins to accept connections. Returns the address; if its port was 0, it now has the port that the kernel chose.
    /// Throws `.configuration` with the address when it is in use or not on this machine.
    public func listen(on address: HostPort) async throws(GraphError) -> HostPort {
        let bootstrap = ServerBootstrap(group: group)
            .serverChannelOption(.backlog, value: 256)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.channels.add(channel) }
            }
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(Self.userTimeout, value: userTimeout)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.setUp(channel, dialledPeer: nil) }
            }
        do {
            let channel = try await bootstrap.bind(host: address.host, port: address.port).get()
            return HostPort(host: address.host, port: channel.localAddress?.port ?? address.port)
        } catch {
            throw GraphError(
                .configuration,
                "cannot listen on \(address): \(describe(networkError: error)). Is the port in use, or the address not of this machine?"
            )
        }
    }

    /// `TCP_USER_TIMEOUT` of Linux, in milliseconds.
    private static let userTimeout = ChannelOptions.Types.SocketOption(level: .tcp, name: .init(rawValue: 18))
    private var userTimeout: ChannelOptions.Types.SocketOption.Value { .init(clamping: options.stallTimeout.rawValue) }

    // MARK: Sending

    /// Queues a frame for a peer, and connects to it if necessary. Never blocks.
    public func send(_ frame: [UInt8], to address: String) {
        if address == ownAddress { return sendToSelf(frame) }
        let step = state.withLock { state -> Peer.Step in
            if state.isClosed { return .none }
            return state.peers[address, default: Peer()].enqueue(
                frame, now: .now(), byteCountMaximum: options.queuedByteCountMaximum)
        }
        switch step {
        case .none: break
        case .flush(let channel) where channel.eventLoop.inEventLoop && Wakeups.areGathered:
            Wakeups.post { self.flush(address, channel) }
        case .flush(let channel): channel.eventLoop.execute { self.flush(address, channel) }
        case .dial: dial(address)
        }
    }

    /// The same for a peer that must not be dialled. The frame is dropped if its connection has ended.
    package func answer(_ frame: [UInt8], to address: String) {
        if state.withLock({ $0.peers[address]?.links.isEmpty == false }) { send(frame, to: address) }
    }

    /// The number of bytes that wait for a peer. For tests and metrics.
    package func queuedByteCount(to address: String) -> Int {
        state.withLock { $0.peers[address]?.queuedByteCount ?? 0 }
    }

    /// Delivers a frame on an event loop and not at once, because the sender may hold a lock that the handler needs.
    private func sendToSelf(_ frame: [UInt8]) {
        let cost = frame.count + Peer.overheadPerFrame
        let isTaken = state.withLock { state in
            if state.isClosed { return false }
            if state.ownByteCount > 0, state.ownByteCount + cost > options.queuedByteCountMaximum { return false }
            state.ownByteCount += cost
            return true
        }
        guard isTaken else { return }
        ownLoop.execute {
            self.state.withLock { $0.ownByteCount -= cost }
            self.deliver(frame, self.ownAddress)
        }
    }

    /// Writes the waiting frames of a peer as long as the socket accepts them. The rest stays in the queue, whose size
    /// is limited. Must be called on the channel's event loop.
    func flush(_ address: String, _ channel: any Channel) {
        while true {
            let batch = state.withLock {
                $0.peers[address]?.takeBatch(for: channel, byteCount: Self.batchByteCount) ?? []
            }
            if batch.isEmpty { break }
            var buffer = channel.allocator.buffer(
                capacity: batch.reduce(0) { $0 + $1.count + Frame.headerByteCount })
            for frame in batch { Frame.write(frame, into: &buffer) }
            // With TLS, the socket hardly counts bytes that have not been flushed.
            channel.writeAndFlush(buffer, promise: nil)
        }
    }

    // MARK: Connections

    private func dial(_ address: String) {
        guard let target = HostPort(address) else { return dialFailed(address) }
        addresses.find(target) { [self] answer in
            // A look-up may outlast the event loops.
            guard !answer.addresses.isEmpty, !state.withLock({ $0.isClosed }) else { return dialFailed(address) }
            connect(to: address, target, at: answer)
        }
    }

    private func connect(to address: String, _ target: HostPort, at answer: PeerAddresses.Answer) {
        let tls = state.withLock { $0.fallbackPeers.contains(address) } ? options.fallback?.client : security?.client
        let loop = group.next()
        ClientBootstrap(group: loop)
            .resolver(KnownAddresses(addresses: answer.addresses, loop: loop))
            .connectTimeout(Self.connectTimeout)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(Self.userTimeout, value: userTimeout)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.setUp(channel, dialledPeer: address, tls) }
            }
            .connect(host: target.host, port: target.port)
            .whenComplete { result in
                switch result {
                // With TLS the peer must first prove who it is.
                case .success(let channel): if tls == nil { self.greet(address, channel) }
                // The peer may have moved away from an address that is not current.
                case .failure(let error): self.dialFailed(address, isRefused: answer.isCurrent && Self.isRefusal(error))
                }
            }
    }

    /// Sends the greeting to a peer that was dialled. Must be called on its event loop.
    func greet(_ address: String, _ channel: any Channel) {
        var greeting = channel.allocator.buffer(capacity: 128)
        Frame.write(Greeting(address: ownAddress).encode(), into: &greeting)
        Frame.write(Addressee.encode(address), into: &greeting)
        channel.write(greeting, promise: nil)
        established(address, channel, isDialled: true)
        channel.flush()
    }

    /// Whether every address that was tried refused the connection, because no process listens there.
    private static func isRefusal(_ error: any Error) -> Bool {
        guard let failures = (error as? NIOConnectionError)?.connectionErrors, !failures.isEmpty else {
            return (error as? IOError)?.errnoCode == ECONNREFUSED
        }
        return failures.allSatisfy { ($0.error as? IOError)?.errnoCode == ECONNREFUSED }
    }

    func dialFailed(_ address: String, isRefused: Bool = false) {
        let channel = state.withLock { state -> (any Channel)? in
            state.peers[address]?.dialFailed(mayDialAt: .now() + Self.redialDelay)
            return state.peers[address]?.links.first?.channel
        }
        // The peer may have dialled meanwhile.
        if let channel {
            channel.eventLoop.execute { self.flush(address, channel) }
        } else if isRefused, !state.withLock({ $0.isClosed }) {
            handlers.withLock { $0 }?.connectionRefused(address)
        }
    }

    private func setUp(_ channel: any Channel, dialledPeer: String?, _ tls: TLSClient? = nil) throws {
        try channels.add(channel)
        try channel.pipeline.syncOperations.addHandlers([
            ByteToMessageHandler(
                FrameDecoder(firstByteCountMaximum: dialledPeer == nil ? Greeting.byteCountMaximum : nil)),
            PeerHandler(self, dialledPeer: dialledPeer, dialsSecurely: tls != nil),
        ])

        if let dialledPeer {
            try tls?.secure(channel, host: HostPort(dialledPeer)?.host ?? dialledPeer)
        } else {
            try security?.server.secure(channel)
        }
    }

    /// A peer that was dialled has hung up without a word. The next attempt takes the other way, if there is one.
    func wasTurnedAway(by address: String) {
        if options.fallback != nil { state.withLock { $0.fallbackPeers.formSymmetricDifference([address]) } }
    }

    /// Whether this is the process that a peer has dialled. It is not if it knows that address as another peer's.
    func accepts(dialled address: String) -> Bool {
        address == ownAddress
            || options.identity.accepts(dialled: address) && state.withLock { $0.peers[address] == nil }
    }

    func refused(_ peer: String, _ reason: String) {
        let isTold = state.withLock { state in
            let now = NIODeadline.now()
            if state.isClosed { return false }
            if let last = state.refusals[peer], now < last + Self.refusalPause { return false }
            if state.refusals.count >= Self.refusalCountMaximum { state.refusals = [:] }
            state.refusals[peer] = now
            return true
        }
        if isTold { handlers.withLock { $0 }?.refused("\(peer): \(reason)") }
    }

    /// Registers a connection with a known peer. Must be called on its event loop.
    func established(_ address: String, _ channel: any Channel, isDialled: Bool) {
        let (replaced, inUse) = state.withLock { state -> ([any Channel], (any Channel)?) in
            if state.isClosed { return ([], nil) }
            let replaced = state.peers[address, default: Peer()].add(.init(channel: channel, isDialled: isDialled))
            return (replaced, state.peers[address]?.links.first?.channel)
        }
        for channel in replaced { channel.close(promise: nil) }
        // If the connection has already ended, this runs at once. So no dead connection stays registered.
        channel.closeFuture.whenComplete { _ in self.ended(address, channel) }
        guard let inUse else { return }
        if inUse === channel { flush(address, channel) } else { inUse.eventLoop.execute { self.flush(address, inUse) } }
    }

    private func ended(_ address: String, _ channel: any Channel) {
        let (wasInUse, next) = state.withLock { state -> (Bool, (any Channel)?) in
            guard !state.isClosed else { return (false, nil) }
            let wasInUse = state.peers[address]?.remove(channel) ?? false
            let next = state.peers[address]?.links.first?.channel
            if state.peers[address]?.isForgettable ?? false { state.peers[address] = nil }
            return (wasInUse, next)
        }
        if let next { next.eventLoop.execute { self.flush(address, next) } }
        if wasInUse { handlers.withLock { $0 }?.linkDown(address) }
    }

    func deliver(_ frame: [UInt8], _ peer: String) {
        if state.withLock({ $0.isClosed }) { return }
        handlers.withLock { $0 }?.received(frame, peer)
    }

    /// Closes all connections and stops listening. Afterwards nothing is sent, and no handler is called.
    public func close() async {
        state.withLock { state in
            state.isClosed = true
            state.peers = [:]
        }
        await channels.close()
    }
}
