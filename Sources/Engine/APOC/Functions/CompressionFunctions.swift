internal import GraphModel
internal import Gzip
internal import ProcedureAPI

/// `apoc.util.compress` and `decompress`. What they make is held to the statement's memory as it grows.
enum CompressionFunctions {
    static let all: [UserFunction] = [
        UserFunction("apoc.util.compress", [.string("data"), .config], .any, "A string as compressed bytes.") {
            context, arguments throws(GraphError) in
            let (method, charset) = try settings(arguments, context)
            var plain: [UInt8] = []
            var meter = context.makeMeter()
            try charset.forEachByte(of: arguments.string(0), context) { byte throws(GraphError) in
                try meter.add(copyCount)
                plain.append(byte)
            }
            return .bytes(BytesValue(try compressed(plain, method, context)))
        },
        UserFunction("apoc.util.decompress", [.any("data"), .config], .string, "The string in compressed bytes.") {
            context, arguments throws(GraphError) in
            guard case .bytes(let packed) = arguments[0] else { throw arguments.wrong(0, "a byte array", arguments[0]) }
            let (method, charset) = try settings(arguments, context)
            return .string(charset.text(of: try decompressed(Array(packed.bytes), method, arguments, context)))
        },
    ]

    private enum Method: String, CaseIterable {
        case none = "NONE"
        case gzip = "GZIP"
        /// zlib's format (RFC 1950): the same stream as gzip's, between another header and another checksum.
        case deflate = "DEFLATE"
    }

    /// An array that may be about to double, and what is made of it.
    private static let copyCount: Int = 4
    private static let pieceByteCount: Int = 64 << 10
    private static let defaultLevel: Int = 6
    private static let gzipHeaderByteCount: Int = 10
    private static let gzipTrailerByteCount: Int = 8
    private static let zlibHeader: [UInt8] = [0x78, 0x9C]

    private static func settings(_ arguments: Arguments, _ context: any ProcedureContext) throws(GraphError) -> (
        Method, Charset
    ) {
        try arguments.options(1, context) { options throws(GraphError) -> (Method, Charset) in
            (try options.choice("compression") ?? Method.gzip, try options.choice("charset") ?? Charset.utf8)
        }
    }

    private static func compressed(_ plain: [UInt8], _ method: Method, _ context: any ProcedureContext)
        throws(GraphError) -> [UInt8]
    {
        if method == .none { return plain }
        let deflater = Deflater(level: defaultLevel)
        var packed: [UInt8] = []
        for start in stride(from: 0, through: plain.count, by: pieceByteCount) {
            try context.check()
            let piece = plain[start...].prefix(pieceByteCount)
            let end: Deflater.End = piece.count < pieceByteCount ? .finished : .none
            guard piece.withUnsafeBytes({ deflater.deflate($0, end, into: &packed) }) else {
                throw GraphError(.queryMemory, "there is no memory to compress: try again later")
            }
        }
        if method == .gzip { return packed }
        let stream = packed.dropFirst(gzipHeaderByteCount).dropLast(gzipTrailerByteCount)
        return zlibHeader + Array(stream) + adlerChecksum(plain)
    }

    private static func decompressed(
        _ packed: [UInt8], _ method: Method, _ arguments: Arguments, _ context: any ProcedureContext
    ) throws(GraphError) -> [UInt8] {
        if method == .none {
            try context.requireRoom(forValueOf: copyCount * packed.count)
            return packed
        }
        let isRaw = method == .deflate
        let input = isRaw ? Array(packed.dropFirst(zlibHeader.count)) : packed
        let inflater = Inflater(isRaw: isRaw)
        inflater.give(input, input.count)
        var piece = [UInt8](repeating: 0, count: pieceByteCount)
        var plain: [UInt8] = []
        while !inflater.needsInput, !(isRaw && inflater.isBetweenMembers) {
            try context.check()
            switch piece.withUnsafeMutableBytes({ inflater.inflate(into: $0) }) {
            case .failure(let problem): throw arguments.invalid("\(problem): is it \(method.rawValue)?")
            case .bytes(let count):
                try context.requireRoom(forValueOf: copyCount * (plain.count + count))
                plain += piece[..<count]
            }
        }
        guard inflater.isBetweenMembers, !isRaw || inflater.unusedInput == adlerChecksum(plain) else {
            throw arguments.invalid("the compressed data is cut off or damaged: is it \(method.rawValue)?")
        }
        return plain
    }

    /// Adler-32, the highest byte first.
    private static func adlerChecksum(_ bytes: [UInt8]) -> [UInt8] {
        let modulus: UInt32 = 65521
        var low: UInt32 = 1
        var high: UInt32 = 0
        for byte in bytes {
            low = (low + UInt32(byte)) % modulus
            high = (high + low) % modulus
        }
        return [high >> 8, high, low >> 8, low].map { UInt8(truncatingIfNeeded: $0) }
    }
}
