internal import GraphModel
internal import Gzip
internal import HTTPServer
internal import NIOCore

/// gzip in both directions. Streams are packed as they go, so that rows arrive as early as without.
enum Compression {
    private static let level = 2
    /// Below it a packet more or less is no gain; above it the packed answer beside the plain one is too much to hold.
    static let byteCounts = 1400...(64 << 20)
    /// What takes longer is packed and unpacked away from the event loop, which has other connections to serve.
    private static let inlineByteCountMaximum = 64 << 10

    /// Whether the client takes gzip (RFC 9110 12.5.3).
    static func isAccepted(_ fields: HTTPFields) -> Bool {
        guard let accept = fields[.acceptEncoding] else { return false }
        var everything = false
        for coding in accept.lowercased().split(separator: ",") {
            let parts = coding.split(separator: ";").map { $0.filter { $0 != " " } }
            let quality = parts.dropFirst().first { $0.hasPrefix("q=") }.flatMap { Double($0.dropFirst(2)) } ?? 1
            switch parts.first {
            case "gzip", "x-gzip": return quality > 0
            case "*": everything = quality > 0
            default: break
            }
        }
        return everything
    }

    /// The answer packed, if that is worth while.
    static func packed(_ answer: Answer, for head: HTTPRequest) async -> Answer {
        var answer = answer
        switch answer.body {
        case .none: return answer
        case .bytes(let bytes) where !byteCounts.contains(bytes.count): return answer
        case .bytes(let bytes):
            if isAccepted(head.headerFields), let packed = await pack([ByteBuffer(bytes: bytes)], bytes.count) {
                answer.body = .bytes(packed)
                answer.headers.append(HTTPField(name: .contentEncoding, value: "gzip"))
            }
        case .buffers(let buffers):
            let byteCount = buffers.reduce(0) { $0 + $1.readableBytes }
            if !byteCounts.contains(byteCount) { return answer }
            if isAccepted(head.headerFields), let packed = await pack(buffers, byteCount) {
                answer.body = .bytes(packed)
                answer.headers.append(HTTPField(name: .contentEncoding, value: "gzip"))
            }
        case .stream(let stream):
            if isAccepted(head.headerFields) {
                answer.body = .stream { pack(stream()) }
                answer.headers.append(HTTPField(name: .contentEncoding, value: "gzip"))
            }
        }
        // Caches between here and the client must not give the one form to clients that want the other.
        answer.headers.append(HTTPField(name: .vary, value: "Accept-Encoding"))
        return answer
    }

    private static func pack(_ buffers: [ByteBuffer], _ byteCount: Int) async -> [UInt8]? {
        if byteCount <= inlineByteCountMaximum { return pack(buffers) }
        return await withTaskExecutorPreference(globalConcurrentExecutor) { await packElsewhere(buffers) }
    }

    private static func packElsewhere(_ buffers: [ByteBuffer]) async -> [UInt8]? { pack(buffers) }

    private static func pack(_ buffers: [ByteBuffer]) -> [UInt8]? {
        let deflater = Deflater(level: level)
        var packed: [UInt8] = []
        for buffer in buffers {
            guard buffer.withUnsafeReadableBytes({ deflater.deflate($0, .none, into: &packed) }) else { return nil }
        }
        return deflater.deflate(UnsafeRawBufferPointer(start: nil, count: 0), .finished, into: &packed) ? packed : nil
    }

    /// Packs bytes on their way, so that the client can unpack whatever has arrived.
    private static func pack(_ next: @escaping BodyPieces) -> BodyPieces {
        let deflater = Deflater(level: level)
        var hasEnded = false
        return {
            if hasEnded { return nil }
            let pieces = try await next()
            hasEnded = pieces == nil
            var packed: [UInt8] = []
            var isPacked = true
            for piece in pieces ?? [] {
                isPacked = isPacked && piece.withUnsafeReadableBytes { deflater.deflate($0, .none, into: &packed) }
            }
            let nothing = UnsafeRawBufferPointer(start: nil, count: 0)
            guard isPacked, deflater.deflate(nothing, hasEnded ? .finished : .flushed, into: &packed) else {
                throw ConnectionEnds()
            }
            return [ByteBuffer(bytes: packed)]
        }
    }

    // MARK: Requests

    /// The body as the client meant it. Throws `.mediaType` for an encoding that is not known, `.bodyTooLarge` when it is
    /// longer than `maximum` once unpacked, `.invalidRequest` when it is damaged, and `.memoryBudget`.
    static func unpacked(_ body: RequestBody, _ fields: HTTPFields, maximum: Int) async throws(GraphError)
        -> RequestBody
    {
        guard let encoding = fields[.contentEncoding]?.lowercased(), encoding != "identity", !body.bytes.isEmpty else {
            return body
        }
        guard encoding == "gzip" || encoding == "x-gzip" else {
            throw GraphError(.mediaType, "the body is encoded as \(encoding); only gzip is understood here")
        }
        if body.bytes.count <= inlineByteCountMaximum / 8 { return try unpack(body, maximum) }
        let result = await withTaskExecutorPreference(globalConcurrentExecutor) { await unpackElsewhere(body, maximum) }
        return try result.get()
    }

    private static func unpackElsewhere(_ body: RequestBody, _ maximum: Int) async -> Result<RequestBody, GraphError> {
        Result { () throws(GraphError) -> RequestBody in try unpack(body, maximum) }
    }

    private static func unpack(_ packed: RequestBody, _ maximum: Int) throws(GraphError) -> RequestBody {
        let body = packed.bytes
        // zlib counts in 32 bits.
        if body.count > Int(UInt32.max) {
            throw GraphError(.bodyTooLarge, "a compressed body of \(body.count) bytes is too long")
        }
        let inflater = Inflater()
        inflater.give(body, body.count)
        var plain = RequestBody(in: packed.budget)
        var piece = [UInt8](repeating: 0, count: 64 << 10)
        while !inflater.needsInput {
            switch piece.withUnsafeMutableBytes(inflater.inflate(into:)) {
            case .bytes(let count): try plain.append(piece[..<count], expectedCount: maximum)
            case .failure(let what): throw GraphError(.invalidRequest, "the body is not gzip: \(what)")
            }
            if plain.bytes.count > maximum {
                throw GraphError(.bodyTooLarge, "the body is longer than \(maximum) bytes once decompressed")
            }
        }
        if !inflater.isBetweenMembers { throw GraphError(.invalidRequest, "the body is not gzip: it ends too early") }
        return plain
    }
}
