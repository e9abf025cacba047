package import GraphModel
package import NIOCore
internal import NIOHTTP1

/// The connection of one client. It returns the client's requests one after the other, and takes the answers to them.
///
/// Everything happens on the connection's event loop. The task that answers runs there (see ``executor``), and
/// ``HTTPConnectionHandler`` makes its calls there. All methods must be called there.
package final class HTTPConnection: @unchecked Sendable {
    // Safety: the variables are only used on `eventLoop`.

    package let eventLoop: any EventLoop
    /// Runs tasks on the connection's event loop.
    package let executor: EventLoopExecutor
    /// Tells when the client leaves, so that work for it can stop.
    package let client = ClientPresence()
    /// What the server remembers of the client from one request to the next.
    package var memory: AnyObject?
    /// Gets each request without a body first, while no other request is being answered.
    package var shortcut: (any HTTPShortcut)?
    /// nil unless another server passes the requests on.
    package internal(set) var relayed: RelayedClient?
    /// The connection on which this server passes them on. It is released when the client has left.
    package var upstream: AnyObject?
    /// The client's address without a port, or that of the proxy before it; empty when it is not known.
    package private(set) var clientAddress = ""
    /// This side of the connection, as `host:port`.
    package private(set) var serverAddress = ""

    let limits: HTTPLimits
    /// Whether connections must end with their next answer.
    let isDraining: @Sendable () -> Bool

    /// nil before the client is there, and after the connection has closed.
    var context: ChannelHandlerContext?
    var incoming = IncomingParts()
    /// Set when bytes came that are not HTTP. The parts in `incoming` came before them.
    var refusal: HTTPRefusal?
    /// Whether the client sends no more.
    var hasInputEnded = false
    /// Whether the server wants no further requests.
    var isStopping = false
    /// The request that is being answered.
    var exchange: Exchange?
    var writtenByteCount = 0
    /// The bytes of all answers' bodies so far, as they were sent.
    package internal(set) var bodyByteCount = 0

    private var isReadHeld = false
    private var isLingering = false
    private var hasNews = false
    private var waiting: CheckedContinuation<Void, Never>?
    private var idleTimer: Scheduled<Void>?
    private var idleWatch = IdleWatch(.now())

    init(_ eventLoop: any EventLoop, _ limits: HTTPLimits, isDraining: @escaping @Sendable () -> Bool) {
        self.eventLoop = eventLoop
        executor = EventLoopExecutor.of(eventLoop)
        self.limits = limits
        self.isDraining = isDraining
    }

    /// The version of HTTP in which the present request came.
    package var protocolName: String { exchange?.isOld ?? false ? "HTTP/1.0" : "HTTP/1.1" }

    // MARK: What happens on the channel

    func open(_ context: ChannelHandlerContext) {
        self.context = context
        clientAddress = relayed?.address ?? context.remoteAddress?.ipAddress ?? ""
        serverAddress = context.localAddress?.hostAndPort ?? ""
        watchIdleness()
    }

    func receive(_ part: HTTPServerRequestPart) { if !isLingering { incoming.append(part) } }

    func finishReceiving() {
        if incoming.isWithinRequest { idleWatch.progress(.now()) }
        if takeShortcut(), incoming.isEmpty { return expectRequest() }
        wake()
    }

    /// Whether more bytes may be read now. If not, reading continues after a part has been taken.
    func mayRead() -> Bool {
        isReadHeld = incoming.isFull
        return !isReadHeld
    }

    func endInput() {
        hasInputEnded = true
        client.leave()
        if isLingering { close() }
        wake()
    }

    func fail(_ error: any Error) {
        switch error {
        case is HTTPParserError, is TargetTooLong: if refusal == nil { refusal = HTTPRefusal(error, limits) }
        // An error that follows from the first one.
        case is ByteToMessageDecoderError: break
        default: close()
        }
        wake()
    }

    func abandon() {
        context = nil
        shortcut = nil
        upstream = nil
        hasInputEnded = true
        idleTimer?.cancel()
        incoming.removeAll()
        client.leave()
        wake()
    }

    // MARK: Waiting

    /// Waits until something may have changed.
    func pause() async {
        if !hasNews { await withCheckedContinuation { waiting = $0 } }
        hasNews = false
    }

    func wake() {
        hasNews = true
        waiting.take()?.resume()
    }

    /// The next part that the client has sent; nil when there is none yet. Taking it makes room for more.
    func takePart() -> HTTPServerRequestPart? {
        let part = incoming.take()
        if isReadHeld, !incoming.isFull {
            isReadHeld = false
            context?.read()
        }
        return part
    }

    // MARK: Idleness

    /// Notes that the client should send a request from now on.
    func expectRequest() { idleWatch.progress(.now()) }

    private func watchIdleness() {
        guard let context else { return }
        let channel = context.channel
        let unsent = (try? channel.syncOptions?.getOption(ChannelOptions.bufferedWritableBytes)) ?? 0
        // While the server works on a request, or has not taken what was sent, the client can only wait.
        let isWorking = exchange != nil && (isReadHeld || !incoming.isWithinRequest)
        let now = NIODeadline.now()
        let end = idleWatch.end(
            now, isWorking: isWorking, written: writtenByteCount, unsent: unsent, limits.idleTimeout)
        if end <= now { return close() }
        idleTimer = eventLoop.scheduleTask(deadline: end) { [weak self] in self?.watchIdleness() }
    }

    // MARK: Closing

    /// Closes the connection at once. Bytes that have not been sent are lost.
    func close() { context?.close(promise: nil) }

    /// Ends the connection after the current request, or now if there is none.
    func stop() {
        isStopping = true
        if isLingering { close() }
        wake()
    }

    /// Returns when the client has taken everything, or has left.
    func untilSent() async {
        guard let context else { return }
        let promise = eventLoop.makePromise(of: Void.self)
        // This has no bytes, but it succeeds after everything before it.
        context.writeAndFlush(NIOAny(ByteBuffer()), promise: promise)
        try? await promise.futureResult.get()
    }

    private static let lingeringSeconds: Int64 = 5

    /// Closes the connection when the client has taken everything. Returns when it is closed.
    func finish() async {
        shortcut = nil
        await untilSent()
        guard let context else { return }
        let isClosed = context.channel.closeFuture
        if hasInputEnded || (refusal == nil && incoming.isEmpty && !incoming.isWithinRequest) {
            context.close(promise: nil)
        } else {
            // The client still sends. If the connection closed now, the client's system would throw away an answer that
            // it has not read yet.
            isLingering = true
            incoming.removeAll()
            if isReadHeld { context.read() }
            context.close(mode: .output, promise: nil)
            eventLoop.scheduleTask(in: .seconds(Self.lingeringSeconds)) { [weak self] in self?.close() }
        }
        try? await isClosed.get()
    }
}

/// Finds out for how long a client has not done what it should do.
package struct IdleWatch {
    private var lastProgress: NIODeadline
    private var takenByteCount = 0

    package init(_ now: NIODeadline) { lastProgress = now }

    package mutating func progress(_ now: NIODeadline) { lastProgress = now }

    /// When the connection will have been idle for too long, as far as that can be told now.
    ///
    /// - Parameters:
    ///   - isWorking: whether the client has to wait for the server.
    ///   - written: all bytes that the connection was given.
    ///   - unsent: how many of them the client's side has not taken yet.
    package mutating func end(
        _ now: NIODeadline, isWorking: Bool, written: Int, unsent: Int, _ timeout: Milliseconds
    ) -> NIODeadline {
        let hasTaken = written - unsent != takenByteCount
        takenByteCount = written - unsent
        if unsent > 0 ? hasTaken : isWorking { lastProgress = now }
        return lastProgress + .milliseconds(Int64(clamping: timeout.rawValue))
    }
}
