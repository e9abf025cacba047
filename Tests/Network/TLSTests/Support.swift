import FileSystem
import NIOCore
import NIOEmbedded
import NIOTLS
import TLS
import TestSupport
import Testing

/// What those behind a TLS handler see.
final class Recorder: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    private(set) var bytes: [UInt8] = []
    private(set) var errors: [TLSError] = []
    /// Of the handshake; the inner optional is the protocol that both agreed on.
    private(set) var agreement: String??
    private(set) var isInputClosed = false
    private(set) var isInactive = false

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        bytes += unwrapInboundIn(data).readableBytesView
    }
    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let error = error as? TLSError { errors.append(error) } else { Issue.record("\(error)") }
    }
    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .handshakeCompleted(let name)? = event as? TLSUserEvent { agreement = .some(name) }
        if case .inputClosed? = event as? ChannelEvent { isInputClosed = true }
    }
    func channelInactive(context: ChannelHandlerContext) { isInactive = true }

    /// The symbolic reasons of all errors.
    var reasons: [String] { errors.map(\.reason) }
}

/// The socket that an ``EmbeddedChannel`` lacks: it can be closed for writing alone, and calls back while it is written to.
final class Socket: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer
    /// Called once, in the middle of a write.
    var interruption: (() -> Void)?

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        context.write(data, promise: promise)
        let interrupt = interruption
        interruption = nil
        interrupt?()
    }
    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if mode == .output { promise?.succeed() } else { context.close(mode: mode, promise: promise) }
    }
}

/// One end of a connection without a socket.
final class End {
    let channel = EmbeddedChannel()
    let recorder = Recorder()
    let socket = Socket()

    init(_ context: TLSContext, _ role: TLSRole, allowsHalfClosure: Bool = false) throws {
        channel.allowRemoteHalfClosure = allowsHalfClosure
        try channel.pipeline.syncOperations.addHandlers([socket, TLSHandler(context, role), recorder])
        channel.connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: 1), promise: nil)
    }

    /// An open channel keeps itself.
    deinit {
        channel.close(promise: nil)
        letTimePass()
    }

    /// Takes what this end has sent.
    func sent() throws -> [UInt8] {
        var bytes: [UInt8] = []
        while let part = try channel.readOutbound(as: ByteBuffer.self) { bytes += part.readableBytesView }
        return bytes
    }

    func receive(_ bytes: some Collection<UInt8>) throws { try channel.writeInbound(ByteBuffer(bytes: bytes)) }

    func write(_ bytes: [UInt8]) { channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil) }

    /// Deadlines of closing pass.
    func letTimePass() { channel.embeddedEventLoop.advanceTime(by: .seconds(10)) }
}

/// Two ends whose bytes travel in pieces of random size.
final class Pair {
    let client: End
    let server: End
    private var generator: SeededGenerator
    /// The longest piece.
    private let pieceMaximum: Int

    init(client: End, server: End, seed: UInt64 = 1, pieceMaximum: Int = 5000) throws {
        self.client = client
        self.server = server
        self.pieceMaximum = pieceMaximum
        generator = SeededGenerator(seed: seed)
        try exchange()
    }

    /// Both ends trust each other.
    convenience init(seed: UInt64 = 1, pieceMaximum: Int = 5000, allowsHalfClosure: Bool = false) throws {
        let made = try SelfMade()
        try self.init(
            client: End(made.client(), .client(host: "localhost"), allowsHalfClosure: allowsHalfClosure),
            server: End(made.server(), .server, allowsHalfClosure: allowsHalfClosure), seed: seed,
            pieceMaximum: pieceMaximum)
        #expect(client.recorder.agreement != nil && server.recorder.agreement != nil)
    }

    /// Carries bytes until neither end has more to say.
    func exchange() throws {
        while true {
            let (fromClient, fromServer) = (try client.sent(), try server.sent())
            if fromClient.isEmpty && fromServer.isEmpty { return }
            try carry(fromClient, to: server)
            try carry(fromServer, to: client)
        }
    }

    private func carry(_ bytes: [UInt8], to end: End) throws {
        var rest = bytes[...]
        while !rest.isEmpty {
            let piece = rest.prefix(Int.random(in: 1...pieceMaximum, using: &generator))
            rest = rest.dropFirst(piece.count)
            if end.channel.isActive { try end.receive(piece) }
        }
    }
}

/// A certificate that vouches for itself, and contexts in which it counts.
struct SelfMade {
    let key: PrivateKey
    let certificates: Certificates

    init(names: [String] = ["localhost", "127.0.0.1"], beginsSecondsAgo: Int = 60, validSeconds: Int = 3600) throws {
        key = try PrivateKey.makeP256()
        certificates = try Certificates.selfSigned(
            by: key, commonName: "a test", names: names, beginsSecondsAgo: beginsSecondsAgo, validSeconds: validSeconds)
    }

    func server(protocols: [String] = []) throws -> TLSContext {
        try TLSContext(
            identity: .init(certificates: certificates, key: key), trust: .nobody, protocols: protocols,
            allowsResumption: true)
    }
    func client() throws -> TLSContext { try TLSContext(identity: nil, trust: .authorities(certificates)) }
}

/// A context from the files of a test's own authority, for both ends.
func memberContext(_ files: TestCertificates, _ name: String, showsCertificate: Bool = true) throws -> TLSContext {
    func read(_ path: String) throws -> [UInt8] { try POSIXFileSystem().readAll(path) }
    return try TLSContext(
        identity: showsCertificate
            ? .init(
                certificates: try Certificates(pem: read(files.certificate(name))),
                key: try PrivateKey(pem: read(files.key(name)))) : nil,
        trust: .authorities(try Certificates(pem: read(files.authority))))
}

func randomBytes(_ count: Int, seed: UInt64) -> [UInt8] {
    var generator = SeededGenerator(seed: seed)
    return (0..<count).map { _ in UInt8.random(in: .min ... .max, using: &generator) }
}
