internal import GraphModel
internal import NIOCore
internal import NIOHTTP1

/// Sends one request at a time, and buffers its response until the caller asks for it.
///
/// While the caller is not waiting, it stops reading at ``windowByteCount``, which applies back-pressure to the server.
final class ExchangeHandler: ChannelDuplexHandler {
    typealias InboundIn = HTTPClientResponsePart
    typealias OutboundIn = HTTPClientRequestPart
    typealias OutboundOut = HTTPClientRequestPart

    private static let windowByteCount = 256 << 10

    private let channel: any Channel
    private var response: ClientResponse?
    private var hasUndeliveredPart = false
    private var failure: (any Error)?
    private var waiter: (amount: ClientConnection.Amount, promise: EventLoopPromise<ClientResponse>)?
    private var timeout = ClientRequest.Timeout.never
    private var timer: Scheduled<Void>?
    private var lastProgress = NIODeadline.now()

    init(_ channel: any Channel) { self.channel = channel }

    func send(_ head: HTTPRequestHead, body: [UInt8], timeout: ClientRequest.Timeout) {
        (response, hasUndeliveredPart, self.timeout) = (nil, false, timeout)
        channel.write(HTTPClientRequestPart.head(head), promise: nil)
        for start in stride(from: 0, to: body.count, by: Self.windowByteCount) {
            let chunk = ByteBuffer(bytes: body[start...].prefix(Self.windowByteCount))
            channel.write(HTTPClientRequestPart.body(.byteBuffer(chunk))).assumeIsolated().whenSuccess {
                self.noteProgress()
            }
        }
        channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
    }

    func receive(_ amount: ClientConnection.Amount) -> EventLoopFuture<ClientResponse> {
        precondition(waiter == nil, "a connection has one reader")
        let promise = channel.eventLoop.makePromise(of: ClientResponse.self)
        (waiter, lastProgress) = ((amount, promise), .now())
        checkTimeout()
        deliver()
        channel.read()
        return promise.futureResult
    }

    private func deliver() {
        guard let (amount, promise) = waiter, let result = result(for: amount) else { return }
        timer?.cancel()
        (waiter, timer, hasUndeliveredPart) = (nil, nil, false)
        response?.body = []
        if case .failure = result { channel.close(promise: nil) }
        promise.completeWith(result)
    }

    private func result(for amount: ClientConnection.Amount) -> Result<ClientResponse, any Error>? {
        if let response {
            if case .whole(let limit) = amount, response.body.count > limit {
                return .failure(ExchangeFailure("the response is longer than \(limit) bytes"))
            }
            if response.isComplete || amount == .part && hasUndeliveredPart { return .success(response) }
        }
        return failure.map { .failure($0) }
    }

    private func fail(_ error: any Error) {
        failure = failure ?? error
        channel.close(promise: nil)
        deliver()
    }

    private func noteProgress() { if case .idle = timeout { lastProgress = .now() } }

    private func checkTimeout() {
        switch timeout {
        case .never: break
        case .total(let limit), .idle(let limit):
            let deadline = lastProgress + .milliseconds(Int64(limit.rawValue))
            guard NIODeadline.now() < deadline else { return fail(ExchangeFailure("timed out after \(limit)")) }
            timer = channel.eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { self.checkTimeout() }
        }
    }

    // MARK: Channel events

    func read(context: ChannelHandlerContext) {
        if waiter != nil || response?.body.count ?? 0 < Self.windowByteCount { context.read() }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard failure == nil else { return }
        switch unwrapInboundIn(data) {
        case .head(let head):
            let fields = head.headers.map { (name: $0.name.lowercased(), value: $0.value) }
            response = ClientResponse(status: Int(head.status.code), fields: fields, keepsAlive: head.isKeepAlive)
        case .body(let bytes): bytes.withUnsafeReadableBytes { response?.body += $0 }
        case .end: response?.isComplete = true
        }
        hasUndeliveredPart = true
        noteProgress()
        deliver()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { fail(error) }

    func channelInactive(context: ChannelHandlerContext) {
        fail(ExchangeFailure("the connection closed before the end of the response"))
    }
}
