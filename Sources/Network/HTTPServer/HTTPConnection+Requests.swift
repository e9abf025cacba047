package import NIOCore
internal import NIOHTTP1

/// Thrown when the connection cannot continue, because the client has left or its bytes cannot be read.
package struct ConnectionEnds: Error {
    package init() {}
}

extension HTTPConnection {
    /// The facts about a request that are needed until it is answered.
    struct Exchange {
        /// Whether the client uses HTTP/1.0. It then knows neither chunks nor interim answers, and waits for the end of
        /// the connection.
        let isOld: Bool
        let isHead: Bool
        /// Whether the client does not send its body until it is told to continue.
        var isWaiting: Bool
        /// Whether the connection continues after the answer.
        var isKept: Bool
        /// Whether the end of the body has been read.
        var isRead = false
        /// Whether the answer has begun.
        var hasBegun = false

        init(_ head: HTTPRequestHead, _ fields: HTTPFields) {
            isOld = head.version.minor == 0
            isHead = head.method == .HEAD
            isWaiting = !isOld && fields[.expect]?.lowercased() == "100-continue"
            isKept = !isOld && (fields[.connection] == nil || head.isKeepAlive)
        }
    }

    /// Answers one request. Throws to end the connection.
    package typealias Responder = @Sendable (HTTPRequest, HTTPConnection) async throws -> Void

    /// Answers requests one after the other until the connection ends.
    func serve(_ respond: Responder) async {
        while let request = await nextRequest() {
            do {
                try await respond(request, self)
                if !isKept { break }
                // The responder may not have read the whole body.
                try await discardBody()
            } catch {
                break
            }
            if !isKept { break }
        }
        if let refusal, !(exchange?.hasBegun ?? false) { answer(refusal) }
        await finish()
    }

    /// Whether the connection continues after the current request.
    private var isKept: Bool { exchange.map { $0.isKept && $0.hasBegun } ?? false }

    /// Waits for the next request. Returns nil when there will be none.
    private func nextRequest() async -> HTTPRequest? {
        exchange = nil
        if incoming.isEmpty { expectRequest() }
        while true {
            if case .head(let head)? = takePart() {
                let request = HTTPRequest(head)
                exchange = Exchange(head, request.headerFields)
                return request
            }
            if refusal != nil || hasInputEnded || isStopping { return nil }
            await pause()
        }
    }

    // MARK: The body

    /// Ends the connection with the answer. Otherwise the client would continue with a body that no one wants.
    package func refuseBody() { exchange?.isKept = false }

    /// Tells a client that has asked first to send its body. Without this call the client knows that its body is
    /// refused.
    package func acceptBody() {
        guard exchange?.isWaiting ?? false else { return }
        exchange?.isWaiting = false
        write(ByteBuffer(staticString: "HTTP/1.1 100 Continue\r\n\r\n"))
        context?.flush()
    }

    /// The next bytes of the body; nil after the last ones.
    package func nextBodyPart() async throws(ConnectionEnds) -> ByteBuffer? {
        while exchange.map({ !$0.isRead }) ?? false {
            switch takePart() {
            case .body(let buffer)?: return buffer
            case .end?: exchange?.isRead = true
            case .head?, nil:
                if refusal != nil || hasInputEnded { throw ConnectionEnds() }
                await pause()
            }
        }
        return nil
    }

    /// Reads the rest of a body that no one wants. So the connection can continue, and a client that writes before it
    /// reads gets to see the answer. If the rest is too long, the connection ends with the answer.
    package func discardBody() async throws(ConnectionEnds) {
        var byteCount = 0
        while byteCount <= limits.discardedByteCount {
            guard let part = try await nextBodyPart() else { return }
            byteCount += part.readableBytes
        }
        refuseBody()
    }
}
