internal import FileSystem
package import GraphModel
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import Synchronization
package import Transport

/// Asks one server, over connections that are kept. Any thread that may block can use it; each request has a connection to
/// itself.
package final class BlockingHTTPClient: Sendable {
    package struct Answer: Sendable {
        package let status: Int
        package var body: [UInt8] = []
        fileprivate let headers: [String: String]

        /// - Parameter name: in lower case.
        package func header(_ name: String) -> String? { headers[name] }
    }

    fileprivate struct Exchange {
        var answer: Answer?
        var isComplete = false
        var failure: String?
        /// Counts what has moved in either direction.
        var activity = 0
    }

    private struct Connection {
        let channel: any Channel
        let exchange: Monitor<Exchange>
    }

    private let server: HostPort
    private let security: TLSClient?
    private let idle = Mutex<[Connection]>([])

    private static let silenceSeconds: UInt64 = 30
    private static let pieceByteCount = 256 << 10

    package init(_ server: HostPort, security: TLSClient?) { (self.server, self.security) = (server, security) }

    deinit { idle.withLock { for connection in $0 { connection.channel.close(promise: nil) } } }

    /// Sends a request and waits for its whole answer. Throws `.network`, also when nothing moves for 30 s.
    ///
    /// - Parameter headers: with `Host`, without `Content-Length`.
    package func request(
        _ method: String, _ target: String, headers: [(String, String)], body: [UInt8]
    ) throws(GraphError) -> Answer {
        let connection = try connection()
        let (channel, exchange) = (connection.channel, connection.exchange)
        var head = HTTPRequestHead(version: .http1_1, method: HTTPMethod(rawValue: method), uri: target)
        head.headers = HTTPHeaders(headers + [("Content-Length", "\(body.count)")])
        channel.write(HTTPClientRequestPart.head(head), promise: nil)
        for start in stride(from: 0, to: body.count, by: Self.pieceByteCount) {
            let piece = ByteBuffer(bytes: body[start...].prefix(Self.pieceByteCount))
            channel.write(HTTPClientRequestPart.body(.byteBuffer(piece))).whenSuccess {
                exchange.change { $0.activity += 1 }
            }
        }
        channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
        var state = Exchange()
        while !state.isComplete, state.failure == nil {
            let seen = state.activity
            let news = exchange.wait(untilNanoseconds: monotonicNanoseconds() + Self.silenceSeconds * 1_000_000_000) {
                state -> Exchange? in
                guard state.isComplete || state.failure != nil else {
                    return state.activity == seen ? nil : Exchange(activity: state.activity)
                }
                defer { state = Exchange(failure: state.failure) }
                return state
            }
            state = news ?? Exchange(failure: "nothing came for \(Self.silenceSeconds) s")
        }
        // After an error the server may not have read the whole request.
        if state.isComplete, state.answer?.status ?? 500 < 300, state.answer?.header("connection") != "close" {
            idle.withLock { $0.append(connection) }
        } else {
            channel.close(promise: nil)
        }
        guard state.isComplete, let answer = state.answer else {
            throw GraphError(.network, "\(server): \(state.failure ?? "no answer came")")
        }
        return answer
    }

    private func connection() throws(GraphError) -> Connection {
        while let kept = idle.withLock({ $0.popLast() }) { if kept.channel.isActive { return kept } }
        let exchange = Monitor(Exchange())
        do {
            let channel = try ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .channelInitializer { [security, server] channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHTTPClientHandlers()
                        try channel.pipeline.syncOperations.addHandler(ExchangeHandler(exchange))
                        try security?.secure(channel, host: server.host)
                    }
                }
                .connect(host: server.host, port: server.port).wait()
            return Connection(channel: channel, exchange: exchange)
        } catch {
            throw GraphError(.network, "\(server): \(describe(networkError: error))")
        }
    }
}

private final class ExchangeHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart
    private let exchange: Monitor<BlockingHTTPClient.Exchange>

    private static let bodyByteCountMaximum = 1 << 30

    init(_ exchange: Monitor<BlockingHTTPClient.Exchange>) { self.exchange = exchange }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        exchange.change { exchange in
            exchange.activity += 1
            switch unwrapInboundIn(data) {
            case .head(let head):
                let headers = Dictionary(head.headers.map { ($0.name.lowercased(), $0.value) }) { first, _ in first }
                exchange.answer = .init(status: Int(head.status.code), headers: headers)
            case .body(let bytes):
                guard exchange.answer?.body.count ?? 0 < Self.bodyByteCountMaximum else {
                    return exchange.failure = "the answer is longer than \(Self.bodyByteCountMaximum) bytes"
                }
                bytes.withUnsafeReadableBytes { exchange.answer?.body += $0 }
            case .end: exchange.isComplete = exchange.failure == nil
            }
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        exchange.change { $0.failure = $0.failure ?? describe(networkError: error) }
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        exchange.change { $0.failure = $0.failure ?? "the connection ended before the answer did" }
    }
}
