package import GraphModel
package import NIOCore

/// Reads what a browser sends over a WebSocket: the bytes within its frames, as they come, whatever frames they are in.
package struct WebSocketReader: Sendable {
    /// What has come, besides bytes.
    package enum Signal: Sendable, Equatable {
        /// To be answered with the same content.
        case ping([UInt8])
        /// The client ends the connection.
        case close
    }

    private enum Opcode: UInt8 {
        case continuation = 0
        case text = 1
        case binary = 2
        case close = 8
        case ping = 9
        case pong = 10
    }

    private struct Frame {
        let opcode: Opcode
        var left: Int
        let mask: [UInt8]
        /// Of the next byte, in the mask.
        var maskIndex = 0
        /// Of a frame that is no data.
        var content: [UInt8] = []
    }

    private var received = ByteBuffer()
    private var frame: Frame?

    package init() {}

    /// Takes what has come, appends the bytes in it to `output`, and returns the rest.
    ///
    /// - Throws: `.invalidRequest` for what no browser sends.
    package mutating func receive(_ bytes: ByteBuffer, into output: inout ByteBuffer) throws(GraphError) -> [Signal] {
        var bytes = bytes
        if received.readableBytes == 0 { received = bytes } else { received.writeBuffer(&bytes) }
        var signals: [Signal] = []
        while true {
            if frame == nil { frame = try beginFrame() }
            guard var current = frame.take() else { break }
            let part = min(current.left, received.readableBytes)
            let content = unmask(part, &current)
            current.left -= part
            switch current.opcode {
            case .binary, .continuation: output.writeBytes(content)
            case .text, .close, .ping, .pong: current.content += content
            }
            guard current.left == 0 else {
                frame = current
                break
            }
            switch current.opcode {
            case .ping: signals.append(.ping(current.content))
            case .close: return signals + [.close]
            case .continuation, .text, .binary, .pong: break
            }
        }
        if received.readableBytes == 0 { received = ByteBuffer() }
        return signals
    }

    private mutating func unmask(_ byteCount: Int, _ frame: inout Frame) -> [UInt8] {
        var content = received.readBytes(length: byteCount) ?? []
        for index in content.indices {
            content[index] ^= frame.mask[frame.maskIndex]
            frame.maskIndex = (frame.maskIndex + 1) & 3
        }
        return content
    }

    /// Reads the header of the next frame; nil while it is not whole.
    private mutating func beginFrame() throws(GraphError) -> Frame? {
        let start = received.readerIndex
        guard let first = received.getInteger(at: start, as: UInt8.self),
            let second = received.getInteger(at: start + 1, as: UInt8.self)
        else { return nil }
        guard first & 0x70 == 0, second & 0x80 != 0, let opcode = Opcode(rawValue: first & 0x0F), opcode != .text else {
            throw GraphError(
                .invalidRequest, "a client of a WebSocket sends masked frames of bytes, without extensions")
        }
        var (length, headerByteCount) = (Int(second & 0x7F), 2)
        switch length {
        case 126:
            guard let long = received.getInteger(at: start + 2, as: UInt16.self) else { return nil }
            (length, headerByteCount) = (Int(long), 4)
        case 127:
            guard let long = received.getInteger(at: start + 2, as: UInt64.self) else { return nil }
            (length, headerByteCount) = (Int(clamping: long), 10)
        default: break
        }
        guard length <= 125 || opcode.rawValue < 8 else {
            throw GraphError(.invalidRequest, "a frame that controls a WebSocket has 125 bytes at most")
        }
        guard let mask = received.getBytes(at: start + headerByteCount, length: 4) else { return nil }
        received.moveReaderIndex(forwardBy: headerByteCount + 4)
        return Frame(opcode: opcode, left: length, mask: mask)
    }

    /// What stands before bytes that the server sends.
    package static func header(byteCount: Int, opcode: UInt8 = 2) -> ByteBuffer {
        var header = ByteBufferAllocator().buffer(capacity: 10)
        header.writeInteger(0x80 | opcode)
        switch byteCount {
        case 0..<126: header.writeInteger(UInt8(truncatingIfNeeded: byteCount))
        case 126..<0x1_0000: header.writeMultipleIntegers(126 as UInt8, UInt16(truncatingIfNeeded: byteCount))
        default: header.writeMultipleIntegers(127 as UInt8, UInt64(byteCount))
        }
        return header
    }
}
