internal import FileSystem
internal import GraphModel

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
    private let keepsName: Bool
    private var file: (any File)?
    private(set) var byteCount: UInt64 = 0

    /// - Parameter keepsName: without it the name is removed at once, and the file goes with the last copy of this value.
    init(_ path: String, _ fileSystem: any FileSystem, keepsName: Bool = true) {
        self.path = path
        self.keepsName = keepsName
        self.fileSystem = fileSystem
    }

    mutating func append(_ bytes: UnsafeRawBufferPointer) throws(FileError) -> Part {
        let file: any File
        if let open = self.file {
            file = open
        } else {
            file = try fileSystem.open(path, .createEmpty)
            self.file = file
            if !keepsName { try fileSystem.remove(path) }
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

    /// Reads a part into an array, whose memory is used again.
    func read(_ part: Part, into bytes: inout [UInt8]) throws(FileError) {
        bytes.removeAll(keepingCapacity: true)
        bytes.append(contentsOf: repeatElement(0, count: part.byteCount))
        try bytes.withUnsafeMutableBufferPointer { buffer throws(FileError) in
            try read(part, into: UnsafeMutableRawBufferPointer(buffer))
        }
    }

    /// Whether a part has these bytes at an offset. Its checksum is not verified.
    func part(_ part: Part, has bytes: UnsafeRawBufferPointer, at offset: Int) throws(FileError) -> Bool {
        var stored = [UInt8](repeating: 0, count: bytes.count)
        let count = try file?.read(at: part.offset + UInt64(offset), into: &stored)
        return count == bytes.count && stored.withUnsafeBytes { bytesEqual($0, bytes) }
    }

    mutating func remove() throws(FileError) {
        guard let file else { return }
        file.close()
        self.file = nil
        if keepsName { try fileSystem.remove(path) }
    }
}
