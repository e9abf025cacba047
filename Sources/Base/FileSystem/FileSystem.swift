/// The only way to files. Storage, replication and coordination touch disks through this protocol alone, so that tests
/// can give them a ``CrashableFileSystem`` instead of ``POSIXFileSystem``.
///
/// All calls block. Make them on the log thread or on a background thread, never on an event loop. Failures are thrown
/// as ``FileError``.
public protocol FileSystem: Sendable {
    func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File
    /// Whether something with this name exists. Also true when that cannot be found out, because of permissions or a
    /// failing disk: opening or listing the path then throws the reason.
    func exists(_ path: String) -> Bool
    /// The names (not paths) of everything in a directory, sorted by their bytes. Throws when it cannot read all of
    /// them.
    func list(_ directory: String) throws(FileError) -> [String]
    /// Creates the directory and missing ones above it. Does nothing when the directory exists.
    func createDirectory(_ path: String) throws(FileError)
    /// Whether a volume is mounted at exactly this directory. A mount point cannot be renamed.
    func isMountPoint(_ path: String) -> Bool
    /// Gives the file another name and replaces `target` atomically. The change is durable once ``syncDirectory(_:)``
    /// has returned for the directory of `target`.
    func rename(_ source: String, to target: String) throws(FileError)
    func remove(_ path: String) throws(FileError)
    /// Gives a file a second name (a hard link). Only for files that will never change again. Durable like a rename.
    func link(_ existing: String, as name: String) throws(FileError)
    /// Makes creations, renames and removals in this directory durable.
    func syncDirectory(_ path: String) throws(FileError)
    /// Maps a whole file into memory, read-only. Only for files that will never change again.
    func map(_ path: String) throws(FileError) -> MappedFile
    /// Takes an exclusive lock on the file, and creates the file when it is missing. Throws `.locked` when another
    /// holder, in this or another process, has it. The lock ends when the returned object is released or the process
    /// ends.
    func lock(_ path: String) throws(FileError) -> any FileLock
}

public enum OpenMode: Sendable {
    case readOnly
    /// Opens for reading and writing; creates the file when it is missing.
    case readWrite
    /// Creates the file. If it exists, empties it.
    case createEmpty
}

/// An open file. Only one thread at a time may write or sync; any thread may read. Offsets and lengths are in bytes.
public protocol File: AnyObject, Sendable {
    var path: String { get }
    /// Reads up to `buffer.count` bytes and returns how many it read. It reads fewer only where the file ends.
    func read(at offset: UInt64, into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int
    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileError)
    /// Makes all earlier writes and the file's length durable (`fdatasync`).
    ///
    /// After a failure nothing is known about any write since the last successful sync. Do not just call it again: a
    /// second call can succeed although the data is lost.
    func sync() throws(FileError)
    /// Asks the system to begin writing this range to the disk, without waiting. It makes a later ``sync()`` faster and
    /// guarantees nothing.
    func beginSync(from offset: UInt64, byteCount: UInt64)
    /// Tells the system that the file's content will not be read soon, so that the memory that caches it can be used
    /// otherwise. Guarantees nothing.
    func releaseCache()
    func byteCount() throws(FileError) -> UInt64
    func truncate(to byteCount: UInt64) throws(FileError)
    /// Reserves space on the disk, so that later writes below `byteCount` cannot fail for lack of it. A shorter file
    /// grows to `byteCount`.
    func preallocate(to byteCount: UInt64) throws(FileError)
    func close()
}

/// A lock on a file. It is held until this object is released.
public protocol FileLock: AnyObject, Sendable {}

/// Why a file operation failed.
public struct FileError: Error, Sendable, Equatable, CustomStringConvertible {
    public enum Kind: Sendable, Equatable {
        case notFound, exists, noSpace, io, locked, permission
        /// The simulated machine is off. Only ``CrashableFileSystem`` throws this.
        case crashed
        case other
    }
    public let kind: Kind
    public let operation: String
    public let path: String
    public let detail: String

    public init(_ kind: Kind, operation: String, path: String, detail: String) {
        self.kind = kind
        self.operation = operation
        self.path = path
        self.detail = detail
    }
    public var description: String { "\(operation) \(path): \(detail)" }
}

extension FileSystem {
    public func isMountPoint(_ path: String) -> Bool { false }

    /// Replaces the content of a small file atomically: after a crash either the old or the new content is there,
    /// whole. It writes a second file, syncs it, renames it and syncs the directory. After an error, too, either
    /// content may be there.
    public func replace(_ path: String, with bytes: [UInt8]) throws(FileError) {
        try writeAside(path, bytes)
        try putInPlace(path)
    }

    /// The first half of ``replace(_:with:)``: writes and syncs the new content under another name. After an error the
    /// old content is still in place.
    package func writeAside(_ path: String, _ bytes: [UInt8]) throws(FileError) {
        let aside = path + ".new"
        let file = try open(aside, .createEmpty)
        do throws(FileError) {
            try file.write(bytes, at: 0)
            try file.sync()
        } catch {
            file.close()
            throw error
        }
        file.close()
    }

    /// The second half of ``replace(_:with:)``: renames the new file to its final name and makes that durable.
    package func putInPlace(_ path: String) throws(FileError) {
        try rename(path + ".new", to: path)
        try syncDirectory(parentDirectory(path))
    }

    /// Copies a file and syncs the copy. The copy's name is durable once its directory is synced.
    ///
    /// - Parameter progress: called with the bytes of each part, up to 1 MiB, after they are written.
    public func copy(
        _ source: String, to target: String, progress: ([UInt8]) -> Void = { _ in }
    ) throws(FileError) {
        let from = try open(source, .readOnly)
        defer { from.close() }
        try copy(from, to: target, progress: progress)
    }

    /// The same from an open file, which may be of another file system.
    package func copy(_ from: any File, to target: String, progress: ([UInt8]) -> Void) throws(FileError) {
        let to = try open(target, .createEmpty)
        defer { to.close() }
        var offset: UInt64 = 0
        try from.forEachPart { bytes throws(FileError) in
            try to.write(bytes, at: offset)
            offset += UInt64(bytes.count)
            progress(bytes)
        }
        try to.sync()
    }

    /// Reads a whole file that ``replace(_:with:)`` wrote, and makes sure that content and name are on the disk. A
    /// process calls this when it starts and is going to rely on the file: its predecessor may have been killed before
    /// it synced, or its sync may have failed.
    ///
    /// The file must exist; otherwise an empty one is created.
    public func readDurable(_ path: String) throws(FileError) -> [UInt8] {
        try syncDirectory(parentDirectory(path))
        let file = try open(path, .readWrite)
        defer { file.close() }
        try file.settle()
        return try readAll(path)
    }

    /// Reads a whole file.
    public func readAll(_ path: String) throws(FileError) -> [UInt8] {
        let file = try open(path, .readOnly)
        defer { file.close() }
        var bytes = [UInt8](repeating: 0, count: Int(try file.byteCount()))
        let count = try file.read(at: 0, into: &bytes)
        bytes.removeLast(bytes.count - count)
        return bytes
    }
}

extension File {
    /// Makes sure that reads show what is on the disk, not what is only in the cache. Call it before relying on a file
    /// that another process wrote. That process may have been killed before it synced. Or its sync failed, and then the
    /// cache shows data that the disk never got.
    public func settle() throws(FileError) {
        do throws(FileError) { try sync() } catch {
            // The system reports a failed write once, here, and that data is lost. The second sync writes the other
            // data that was waiting.
            guard error.kind == .io else { throw error }
            try sync()
        }
        releaseCache()
    }

    /// Reads the file from its beginning and calls `body` with one part after the other, 1 MiB each.
    public func forEachPart(_ body: ([UInt8]) throws(FileError) -> Void) throws(FileError) {
        var offset: UInt64 = 0
        while true {
            var bytes = [UInt8](repeating: 0, count: 1 << 20)
            let count = try read(at: offset, into: &bytes)
            if count == 0 { return }
            bytes.removeLast(bytes.count - count)
            offset += UInt64(count)
            try body(bytes)
        }
    }

    public func write(_ bytes: [UInt8], at offset: UInt64) throws(FileError) {
        var failure: FileError?
        bytes.withUnsafeBytes { buffer in
            do throws(FileError) { try write(buffer, at: offset) } catch { failure = error }
        }
        if let failure { throw failure }
    }

    public func read(at offset: UInt64, into bytes: inout [UInt8]) throws(FileError) -> Int {
        var failure: FileError?
        let count = bytes.withUnsafeMutableBytes { buffer in
            do throws(FileError) { return try read(at: offset, into: buffer) } catch {
                failure = error
                return 0
            }
        }
        if let failure { throw failure }
        return count
    }
}

/// The part of a path after its last `/`.
public func lastPathComponent(of path: String) -> String {
    path.split(separator: "/").last.map(String.init) ?? path
}

/// The part of a path before its last `/`; `.` when there is none.
public func parentDirectory(_ path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
}
