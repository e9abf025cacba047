package import FileSystem
package import GraphModel
internal import Gzip

/// The bytes of an input file, in order. If the file is compressed with gzip or is a ZIP archive, they are decompressed;
/// its first bytes show that, not its name. The path `-` means standard input.
struct ImportSource {
    private let origin: DocumentBytes
    /// The code of the error for compressed data that is damaged.
    private var damageCode = ErrorCode.externalResource
    /// The first bytes, which were read to see whether the file is compressed.
    private var ahead: [UInt8] = []
    private let path: String
    private var offset: UInt64 = 0
    private var inflater: Inflater?
    private var archive: ZipReader?
    private var packed: [UInt8] = []
    private var isAtEnd = false

    /// The size of the file on disk, in bytes; 0 for a stream.
    private(set) var byteCount: UInt64 = 0
    /// How many bytes of the file have been read so far.
    var consumedByteCount: UInt64 { archive?.consumedByteCount ?? offset }

    /// Files that are no text, by their first bytes.
    private static let otherFormats: [[UInt8]: String] = [
        [0xD0, 0xCF, 0x11, 0xE0]: "an Office document: save it as CSV",
        [0x28, 0xB5, 0x2F, 0xFD]: "compressed with zstd: decompress it, or use gzip",
        [0xFD, 0x37, 0x7A, 0x58]: "compressed with xz: decompress it, or use gzip",
        [0x42, 0x5A, 0x68, 0x39]: "compressed with bzip2: decompress it, or use gzip",
        Array("PAR1".utf8): "a Parquet file: convert it to CSV",
        [0x37, 0x7A, 0xBC, 0xAF]: "a 7z archive: unpack it",
    ]

    /// The size of several files on disk together, in bytes. Throws when one does not exist.
    static func byteCount(_ paths: [String], _ fileSystem: any FileSystem) throws(FileError) -> UInt64 {
        var byteCount: UInt64 = 0
        for path in paths where !isReadOnce(path, fileSystem) {
            let file = try fileSystem.open(path, .readOnly)
            defer { file.close() }
            byteCount += try file.byteCount()
        }
        return byteCount
    }

    /// Throws `.argumentError` when the file cannot be opened.
    init(_ path: String, _ fileSystem: any FileSystem, blockByteCount: Int) throws(GraphError) {
        do throws(GraphError) {
            let (bytes, byteCount) = try translatingErrors(of: Self.open(path, fileSystem))
            self = try ImportSource(bytes, name: path, blockByteCount: blockByteCount)
            self.byteCount = byteCount
            damageCode = .storageIO
        } catch { throw GraphError(.argumentError, error.message) }
    }

    private static func open(_ path: String, _ fileSystem: any FileSystem) throws(FileError) -> (DocumentBytes, UInt64)
    {
        if isReadOnce(path, fileSystem) {
            let stream = try path == standardInputPath ? StreamedFile.standardInput : StreamedFile(path)
            return ({ buffer throws(GraphError) in try translatingErrors(of: stream.read(into: buffer)) }, 0)
        }
        let file = try fileSystem.open(path, .readOnly)
        var offset: UInt64 = 0
        let bytes: DocumentBytes = { buffer throws(GraphError) in
            let count = try translatingErrors(of: file.read(at: offset, into: buffer))
            offset += UInt64(count)
            return count
        }
        return (bytes, try file.byteCount())
    }

    init(_ bytes: @escaping DocumentBytes, name: String, blockByteCount: Int) throws(GraphError) {
        path = name
        origin = bytes
        var magic: [UInt8] = [0, 0, 0, 0]
        let count = try magic.withUnsafeMutableBufferPointer { buffer throws(GraphError) in try bytes(.init(buffer)) }
        ahead = Array(magic[..<count])
        if let kind = Self.otherFormats[ahead] { throw GraphError(.externalResource, "\(name) is \(kind)") }
        if ahead == ZipReader.magic { archive = try ZipReader(bytes, name: name) }
        if ahead.starts(with: [0x1F, 0x8B]) {
            inflater = Inflater()
            packed = [UInt8](repeating: 0, count: max(blockByteCount / 4, 4096))
        }
    }

    /// Fills the buffer. Returns how many bytes it holds, fewer than fit only at the end of the input.
    mutating func read(into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        if let archive { return try archive.read(into: buffer) }
        guard let inflater else { return try readPacked(into: buffer) }
        var done = 0
        while done < buffer.count && !isAtEnd {
            if inflater.needsInput {
                let count = try readPacked()
                inflater.give(packed, count)
                if count == 0 {
                    guard inflater.isBetweenMembers else { throw damage("the compressed data ends too early") }
                    isAtEnd = true
                    break
                }
            }
            switch inflater.inflate(into: UnsafeMutableRawBufferPointer(rebasing: buffer[done...])) {
            case .bytes(let count): done += count
            case .failure(let what): throw damage(what)
            }
        }
        return done
    }

    private mutating func readPacked() throws(GraphError) -> Int {
        var bytes: [UInt8] = []
        swap(&bytes, &packed)
        defer { swap(&bytes, &packed) }
        return try bytes.withUnsafeMutableBufferPointer { buffer throws(GraphError) in
            try readPacked(into: .init(buffer))
        }
    }

    /// Reads the next bytes as they are in the file.
    private mutating func readPacked(into buffer: UnsafeMutableRawBufferPointer) throws(GraphError) -> Int {
        var count = min(ahead.count, buffer.count)
        for index in 0..<count { buffer[index] = ahead[index] }
        ahead.removeFirst(count)
        count += try origin(UnsafeMutableRawBufferPointer(rebasing: buffer[count...]))
        offset += UInt64(count)
        return count
    }

    private func damage(_ what: String) -> GraphError {
        GraphError(damageCode, "unpack \(path): \(what), before byte \(offset) of the file")
    }
}

/// The name for standard input in place of a file's path.
package let standardInputPath = "-"

/// Whether a path leads to standard input or to a pipe, which can be read only once.
package func isReadOnce(_ path: String, _ fileSystem: any FileSystem = POSIXFileSystem()) -> Bool {
    path == standardInputPath || fileSystem is POSIXFileSystem && StreamedFile.isAt(path)
}

/// The content of a document, decompressed if it is compressed with gzip or is the only file of a ZIP archive.
///
/// - Throws: `.externalResource` for other archives, and files that are no text.
package func unpacked(_ bytes: @escaping DocumentBytes, name: String) throws(GraphError) -> DocumentBytes {
    var source = try ImportSource(bytes, name: name, blockByteCount: 256 << 10)
    return { buffer throws(GraphError) in try source.read(into: buffer) }
}
