package import NIOCore
internal import NIOTLS

/// Encrypts and decrypts between a channel's socket and the handlers behind this one.
///
/// - `TLSUserEvent.handshakeCompleted` tells them that the peer has proved who it is. Earlier writes wait until then.
/// - Errors are of type ``TLSError``. After all of them except `.uncleanEnd` the channel is closed.
/// - The end of the peer's bytes (`close_notify`) has the same effect as that of TCP. The channel closes. With
///   `allowRemoteHalfClosure` it fires `ChannelEvent.inputClosed` instead, and can still be written to.
/// - Closing the channel sends what was written. Then it waits for the end of the peer's bytes, at most for
///   ``closeTimeout``. If a socket is closed while it has unread bytes, the peer may lose bytes that it has not read
///   yet.
package final class TLSHandler: ChannelDuplexHandler {
    package typealias InboundIn = ByteBuffer
    package typealias InboundOut = ByteBuffer
    package typealias OutboundIn = ByteBuffer
    package typealias OutboundOut = ByteBuffer

    enum Phase {
        /// The socket is not connected yet.
        case waiting
        case handshaking
        case open
        /// The channel was asked to close, but the peer has not ended its side yet.
        case closing
        case ended
    }

    static let closeTimeout = TimeAmount.seconds(5)
    /// How many bytes of answers a peer may cause without reading any of them, for example by changing keys.
    static let unreadAnswerByteCountMaximum = 64 << 10

    let session: TLSSession
    private let role: TLSRole
    var phase = Phase.waiting
    /// Whether the peer sends no more.
    var isInputEnded = false
    /// Whether nothing can be written any more.
    var isOutputEnded = false

    // TLSHandler+Writing
    var pending = CircularBuffer<(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)>()
    var pendingByteCount = 0
    var isFlushWanted = false
    /// Set while bytes are written to the channel. That may call the handlers behind this one, which may then write,
    /// flush or close.
    var isEncrypting = false

    // Reading
    /// Whether a handler behind this one waits for bytes.
    private var isReadWanted = false
    /// Whether bytes were passed on since the last `channelReadComplete` of the socket.
    private var hasPassedBytes = false
    /// Whether the peer's first bytes came together with its handshake, and no one has asked for them yet.
    private var holdsBytes = false
    private var unreadAnswerByteCount = 0

    // TLSHandler+Closing
    var closePromise: EventLoopPromise<Void>?
    var outputClosePromise: EventLoopPromise<Void>?
    var isOutputCloseWanted = false
    /// Whether the last bytes for the peer have left this process.
    var isEndSent = false
    var closeTimer: Scheduled<Void>?

    /// - Throws: `.unusable` when no certificate can be for the host.
    package init(_ context: TLSContext, _ role: TLSRole) throws(TLSError) {
        session = try TLSSession(context, role)
        self.role = role
    }

    package func handlerAdded(context: ChannelHandlerContext) {
        if context.channel.isActive { begin(context) }
    }

    package func handlerRemoved(context: ChannelHandlerContext) { finish(ChannelError.ioOnClosedChannel) }

    package func channelActive(context: ChannelHandlerContext) {
        // This comes first, so that the handlers behind see the connection begin before it may fail.
        context.fireChannelActive()
        begin(context)
    }

    private func begin(_ context: ChannelHandlerContext) {
        guard phase == .waiting else { return }
        phase = .handshaking
        if case .client = role { shakeHands(context) }
        // The handshake needs the peer's bytes, even if the handlers behind only write.
        context.read()
    }

    private func shakeHands(_ context: ChannelHandlerContext) {
        let isComplete: Bool
        do throws(TLSError) { isComplete = try session.handshake() } catch { return fail(context, error) }
        sendProduced(context)
        guard isComplete else { return }
        phase = .open
        context.fireUserInboundEventTriggered(
            TLSUserEvent.handshakeCompleted(negotiatedProtocol: session.negotiatedProtocol))
        if phase == .open, isFlushWanted { flush(context: context) }
        if phase == .open, isOutputCloseWanted { endOutput(context) }
        if isReadWanted || isReadingByItself(context) { decrypt(context) } else { holdsBytes = session.hasReceived }
    }

    private func isReadingByItself(_ context: ChannelHandlerContext) -> Bool {
        (try? context.channel.syncOptions?.getOption(.autoRead)) ?? true
    }

    /// Sends bytes that OpenSSL produces by itself: parts of the handshake, alerts, and answers to new keys.
    func sendProduced(_ context: ChannelHandlerContext) {
        guard session.producedByteCount > 0 else { return }
        context.writeAndFlush(wrapOutboundOut(session.takeProduced()), promise: nil)
    }

    // MARK: Reading

    package func read(context: ChannelHandlerContext) {
        isReadWanted = true
        guard holdsBytes else { return context.read() }
        // The bytes are not passed on within this call, because a reader does not expect them before it returns.
        context.eventLoop.assumeIsolated().execute {
            guard self.holdsBytes else { return }
            self.decrypt(context)
            self.readComplete(context)
        }
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        // After the peer has ended its side, nothing can be from it.
        if phase == .waiting || phase == .ended || isInputEnded { return }
        session.receive(unwrapInboundIn(data))
        if phase == .handshaking { shakeHands(context) } else { decrypt(context) }
    }

    private func decrypt(_ context: ChannelHandlerContext) {
        holdsBytes = false
        guard phase == .open || phase == .closing, session.hasReceived else { return }
        var plain = session.makePlainBuffer(context.channel.allocator)
        var hasEnded = false
        var failure: TLSError?
        do throws(TLSError) { hasEnded = try !session.decrypt(into: &plain) } catch { failure = error }
        // After the channel was closed, no more bytes are passed on.
        if plain.readableBytes > 0, phase == .open {
            hasPassedBytes = true
            isReadWanted = false
            context.fireChannelRead(wrapInboundOut(plain))
        }
        if let failure { return fail(context, failure) }
        sendAnswers(context)
        if hasEnded { inputEnded(context) }
    }

    private func sendAnswers(_ context: ChannelHandlerContext) {
        guard phase != .ended, session.producedByteCount > 0 else { return }
        if context.channel.isWritable { unreadAnswerByteCount = 0 }
        unreadAnswerByteCount += session.producedByteCount
        guard unreadAnswerByteCount <= Self.unreadAnswerByteCountMaximum else {
            return fail(context, TLSError(.broken, "the peer asks for responses and does not read them"))
        }
        sendProduced(context)
    }

    package func channelReadComplete(context: ChannelHandlerContext) { readComplete(context) }

    private func readComplete(_ context: ChannelHandlerContext) {
        if passReadComplete(context) { return }
        // The bytes were only a part of a record, or contained nothing for the handlers behind.
        if isReadWanted || phase == .handshaking || phase == .closing { context.read() }
    }

    /// Tells the handlers behind that all available bytes have been passed on. Returns false when there were none.
    @discardableResult func passReadComplete(_ context: ChannelHandlerContext) -> Bool {
        guard hasPassedBytes else { return false }
        hasPassedBytes = false
        context.fireChannelReadComplete()
        return true
    }
}
