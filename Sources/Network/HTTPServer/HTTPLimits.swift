package import GraphModel
internal import NIOHTTP1

/// The limits for each connection, apart from those for single requests.
package struct HTTPLimits: Sendable {
    package var headerFieldByteCount = 16 << 10
    package var headerByteCount = 64 << 10
    package var headerFieldCount = 200
    /// A connection is closed when no request comes for this long, or when the client takes nothing of its answer.
    package var idleTimeout: Milliseconds = 300_000
    /// The most bytes of an unwanted body that are read, so that the connection can continue.
    package var discardedByteCount = 8 << 20
    /// Further connections to the same port are closed at once; 0 is no limit.
    package var connectionCountMaximum = 0

    package init() {}

    var decoder: NIOHTTPDecoderLimitConfiguration {
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = headerFieldByteCount
        limits.maxHeaderListSize = headerByteCount
        limits.maxHeaderFieldCount = headerFieldCount
        return limits
    }
}

struct TargetTooLong: Error {}

/// The answer to something that is not a valid request. It is the last one on its connection, because it is not known
/// where the next request begins.
struct HTTPRefusal: Error {
    let status: HTTPResponse.Status
    let message: String

    init(_ error: any Error, _ limits: HTTPLimits) {
        if error is TargetTooLong {
            status = HTTPResponse.Status(code: 414)
            message =
                "the target of the request has more than \(limits.headerFieldByteCount) bytes: send the data in a body"
        } else if case HTTPParserError.headerOverflow = error {
            status = HTTPResponse.Status(code: 431)
            message = """
                the header of the request is too long: at most \(limits.headerFieldCount) fields of \
                \(limits.headerFieldByteCount) bytes each and \(limits.headerByteCount) bytes in all are taken
                """
        } else {
            status = .badRequest
            message = "this is not an HTTP/1.1 request: \(error)"
        }
    }
}
