package import NIOCore

extension TLSHandler {
    package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if isEncrypting {
            // The write that is under way must end first.
            return context.eventLoop.assumeIsolated().execute {
                self.close(context: context, mode: mode, promise: promise)
            }
        }
        switch mode {
        case .input: promise?.fail(ChannelError.operationUnsupported)
        case .output: closeOutput(context, promise)
        case .all: close(context, promise)
        }
    }

    private func closeOutput(_ context: ChannelHandlerContext, _ promise: EventLoopPromise<Void>?) {
        switch phase {
        case .waiting, .ended: context.close(mode: .output, promise: promise)
        case .closing: closePromise.setOrCascade(to: promise)
        case .handshaking, .open:
            outputClosePromise.setOrCascade(to: promise)
            isOutputCloseWanted = true
            if phase == .open { endOutput(context) }
        }
    }

    /// Sends what was written, and tells the peer that this was all.
    func endOutput(_ context: ChannelHandlerContext) {
        guard !isOutputEnded else { return }
        let promise = outputClosePromise
        outputClosePromise = nil
        if isInputEnded { return close(context, promise) }
        sendEnd(context, promise: nil)
        context.close(mode: .output, promise: promise)
    }

    private func sendEnd(_ context: ChannelHandlerContext, promise: EventLoopPromise<Void>?) {
        encryptPending(context)
        if !isOutputEnded {
            isOutputEnded = true
            session.end()
        }
        context.writeAndFlush(wrapOutboundOut(session.takeProduced()), promise: promise)
    }

    private func close(_ context: ChannelHandlerContext, _ promise: EventLoopPromise<Void>?) {
        switch phase {
        case .waiting, .handshaking, .ended:
            finish(ChannelError.ioOnClosedChannel)
            context.close(promise: promise)
        case .closing: closePromise.setOrCascade(to: promise)
        case .open:
            phase = .closing
            closePromise.setOrCascade(to: promise)
            let loop = context.eventLoop.assumeIsolated()
            closeTimer = loop.scheduleTask(in: Self.closeTimeout) { self.closeNow(context) }
            let sent = context.eventLoop.makePromise(of: Void.self)
            sent.futureResult.assumeIsolated().whenComplete { _ in
                self.isEndSent = true
                self.closeWhenDone(context)
            }
            sendEnd(context, promise: sent)
            // The end of the peer's bytes must be read, even if no one else wants to read.
            if phase == .closing, !isInputEnded { context.read() }
        }
    }

    /// Closes the socket when both sides have said that they send no more.
    private func closeWhenDone(_ context: ChannelHandlerContext) {
        if isInputEnded, isEndSent { closeNow(context) }
    }

    private func closeNow(_ context: ChannelHandlerContext) {
        guard phase == .closing else { return }
        let promise = closePromise
        closePromise = nil
        finish(ChannelError.ioOnClosedChannel)
        context.close(promise: promise)
    }

    /// The peer has said that it sends no more.
    func inputEnded(_ context: ChannelHandlerContext) {
        guard !isInputEnded, phase != .ended else { return }
        isInputEnded = true
        if phase == .closing { return closeWhenDone(context) }
        passReadComplete(context)
        if (try? context.channel.syncOptions?.getOption(.allowRemoteHalfClosure)) ?? false {
            context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
            if isOutputEnded { close(context, nil) }
        } else {
            close(context, nil)
        }
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case .inputClosed? = event as? ChannelEvent else { return context.fireUserInboundEventTriggered(event) }
        switch phase {
        case .waiting, .ended: context.fireUserInboundEventTriggered(event)
        case .handshaking: fail(context, Self.endedTooEarly)
        case .closing:
            isInputEnded = true
            closeWhenDone(context)
        case .open:
            // If the peer has said that it sends no more, this is not news.
            if isInputEnded { return }
            isInputEnded = true
            context.fireErrorCaught(Self.uncleanEnd)
            context.fireUserInboundEventTriggered(event)
        }
    }

    package func channelInactive(context: ChannelHandlerContext) {
        let last = phase
        let promise = closePromise
        closePromise = nil
        finish(ChannelError.ioOnClosedChannel)
        promise?.succeed()
        if last == .handshaking { context.fireErrorCaught(Self.endedTooEarly) }
        if last == .open, !isInputEnded { context.fireErrorCaught(Self.uncleanEnd) }
        context.fireChannelInactive()
    }

    private static var endedTooEarly: TLSError {
        TLSError(.handshake, "the peer ended the connection during the handshake")
    }
    private static var uncleanEnd: TLSError {
        TLSError(.uncleanEnd, "the connection ended without the peer's word that it had sent everything")
    }

    /// Gives up the connection, and tells the reason to the peer and to the handlers behind this one.
    func fail(_ context: ChannelHandlerContext, _ error: TLSError) {
        guard phase != .ended else { return }
        sendProduced(context)
        let promise = closePromise
        closePromise = nil
        finish(error)
        context.fireErrorCaught(error)
        context.close(promise: promise)
    }

    /// Fails everything that still waits. The channel may still be open.
    func finish(_ error: any Error) {
        phase = .ended
        closeTimer?.cancel()
        closeTimer = nil
        let waiting = pending
        pending = []
        pendingByteCount = 0
        for (_, promise) in waiting { promise?.fail(error) }
        outputClosePromise?.fail(error)
        outputClosePromise = nil
        closePromise?.fail(error)
        closePromise = nil
    }
}
