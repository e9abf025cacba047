import NIOCore
import NIOEmbedded
import TLS
import Testing

@Suite struct ClosingTests {
    @Test func closingSendsEverythingAndWaitsForThePeer() throws {
        let pair = try Pair()
        pair.client.channel.write(ByteBuffer(repeating: 1, count: 100_000), promise: nil)
        let closed = pair.client.channel.close()
        #expect(pair.client.channel.isActive)
        try pair.exchange()
        try closed.wait()
        #expect(pair.server.recorder.bytes.count == 100_000)
        #expect(!pair.client.channel.isActive && !pair.server.channel.isActive)
        #expect(pair.client.recorder.errors.isEmpty && pair.server.recorder.errors.isEmpty)
        #expect(pair.server.recorder.isInactive && !pair.server.recorder.isInputClosed)
    }

    @Test func aPeerThatDoesNotAnswerIsNotWaitedForForever() throws {
        let pair = try Pair()
        let closed = pair.client.channel.close()
        let again = pair.client.channel.close()
        let late = pair.client.channel.writeAndFlush(ByteBuffer(string: "late"))
        #expect(throws: ChannelError.ioOnClosedChannel) { try late.wait() }
        #expect(pair.client.channel.isActive)
        pair.client.letTimePass()
        #expect(!pair.client.channel.isActive)
        try closed.wait()
        try again.wait()
    }

    @Test func aHalfClosedConnectionStillAnswers() throws {
        let pair = try Pair(allowsHalfClosure: true)
        pair.client.write([1, 2, 3])
        let ended = pair.client.channel.close(mode: .output)
        try ended.wait()
        let late = pair.client.channel.writeAndFlush(ByteBuffer(string: "late"))
        #expect(throws: ChannelError.outputClosed) { try late.wait() }
        try pair.exchange()
        #expect(pair.server.recorder.bytes == [1, 2, 3])
        #expect(pair.server.recorder.isInputClosed && pair.server.channel.isActive)
        pair.server.write([UInt8](repeating: 9, count: 50_000))
        try pair.exchange()
        #expect(pair.client.recorder.bytes.count == 50_000)
        // TCP's own end is no news after TLS's.
        pair.server.channel.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        #expect(pair.server.recorder.errors.isEmpty)
        let closed = pair.server.channel.close()
        try closed.wait()
        try pair.exchange()
        #expect(!pair.client.channel.isActive && !pair.server.channel.isActive)
        #expect(pair.client.recorder.errors.isEmpty)
    }

    @Test func anEndWithoutAWordIsSaid() throws {
        let first = try Pair()
        first.client.write([1])
        try first.exchange()
        first.server.channel.pipeline.fireChannelInactive()
        #expect(first.server.recorder.errors.map(\.code) == [.uncleanEnd])
        #expect(first.server.recorder.bytes == [1] && first.server.recorder.isInactive)

        // With half-closed connections, what is left of it can be written to.
        let second = try Pair(allowsHalfClosure: true)
        second.server.channel.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        #expect(second.server.recorder.errors.map(\.code) == [.uncleanEnd])
        #expect(second.server.recorder.isInputClosed)
        second.server.write([2])
        try second.exchange()
        #expect(second.client.recorder.bytes == [2])
    }

    @Test func closingBeforeTheHandshakeClosesAtOnce() throws {
        let client = try End(SelfMade().client(), .client(host: "localhost"))
        let write = client.channel.writeAndFlush(ByteBuffer(string: "never"))
        try client.channel.close().wait()
        #expect(throws: ChannelError.ioOnClosedChannel) { try write.wait() }
        #expect(!client.channel.isActive && client.recorder.errors.isEmpty)
    }
}
