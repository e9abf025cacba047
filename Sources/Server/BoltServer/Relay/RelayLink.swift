internal import BoltProtocol
internal import GraphModel
internal import NIOCore

/// The connection on which one client's messages go to one other member. It is used on the client's event loop.
///
/// It reads only while the client takes what it is sent, so the holder's query goes at the client's pace.
final class RelayLink: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer

    private enum State {
        /// With what is to be sent once the holder has accepted it.
        case opening([ByteBuffer])
        case open(any Channel)
        case closed
    }

    let holder: MemberID
    private weak var connection: BoltConnection?
    private var state: State = .opening([])
    private var chunks: ChunkReader

    init(to holder: MemberID, over channel: EventLoopFuture<any Channel>, for connection: BoltConnection) {
        self.holder = holder
        self.connection = connection
        chunks = ChunkReader(byteCountMaximum: Int(Int32.max), in: connection.backend.context.memory)
        // Later in any case, so that whoever has made the link is ready for its end.
        connection.eventLoop.assumeIsolated().execute { channel.assumeIsolated().whenComplete(self.open) }
    }

    var isClosed: Bool { if case .closed = state { true } else { false } }

    private func open(_ result: Result<any Channel, any Error>) {
        guard case .opening(let waiting) = state else { return (try? result.get())?.close(promise: nil) ?? () }
        do {
            let channel = try result.get()
            try channel.pipeline.syncOperations.addHandler(self)
            state = .open(channel)
            send(waiting)
        } catch {
            end(because: error as? GraphError ?? .relayEnded(to: holder, mayHaveCommitted: false))
        }
    }

    /// - Parameter messages: in chunks.
    func send(_ messages: [ByteBuffer]) {
        switch state {
        case .opening(let waiting): state = .opening(waiting + messages)
        case .open(let channel):
            for message in messages { channel.write(message, promise: nil) }
            channel.flush()
        case .closed: break
        }
    }

    /// The client takes bytes again.
    func resume() { if case .open(let channel) = state { channel.read() } }

    /// The holder ends what is open. The client's connection is not told.
    func close() { if case .open(let channel) = exchange(&state, with: .closed) { channel.close(promise: nil) } }

    /// - Parameter refusal: why nothing was sent; nil where something may have been.
    private func end(because refusal: GraphError?) {
        if isClosed { return }
        close()
        connection?.relayEnded(self, because: refusal)
    }

    // MARK: What happens on the channel

    func read(context: ChannelHandlerContext) { if connection?.isWritable ?? true { context.read() } }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        chunks.append(&bytes)
        do throws(GraphError) {
            while !isClosed, let message = try chunks.next() {
                try withExtendedLifetime(chunks.takeReservation()) { () throws(GraphError) in
                    try connection?.receiveRelayed(message, from: self)
                }
            }
        } catch {
            end(because: nil)
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) { connection?.flush() }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { end(because: nil) }

    func channelInactive(context: ChannelHandlerContext) { end(because: nil) }
}

extension ByteBuffer {
    /// This message as it travels: in chunks, and with the empty one at its end.
    var chunked: ByteBuffer {
        let chunkByteCountMaximum = Int(UInt16.max)
        let headerCount = readableBytes / chunkByteCountMaximum + 2
        var chunks = ByteBufferAllocator().buffer(capacity: readableBytes + headerCount * MemoryLayout<UInt16>.size)
        var rest = self
        while rest.readableBytes > 0,
            var chunk = rest.readSlice(length: Swift.min(rest.readableBytes, chunkByteCountMaximum))
        {
            chunks.writeInteger(UInt16(chunk.readableBytes))
            chunks.writeBuffer(&chunk)
        }
        chunks.writeInteger(0 as UInt16)
        return chunks
    }
}
