internal import FileSystem
package import GraphModel
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
package import Transport

/// The answer to a GET, for a thread that may block. It reads from the socket only when the caller wants more, so a slow
/// caller makes the server wait. Its calls throw `.externalResource` with the address.
package final class BlockingDownload {
    fileprivate struct Received {
        var head: HTTPResponseHead?
        var body = ByteBuffer()
        var isComplete = false
        var failure: String?
        /// Whether the socket has been asked for bytes, and has given none yet.
        var isReading = false
    }

    private let address: WebAddress
    private let received = Monitor(Received())
    private let channel: EventLoopFuture<any Channel>
    private let checkIn: () throws(GraphError) -> Void
    private static let silenceSeconds: UInt64 = 60
    private static let checkInNanoseconds: UInt64 = 20_000_000

    /// - Parameters:
    ///   - security: for an `https://` address.
    ///   - cookies: those of earlier redirects.
    ///   - checkIn: called every 20 ms of a wait, which ends when it throws.
    package init(
        _ address: WebAddress, security: TLSClient?, cookies: CookieJar = CookieJar(),
        checkIn: @escaping () throws(GraphError) -> Void
    ) {
        self.address = address
        self.checkIn = checkIn
        let received = received
        channel = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelOption(.autoRead, value: false)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHTTPClientHandlers()
                    try channel.pipeline.syncOperations.addHandler(Receiver(received))
                    try security?.secure(channel, host: address.server.host)
                }
            }
            .connect(host: address.server.host, port: address.server.port)
        channel.whenFailure { error in received.change { $0.failure = describe(networkError: error) } }
        channel.whenSuccess { [cookie = cookies.field(for: address)] channel in
            var head = HTTPProbe.head(.GET, address.server, address.path, as: nil, accept: "*/*")
            head.headers.replaceOrAdd(name: "Host", value: address.authority)
            head.headers.add(name: "User-Agent", value: "Martlet/\(martletVersion)")
            if let cookie { head.headers.add(name: "Cookie", value: cookie) }
            channel.write(HTTPClientRequestPart.head(head), promise: nil)
            channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
        }
    }

    deinit { channel.whenSuccess { $0.close(promise: nil) } }

    /// Waits for the beginning of the answer. Returns the place to which it sends the client; nil when the document
    /// follows. Throws for any other answer.
    package func redirection() throws(GraphError) -> String? {
        let head = try wait { $0.head }
        if head.status == .ok { return nil }
        if (300..<400).contains(head.status.code), let location = head.headers.first(name: "Location") {
            return location
        }
        throw fail("the answer was \(head.status.code), expected 200")
    }

    /// The response's `Set-Cookie` fields, once ``redirection()`` has returned.
    package var newCookies: [String] { received.withLock { $0.head?.headers["Set-Cookie"] ?? [] } }

    /// Fills the buffer. Returns how many bytes it holds, fewer than fit only at the end of the document.
    package func read(into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        var done = 0
        while done < buffer.count {
            let piece = try wait { received -> ByteBuffer? in
                guard received.body.readableBytes > 0 || received.isComplete else { return nil }
                return received.body.readSlice(length: min(received.body.readableBytes, buffer.count - done))
            }
            if piece.readableBytes == 0 { break }
            piece.withUnsafeReadableBytes {
                UnsafeMutableRawBufferPointer(rebasing: buffer[done...]).copyMemory(from: $0)
            }
            done += piece.readableBytes
        }
        return done
    }

    private func wait<R>(_ take: (inout Received) -> R?) throws(GraphError) -> R {
        let deadline = monotonicNanoseconds() + Self.silenceSeconds * 1_000_000_000
        while monotonicNanoseconds() < deadline {
            try checkIn()
            let outcome = received.wait(untilNanoseconds: monotonicNanoseconds() + Self.checkInNanoseconds) {
                received -> Result<R, GraphError>? in
                if let result = take(&received) { return .success(result) }
                if let failure = received.failure { return .failure(fail(failure)) }
                if !received.isReading { channel.whenSuccess { $0.read() } }
                received.isReading = true
                return nil
            }
            if let outcome { return try outcome.get() }
        }
        throw fail("nothing came for \(Self.silenceSeconds) s")
    }

    private func fail(_ why: String) -> GraphError { GraphError(.externalResource, "\(address) is not loaded: \(why)") }
}

private final class Receiver: ChannelInboundHandler {
    typealias InboundIn = HTTPClientResponsePart
    private let received: Monitor<BlockingDownload.Received>

    init(_ received: Monitor<BlockingDownload.Received>) { self.received = received }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received.change { received in
            switch unwrapInboundIn(data) {
            case .head(let head): received.head = head
            case .body(let bytes):
                received.body.discardReadBytes()
                received.body.writeImmutableBuffer(bytes)
            case .end: received.isComplete = received.failure == nil
            }
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) { received.change { $0.isReading = false } }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        received.change { $0.failure = $0.failure ?? describe(networkError: error) }
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        received.change { $0.failure = $0.failure ?? "the connection ended within the answer" }
    }
}
