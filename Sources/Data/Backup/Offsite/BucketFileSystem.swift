internal import FileSystem
internal import GraphModel
internal import Synchronization

/// Shows a bucket's path as a directory of generations with its log, so that restores and followers work there as on a disk.
/// Only the log can be written.
final class BucketFileSystem: FileSystem {
    /// Each append uploads a file of the log anew. So these end when they have this length.
    static let logFileByteCount: UInt64 = 256 << 10

    private enum Place {
        case root
        case log(file: String?)
        case generation(String, file: String?)
    }

    let bucket: Bucket
    private let lease: BucketLease?
    /// An index never changes.
    private let generations = Mutex<[String: Bucket.Generation]>([:])
    private let log: BucketLog

    /// - Parameter lease: that of the follower; nil to read.
    init(_ bucket: Bucket, lease: BucketLease? = nil) {
        (self.bucket, self.lease, log) = (bucket, lease, BucketLog(bucket))
    }

    private func place(_ path: String) throws(FileError) -> Place {
        let parts = path.trimmingPrefix(bucket.url).split(separator: "/").map(String.init)
        guard let first = parts.first else { return .root }
        let file = parts.dropFirst().first
        if first == BackupGeneration.logName { return .log(file: file) }
        guard BackupGeneration.isName(first), parts.count <= 2 else { throw Self.missing(path) }
        return .generation(first, file: file)
    }

    private static func missing(_ path: String) -> FileError {
        FileError(.notFound, operation: "open", path: path, detail: "the bucket has no such file")
    }

    private func generation(_ name: String) throws(FileError) -> Bucket.Generation {
        if let known = generations.withLock({ $0[name] }) { return known }
        let generation = try bucket.generation(name)
        generations.withLock { $0[name] = generation }
        return generation
    }

    // MARK: Reading

    func list(_ directory: String) throws(FileError) -> [String] {
        switch try place(directory) {
        case .root:
            let names = try bucket.generationNames()
            generations.withLock { $0 = $0.filter { names.contains($0.key) } }
            return names
        case .log: return try log.names()
        case .generation(let name, _): return try generation(name).listing.files.map(\.name) + [BackupListing.fileName]
        }
    }

    func exists(_ path: String) -> Bool {
        do throws(FileError) {
            switch try place(path) {
            case .root, .log(nil): return true
            case .log(let file?): return try log.byteCount(of: file) != nil
            case .generation(_, let file): return try list(path).contains(file ?? BackupListing.fileName)
            }
        } catch {
            return error.kind != .notFound
        }
    }

    func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File {
        switch try place(path) {
        case .generation(let name, let file?) where mode == .readOnly:
            let generation = try generation(name)
            if file == BackupListing.fileName {
                let bytes = generation.listing.encode()
                return HeldFile(path, byteCount: UInt64(bytes.count), load: { bytes }, store: { _ in })
            }
            guard let index = generation.listing.files.firstIndex(where: { $0.name == file }) else {
                throw Self.missing(path)
            }
            return StoredFile(
                bucket, object: generation.objects[index], byteCount: generation.listing.files[index].byteCount)
        case .log(let file?):
            guard let byteCount = mode == .createEmpty ? 0 : try log.byteCount(of: file) else {
                throw Self.missing(path)
            }
            return HeldFile(path, byteCount: byteCount) { [log] () throws(FileError) in
                mode == .createEmpty ? [] : try log.read(file)
            } store: { [self] bytes throws(FileError) in
                try holdLease(path)
                try log.write(file, bytes)
            }
        default: throw .unsupported("open", path)
        }
    }

    // MARK: Writing

    @discardableResult
    private func holdLease(_ path: String) throws(FileError) -> BucketLease {
        guard let lease else { throw .unsupported("write", path) }
        try lease.hold()
        return lease
    }

    func lock(_ path: String) throws(FileError) -> any FileLock { try holdLease(path) }

    func remove(_ path: String) throws(FileError) {
        guard case .log(let file?) = try place(path) else { throw .unsupported("remove", path) }
        try holdLease(path)
        try log.remove(file)
    }

    func createDirectory(_ path: String) {}
    func syncDirectory(_ path: String) {}
    func rename(_ source: String, to target: String) throws(FileError) { throw .unsupported("rename", source) }
    func link(_ existing: String, as name: String) throws(FileError) { throw .unsupported("link", existing) }
    func map(_ path: String) throws(FileError) -> MappedFile { throw .unsupported("map", path) }
}
