internal import BoltServer
internal import FileSystem
internal import GraphModel
internal import NIOCore
internal import NIOPosix
internal import Transport

/// One Bolt connection, for a thread that may block. It speaks version 5.0.
final class BoltLink {
    enum Request: UInt8 {
        case hello = 0x01
        case reset = 0x0F
        case run = 0x10
        case begin = 0x11
        case commit = 0x12
        case pull = 0x3F
        case route = 0x66
    }

    fileprivate struct Received {
        var bytes = ByteBuffer()
        /// Why the connection has ended.
        var end: String?
    }

    private let received = Monitor(Received())
    private let channel: any Channel
    private var chunks = ChunkReader(byteCountMaximum: 1 << 30)
    private var writer = PackStreamWriter()
    private var unansweredCount = 0
    /// Called every 20 ms of a wait, which ends when it throws.
    var checkIn: () throws -> Void = {}

    private static let version: UInt32 = 5
    private static let greetingNanoseconds: UInt64 = 10_000_000_000

    init(_ destination: Destination) throws {
        let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).channelInitializer {
            [received] channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.addHandler(Receiver(received))
                if case .server(let server, let security?, _) = destination {
                    try security.secure(channel, host: server.host)
                }
            }
        }
        switch destination {
        case .process(let connect): channel = try bootstrap.withConnectedSocket(connect()).wait()
        case .server(let server, _, _):
            guard let connected = try? bootstrap.connect(host: server.host, port: server.port).wait() else {
                throw ShellError("no server answers at \(server): start one, or name its Bolt port with --address")
            }
            channel = connected
        }
        var greeting = ByteBuffer()
        for word in [0x6060_B017, Self.version, 0, 0, 0] { greeting.writeInteger(word) }
        channel.writeAndFlush(greeting, promise: nil)
        let chosen = received.wait(untilNanoseconds: monotonicNanoseconds() + Self.greetingNanoseconds) {
            $0.bytes.readInteger(as: UInt32.self) ?? $0.end.map { _ in 0 }
        }
        guard chosen == Self.version else {
            let reason = received.withLock { $0.end }.map { " (\($0))" } ?? ""
            throw ShellError("the server does not answer in Bolt 5\(reason): check the port, and whether it needs TLS")
        }
    }

    deinit { channel.close(promise: nil) }

    var isOpen: Bool { received.withLock { $0.end == nil } }

    /// Queues a request. It leaves when an answer is awaited.
    func send(_ request: Request, _ fields: Value...) {
        writer.beginMessage(request.rawValue, fieldCount: UInt8(fields.count))
        for field in fields { writer.value(field, ValueForm(), in: nil) }
        writer.endMessage()
        unansweredCount += 1
    }

    /// Waits for the answer to the oldest request, and returns its summary. After a throw, call ``reset()``.
    @discardableResult
    func answer(_ take: (Row) throws -> Void = { _ in }) throws -> Value {
        while true {
            let row = Row()
            var reader = PackStreamReader(try nextMessage())
            reader.readEntity = row.readEntity
            let (tag, fieldCount) = try reader.message()
            let content = fieldCount > 0 ? try reader.value() : .null
            switch tag {
            case Self.success: return content
            case Self.record:
                row.values = content.elements
                try take(row)
            default: throw ShellError(content[field: "message"].string, code: content[field: "code"].string)
            }
        }
    }

    private static let (success, record): (UInt8, UInt8) = (0x70, 0x71)

    /// Ends what runs, and rolls back.
    func reset() throws {
        send(.reset)
        while unansweredCount > 0 { _ = try nextMessage() }
    }

    private func nextMessage() throws -> ByteBuffer {
        if writer.byteCount > 0 { channel.writeAndFlush(writer.take(), promise: nil) }
        while true {
            if let message = try chunks.next() {
                if message.getInteger(at: message.readerIndex + 1) != Self.record { unansweredCount -= 1 }
                return message
            }
            try checkIn()
            let news = received.wait(untilNanoseconds: monotonicNanoseconds() + 20_000_000) { received -> Received? in
                defer { received.bytes = ByteBuffer() }
                return received.bytes.readableBytes > 0 || received.end != nil ? received : nil
            }
            guard var news else { continue }
            if news.bytes.readableBytes == 0, let end = news.end {
                throw ShellError("\(end): the last statement may or may not have taken effect")
            }
            chunks.append(&news.bytes)
        }
    }
}

private final class Receiver: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let received: Monitor<BoltLink.Received>

    init(_ received: Monitor<BoltLink.Received>) { self.received = received }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received.change { _ = $0.bytes.writeImmutableBuffer(unwrapInboundIn(data)) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { end("\(error)") }

    func channelInactive(context: ChannelHandlerContext) { end("the server has closed the connection") }

    private func end(_ reason: String) {
        received.change { $0.end = $0.end ?? reason }
    }
}
