package import NIOCore
package import NIOWebSocket

/// Turns binary WebSocket frames into a byte stream and back. It follows NIO's frame encoder and decoder.
package final class WebSocketHandler: ChannelDuplexHandler {
    package typealias InboundIn = WebSocketFrame
    package typealias InboundOut = ByteBuffer
    package typealias OutboundIn = ByteBuffer
    package typealias OutboundOut = WebSocketFrame

    package init() {}

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        guard frame.maskKey != nil, !frame.rsv1, !frame.rsv2, !frame.rsv3 else { return context.close(promise: nil) }
        switch frame.opcode {
        case .binary, .continuation: if frame.length > 0 { context.fireChannelRead(wrapInboundOut(frame.unmaskedData)) }
        case .ping: context.writeAndFlush(wrap(.pong, frame.unmaskedData), promise: nil)
        case .pong: break
        case .connectionClose:
            context.writeAndFlush(wrap(.connectionClose, ByteBuffer()), promise: nil)
            context.close(promise: nil)
        default: context.close(promise: nil)
        }
    }

    package func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        let bytes = unwrapOutboundIn(data)
        // An empty write only waits for the earlier ones, and gets no frame.
        if bytes.readableBytes == 0,
            let encoder = try? context.pipeline.syncOperations.context(handlerType: WebSocketFrameEncoder.self)
        {
            return encoder.write(data, promise: promise)
        }
        context.write(wrap(.binary, bytes), promise: promise)
    }

    private func wrap(_ opcode: WebSocketOpcode, _ payload: ByteBuffer) -> NIOAny {
        wrapOutboundOut(WebSocketFrame(fin: true, opcode: opcode, data: payload))
    }
}
