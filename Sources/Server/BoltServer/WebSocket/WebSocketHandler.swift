internal import GraphModel
internal import NIOCore

/// Lets a browser speak to the handlers behind it as anybody else does.
final class WebSocketHandler: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private var reader = WebSocketReader()

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var output = ByteBuffer()
        do throws(GraphError) {
            let signals = try reader.receive(unwrapInboundIn(data), into: &output)
            if output.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(output)) }
            for signal in signals {
                switch signal {
                case .ping(let content): send(context, ByteBuffer(bytes: content), opcode: 10)
                case .close:
                    send(context, ByteBuffer(), opcode: 8)
                    context.close(promise: nil)
                }
            }
        } catch {
            context.close(promise: nil)
        }
    }

    private func send(_ context: ChannelHandlerContext, _ content: ByteBuffer, opcode: UInt8) {
        context.write(
            wrapOutboundOut(WebSocketReader.header(byteCount: content.readableBytes, opcode: opcode)), promise: nil)
        context.writeAndFlush(wrapOutboundOut(content), promise: nil)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        let bytes = unwrapOutboundIn(data)
        // Without bytes it is only a place in the queue.
        if bytes.readableBytes > 0 {
            context.write(wrapOutboundOut(WebSocketReader.header(byteCount: bytes.readableBytes)), promise: nil)
        }
        context.write(data, promise: promise)
    }
}
