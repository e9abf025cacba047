internal import NIOCore
internal import Transport

/// A member's end of a link from a standby: frames in both directions, whose meaning the backup service does not know.
package struct StandbyChannel: Sendable {
    private let channel: any Channel

    init(_ channel: any Channel) { self.channel = channel }

    package var isWritable: Bool { channel.isWritable }

    package func send(_ payload: [UInt8]) {
        var frame = ByteBuffer()
        Frame.write(payload, into: &frame)
        channel.writeAndFlush(frame, promise: nil)
    }

    package func close() { channel.close(promise: nil) }
}

/// Takes the place of the ``BackupSession`` once a connection has become a link.
final class StandbyChannelHandler: ChannelInboundHandler {
    typealias InboundIn = [UInt8]

    private let receive: @Sendable ([UInt8]?) -> Void

    init(_ receive: @escaping @Sendable ([UInt8]?) -> Void) { self.receive = receive }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { receive(unwrapInboundIn(data)) }

    func channelInactive(context: ChannelHandlerContext) {
        receive(nil)
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
