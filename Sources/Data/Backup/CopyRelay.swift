internal import NIOCore
internal import Transport

/// Joins a backup client to the member that holds its database. The copy goes at the client's pace.
enum CopyRelay {
    /// Both channels are on the calling event loop. When one ends, so does the other.
    static func join(_ client: any Channel, to holder: any Channel, request: [UInt8]) {
        client.closeFuture.whenComplete { _ in holder.close(promise: nil) }
        let fromHolder = HolderSide(client)
        do {
            try holder.pipeline.syncOperations.addHandler(fromHolder)
            try client.pipeline.syncOperations.addHandler(ClientSide(holder))
        } catch {
            return client.close(promise: nil)
        }
        send(request, to: holder)
    }

    fileprivate static func send(_ payload: [UInt8], to channel: any Channel) {
        var frame = ByteBuffer()
        Frame.write(payload, into: &frame)
        channel.writeAndFlush(frame, promise: nil)
    }
}

private final class ClientSide: ChannelInboundHandler {
    typealias InboundIn = [UInt8]

    private let holder: any Channel

    init(_ holder: any Channel) { self.holder = holder }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { CopyRelay.send(unwrapInboundIn(data), to: holder) }

    func channelWritabilityChanged(context: ChannelHandlerContext) { if context.channel.isWritable { holder.read() } }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}

private final class HolderSide: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer

    /// A client that takes nothing more after the holder's end is not waited for longer.
    private static let lingeringTime: TimeAmount = .seconds(10)

    private let client: any Channel

    init(_ client: any Channel) { self.client = client }

    func read(context: ChannelHandlerContext) { if client.isWritable { context.read() } }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        client.writeAndFlush(unwrapInboundIn(data), promise: nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelInactive(context: ChannelHandlerContext) {
        let client = client
        // No bytes, but a place in the queue.
        client.writeAndFlush(ByteBuffer()).whenComplete { _ in client.close(promise: nil) }
        context.eventLoop.scheduleTask(in: Self.lingeringTime) { client.close(promise: nil) }
    }
}
