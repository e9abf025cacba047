import CHeap
import COpenSSL
import Glibc
import NIOCore
import NIOPosix
import NIOTLS
import TLS
import TestSupport
import Testing

/// Through real sockets of the loopback.
@Suite struct SocketTests {
    private static let group = MultiThreadedEventLoopGroup.singleton

    /// Both ends send 100 MB at once, read late and little, and get what the other sent.
    @Test func slowReadersGetEverythingAndNothingPilesUp() async throws {
        let made = try SelfMade()
        let (serverContext, clientContext) = (try made.server(), try made.client())
        let byteCount = 100 << 20
        let atServer = Self.group.next().makePromise(of: Exchange.Outcome.self)
        let atClient = Self.group.next().makePromise(of: Exchange.Outcome.self)
        let server = try await ServerBootstrap(group: Self.group)
            .childChannelOption(.autoRead, value: false)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers([
                        TLSHandler(serverContext, .server), Exchange(seed: 1, byteCount: byteCount, atServer),
                    ])
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let client = try await ClientBootstrap(group: Self.group)
            .channelOption(.autoRead, value: false)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers([
                        TLSHandler(clientContext, .client(host: "127.0.0.1")),
                        Exchange(seed: 2, byteCount: byteCount, atClient),
                    ])
                }
            }
            .connect(to: try #require(server.localAddress)).get()
        let (first, second) = (try await atServer.futureResult.get(), try await atClient.futureResult.get())
        #expect(first.received == second.sent && second.received == first.sent)
        #expect(first.received != second.received)
        // A read brings what the socket had at that moment, not what the peer has to say.
        #expect(first.longestBurst <= 4 << 20 && second.longestBurst <= 4 << 20)
        try await client.close().get()
        try await server.close().get()
    }

    @Test func handshakesLeaveNoMemoryBehind() async throws {
        let made = try SelfMade()
        let (serverContext, clientContext) = (try made.server(), try made.client())
        let server = try await ServerBootstrap(group: Self.group)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandlers([TLSHandler(serverContext, .server), Quiet()])
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let address = try #require(server.localAddress)
        func connect(_ count: Int) async throws {
            for _ in 0..<count {
                let agreed = Self.group.next().makePromise(of: Void.self)
                let client = try await ClientBootstrap(group: Self.group)
                    .channelInitializer { channel in
                        channel.eventLoop.makeCompletedFuture {
                            try channel.pipeline.syncOperations.addHandlers([
                                TLSHandler(clientContext, .client(host: "127.0.0.1")), Quiet(agreed),
                            ])
                        }
                    }
                    .connect(to: address).get()
                try await agreed.futureResult.get()
                try await client.close().get()
            }
        }
        // Other tests of this process take memory and give it back: what stays behind shows in every round.
        var growths: [Int] = []
        for _ in 0..<10 {
            let before = usedByteCount()
            try await connect(200)
            growths.append(usedByteCount() - before)
        }
        #expect(growths.min()! < 200 * 256, "\(growths)")
        try await server.close().get()
    }
}

/// Bytes that are allocated at the moment.
private func usedByteCount() -> Int {
    let information = mallinfo2()
    return Int(information.uordblks + information.hblkhd)
}

private final class Quiet: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    private var agreed: EventLoopPromise<Void>?

    init(_ agreed: EventLoopPromise<Void>? = nil) { self.agreed = agreed }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .handshakeCompleted? = event as? TLSUserEvent { agreed?.succeed() }
    }
    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        agreed?.fail(error)
        context.close(promise: nil)
    }
}

/// Sends bytes as fast as the socket takes them, and reads the peer's with pauses.
private final class Exchange: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    struct Outcome: Sendable {
        let sent: [UInt8]
        let received: [UInt8]
        /// Most bytes that one call of `read` brought.
        let longestBurst: Int
    }

    private let promise: EventLoopPromise<Outcome>
    private let part: [UInt8]
    private var generator: SeededGenerator
    private var unsent: Int
    private var unread: Int
    private var sent = Digest()
    private var received = Digest()
    private var burst = 0
    private var longestBurst = 0
    private var isDone = false

    init(seed: UInt64, byteCount: Int, _ promise: EventLoopPromise<Outcome>) {
        generator = SeededGenerator(seed: seed)
        part = randomBytes(300_000, seed: seed)
        unsent = byteCount
        unread = byteCount
        self.promise = promise
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case .handshakeCompleted? = event as? TLSUserEvent else { return }
        send(context)
        context.read()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) { send(context) }

    private func send(_ context: ChannelHandlerContext) {
        while unsent > 0, context.channel.isWritable {
            let bytes = part.prefix(min(unsent, Int.random(in: 1...part.count, using: &generator)))
            unsent -= bytes.count
            sent.add(bytes)
            context.write(wrapOutboundOut(ByteBuffer(bytes: bytes)), promise: nil)
            if unsent == 0 || Bool.random(using: &generator) || !context.channel.isWritable { context.flush() }
        }
        finishWhenDone()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data)
        unread -= bytes.readableBytes
        burst += bytes.readableBytes
        received.add(bytes.readableBytesView)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        longestBurst = max(longestBurst, burst)
        burst = 0
        finishWhenDone()
        let pause = Int64.random(in: 0...200, using: &generator)
        context.eventLoop.assumeIsolated().scheduleTask(in: .microseconds(pause)) { context.read() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { promise.fail(error) }

    private func finishWhenDone() {
        guard unsent == 0, unread == 0, !isDone else { return }
        isDone = true
        promise.succeed(Outcome(sent: sent.value, received: received.value, longestBurst: longestBurst))
    }
}

/// SHA-256 of bytes that come in parts.
private struct Digest {
    private final class State {
        let pointer = EVP_MD_CTX_new()
        init() { EVP_DigestInit_ex(pointer, EVP_sha256(), nil) }
        deinit { EVP_MD_CTX_free(pointer) }
    }
    private let state = State()

    mutating func add(_ bytes: some Collection<UInt8>) {
        _ = bytes.withContiguousStorageIfAvailable { EVP_DigestUpdate(state.pointer, $0.baseAddress, $0.count) }
    }

    /// To be taken once.
    var value: [UInt8] {
        var bytes = [UInt8](repeating: 0, count: 32)
        EVP_DigestFinal_ex(state.pointer, &bytes, nil)
        return bytes
    }
}
