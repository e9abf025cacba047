internal import FileSystem
internal import HTTPServer

/// A request on its way into the request log.
struct LoggedRequest {
    enum Format: String, Sendable {
        /// `127.0.0.1 - - [10/Oct/2026:13:55:36 +0000] "GET /db/data/ HTTP/1.1" 200 2326`
        case common
        /// The same with the page that led to the request, and the client's program.
        case combined
    }

    private let client: String
    private let time: String
    private let request: String
    private let more: String
    private let bodyByteCount: Int

    /// - Parameter format: nil when requests are not logged.
    init?(_ head: HTTPRequest, _ connection: HTTPConnection, _ format: Format?) {
        guard let format else { return nil }
        // The client may have left when the answer is there.
        client = connection.clientAddress.isEmpty ? "-" : connection.clientAddress
        time = DateHeader.logFormat(wallClockMilliseconds() / 1000)
        request = Self.quoted("\(head.method.rawValue) \(head.path) \(connection.protocolName)")
        let fields = [HTTPField.Name("Referer"), HTTPField.Name("User-Agent")].map { head.headerFields[$0] ?? "-" }
        more = format == .combined ? fields.map { " " + Self.quoted($0) }.joined() : ""
        bodyByteCount = connection.bodyByteCount
    }

    func line(status: Int, _ connection: HTTPConnection) -> String {
        let byteCount = connection.bodyByteCount - bodyByteCount
        return "\(client) - - [\(time)] \(request) \(status) \(byteCount > 0 ? "\(byteCount)" : "-")\(more)"
    }

    /// Whatever clients send, a request stays one line with its fields.
    private static func quoted(_ text: String) -> String {
        var quoted = "\""
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"): quoted += "\\" + String(UnicodeScalar(byte))
            case 0x20..<0x7F: quoted.unicodeScalars.append(UnicodeScalar(byte))
            default: quoted += "\\x" + (byte < 0x10 ? "0" : "") + String(byte, radix: 16)
            }
        }
        return quoted + "\""
    }
}
