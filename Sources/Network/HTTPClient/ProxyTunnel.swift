internal import NIOCore
internal import NIOHTTP1
internal import Transport

/// Asks a proxy for a tunnel with CONNECT (RFC 9110, section 9.3.6).
final class ProxyTunnel: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPClientResponsePart

    private let established: EventLoopPromise<Void>

    private init(_ established: EventLoopPromise<Void>) { self.established = established }

    /// Call it on the channel's event loop. It leaves the pipeline empty, or closes the channel.
    static func open(
        _ channel: any Channel, to server: HostPort, through proxy: Proxy, timeout: TimeAmount
    ) -> EventLoopFuture<Void> {
        let (loop, pipeline) = (channel.eventLoop, channel.pipeline.syncOperations)
        let established = loop.makePromise(of: Void.self)
        let timer = loop.scheduleTask(in: timeout) { established.fail(ChannelError.connectTimeout(timeout)) }
        let handlers: [any RemovableChannelHandler] = [
            HTTPRequestEncoder(), ByteToMessageHandler(HTTPResponseDecoder()), ProxyTunnel(established),
        ]
        do { try pipeline.addHandlers(handlers) } catch { established.fail(error) }
        var head = HTTPRequestHead(
            version: .http1_1, method: .CONNECT, uri: "\(server)", headers: ["Host": "\(server)"])
        if let value = proxy.authorization { head.headers.add(name: "Proxy-Authorization", value: value) }
        channel.write(HTTPClientRequestPart.head(head), promise: nil)
        channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
        return established.futureResult.assumeIsolated()
            .flatMap { EventLoopFuture.andAllSucceed(handlers.map { pipeline.removeHandler($0) }, on: loop) }
            .nonisolated()
            .always { result in
                timer.cancel()
                if case .failure = result { channel.close(promise: nil) }
            }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head) where head.status.code / 100 != 2:
            established.fail(ExchangeFailure("CONNECT got status \(head.status.code); check https_proxy and no_proxy"))
        case .head, .body: break
        case .end: established.succeed()
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { established.fail(error) }

    func channelInactive(context: ChannelHandlerContext) {
        established.fail(ExchangeFailure("the connection closed before the response to CONNECT"))
    }
}
