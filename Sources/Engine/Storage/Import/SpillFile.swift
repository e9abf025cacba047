internal import FileSystem

/// A temporary file for data that does not fit into memory. It is created with the first part. It is never synced: if
/// the disk lost something, the checksum shows it when the part is read.
struct SpillFile: Sendable {
    struct Part: Sendable {
        let offset: UInt64
        let byteCount: Int
        fileprivate let checksum: UInt32
    }
    let path: String
    private let fileSystem: any FileSystem
    private var file: (any File)?
    private(set) var byteCount: UInt64 = 0

    init(_ path: String, _ fileSystem: any FileSystem) {
        self.path = path
        self.fileSystem = fileSystem
    }

    mutating func append(_ bytes: UnsafeRawBufferPointer) throws(FileError) -> Part {
        let file: any File
        if let open = self.file {
            file = open
        } else {
            file = try fileSystem.open(path, .createEmpty)
            self.file = file
        }
        try file.write(bytes, at: byteCount)
        defer { byteCount += UInt64(bytes.count) }
        return Part(offset: byteCount, byteCount: bytes.count, checksum: CRC32C.checksum(bytes))
    }

    /// Reads a part. The buffer must have exactly its length. Throws when the part is damaged.
    func read(_ part: Part, into buffer: UnsafeMutableRawBufferPointer) throws(FileError) {
        let count = try file?.read(at: part.offset, into: buffer) ?? 0
        guard count == part.byteCount, CRC32C.checksum(UnsafeRawBufferPointer(buffer)) == part.checksum else {
            throw FileError(
                .io, operation: "read", path: path, detail: "\(part.byteCount) bytes at \(part.offset) are gone")
        }
    }

    mutating func remove() throws(FileError) {
        guard let file else { return }
        file.close()
        self.file = nil
        try fileSystem.remove(path)
    }
}
