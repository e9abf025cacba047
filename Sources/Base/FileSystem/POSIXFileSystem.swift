import Glibc

/// The machine's real file system.
public struct POSIXFileSystem: FileSystem {
    public init() {}

    public func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File {
        let flags: Int32 =
            switch mode {
            case .readOnly: O_RDONLY
            case .readWrite: O_RDWR | O_CREAT
            case .createEmpty: O_RDWR | O_CREAT | O_TRUNC
            }
        let descriptor = Glibc.open(path, flags | O_CLOEXEC, 0o640)
        guard descriptor >= 0 else { throw FileError(errno: errno, operation: "open", path: path) }
        return POSIXFile(descriptor: descriptor, path: path)
    }

    public func exists(_ path: String) -> Bool {
        access(path, F_OK) == 0 || (errno != ENOENT && errno != ENOTDIR)
    }

    public func isMountPoint(_ path: String) -> Bool {
        var info = stat()
        // A symbolic link can be renamed even if it leads to a mount point.
        guard lstat(path, &info) == 0, info.st_mode & S_IFMT == S_IFDIR, let resolved = realpath(path, nil) else {
            return false
        }
        defer { free(resolved) }
        // The fifth field of each line is the place where something is mounted. Comparing the device numbers of the
        // directory and its parent would not do, because a part of the same disk can be mounted there.
        let wanted = Self.escaped(String(cString: resolved))
        var mounts: [UInt8] = []
        guard let file = try? open("/proc/self/mountinfo", .readOnly) else { return false }
        guard (try? file.forEachPart { mounts += $0 }) != nil else { return false }
        return mounts.split(separator: UInt8(ascii: "\n")).contains { line in
            let fields = line.split(separator: UInt8(ascii: " "), maxSplits: 5)
            return fields.count > 4 && fields[4].elementsEqual(wanted)
        }
    }

    /// The path as the kernel writes it into its tables: with octal numbers for white space, `#` and `\`.
    private static func escaped(_ path: String) -> [UInt8] {
        path.utf8.flatMap { byte -> [UInt8] in
            guard [9, 10, 32, 35, 92].contains(byte) else { return [byte] }
            return [92, 48 + byte >> 6, 48 + byte >> 3 & 7, 48 + byte & 7]
        }
    }

    public func list(_ directory: String) throws(FileError) -> [String] {
        guard let stream = opendir(directory) else {
            throw FileError(errno: errno, operation: "list", path: directory)
        }
        defer { closedir(stream) }
        return try Self.names(in: stream, directory).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    /// The names in an open directory, unsorted.
    package static func names(in stream: OpaquePointer, _ directory: String) throws(FileError) -> [String] {
        var names: [String] = []
        while true {
            // `readdir` returns nil at the end and after an error. Only `errno` tells these apart.
            errno = 0
            guard let entry = readdir(stream) else {
                if errno != 0 { throw FileError(errno: errno, operation: "list", path: directory) }
                return names
            }
            let name = withUnsafePointer(to: &entry.pointee.d_name) {
                $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name != "." && name != ".." { names.append(name) }
        }
    }

    public func createDirectory(_ path: String) throws(FileError) {
        if path.isEmpty || path == "." || path == "/" { return }
        var info = stat()
        if stat(path, &info) == 0 {
            guard info.st_mode & S_IFMT == S_IFDIR else {
                throw FileError(
                    .exists, operation: "create directory", path: path, detail: "a file of that name exists")
            }
            return
        }
        let parent = parentDirectory(path)
        try createDirectory(parent)
        guard mkdir(path, 0o750) == 0 || errno == EEXIST else {
            throw FileError(errno: errno, operation: "create directory", path: path)
        }
        try syncDirectory(parent)
    }

    public func rename(_ source: String, to target: String) throws(FileError) {
        guard Glibc.rename(source, target) == 0 else {
            throw FileError(errno: errno, operation: "rename to \(target)", path: source)
        }
    }

    public func remove(_ path: String) throws(FileError) {
        guard Glibc.remove(path) == 0 else { throw FileError(errno: errno, operation: "remove", path: path) }
    }

    public func link(_ existing: String, as name: String) throws(FileError) {
        guard Glibc.link(existing, name) == 0 else {
            throw FileError(errno: errno, operation: "link \(existing) as", path: name)
        }
    }

    package func createSymbolicLink(_ path: String, to target: String) throws(FileError) {
        guard symlink(target, path) == 0 else {
            throw FileError(errno: errno, operation: "link \(target) as", path: path)
        }
    }

    /// The absolute path without symbolic links.
    package func resolve(_ path: String) throws(FileError) -> String {
        guard let resolved = realpath(path, nil) else { throw FileError(errno: errno, operation: "find", path: path) }
        defer { free(resolved) }
        return String(cString: resolved)
    }

    public func syncDirectory(_ path: String) throws(FileError) {
        let descriptor = Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { throw FileError(errno: errno, operation: "sync directory", path: path) }
        defer { Glibc.close(descriptor) }
        guard fsync(descriptor) == 0 else { throw FileError(errno: errno, operation: "sync directory", path: path) }
    }

    public func map(_ path: String) throws(FileError) -> MappedFile {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw FileError(errno: errno, operation: "map", path: path) }
        defer { Glibc.close(descriptor) }
        var info = stat()
        guard fstat(descriptor, &info) == 0 else { throw FileError(errno: errno, operation: "map", path: path) }
        let count = Int(info.st_size)
        if count == 0 { return MappedFile(bytes: UnsafeRawBufferPointer(start: nil, count: 0)) { _ in } }
        guard let address = mmap(nil, count, PROT_READ, MAP_SHARED, descriptor, 0), address != MAP_FAILED else {
            throw FileError(errno: errno, operation: "map", path: path)
        }
        return MappedFile(
            bytes: UnsafeRawBufferPointer(start: address, count: count),
            isReadable: { bytes, range in canRead(UnsafeRawBufferPointer(rebasing: bytes[range])) },
            release: { bytes in munmap(UnsafeMutableRawPointer(mutating: bytes.baseAddress), bytes.count) })
    }

    public func lock(_ path: String) throws(FileError) -> any FileLock {
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o640)
        guard descriptor >= 0 else { throw FileError(errno: errno, operation: "lock", path: path) }
        // `flock` locks the open file, not the process, so opening the file a second time in this process is refused as
        // well.
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            let code = errno
            Glibc.close(descriptor)
            if code == EWOULDBLOCK {
                throw FileError(.locked, operation: "lock", path: path, detail: "another process holds the lock")
            }
            throw FileError(errno: code, operation: "lock", path: path)
        }
        return POSIXLock(descriptor: descriptor)
    }
}

private final class POSIXLock: FileLock {
    private let descriptor: Int32
    init(descriptor: Int32) { self.descriptor = descriptor }
    deinit {
        // Closing is not enough: a child process has the open file, too, until it runs its program.
        flock(descriptor, LOCK_UN)
        Glibc.close(descriptor)
    }
}

private final class POSIXFile: File {
    private let descriptor: Int32
    let path: String

    init(descriptor: Int32, path: String) {
        self.descriptor = descriptor
        self.path = path
    }

    deinit { Glibc.close(descriptor) }

    /// Does nothing: the descriptor is closed when the last reference to this object goes. So a reader on another
    /// thread never reads from a descriptor that the system has given to another file.
    func close() {}

    func read(at offset: UInt64, into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
        var done = 0
        while done < buffer.count {
            let count = pread(descriptor, buffer.baseAddress! + done, buffer.count - done, off_t(offset) + off_t(done))
            if count == 0 { break }
            if count < 0 {
                if errno == EINTR { continue }
                throw FileError(errno: errno, operation: "read", path: path)
            }
            done += count
        }
        return done
    }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileError) {
        var done = 0
        while done < bytes.count {
            let count = pwrite(descriptor, bytes.baseAddress! + done, bytes.count - done, off_t(offset) + off_t(done))
            if count < 0 {
                if errno == EINTR { continue }
                throw FileError(errno: errno, operation: "write", path: path)
            }
            done += count
        }
    }

    func sync() throws(FileError) {
        guard fdatasync(descriptor) == 0 else { throw FileError(errno: errno, operation: "sync", path: path) }
    }

    func beginSync(from offset: UInt64, byteCount: UInt64) {
        // When Linux is told that pages are not needed, it begins to write the changed ones back. It keeps them in
        // memory until they are written.
        _ = posix_fadvise(descriptor, off_t(offset), off_t(byteCount), POSIX_FADV_DONTNEED)
    }

    func releaseCache() {
        // Length 0 means the whole file. Pages that a process has mapped stay in memory.
        _ = posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
    }

    func byteCount() throws(FileError) -> UInt64 {
        var info = stat()
        guard fstat(descriptor, &info) == 0 else { throw FileError(errno: errno, operation: "stat", path: path) }
        return UInt64(info.st_size)
    }

    func truncate(to byteCount: UInt64) throws(FileError) {
        guard ftruncate(descriptor, off_t(byteCount)) == 0 else {
            throw FileError(errno: errno, operation: "truncate", path: path)
        }
    }

    func preallocate(to byteCount: UInt64) throws(FileError) {
        let code = posix_fallocate(descriptor, 0, off_t(byteCount))
        guard code == 0 else { throw FileError(errno: code, operation: "preallocate", path: path) }
    }
}

extension FileError {
    package init(errno code: Int32, operation: String, path: String) {
        let kind: Kind =
            switch code {
            case ENOENT: .notFound
            case EEXIST: .exists
            case ENOSPC, EDQUOT: .noSpace
            case EIO: .io
            case EACCES, EPERM, EROFS: .permission
            default: .other
            }
        self.init(kind, operation: operation, path: path, detail: String(cString: strerror(code)))
    }
}
