internal import NIOCore
internal import NIOHTTP1

/// The parts of requests that have come from a client but were not taken yet: the rest of a body, and requests sent
/// ahead.
///
/// When there are too many, the socket is not read until some have been taken. The last read may exceed the limit by up
/// to 64 KiB.
struct IncomingParts {
    private static let byteCountMaximum = 256 << 10
    private static let countMaximum = 256

    private var parts = CircularBuffer<HTTPServerRequestPart>(initialCapacity: 4)
    private var byteCount = 0
    /// Whether the client is in the middle of a request.
    private(set) var isWithinRequest = false
    private var offersProtocol = false
    /// Whether a request has ended that offered another protocol. See ``RequestDecoder``.
    var hasOfferEnded = false

    var count: Int { parts.count }
    var isEmpty: Bool { parts.isEmpty }
    var isFull: Bool { byteCount >= Self.byteCountMaximum || parts.count >= Self.countMaximum }

    /// The first request, if it is complete and has no body.
    var firstWithoutBody: HTTPRequestHead? {
        guard parts.count >= 2, case .head(let head) = parts[offset: 0], case .end = parts[offset: 1] else {
            return nil
        }
        return head
    }

    mutating func append(_ part: HTTPServerRequestPart) {
        switch part {
        case .head(let head):
            isWithinRequest = true
            offersProtocol = head.offersProtocol
        case .body(let buffer): byteCount += buffer.readableBytes
        case .end:
            isWithinRequest = false
            hasOfferEnded = offersProtocol
        }
        parts.append(part)
    }

    mutating func take() -> HTTPServerRequestPart? {
        let part = parts.popFirst()
        if case .body(let buffer)? = part { byteCount -= buffer.readableBytes }
        return part
    }

    mutating func removeAll() {
        parts.removeAll()
        byteCount = 0
    }
}
