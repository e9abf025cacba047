internal import NIOCore

/// The head of an answer, in the form in which it is sent. ``HTTPConnection`` adds the fields for the length of the
/// body and for the end of the connection.
package struct HTTPResponse: Sendable {
    package struct Status: Sendable, Equatable {
        package let code: Int
        package init(code: Int) { self.code = code }

        package static let ok = Status(code: 200)
        package static let created = Status(code: 201)
        package static let accepted = Status(code: 202)
        package static let noContent = Status(code: 204)
        package static let found = Status(code: 302)
        package static let seeOther = Status(code: 303)
        package static let badRequest = Status(code: 400)
        package static let notFound = Status(code: 404)
        package static let conflict = Status(code: 409)
        package static let serviceUnavailable = Status(code: 503)

        /// Whether an answer with this status may have a body and a length.
        var allowsBody: Bool { code >= 200 && code != 204 && code != 304 }

        /// The phrase is for people. Programs use the number.
        var phrase: StaticString {
            switch code {
            case 100: "Continue"
            case 200: "OK"
            case 201: "Created"
            case 202: "Accepted"
            case 204: "No Content"
            case 302: "Found"
            case 303: "See Other"
            case 304: "Not Modified"
            case 400: "Bad Request"
            case 401: "Unauthorized"
            case 403: "Forbidden"
            case 404: "Not Found"
            case 405: "Method Not Allowed"
            case 406: "Not Acceptable"
            case 408: "Request Timeout"
            case 409: "Conflict"
            case 412: "Precondition Failed"
            case 413: "Content Too Large"
            case 414: "URI Too Long"
            case 415: "Unsupported Media Type"
            case 429: "Too Many Requests"
            case 431: "Request Header Fields Too Large"
            case 500: "Internal Server Error"
            case 501: "Not Implemented"
            case 503: "Service Unavailable"
            case 504: "Gateway Timeout"
            default: "Other"
            }
        }
    }

    package let status: Status
    /// The status line, and the fields that have been added.
    private var bytes: [UInt8] = []

    package init(_ status: Status) {
        self.status = status
        bytes.reserveCapacity(384)
        append("HTTP/1.1 ")
        append(text: String(status.code))
        append(" ")
        append(status.phrase)
        append("\r\n")
    }

    private mutating func append(_ literal: StaticString) { literal.withUTF8Buffer { bytes += $0 } }

    private mutating func append(text: consuming String) { text.withUTF8 { bytes += $0 } }

    /// Adds a field. Control characters in the value become spaces.
    package mutating func add(_ name: HTTPField.Name, _ value: String) {
        append(text: name.text)
        append(": ")
        let start = bytes.count
        append(text: value)
        for index in start..<bytes.count where bytes[index] < 0x20 || bytes[index] == 0x7F { bytes[index] = 0x20 }
        append("\r\n")
    }

    package mutating func add(_ field: HTTPField) { add(field.name, field.value) }

    /// Ends the head, and returns its bytes with those of `body`.
    ///
    /// - Parameters:
    ///   - isOld: whether the client uses HTTP/1.0.
    ///   - isLast: whether the connection ends after this answer.
    mutating func finish(isOld: Bool, isLast: Bool, _ length: Length, body: [UInt8]) -> ByteBuffer {
        // The version is at the beginning of the status line.
        if isOld { bytes[7] = UInt8(ascii: "0") }
        if isLast { append("Connection: close\r\n") }
        switch length {
        case .none: break
        case .bytes(let count):
            append("Content-Length: ")
            append(text: String(count))
            append("\r\n")
        case .chunks: append("Transfer-Encoding: chunked\r\n")
        }
        append("\r\n")
        var buffer = ByteBufferAllocator().buffer(capacity: bytes.count + body.count)
        buffer.writeBytes(bytes)
        buffer.writeBytes(body)
        return buffer
    }

    /// How a client finds the end of a body.
    enum Length {
        /// There is no body, or it ends with the connection.
        case none
        case bytes(Int)
        case chunks
    }
}
