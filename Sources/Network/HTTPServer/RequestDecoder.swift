internal import NIOCore
internal import NIOHTTP1

/// NIO's parser of requests, which continues after a client has offered another protocol.
///
/// NIO's own parser stops there, because the other protocol might follow. This server speaks no other one, and may
/// ignore the offer (RFC 9110, 7.8). Java's client, for example, offers HTTP/2 with its first request, and then
/// continues in HTTP/1.1.
final class RequestDecoder: ByteToMessageDecoder {
    typealias InboundOut = HTTPServerRequestPart

    private let connection: HTTPConnection
    private var parser: HTTPRequestDecoder

    init(_ connection: HTTPConnection) {
        self.connection = connection
        parser = Self.makeParser(connection.limits)
    }

    private static func makeParser(_ limits: HTTPLimits) -> HTTPRequestDecoder {
        HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes, limitConfiguration: limits.decoder)
    }

    func decoderAdded(context: ChannelHandlerContext) { parser.decoderAdded(context: context) }

    func decoderRemoved(context: ChannelHandlerContext) { parser.decoderRemoved(context: context) }

    func decode(context: ChannelHandlerContext, buffer: inout ByteBuffer) throws -> DecodingState {
        let state: DecodingState
        do { state = try parser.decode(context: context, buffer: &buffer) } catch HTTPParserError.headerOverflow {
            // The parser keeps the bytes of the part that it is in, but does not say which part that is.
            let lines = buffer.readableBytesView.split(separator: UInt8(ascii: "\n"))
            let long = lines.first { $0.count > connection.limits.headerFieldByteCount }
            let isTarget = long?.drop { (0x41...0x5A).contains($0) || $0 == 0x20 }.first == UInt8(ascii: "/")
            throw isTarget ? TargetTooLong() : HTTPParserError.headerOverflow
        }
        guard connection.incoming.hasOfferEnded else { return state }
        connection.incoming.hasOfferEnded = false
        parser.decoderRemoved(context: context)
        parser = Self.makeParser(connection.limits)
        parser.decoderAdded(context: context)
        return .continue
    }

    func decodeLast(context: ChannelHandlerContext, buffer: inout ByteBuffer, seenEOF: Bool) throws -> DecodingState {
        while buffer.readableBytes > 0, case .continue = try decode(context: context, buffer: &buffer) {}
        return try parser.decodeLast(context: context, buffer: &buffer, seenEOF: seenEOF)
    }
}

extension HTTPRequestHead {
    /// Whether the parser expects another protocol after this request.
    var offersProtocol: Bool {
        method == .CONNECT
            || headers.contains(name: "upgrade")
                && headers[canonicalForm: "connection"].contains { $0.lowercased() == "upgrade" }
    }
}
