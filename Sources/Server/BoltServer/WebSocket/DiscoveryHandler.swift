internal import NIOCore
internal import NIOHTTP1

/// Responds to plain HTTP on the Bolt port with the discovery document, and closes the connection.
final class DiscoveryHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let discover: @Sendable (_ host: String) -> [UInt8]
    private var hasResponded = false

    init(_ discover: @escaping @Sendable (_ host: String) -> [UInt8]) { self.discover = discover }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .head(let request) = unwrapInboundIn(data), !hasResponded else { return }
        hasResponded = true
        let isAllowed = request.method == .GET || request.method == .HEAD
        let body = ByteBuffer(bytes: isAllowed ? discover(Self.host(of: request) ?? "localhost") : [])
        var head = HTTPResponseHead(version: .http1_1, status: isAllowed ? .ok : .methodNotAllowed)
        head.headers =
            isAllowed ? ["Content-Type": "application/json", "Access-Control-Allow-Origin": "*"] : ["Allow": "GET"]
        head.headers.add(contentsOf: [("Content-Length", "\(body.readableBytes)"), ("Connection", "close")])
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        if request.method == .GET { context.write(wrapOutboundOut(.body(.byteBuffer(body))), promise: nil) }
        let channel = context.channel
        context.writeAndFlush(wrapOutboundOut(.end(nil))).whenComplete { _ in channel.close(promise: nil) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    /// What the client calls this server, without the port; nil for an invalid host.
    private static func host(of request: HTTPRequestHead) -> String? {
        guard let authority = request.headers.first(name: "Host") else { return nil }
        let colon = authority.lastIndex(of: ":").flatMap { authority[$0...].contains("]") ? nil : $0 }
        let host = authority[..<(colon ?? authority.endIndex)]
        let isValid = host.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_:[]".contains($0)) }
        return isValid && !host.isEmpty ? String(host) : nil
    }
}
