internal import GraphModel
package import NIOCore
internal import NIOHTTP1
internal import NIOPosix
package import Transport

/// One HTTP/1.1 connection, with one request at a time. It closes when it is released. Any thread may call it.
package final class ClientConnection: Sendable {
    /// How much of a response to wait for.
    package enum Amount: Sendable, Equatable {
        /// Whatever arrives next.
        case part
        /// All the rest; more than `limit` bytes are an error.
        case whole(limit: Int)
    }

    /// nil where requests are sent with the fields that they have.
    private let origin: WebAddress?
    /// The proxy that reads the requests. With HTTPS a proxy only relays bytes.
    private let forwardingProxy: Proxy?
    private let connected: EventLoopFuture<(channel: any Channel, exchange: NIOLoopBound<ExchangeHandler>)>

    /// Begins to connect. The first ``receive(_:)`` reports a failure.
    package init(
        to origin: WebAddress, tls: TLSClient?, proxy: Proxy?, on loop: any EventLoop,
        timeout: TimeAmount = .seconds(10)
    ) {
        precondition(origin.isSecure == (tls != nil), "https:// goes with TLS")
        self.origin = origin
        forwardingProxy = origin.isSecure ? nil : proxy
        let peer = proxy?.server ?? origin.server
        connected = ClientBootstrap(group: loop)
            .connectTimeout(timeout)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .connect(host: peer.host, port: peer.port)
            .flatMap { channel -> EventLoopFuture<any Channel> in
                guard let proxy, origin.isSecure else { return loop.makeSucceededFuture(channel) }
                return ProxyTunnel.open(channel, to: origin.server, through: proxy, timeout: timeout).map { channel }
            }
            .flatMapErrorThrowing { error -> any Channel in
                throw proxy == nil ? error : ExchangeFailure("proxy \(peer): \(describe(networkError: error))")
            }
            .flatMapThrowing { channel in
                let exchange = ExchangeHandler(channel)
                try channel.pipeline.syncOperations.addHTTPClientHandlers()
                try channel.pipeline.syncOperations.addHandler(exchange)
                try tls?.secure(channel, host: origin.server.host)
                return (channel, NIOLoopBound(exchange, eventLoop: loop))
            }
    }

    /// For a proxy, on a channel that is open. Call it on the channel's event loop.
    package init(over channel: any Channel) {
        origin = nil
        forwardingProxy = nil
        connected = channel.eventLoop.makeCompletedFuture {
            let exchange = ExchangeHandler(channel)
            try channel.pipeline.syncOperations.addHTTPClientHandlers()
            try channel.pipeline.syncOperations.addHandler(exchange)
            return (channel, NIOLoopBound(exchange, eventLoop: channel.eventLoop))
        }
    }

    deinit { close() }

    package func close() { connected.whenSuccess { $0.channel.close(promise: nil) } }

    /// Calls `body` on the event loop once the connection has closed, or could not be opened.
    package func whenClosed(_ body: @escaping @Sendable () -> Void) {
        connected.flatMap { $0.channel.closeFuture }.whenComplete { _ in body() }
    }

    /// The previous response must be complete.
    package func send(_ request: ClientRequest) {
        var head = HTTPRequestHead(version: .http1_1, method: HTTPMethod(rawValue: request.method), uri: request.target)
        head.headers = HTTPHeaders(request.headers)
        if let origin {
            if forwardingProxy != nil { head.uri = "http://\(origin.authority)\(request.target)" }
            head.headers.add(name: "User-Agent", value: "Martlet/\(martletVersion)")
            head.headers.replaceOrAdd(name: "Host", value: origin.authority)
        }
        if let body = request.body { head.headers.add(name: "Content-Length", value: "\(body.count)") }
        if let value = forwardingProxy?.authorization { head.headers.add(name: "Proxy-Authorization", value: value) }
        connected.whenSuccess { [head] in
            $0.exchange.value.send(head, body: request.body ?? [], timeout: request.timeout)
        }
    }

    package func receive(_ amount: Amount) -> EventLoopFuture<ClientResponse> {
        connected.flatMap { $0.exchange.value.receive(amount) }.always { _ in withExtendedLifetime(self) {} }
    }
}
