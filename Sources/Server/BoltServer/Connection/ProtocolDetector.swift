internal import NIOWebSocket
internal import NIOHTTP1
internal import NIOCore
internal import QueryEngine
internal import Security
internal import Transport

/// Tells by a client's first bytes what it speaks, and sets the channel up for that.
final class ProtocolDetector: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let connection: BoltConnection
    private let level: BoltService.TLSLevel
    private let security: TLSServer?
    private let discover: @Sendable (_ host: String) -> [UInt8]
    private var isSecure = false
    private var isHTTP = false
    /// How much an HTTP client may still send before it logs in. NIO buffers whole WebSocket frames.
    private var anonymousByteAllowance = 1 << 20
    private var received = ByteBuffer()

    init(
        _ connection: BoltConnection, _ level: BoltService.TLSLevel, _ security: TLSServer?,
        discover: @escaping @Sendable (_ host: String) -> [UInt8]
    ) {
        self.connection = connection
        self.level = level
        self.security = security
        self.discover = discover
    }

    func handlerAdded(context: ChannelHandlerContext) {
        // Whoever does not log on is not kept.
        context.eventLoop.scheduleTask(in: Self.logOnTimeout) { [weak connection] in
            if let connection, !connection.isLoggedOn { connection.close() }
        }
    }

    private static let logOnTimeout = TimeAmount.seconds(30)

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        if isHTTP {
            if !connection.isLoggedOn { anonymousByteAllowance -= bytes.readableBytes }
            return anonymousByteAllowance < 0 ? context.close(promise: nil) : context.fireChannelRead(data)
        }
        received.writeBuffer(&bytes)
        guard let first = received.readableBytesView.first else { return }
        do {
            switch first {
            // A record of a TLS handshake.
            case 0x16 where !isSecure && level != .disabled: try secure(context)
            case Handshake.preamble[0] where isSecure || level != .required: try speakBolt(context)
            case UInt8(ascii: "A")...UInt8(ascii: "Z"): try speakHTTP(context)
            default: context.close(promise: nil)
            }
        } catch {
            context.close(promise: nil)
        }
    }

    private func secure(_ context: ChannelHandlerContext) throws {
        guard let security else { return context.close(promise: nil) }
        isSecure = true
        try security.secure(context.channel)
        let bytes = received
        received = ByteBuffer()
        context.pipeline.syncOperations.fireChannelRead(NIOAny(bytes))
        context.pipeline.fireChannelReadComplete()
    }

    /// Browsers reach Bolt within a WebSocket; everybody else that speaks HTTP is told where to go.
    private func speakHTTP(_ context: ChannelHandlerContext) throws {
        isHTTP = true
        let upgrader = NIOWebSocketServerUpgrader(
            // A frame may hold the largest message with its chunk headers, and the requests after it.
            maxFrameSize: 2 * min(max(connection.backend.messageByteCountMaximum, 1 << 20), 1 << 30),
            shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture([:]) },
            upgradePipelineHandler: { [connection] channel, request in
                channel.eventLoop.makeCompletedFuture {
                    if let origin = Self.foreignOrigin(of: request, connection.backend) {
                        connection.identity.access = .foreignPage(of: origin)
                    }
                    let pipeline = channel.pipeline.syncOperations
                    pipeline.removeHandler(try pipeline.handler(type: DiscoveryHandler.self), promise: nil)
                    try pipeline.addHandlers(WebSocketHandler(), BoltConnectionHandler(connection))
                }
            })
        try context.pipeline.syncOperations.configureHTTPServerPipeline(
            withPipeliningAssistance: false,
            withServerUpgrade: (isSecure || level != .required ? [upgrader] : [], { _ in }), withErrorHandling: false)
        try context.pipeline.syncOperations.addHandler(DiscoveryHandler(discover))
        context.fireChannelRead(wrapInboundOut(received))
        received = ByteBuffer()
    }

    /// A browser lets any page open a WebSocket to any server. Where nobody logs in, only its origin tells such a page from a user's
    /// own. The server's own name is not enough, since anybody can point a name at any address.
    private static func foreignOrigin(of request: HTTPRequestHead, _ backend: BoltBackend) -> String? {
        guard backend.authenticator == nil, let origin = request.headers.first(name: "Origin") else { return nil }
        if WebOrigins.isLoopback(origin) || backend.allowedOrigins.contains(origin) { return nil }
        return origin.isEmpty ? "null" : ListedConnection.shortened(origin)
    }

    private func speakBolt(_ context: ChannelHandlerContext) throws {
        try context.pipeline.syncOperations.addHandler(BoltConnectionHandler(connection), position: .after(self))
        context.fireChannelRead(wrapInboundOut(received))
        received = ByteBuffer()
        context.pipeline.syncOperations.removeHandler(self, promise: nil)
    }
}
