internal import ArgumentParser
internal import FileSystem
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix

/// The limit for HTTP: NIO's own pipeline, with a handler that answers the same bytes each time.
struct BareHTTPCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bare-http", abstract: "Serve a static JSON body until TERM, at a port chosen by the kernel.")

    @Option(help: "Length of the body.")
    var bytes = 1500

    @Option(help: "Before each answer, another thread appends 256 bytes to a file in this directory and syncs them.")
    var syncsIn: String?

    func run() async throws {
        let disk = try syncsIn.map(SyncingThread.init)
        let body = ByteBuffer(string: "{\"data\": \"" + String(repeating: "x", count: max(0, bytes - 12)) + "\"}")
        let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(ChannelOptions.backlog, value: 1024)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    try pipeline.configureHTTPServerPipeline()
                    try pipeline.addHandler(StaticAnswer(body, disk))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        StandardStream.output.writeLine("ready http://127.0.0.1:\(server.localAddress?.port ?? 0)/")
        try await server.closeFuture.get()
    }
}

/// The least that a server does for a durable write whose event loop must not wait.
private final class SyncingThread: Sendable {
    private let thread = NIOThreadPool(numberOfThreads: 1)
    private let disk: Monitor<DiskRate>

    init(directory: String) throws {
        disk = Monitor(try DiskRate(directory: directory))
        thread.start()
    }

    func sync(for eventLoop: any EventLoop) -> EventLoopFuture<Void> {
        thread.runIfActive(eventLoop: eventLoop) { [disk] in try disk.withLock { try $0.appendAndSync() } }
    }
}

private final class StaticAnswer: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let body: ByteBuffer
    private let disk: SyncingThread?

    init(_ body: ByteBuffer, _ disk: SyncingThread?) { (self.body, self.disk) = (body, disk) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .end = unwrapInboundIn(data) else { return }
        guard let disk else { return answer(context) }
        disk.sync(for: context.eventLoop).assumeIsolated().whenComplete { outcome in
            if case .success = outcome { self.answer(context) } else { context.close(promise: nil) }
        }
    }

    private func answer(_ context: ChannelHandlerContext) {
        let fields: HTTPHeaders = ["Content-Type": "application/json", "Content-Length": "\(body.readableBytes)"]
        context.write(
            wrapOutboundOut(.head(HTTPResponseHead(version: .http1_1, status: .ok, headers: fields))), promise: nil)
        context.write(wrapOutboundOut(.body(.byteBuffer(body))), promise: nil)
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }
}
