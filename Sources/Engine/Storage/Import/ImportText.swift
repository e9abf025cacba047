internal import FileSystem
internal import GraphModel

/// The text of an input file, converted to UTF-8 with `\n` at the ends of lines. A file that is UTF-8 already is read
/// straight into the caller's buffer. Text in another encoding is decoded piece by piece.
struct ImportText {
    private var source: ImportSource
    /// nil when the file is UTF-8.
    private var decoder: TextDecoder?
    private var rewriter: DialectRewriter?
    /// Whether lines end with `\r` alone, as on old Macs.
    private let hasOnlyReturns: Bool
    /// Text that was read but not handed out yet.
    private var ready: [UInt8] = []
    private var readyStart = 0
    private var isAtEnd = false
    /// A message for the user when the encoding was worked out from the file; nil for UTF-8.
    let note: String?
    /// Whether the encoding is certain. Wrong bytes then concern only their own rows.
    let isDeclared: Bool

    private static let headByteCount = 64 << 10

    var byteCount: UInt64 { source.byteCount }
    var consumedByteCount: UInt64 { source.consumedByteCount }
    /// Text that was read but not handed out yet. Before the first ``read(into:)`` it is the beginning of the file, at
    /// least 64 KiB of it if the file is that long.
    var head: ArraySlice<UInt8> { ready[readyStart...] }

    /// - Parameters:
    ///   - encoding: the encoding that the user has named; nil when it must be worked out. A byte order mark wins over
    ///     both.
    ///   - quote: the character around fields that may contain line breaks; nil for none.
    /// - Throws: `.argumentError` when the file cannot be opened.
    init(
        _ path: String, _ fileSystem: any FileSystem, blockByteCount: Int, encoding: TextEncoding?, quote: UInt8?,
        rewriter: DialectRewriter?
    ) throws(GraphError) {
        try self.init(
            try ImportSource(path, fileSystem, blockByteCount: blockByteCount), name: path, encoding: encoding,
            quote: quote, rewriter: rewriter)
    }

    init(_ source: ImportSource, name path: String, encoding: TextEncoding?, quote: UInt8?, rewriter: DialectRewriter?)
        throws(GraphError)
    {
        var source = source
        let head = try Self.read(&source, Self.headByteCount)
        isAtEnd = head.count < Self.headByteCount
        let marked = TextEncoding.marked(head[...])
        // A byte order mark is certain. A guess from the content counts only if the user has named no encoding.
        let found = marked.flatMap { $0.markByteCount > 0 || encoding == nil ? $0.encoding : nil } ?? encoding ?? .utf8
        let text = head[(marked.map { $0.encoding == found ? $0.markByteCount : 0 } ?? 0)...]
        if found == .utf8 {
            ready = Array(text)
        } else {
            var decoder = TextDecoder(found)
            var decoded: [UInt8] = []
            let isWhole = isAtEnd
            text.withUnsafeBufferPointer { decoder.decode($0, isAtEnd: isWhole, into: &decoded) }
            self.decoder = decoder
            ready = decoded
        }
        self.source = source
        // A rewritten separator is no UTF-8, and would be taken for a sign of another encoding.
        isDeclared = encoding != nil || found != .utf8 || rewriter?.hasLongSeparator == true
        note = found != .utf8 && encoding == nil ? "\(path): read as \(found)" : nil
        hasOnlyReturns = Self.hasOnlyReturns(ready, quote)
        if hasOnlyReturns { ready.withUnsafeMutableBytes { Self.turnReturns($0) } }
        self.rewriter = rewriter
        ready = rewritten(ready)
    }

    private mutating func rewritten(_ text: [UInt8]) -> [UInt8] {
        let isLast = isAtEnd
        return rewriter?.rewrite(text, isLast: isLast) ?? text
    }

    /// Whether the first line ends with a `\r` without a `\n` behind it.
    private static func hasOnlyReturns(_ text: [UInt8], _ quote: UInt8?) -> Bool {
        var isQuoted = false
        for (index, byte) in text.enumerated() {
            if byte == quote { isQuoted.toggle() }
            if isQuoted || (byte != 0x0A && byte != 0x0D) { continue }
            return byte == 0x0D && (index + 1 == text.count || text[index + 1] != 0x0A)
        }
        return false
    }

    private static func turnReturns(_ bytes: UnsafeMutableRawBufferPointer) {
        for index in bytes.indices where bytes[index] == 0x0D { bytes[index] = 0x0A }
    }

    private static func read(_ source: inout ImportSource, _ count: Int) throws(GraphError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        var outcome: Result<Int, GraphError> = .success(0)
        bytes.withUnsafeMutableBytes { buffer in
            do throws(GraphError) { outcome = .success(try source.read(into: buffer)) } catch {
                outcome = .failure(error)
            }
        }
        let readCount = try outcome.get()
        bytes.removeLast(count - readCount)
        return bytes
    }

    /// Skips the first bytes of ``head``.
    mutating func skip(_ byteCount: Int) { readyStart += byteCount }

    /// Fills the buffer. Returns how many bytes it holds, fewer than fit only at the end of the text.
    mutating func read(into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        var done = takeReady(into: buffer)
        while done < buffer.count, !isAtEnd {
            let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[done...])
            guard decoder != nil || rewriter != nil else {
                let count = try source.read(into: rest)
                isAtEnd = count < rest.count
                if hasOnlyReturns { Self.turnReturns(UnsafeMutableRawBufferPointer(rebasing: rest[..<count])) }
                return done + count
            }
            let bytes = try Self.read(&source, Self.headByteCount)
            isAtEnd = bytes.count < Self.headByteCount
            let isLast = isAtEnd
            var text = bytes
            if var decoder {
                text = []
                bytes.withUnsafeBufferPointer { decoder.decode($0, isAtEnd: isLast, into: &text) }
                self.decoder = decoder
            }
            if hasOnlyReturns { text.withUnsafeMutableBytes { Self.turnReturns($0) } }
            ready = rewritten(text)
            readyStart = 0
            done += takeReady(into: rest)
        }
        return done
    }

    private mutating func takeReady(into buffer: UnsafeMutableRawBufferPointer) -> Int {
        let count = min(ready.count - readyStart, buffer.count)
        if count > 0 {
            ready.withUnsafeBytes {
                buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: $0[readyStart..<readyStart + count]))
            }
            readyStart += count
        }
        if readyStart == ready.count, decoder == nil, !ready.isEmpty { (ready, readyStart) = ([], 0) }
        return count
    }
}
