internal import GraphModel
internal import NIOCore

/// `POST /db/data/cypher` with one statement.
struct HTTPLoad: LoadProtocol {
    static let greeting: (bytes: [UInt8], answerCount: Int)? = nil

    let statement: String

    func write(_ id: Int, to buffer: inout ByteBuffer) {
        let body = "{\"query\": \"\(statement)\", \"params\": {\"id\": \(id)}}"
        buffer.writeString(
            "POST /db/data/cypher HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: \(body.utf8.count)\r\n\r\n"
        )
        buffer.writeString(body)
    }

    private static let lengthName = Array("Content-Length: ".utf8)

    func takeAnswers(_ buffer: inout ByteBuffer) throws(GraphError) -> Int {
        var count = 0
        while buffer.readableBytes > 16 {
            let view = buffer.readableBytesView
            guard view.starts(with: "HTTP/1.1 200".utf8) else {
                throw GraphError(.general, "answer: \(String(decoding: view.prefix(300), as: UTF8.self))")
            }
            guard let head = view.firstRange(of: Array("\r\n\r\n".utf8)),
                let length = view[..<head.lowerBound].firstRange(of: Self.lengthName)
            else { break }
            var byteCount = 0
            for digit in view[length.upperBound...] {
                guard digit >= 0x30, digit <= 0x39 else { break }
                byteCount = 10 * byteCount + Int(digit - 0x30)
            }
            let total = head.upperBound - view.startIndex + byteCount
            guard buffer.readableBytes >= total else { break }
            buffer.moveReaderIndex(forwardBy: total)
            count += 1
        }
        return count
    }
}

/// RUN and PULL of one statement, sent together.
struct BoltLoad: LoadProtocol {
    static let greeting: (bytes: [UInt8], answerCount: Int)? = (
        [0x60, 0x60, 0xB0, 0x17, 0, 4, 4, 5] + [UInt8](repeating: 0, count: 12)
            + framed([0xB1, 0x01, 0xA1] + string("user_agent") + string("load/1"))
            + framed([0xB1, 0x6A, 0xA1] + string("scheme") + string("none")), 1
    )

    private let before: [UInt8]
    private let after: [UInt8]
    /// The answer to the handshake comes first; the greeting's two answers count as one.
    private var isShakingHands = true

    init(statement: String) {
        before = [0xB3, 0x10] + Self.string(statement) + [0xA1] + Self.string("id")
        after = [0xA0]
    }

    static func string(_ text: String) -> [UInt8] {
        let bytes = Array(text.utf8)
        return (bytes.count < 16 ? [0x80 | UInt8(bytes.count)] : [0xD0, UInt8(bytes.count)]) + bytes
    }

    static func framed(_ message: [UInt8]) -> [UInt8] {
        [UInt8(message.count >> 8), UInt8(message.count & 255)] + message + [0, 0]
    }

    /// PULL of all rows.
    static let pull = framed([0xB1, 0x3F, 0xA1] + string("n") + [0xFF])

    func write(_ id: Int, to buffer: inout ByteBuffer) {
        buffer.writeInteger(UInt16(before.count + 5 + after.count))
        buffer.writeBytes(before)
        buffer.writeInteger(0xCA as UInt8)
        buffer.writeInteger(Int32(id))
        buffer.writeBytes(after)
        buffer.writeInteger(0 as UInt16)
        buffer.writeBytes(Self.pull)
    }

    /// Successes that are no answer yet: that of RUN comes before that of PULL.
    private var successCount = 0

    mutating func takeAnswers(_ buffer: inout ByteBuffer) throws(GraphError) -> Int {
        if isShakingHands {
            guard buffer.readableBytes >= 4 else { return 0 }
            buffer.moveReaderIndex(forwardBy: 4)
            isShakingHands = false
        }
        while true {
            var end = buffer.readerIndex
            while let length = buffer.getInteger(at: end, as: UInt16.self), length > 0 { end += 2 + Int(length) }
            guard buffer.getInteger(at: end, as: UInt16.self) == 0 else { break }
            let tag = buffer.getInteger(at: buffer.readerIndex + 3, as: UInt8.self)
            if tag == 0x7F || tag == 0x7E {
                let text = buffer.getString(at: buffer.readerIndex, length: end - buffer.readerIndex) ?? ""
                throw GraphError(.general, "answer: \(text)")
            }
            if tag == 0x70 { successCount += 1 }
            buffer.moveReaderIndex(to: end + 2)
        }
        defer { successCount %= 2 }
        return successCount / 2
    }
}
