package import NIOCore

extension TLSHandler {
    /// The most plain bytes that go to the socket in one buffer. With what TLS adds they fit into 128 KiB. For larger
    /// buffers the allocator maps new memory each time, which takes half as long as encrypting.
    private static let batchByteCount = 7 * TLSSession.recordByteCount
    /// When more bytes than this wait, they go to the channel before anyone flushes. The channel then counts them, and
    /// says when it has enough.
    private static let uncountedByteCountMaximum = 64 << 10

    package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard phase != .ended, phase != .closing else { return fail(promise, ChannelError.ioOnClosedChannel) }
        guard !isOutputEnded, !isOutputCloseWanted else { return fail(promise, ChannelError.outputClosed) }
        let bytes = unwrapOutboundIn(data)
        pending.append((bytes, promise))
        pendingByteCount += bytes.readableBytes
        if phase == .open, pendingByteCount >= Self.uncountedByteCountMaximum { encryptPending(context) }
    }

    private func fail(_ promise: EventLoopPromise<Void>?, _ error: ChannelError) { promise?.fail(error) }

    package func flush(context: ChannelHandlerContext) {
        switch phase {
        case .waiting, .handshaking: isFlushWanted = true
        case .open, .closing:
            isFlushWanted = true
            encryptPending(context)
        case .ended: context.flush()
        }
    }

    /// Writes all waiting bytes to the channel, and flushes it if that is wanted. A promise succeeds when the channel
    /// has sent the last byte of its write.
    func encryptPending(_ context: ChannelHandlerContext) {
        // The call that is under way also writes the bytes that have been added since.
        if isEncrypting { return }
        isEncrypting = true
        repeat { writePending(context) } while !pending.isEmpty
        isEncrypting = false
        if isFlushWanted {
            isFlushWanted = false
            context.flush()
        }
    }

    private func writePending(_ context: ChannelHandlerContext) {
        // Small writes that follow one another share a record.
        var joined = ByteBuffer()
        var promise: EventLoopPromise<Void>?
        do throws(TLSError) {
            while let (bytes, next) = pending.popFirst() {
                pendingByteCount -= bytes.readableBytes
                let fits = joined.readableBytes + bytes.readableBytes <= TLSSession.recordByteCount
                if fits, !pending.isEmpty || joined.readableBytes > 0 {
                    joined.writeImmutableBuffer(bytes)
                } else {
                    try session.encrypt(joined)
                    joined.clear()
                    try encrypt(bytes, context)
                }
                promise.setOrCascade(to: next)
                if session.producedByteCount + joined.readableBytes >= Self.batchByteCount {
                    try session.encrypt(joined)
                    joined.clear()
                    writeProduced(context, &promise)
                }
            }
            try session.encrypt(joined)
            if session.producedByteCount > 0 || promise != nil { writeProduced(context, &promise) }
        } catch {
            promise?.fail(error)
            fail(context, error)
        }
    }

    /// Encrypts bytes. All batches except the last one go to the channel at once.
    private func encrypt(_ bytes: ByteBuffer, _ context: ChannelHandlerContext) throws(TLSError) {
        var rest = bytes
        while rest.readableBytes > Self.batchByteCount, let batch = rest.readSlice(length: Self.batchByteCount) {
            try session.encrypt(batch)
            context.write(wrapOutboundOut(session.takeProduced()), promise: nil)
        }
        try session.encrypt(rest)
    }

    private func writeProduced(_ context: ChannelHandlerContext, _ promise: inout EventLoopPromise<Void>?) {
        context.write(wrapOutboundOut(session.takeProduced()), promise: promise)
        promise = nil
    }
}
