import NIOCore
import NIOPosix
import Testing
import Transport

/// Passes connections on to a member, and ends each after so many bytes of its answers.
///
/// Stopping the member instead would be a race: queues and sockets can hold the whole rest of a copy.
final class BreakingRelay: Sendable {
    let address: HostPort
    private let listener: any Channel

    init(to member: HostPort, afterByteCount limit: Int) async throws {
        listener = try await ServerBootstrap(group: group)
            .childChannelInitializer { client in
                ClientBootstrap(group: client.eventLoop)
                    .channelInitializer { Self.forward($0, to: client, byteCountMaximum: limit) }
                    .connect(host: member.host, port: member.port)
                    .flatMap { Self.forward(client, to: $0, byteCountMaximum: .max) }
            }
            .bind(host: loopback.host, port: 0).get()
        address = HostPort(host: loopback.host, port: try #require(listener.localAddress?.port))
    }

    func close() async throws { try await listener.close().get() }

    private static func forward(_ source: any Channel, to target: any Channel, byteCountMaximum: Int)
        -> EventLoopFuture<Void>
    {
        source.eventLoop.makeCompletedFuture {
            try source.pipeline.syncOperations.addHandler(Forwarder(to: target, byteCountMaximum: byteCountMaximum))
        }
    }

    private final class Forwarder: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        private let target: any Channel
        private var leftByteCount: Int

        init(to target: any Channel, byteCountMaximum: Int) {
            self.target = target
            leftByteCount = byteCountMaximum
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            var bytes = unwrapInboundIn(data)
            let passedCount = min(bytes.readableBytes, leftByteCount)
            bytes.moveWriterIndex(to: bytes.readerIndex + passedCount)
            leftByteCount -= passedCount
            target.writeAndFlush(bytes, promise: nil)
            if leftByteCount == 0 { context.close(promise: nil) }
        }

        /// The target gets all that was passed on before it is closed.
        func channelInactive(context: ChannelHandlerContext) {
            target.writeAndFlush(ByteBuffer()).whenComplete { [target] _ in target.close(promise: nil) }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
    }
}
