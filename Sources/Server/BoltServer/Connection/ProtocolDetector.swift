internal import NIOCore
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
    /// Whether the client speaks within a WebSocket.
    private var isWebSocket = false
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
        received.writeBuffer(&bytes)
        guard let first = received.readableBytesView.first else { return }
        do {
            switch first {
            // A record of a TLS handshake.
            case 0x16 where !isSecure && level != .disabled: try secure(context)
            case Handshake.preamble[0] where isSecure || level != .required: try speakBolt(context)
            case UInt8(ascii: "A")...UInt8(ascii: "Z") where !isWebSocket: try speakHTTP(context)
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
        context.pipeline.fireChannelRead(bytes)
        context.pipeline.fireChannelReadComplete()
    }

    /// Browsers reach Bolt within a WebSocket; everybody else that speaks HTTP is told where to go.
    private func speakHTTP(_ context: ChannelHandlerContext) throws {
        guard let request = try WebRequest(received) else { return }
        received = ByteBuffer()
        if let upgrade = request.upgrade, isSecure || level != .required {
            isWebSocket = true
            context.channel.writeAndFlush(upgrade, promise: nil)
            try context.pipeline.syncOperations.addHandler(WebSocketHandler(), position: .before(self))
        } else {
            let answer = request.answer(discover(request.host ?? "localhost"))
            context.channel.writeAndFlush(answer).whenComplete { [connection] _ in connection.close() }
        }
    }

    private func speakBolt(_ context: ChannelHandlerContext) throws {
        try context.pipeline.syncOperations.addHandler(BoltConnectionHandler(connection), position: .after(self))
        context.fireChannelRead(wrapInboundOut(received))
        received = ByteBuffer()
        context.pipeline.syncOperations.removeHandler(self, promise: nil)
    }
}
