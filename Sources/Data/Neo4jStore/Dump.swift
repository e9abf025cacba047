internal import CZstd
internal import FileSystem
internal import GraphModel
internal import Gzip
internal import Tar

/// What `neo4j-admin dump` writes: a compressed tar archive of one store, and of its logs.
enum Dump {
    private static let pieceByteCount = 256 << 10
    private static let needed = Set(
        StoreFile.allCases.map(\.rawValue) + [StoreFile.metadataName, StoreFile.indexListName])

    /// The dump that a path means: a file, or a database's dump in a directory without a store. nil for other directories.
    static func find(_ path: String, database: String?) -> String? {
        let fileSystem = POSIXFileSystem()
        guard fileSystem.exists(path + "/") else { return path }
        let dump = "\(path)/\(database ?? "neo4j").dump"
        return fileSystem.exists(dump) && (try? StorePlace(finding: path, database: database)) == nil ? dump : nil
    }

    /// Writes the files that an import needs into a directory. Logs, indexes and counts only pass through memory.
    static func unpack(
        _ path: String, into directory: String, _ onProgress: @escaping (Double) -> Void
    ) throws(GraphError) -> StorePlace {
        let fileSystem = POSIXFileSystem()
        let place = StorePlace(directory, takenFrom: path)
        var archive = TarReader(try content(of: path, onProgress))
        try reading(fileSystem.createDirectory(directory))
        while let header = try archive.nextFile() {
            let name = String(header.name.trimmingPrefix("./"))
            try place.requireRecordFormat([name])
            guard needed.contains(name) else { continue }
            let file = try reading(fileSystem.open(directory + "/" + name, .createEmpty))
            var offset: UInt64 = 0
            while let piece = try archive.nextContent() {
                // Zeros stay holes, which take no room.
                if piece.contains(where: { $0 != 0 }) { try reading(file.write(Array(piece), at: offset)) }
                offset += UInt64(piece.count)
            }
            try reading(file.truncate(to: offset))
        }
        return place
    }

    private static func content(of path: String, _ onProgress: @escaping (Double) -> Void) throws(GraphError)
        -> ByteStream
    {
        let file = try reading(StreamedFile(path))
        // A pipe has no length, and its writer would be lost by a second opening.
        let byteCount = StreamedFile.isAt(path) ? nil : try reading(POSIXFileSystem().open(path, .readOnly).byteCount())
        var offset = 0
        func next(_ count: Int) throws(GraphError) -> [UInt8] {
            var bytes = [UInt8](repeating: 0, count: count)
            let readCount = bytes.withUnsafeMutableBytes { buffer in
                Result { () throws(FileError) in try file.read(into: buffer) }
            }
            bytes.removeLast(count - (try reading(readCount.get())))
            offset += bytes.count
            onProgress(byteCount.map { Double(offset) / Double(max($0, 1)) } ?? 0)
            return bytes
        }
        let head = try next(8)
        let magic = head.dropFirst(head.starts(with: "DZV1".utf8) || head.starts(with: "DGV1".utf8) ? 4 : 0)
        var ahead: [UInt8]? = Array(magic)
        func packed() throws(GraphError) -> [UInt8] {
            if let ahead = ahead.take() { return ahead }
            return try next(pieceByteCount)
        }
        var stream: ByteStream
        if magic.starts(with: [0x28, 0xB5, 0x2F, 0xFD]) {
            stream = ByteStream(path, produce: ZstdReader(path, packed).next)
        } else if magic.starts(with: [0x1F, 0x8B]) {
            stream = gunzipped(path, packed)
        } else if head.starts(with: "BZV".utf8) || head.starts(with: "BTV".utf8) {
            throw GraphError(
                .formatVersion,
                "\(path) is a backup, which may hold only differences: restore it with Neo4j and dump that")
        } else {
            throw GraphError(
                .configuration,
                "\(path) is no dump of Neo4j. If it is an archive of a store, unpack it and name the directory")
        }
        // The number of files and their length, for a progress bar.
        if try stream.peek(4).elementsEqual("zstd".utf8) { _ = try stream.read(24) }
        return stream
    }

    private static func gunzipped(_ path: String, _ packed: @escaping () throws(GraphError) -> [UInt8]) -> ByteStream {
        let inflater = Inflater()
        return ByteStream(path) { () throws(GraphError) in
            if inflater.needsInput {
                let input = try packed()
                if input.isEmpty {
                    if inflater.isBetweenMembers { return nil }
                    throw GraphError(.corrupt, "\(path) ends too early: it was cut off")
                }
                inflater.give(input, input.count)
            }
            var output = [UInt8](repeating: 0, count: pieceByteCount)
            switch output.withUnsafeMutableBytes(inflater.inflate(into:)) {
            case .bytes(let count): output.removeLast(output.count - count)
            case .failure(let what): throw GraphError(.corrupt, "\(path): \(what)")
            }
            return output
        }
    }

    /// The library refuses windows above 128 MiB, which bounds its memory.
    private final class ZstdReader {
        private let path: String
        private let packed: () throws(GraphError) -> [UInt8]
        private let context = ZSTD_createDStream()
        private var input: ArraySlice<UInt8> = []
        private var isBetweenFrames = false

        init(_ path: String, _ packed: @escaping () throws(GraphError) -> [UInt8]) {
            (self.path, self.packed) = (path, packed)
        }

        deinit { ZSTD_freeDStream(context) }

        func next() throws(GraphError) -> [UInt8]? {
            guard let context else { throw GraphError(.general, "there is no memory to decompress \(path)") }
            if input.isEmpty { input = try packed()[...] }
            if input.isEmpty, isBetweenFrames { return nil }
            var output = [UInt8](repeating: 0, count: pieceByteCount)
            let (code, used, made) = input.withUnsafeBytes { source in
                output.withUnsafeMutableBytes { target in
                    var from = ZSTD_inBuffer(src: source.baseAddress, size: source.count, pos: 0)
                    var to = ZSTD_outBuffer(dst: target.baseAddress, size: target.count, pos: 0)
                    return (ZSTD_decompressStream(context, &to, &from), from.pos, to.pos)
                }
            }
            guard ZSTD_isError(code) == 0 else {
                throw GraphError(
                    .corrupt, "\(path): the compressed data is damaged (\(String(cString: ZSTD_getErrorName(code))))")
            }
            guard used + made > 0 else { throw GraphError(.corrupt, "\(path) ends too early: it was cut off") }
            (input, isBetweenFrames) = (input.dropFirst(used), code == 0)
            output.removeLast(output.count - made)
            return output
        }
    }
}
