internal import NIOCore
internal import NIOHTTP1

/// Tells an ``HTTPConnection`` what happens on its channel.
final class HTTPConnectionHandler: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let connection: HTTPConnection
    /// Called when the client is there.
    private let begin: (HTTPConnection) -> Void

    init(_ connection: HTTPConnection, begin: @escaping (HTTPConnection) -> Void) {
        self.connection = connection
        self.begin = begin
    }

    func handlerAdded(context: ChannelHandlerContext) {
        guard connection.relayed != nil else { return }
        connection.open(context)
        begin(connection)
    }

    func channelActive(context: ChannelHandlerContext) {
        connection.open(context)
        begin(connection)
        context.fireChannelActive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { connection.receive(unwrapInboundIn(data)) }

    func channelReadComplete(context: ChannelHandlerContext) { connection.finishReceiving() }

    func read(context: ChannelHandlerContext) { if connection.mayRead() { context.read() } }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .inputClosed? = event as? ChannelEvent { connection.endInput() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        connection.wake()
        context.fireChannelWritabilityChanged()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { connection.fail(error) }

    func channelInactive(context: ChannelHandlerContext) {
        connection.abandon()
        context.fireChannelInactive()
    }

    func handlerRemoved(context: ChannelHandlerContext) { connection.abandon() }
}
