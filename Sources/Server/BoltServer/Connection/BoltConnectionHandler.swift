internal import NIOCore

/// Tells a ``BoltConnection`` what happens on its channel.
final class BoltConnectionHandler: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let connection: BoltConnection

    init(_ connection: BoltConnection) { self.connection = connection }

    func handlerAdded(context: ChannelHandlerContext) { connection.open(context) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { connection.receive(unwrapInboundIn(data)) }

    func channelReadComplete(context: ChannelHandlerContext) { connection.finishReading() }

    func read(context: ChannelHandlerContext) { if connection.mayRead() { context.read() } }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { connection.proceed() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelInactive(context: ChannelHandlerContext) { connection.abandon() }

    func handlerRemoved(context: ChannelHandlerContext) { connection.abandon() }
}
