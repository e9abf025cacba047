internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import NIOPosix

/// A protocol as a load generator speaks it: bytes that are sent as they are, and answers of which only the ends are looked
/// for. So both protocols cost the generator as little as possible.
protocol LoadProtocol {
    /// Sent when the connection is there; nil: nothing. Its answers are counted by ``takeAnswers(_:)`` as well.
    static var greeting: (bytes: [UInt8], answerCount: Int)? { get }
    mutating func write(_ id: Int, to buffer: inout ByteBuffer)
    /// Takes whole answers off what came, and returns how many there were.
    mutating func takeAnswers(_ buffer: inout ByteBuffer) throws(GraphError) -> Int
}

/// Connections that ask for one entity after the other, for a time.
struct LoadClient {
    struct Outcome {
        var rate: Double
        /// In nanoseconds, sorted.
        var latencies: [UInt64]
    }

    /// - Parameter depth: requests that a connection has under way at once.
    static func run<P: LoadProtocol>(
        _ makeProtocol: @escaping @Sendable () -> P, port: Int, connectionCount: Int, depth: Int, idCount: Int,
        seconds: Double
    ) async throws -> Outcome {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let start = monotonicNanoseconds()
        let end = start + UInt64(seconds * 1e9)
        var results: [EventLoopFuture<[UInt64]>] = []
        for number in 0..<connectionCount {
            let promise = group.next().makePromise(of: [UInt64].self)
            results.append(promise.futureResult)
            _ = try await ClientBootstrap(group: group)
                .channelOption(ChannelOptions.socketOption(.tcp_nodelay), value: 1)
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        let handler = LoadHandler(
                            makeProtocol(), depth: depth, idCount: idCount, seed: UInt64(number + 1), end: end, promise)
                        try channel.pipeline.syncOperations.addHandler(handler)
                    }
                }
                .connect(host: "127.0.0.1", port: port).get()
        }
        var latencies: [UInt64] = []
        for result in results { latencies += try await result.get() }
        let duration = Double(monotonicNanoseconds() - start) / 1e9
        try await group.shutdownGracefully()
        return Outcome(rate: Double(latencies.count) / duration, latencies: latencies.sorted())
    }
}

private final class LoadHandler<P: LoadProtocol>: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private var exchange: P
    private let depth: Int
    private let idCount: Int
    private let end: UInt64
    private let promise: EventLoopPromise<[UInt64]>
    private var random: FixedRandom
    private var received = ByteBuffer()
    private var greetingCount = P.greeting?.answerCount ?? 0
    private var sent = CircularBuffer<UInt64>()
    private var latencies: [UInt64] = []

    init(
        _ exchange: P, depth: Int, idCount: Int, seed: UInt64, end: UInt64, _ promise: EventLoopPromise<[UInt64]>
    ) {
        self.exchange = exchange
        self.depth = depth
        self.idCount = idCount
        self.end = end
        self.promise = promise
        random = FixedRandom(seed: seed)
    }

    func channelActive(context: ChannelHandlerContext) {
        if let greeting = P.greeting {
            context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: greeting.bytes)), promise: nil)
        } else {
            ask(context, depth)
        }
    }

    private func ask(_ context: ChannelHandlerContext, _ count: Int) {
        let now = monotonicNanoseconds()
        guard now < end else {
            if sent.isEmpty { context.close(promise: nil) }
            return
        }
        var buffer = context.channel.allocator.buffer(capacity: 256 * count)
        for _ in 0..<count {
            exchange.write(random.next(below: idCount), to: &buffer)
            sent.append(now)
        }
        context.writeAndFlush(wrapOutboundOut(buffer), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        if received.readableBytes == 0 { received = bytes } else { received.writeBuffer(&bytes) }
        do throws(GraphError) {
            var count = try exchange.takeAnswers(&received)
            if greetingCount > 0 {
                greetingCount -= count
                if greetingCount == 0 { ask(context, depth) }
                return
            }
            let now = monotonicNanoseconds()
            let answerCount = count
            while count > 0, let start = sent.popFirst() {
                latencies.append(now - start)
                count -= 1
            }
            if answerCount > 0 { ask(context, answerCount) }
        } catch {
            promise.fail(error)
            context.close(promise: nil)
        }
    }

    func channelInactive(context: ChannelHandlerContext) { promise.succeed(latencies) }
}
