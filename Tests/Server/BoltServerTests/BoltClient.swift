import BoltProtocol
import BoltServer
import Database
import GraphModel
import NIOCore
import Storage
import TestSupport

/// A server over a store in memory, with the port where it speaks Bolt.
func withBolt(
    _ configure: (inout BoltService.Options) -> Void = { _ in },
    _ body: (_ client: HTTPClient, _ database: Database) async throws -> Void
) async throws {
    let database = Database(try SingleDatabase(try storeInMemory()))
    var options = BoltService.Options()
    options.port = 0
    configure(&options)
    let service = BoltService(database, options: options)
    let port = try await service.start()
    var failure: (any Error)?
    do { try await body(HTTPClient(port: port), database) } catch { failure = error }
    await service.stop(limit: 5000)
    await database.close()
    if let failure { throw failure }
}

/// What a server answers to one request.
struct Answer: Equatable {
    enum Kind: UInt8 { case success = 0x70, record, ignored = 0x7E, failure }
    let kind: Kind
    /// Of a record its values, else the metadata.
    let fields: Value

    static func == (a: Answer, b: Answer) -> Bool { a.kind == b.kind && a.fields.isSame(as: b.fields) }

    subscript(_ key: String) -> Value? { if case .map(let map) = fields { map[key] } else { nil } }
    /// The code of a failure of version 5.4, without what all have in common.
    var code: String {
        guard case .string(let code)? = self["code"] else { return "" }
        return code.text.split(separator: ".").suffix(2).joined(separator: ".")
    }
}

/// Speaks Bolt over a blocking connection, message by message.
struct BoltClient {
    let connection: ClientConnection

    /// - Parameter logsOn: whether it introduces itself and logs on.
    init(_ connection: ClientConnection, logsOn: Bool = true) throws(ClientError) {
        self.connection = connection
        try connection.write(Handshake.preamble + [0, 0, 4, 5] + [UInt8](repeating: 0, count: 12))
        guard try connection.take(4) == [0, 0, 4, 5] else { throw ClientError(description: "no version 5.4") }
        guard logsOn else { return }
        try send(0x01, .map([("user_agent", .string("test"))]))
        try send(0x6A, .map([("scheme", .string("basic"))]))
        for _ in 0..<2 where try answer().kind != .success { throw ClientError(description: "no login") }
    }

    static func bytes(_ tag: UInt8, _ fields: [Value]) throws(ClientError) -> [UInt8] {
        var writer = PackStreamWriter()
        writer.beginMessage(tag, fieldCount: UInt8(fields.count))
        do {
            let transaction = try emptyTransaction()
            for field in fields { writer.value(field, ValueForm(), in: transaction) }
        } catch { throw ClientError(description: "\(error)") }
        writer.endMessage()
        return Array(writer.take().readableBytesView)
    }

    func send(_ tag: UInt8, _ fields: Value...) throws(ClientError) {
        try connection.write(try Self.bytes(tag, fields))
    }

    func run(_ text: String, _ extra: Value = .map([])) throws(ClientError) {
        try send(0x10, .string(text), .map([]), extra)
    }
    func pull(_ count: Int64 = -1) throws(ClientError) { try send(0x3F, .map([("n", .integer(count))])) }
    func reset() throws(ClientError) { try send(0x0F) }

    func answer() throws(ClientError) -> Answer {
        var message = ByteBuffer()
        while true {
            let length = try connection.take(2)
            let count = Int(length[0]) << 8 | Int(length[1])
            if count > 0 { message.writeBytes(try connection.take(count)) } else if message.readableBytes > 0 { break }
        }
        var reader = PackStreamReader(message)
        do throws(GraphError) {
            let (tag, fieldCount) = try reader.message()
            guard let kind = Answer.Kind(rawValue: tag) else { throw GraphError(.general, "an answer of kind \(tag)") }
            return Answer(kind: kind, fields: fieldCount == 0 ? .null : try reader.value())
        } catch { throw ClientError(description: error.message) }
    }

    /// All answers up to one that is no record; that one last.
    func answers() throws(ClientError) -> [Answer] {
        var answers = [try answer()]
        while answers.last?.kind == .record { answers.append(try answer()) }
        return answers
    }

    /// Whether the server has closed the connection, and sent nothing more.
    func isClosed() -> Bool { (try? connection.rest())?.isEmpty ?? true }
}

extension Value {
    static func map(_ entries: [(key: String, value: Value)]) -> Value { .map(MapValue(entries)) }
}
