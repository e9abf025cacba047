package import GraphModel

/// Bytes that come piece by piece, and can be read only once.
package struct ByteStream {
    /// What messages call it.
    package let name: String
    private let produce: () throws(GraphError) -> [UInt8]?
    private var rest: ArraySlice<UInt8> = []

    /// - Parameter produce: gives the next piece, which may be empty; nil at the end.
    package init(_ name: String, produce: @escaping () throws(GraphError) -> [UInt8]?) {
        self.name = name
        self.produce = produce
    }

    /// The next bytes, at most `limit`; nil at the end.
    package mutating func next(upTo limit: Int = .max) throws(GraphError) -> ArraySlice<UInt8>? {
        while rest.isEmpty {
            guard let piece = try produce() else { return nil }
            rest = piece[...]
        }
        defer { rest = rest.dropFirst(limit) }
        return rest.prefix(limit)
    }

    /// The next `count` bytes; fewer only at the end.
    package mutating func read(_ count: Int) throws(GraphError) -> [UInt8] {
        var bytes: [UInt8] = []
        while bytes.count < count, let piece = try next(upTo: count - bytes.count) { bytes += piece }
        return bytes
    }

    /// The same, and the bytes stay in the stream.
    package mutating func peek(_ count: Int) throws(GraphError) -> [UInt8] {
        let bytes = try read(count)
        rest = bytes + rest
        return bytes
    }
}

/// Reads a tar archive from its beginning to its end. Its calls throw `.corrupt` when the archive is damaged or cut off.
package struct TarReader {
    private var stream: ByteStream
    private var unreadByteCount: UInt64 = 0
    private var paddingByteCount = 0

    package init(_ stream: ByteStream) { self.stream = stream }

    /// Skips to the next file. At the end it reads the rest of the stream, whose checksum may lie there, and returns nil.
    package mutating func nextFile() throws(GraphError) -> TarHeader? {
        while true {
            while try nextContent() != nil {}
            let block = try stream.read(paddingByteCount + TarHeader.byteCount).dropFirst(paddingByteCount)
            guard block.count == TarHeader.byteCount else { throw cutOff }
            guard let header = try TarHeader(decoding: Array(block), of: stream.name) else {
                while try stream.next() != nil {}
                return nil
            }
            (unreadByteCount, paddingByteCount) = (header.contentByteCount, header.paddingByteCount)
            if header.isFile { return header }
        }
    }

    /// The next piece of the current file; nil at its end.
    package mutating func nextContent() throws(GraphError) -> ArraySlice<UInt8>? {
        if unreadByteCount == 0 { return nil }
        guard let piece = try stream.next(upTo: Int(clamping: unreadByteCount)) else { throw cutOff }
        unreadByteCount -= UInt64(piece.count)
        return piece
    }

    private var cutOff: GraphError { GraphError(.corrupt, "\(stream.name) ends too early: it was cut off") }
}
