package import NIOCore

/// Makes the body of an answer while it is sent. Each call returns the next bytes, and nil after the last ones.
package typealias BodyPieces = () async throws -> [ByteBuffer]?

extension HTTPConnection {
    /// Answers the request. Returns when the client has taken the answer, or at once if the answer is short.
    package func answer(_ response: consuming HTTPResponse, _ body: [UInt8] = []) async throws(ConnectionEnds) {
        try await end(begin(response, byteCount: body.count, body: isBodyLeftOut ? [] : body))
    }

    /// The same for a body in several pieces.
    package func answer(_ response: consuming HTTPResponse, _ body: [ByteBuffer]) async throws(ConnectionEnds) {
        let head = begin(response, byteCount: body.reduce(0) { $0 + $1.readableBytes })
        guard !isBodyLeftOut, let last = body.last else { return try await end(head) }
        write(head)
        for piece in body.dropLast() { write(piece) }
        try await end(last)
    }

    /// The same for a body whose length is not known. A piece is sent when the client has taken most of the earlier
    /// ones. If `next` throws, the client can tell that the body is incomplete.
    package func answer(_ response: consuming HTTPResponse, pieces next: BodyPieces) async throws {
        var chunk = begin(response, byteCount: nil)
        if isBodyLeftOut { return try await end(chunk) }
        let isChunked = exchange.map { !$0.isOld } ?? false
        while let pieces = try await next() {
            let byteCount = pieces.reduce(0) { $0 + $1.readableBytes }
            // An empty chunk would end the body.
            if byteCount == 0 { continue }
            if isChunked { chunk.writeString(String(byteCount, radix: 16) + "\r\n") }
            write(chunk)
            for piece in pieces { write(piece) }
            if isChunked { write(ByteBuffer(staticString: "\r\n")) }
            context?.flush()
            try await untilWritable()
            chunk = ByteBuffer()
        }
        if isChunked { chunk.writeStaticString("0\r\n\r\n") }
        try await end(chunk)
    }

    /// Answers something that is not a valid request.
    func answer(_ refusal: HTTPRefusal) {
        let body = Array("\(refusal.message)\n".utf8)
        var response = HTTPResponse(refusal.status)
        response.add(.contentType, "text/plain; charset=utf-8")
        write(response.finish(isOld: false, isLast: true, .bytes(body.count), body: body))
    }

    // MARK: Writing

    private var isBodyLeftOut: Bool { exchange?.isHead ?? false }

    /// - Parameter byteCount: nil when it is not known.
    private func begin(_ response: consuming HTTPResponse, byteCount: Int?, body: [UInt8] = []) -> ByteBuffer {
        guard let exchange else { preconditionFailure("there is no request to answer") }
        precondition(!exchange.hasBegun, "a request is answered once")
        // A client that was not told to send its body may do so or not. So it is not known what comes next on the
        // connection.
        let isKept = exchange.isKept && !isDraining() && !(exchange.isWaiting && incoming.isWithinRequest)
        self.exchange?.isKept = isKept
        self.exchange?.hasBegun = true
        let length: HTTPResponse.Length =
            if !response.status.allowsBody { .none } else if let byteCount { .bytes(byteCount) } else {
                exchange.isOld ? .none : .chunks
            }
        let bytes = response.finish(isOld: exchange.isOld, isLast: !isKept, length, body: body)
        // The head will be written with the rest.
        bodyByteCount -= bytes.readableBytes - body.count
        return bytes
    }

    func write(_ buffer: ByteBuffer) {
        writtenByteCount += buffer.readableBytes
        bodyByteCount += buffer.readableBytes
        context?.write(NIOAny(buffer), promise: nil)
    }

    /// Sends the last bytes of an answer. Up to 64 KiB may still be in this process when it returns.
    private func end(_ buffer: ByteBuffer) async throws(ConnectionEnds) {
        write(buffer)
        context?.flush()
        if let context, !context.channel.isWritable { await untilSent() }
        if context == nil { throw ConnectionEnds() }
    }

    private func untilWritable() async throws(ConnectionEnds) {
        while let context, !context.channel.isWritable { await pause() }
        if context == nil { throw ConnectionEnds() }
    }
}
