import BoltServer
import NIOCore
import NIOEmbedded
import NIOWebSocket
import TestSupport
import Testing

@Suite struct WebSocketTests {
    private func connect() throws -> EmbeddedChannel {
        let decoder = ByteToMessageHandler(WebSocketFrameDecoder(maxFrameSize: 1 << 20))
        let channel = EmbeddedChannel(handlers: [WebSocketFrameEncoder(), decoder, WebSocketHandler()])
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 0)).wait()
        return channel
    }

    private func drain(_ read: () throws -> ByteBuffer?) throws -> [UInt8] {
        var bytes: [UInt8] = []
        while let buffer = try read() { bytes += buffer.readableBytesView }
        return bytes
    }

    private func frame(_ first: UInt8, _ content: [UInt8], mask: [UInt8] = [1, 2, 3, 4]) -> [UInt8] {
        var bytes = [first]
        switch content.count {
        case ..<126: bytes.append(0x80 | UInt8(content.count))
        case ..<65536: bytes += [0xFE, UInt8(content.count >> 8), UInt8(content.count & 255)]
        default: bytes += [0xFF] + (0..<8).map { UInt8(truncatingIfNeeded: content.count >> (56 - 8 * $0)) }
        }
        return bytes + mask + content.enumerated().map { $1 ^ mask[$0 & 3] }
    }

    @Test func bytesComeOutAsTheyWentIn() throws {
        var generator = SeededGenerator(seed: 5)
        let parts = [0, 1, 125, 126, 300, 65_535, 70_000].map { count in
            (0..<count).map { UInt8(truncatingIfNeeded: $0 * 7) }
        }
        // Whole, in fragments, and with a ping in between.
        let stream = parts.flatMap { part in
            let half = part.count / 2
            return frame(0x02, Array(part[..<half])) + frame(0x89, [1, 2]) + frame(0x80, Array(part[half...]))
        }
        let channel = try connect()
        var index = 0
        while index < stream.count {
            let end = min(stream.count, index + Int.random(in: 1...5000, using: &generator))
            try channel.writeInbound(ByteBuffer(bytes: stream[index..<end]))
            index = end
        }
        #expect(try drain { try channel.readInbound() } == parts.flatMap(\.self))
        let pongs: [UInt8] = parts.flatMap { _ in [0x8A, 2, 1, 2] }
        #expect(try drain { try channel.readOutbound() } == pongs)
    }

    @Test(
        arguments: [
            ("without a mask", [0x82, 0x01, 0x41]), ("text", [0x81, 0x81, 0, 0, 0, 0, 0x41]),
            ("with an extension", [0xC2, 0x81, 0, 0, 0, 0, 0x41]), ("of an unknown kind", [0x83, 0x80, 0, 0, 0, 0]),
            ("a ping that is too long", [0x89, 0xFE, 0x01, 0x00, 0, 0, 0, 0]),
        ] as [(String, [UInt8])])
    func isRefused(_ what: String, _ bytes: [UInt8]) throws {
        let channel = try connect()
        let state = try channel.writeInbound(ByteBuffer(bytes: bytes))
        #expect(state.isEmpty && !channel.isActive, "\(what)")
    }
}
