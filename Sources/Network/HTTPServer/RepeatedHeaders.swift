internal import NIOCore
internal import NIOHTTP1

/// Takes GET requests past the parser when only their path differs from the request before. Parsing a header takes about
/// as long as looking up a node.
///
/// It knows a header only while the parser is between two requests. Any other bytes go to the parser, and end that.
final class RepeatedHeaders: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let connection: HTTPConnection
    /// The last request, and its bytes from the end of its path on.
    private var known: (head: HTTPRequestHead, ending: [UInt8])?
    /// So many bytes are within all limits of the parser.
    private let byteCountMaximum: Int
    private static let beginning = Array("GET ".utf8)

    init(_ connection: HTTPConnection) {
        self.connection = connection
        byteCountMaximum = min(connection.limits.headerFieldByteCount, connection.limits.headerByteCount)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data)
        if var head = known?.head, let path = path(in: bytes) {
            head.uri = path
            connection.receive(.head(head))
            return connection.receive(.end(nil))
        }
        known = nil
        let wasIdle = connection.incoming.isEmpty && !connection.incoming.isWithinRequest
        context.fireChannelRead(data)
        if wasIdle, connection.shortcut != nil { learn(bytes) }
    }

    /// Keeps the request that the parser has just made, if these bytes are exactly its text. The parser then has no bytes
    /// left.
    private func learn(_ bytes: ByteBuffer) {
        guard connection.incoming.count == 2, let head = connection.incoming.firstWithoutBody, head.method == .GET,
            head.isKeepAlive, !head.offersProtocol, !head.headers.contains(name: "transfer-encoding")
        else { return }
        let fields = head.headers.reduce(into: "") { $0 += "\($1.name): \($1.value)\r\n" }
        known = (head, Array(" HTTP/1.1\r\n\(fields)\r\n".utf8))
        if path(in: bytes) != head.uri { known = nil }
    }

    /// nil unless the bytes are one request with a plain path and the known header.
    private func path(in buffer: ByteBuffer) -> String? {
        guard let ending = known?.ending else { return nil }
        return buffer.withUnsafeReadableBytes { bytes in
            let end = bytes.count - ending.count
            guard end > Self.beginning.count, bytes.count <= byteCountMaximum, bytes.starts(with: Self.beginning) else {
                return nil
            }
            // The header may have a password, so the time must not tell where the first difference is.
            var difference: UInt8 = 0
            for index in ending.indices { difference |= ending[index] ^ bytes[end + index] }
            let path = UnsafeRawBufferPointer(rebasing: bytes[Self.beginning.count..<end])
            guard difference == 0, path[0] == UInt8(ascii: "/"), path.allSatisfy(Self.isPlain) else { return nil }
            return String(decoding: path, as: UTF8.self)
        }
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "/", "-", "_", ".", "%": true
        default: false
        }
    }
}
