internal import COpenSSL
internal import GraphModel
internal import NIOCore

/// What a browser asks for on the port of Bolt: the way to Bolt, or a connection to speak it over.
struct WebRequest {
    private let method: Substring
    private var fields: [String: Substring] = [:]

    static let byteCountMaximum = 16 << 10

    /// Nil while the request is not whole. Throws `.invalidRequest` for what is too long or no request.
    init?(_ bytes: ByteBuffer) throws(GraphError) {
        let view = bytes.readableBytesView
        guard let end = view.firstRange(of: Array("\r\n\r\n".utf8)) else {
            if view.count < Self.byteCountMaximum { return nil }
            throw GraphError(.invalidRequest, "a request on this port has \(Self.byteCountMaximum) bytes at most")
        }
        let lines = String(decoding: view[..<end.lowerBound], as: UTF8.self).split(separator: "\r\n")
        let words = lines.first?.split(separator: " ") ?? []
        guard words.count == 3, words[2].hasPrefix("HTTP/1.") else {
            throw GraphError(.invalidRequest, "this is no request of HTTP/1.1")
        }
        method = words[0]
        for line in lines.dropFirst() {
            guard let colon = line.firstIndex(of: ":") else { continue }
            let value = line[line.index(after: colon)...].drop { $0 == " " }
            fields[line[..<colon].lowercased()] = value
        }
    }

    /// What the client calls this server, without the port; nil for what cannot be a host.
    var host: String? {
        guard let authority = fields["host"] else { return nil }
        let colon = authority.lastIndex(of: ":").flatMap { authority[$0...].contains("]") ? nil : $0 }
        let host = authority[..<(colon ?? authority.endIndex)]
        let isHost = host.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"),
                UInt8(ascii: ":"), UInt8(ascii: "["), UInt8(ascii: "]"):
                true
            default: false
            }
        }
        return isHost && !host.isEmpty ? String(host) : nil
    }

    /// The answer to a browser that wants to speak Bolt; nil for all others.
    var upgrade: ByteBuffer? {
        guard fields["upgrade"]?.lowercased() == "websocket", let key = fields["sec-websocket-key"] else { return nil }
        return ByteBuffer(
            string:
                "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: \(Self.proof(key))\r\n\r\n"
        )
    }

    /// That the server has understood the key (RFC 6455).
    private static func proof(_ key: Substring) -> String {
        let text = Array((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8)
        var digest = [UInt8](repeating: 0, count: 20)
        EVP_Digest(text, text.count, &digest, nil, EVP_sha1(), nil)
        var encoded = [UInt8](repeating: 0, count: 29)
        EVP_EncodeBlock(&encoded, digest, 20)
        return String(decoding: encoded.dropLast(), as: UTF8.self)
    }

    /// The answer to everybody else.
    func answer(_ document: [UInt8]) -> ByteBuffer {
        guard method == "GET" || method == "HEAD" else {
            return ByteBuffer(
                string:
                    "HTTP/1.1 405 Method Not Allowed\r\nAllow: GET\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        }
        let head =
            "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nAccess-Control-Allow-Origin: *\r\nContent-Length: \(document.count)\r\nConnection: close\r\n\r\n"
        return ByteBuffer(bytes: Array(head.utf8) + (method == "HEAD" ? [] : document))
    }
}
