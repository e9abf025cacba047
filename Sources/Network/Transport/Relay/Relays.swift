package import GraphModel
package import NIOCore
internal import NIOPosix
internal import Synchronization

/// The connections on which members pass requests on to each other.
///
/// Each is a connection of its own to the other member's backup port, so a large answer delays no heartbeat, and a slow client
/// slows only its own query. The dialler sends a ``RelayGreeting``, and waits for one byte that says it is accepted.
///
/// The greeting says who the client is, and is believed. So it needs the ticket that the receiver has told the other members.
/// Who may only take backups does not know that.
package final class Relays: Sendable {
    /// Where a member takes relays, and its ticket; nil once it has not been heard for a while.
    package typealias Locate = @Sendable (MemberID) -> (address: String, ticket: String)?
    /// Adds the handlers of a protocol to a channel that is active. Called on its event loop.
    package typealias Serve = @Sendable (any Channel, RelayGreeting) throws -> Void

    /// For connecting, and again for being accepted.
    private static let openingTimeout: TimeAmount = .seconds(3)
    private static let watchInterval: TimeAmount = .seconds(1)
    private static let acceptance: [UInt8] = [1]

    private let ticket: String
    private let security: TLSClient?
    private let fallback: PeerFallback?
    private let locate: Locate
    private let servers: Mutex<[RelayGreeting.Kind: Serve]> = Mutex([:])

    package init(ticket: String, security: TLSClient?, fallback: PeerFallback?, locate: @escaping Locate) {
        self.ticket = ticket
        self.security = security
        self.fallback = fallback
        self.locate = locate
    }

    // MARK: Accepting

    /// - Parameter serve: nil refuses them from now on.
    package func offer(_ kind: RelayGreeting.Kind, _ serve: Serve?) { servers.withLock { $0[kind] = serve } }

    /// nil unless the frame is a greeting with this member's ticket.
    package func greeting(in frame: [UInt8]) -> RelayGreeting? {
        guard let greeting = try? RelayGreeting(decoding: frame), greeting.ticket.utf8.count == ticket.utf8.count else {
            return nil
        }
        // In constant time.
        let difference = zip(greeting.ticket.utf8, ticket.utf8).reduce(0) { $0 | ($1.0 ^ $1.1) }
        return difference == 0 ? greeting : nil
    }

    /// Gives a channel without handlers to the server of its protocol, or closes it.
    package func serve(_ channel: any Channel, _ greeting: RelayGreeting) {
        guard let serve = servers.withLock({ $0[greeting.kind] }), (try? serve(channel, greeting)) != nil else {
            return channel.close(promise: nil)
        }
        Self.accept(channel)
    }

    /// Tells the dialler that it may begin.
    package static func accept(_ channel: any Channel) {
        channel.writeAndFlush(ByteBuffer(bytes: acceptance), promise: nil)
    }

    // MARK: Dialling

    /// Succeeds with a channel that the member has accepted, and that closes when the member falls silent. Fails with
    /// `.unavailable`; nothing of the client's was sent then.
    package func connect(to member: MemberID, _ greeting: RelayGreeting, on loop: any EventLoop) -> EventLoopFuture<
        any Channel
    > {
        guard let (address, ticket) = locate(member), let target = HostPort(address) else {
            return loop.makeFailedFuture(Self.unreached(member, "it is not heard"))
        }
        var ticketed = greeting
        ticketed.ticket = ticket
        let frame = ticketed.encode()
        return dial(target, frame, security, on: loop)
            .flatMapError { [self] error in
                fallback.map { dial(target, frame, $0.client, on: loop) } ?? loop.makeFailedFuture(error)
            }
            .flatMapErrorThrowing { throw Self.unreached(member, "\(address): \(describe(networkError: $0))") }
            .map { [self] channel in
                close(channel, whenSilent: member)
                return channel
            }
    }

    private func dial(_ target: HostPort, _ greeting: [UInt8], _ tls: TLSClient?, on loop: any EventLoop)
        -> EventLoopFuture<any Channel>
    {
        ClientBootstrap(group: loop)
            .connectTimeout(Self.openingTimeout)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .connect(host: target.host, port: target.port)
            .flatMap { channel in
                let accepted = loop.makePromise(of: Void.self)
                do {
                    try channel.pipeline.syncOperations.addHandler(AcceptanceHandler(accepted))
                    try tls?.secure(channel, host: target.host)
                } catch {
                    accepted.fail(error)
                }
                var frame = ByteBuffer()
                Frame.write(greeting, into: &frame)
                channel.writeAndFlush(frame, promise: nil)
                let timer = loop.scheduleTask(in: Self.openingTimeout) {
                    accepted.fail(ChannelError.connectTimeout(Self.openingTimeout))
                }
                accepted.futureResult.whenFailure { _ in channel.close(promise: nil) }
                return accepted.futureResult.always { _ in timer.cancel() }.map { channel }
            }
    }

    /// A process that stands still, or is cut off, closes nothing.
    private func close(_ channel: any Channel, whenSilent member: MemberID) {
        let watch = channel.eventLoop.scheduleRepeatedTask(initialDelay: Self.watchInterval, delay: Self.watchInterval)
        {
            [locate] _ in
            // Not a close, with which TLS would wait for the other side before anybody is told.
            if locate(member) == nil { channel.pipeline.fireErrorCaught(RelayFailure.silent) }
        }
        channel.closeFuture.whenComplete { _ in watch.cancel() }
    }

    private static func unreached(_ member: MemberID, _ reason: String) -> GraphError {
        GraphError(
            .unavailable, "\(member) holds the database, and is not reached (\(reason)): nothing was applied, try again"
        )
    }
}

private enum RelayFailure: String, Error, CustomStringConvertible {
    case refused = "it takes no such connection now"
    case silent = "it is not heard any more"

    var description: String { rawValue }
}

/// Waits for the byte by which a relay is accepted, and then leaves the pipeline.
private final class AcceptanceHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private let accepted: EventLoopPromise<Void>

    init(_ accepted: EventLoopPromise<Void>) { self.accepted = accepted }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard unwrapInboundIn(data).readableBytes == 1 else { return accepted.fail(RelayFailure.refused) }
        context.pipeline.syncOperations.removeHandler(self, promise: accepted)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { accepted.fail(error) }

    func channelInactive(context: ChannelHandlerContext) { accepted.fail(RelayFailure.refused) }
}

extension GraphError {
    /// For a relay that ends while a request is under way.
    ///
    /// - Parameter mayHaveCommitted: whether the request could commit a write.
    package static func relayEnded(to member: MemberID, mayHaveCommitted: Bool) -> GraphError {
        let event = "the connection to \(member), which holds the database, has ended"
        return mayHaveCommitted
            ? GraphError(
                .outcomeUnknown, "\(event): the transaction may have been committed. Look before you repeat it")
            : GraphError(.unavailable, "\(event): nothing was applied, try again")
    }
}
