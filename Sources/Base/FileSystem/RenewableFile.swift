internal import Glibc

/// A small file that another program maintains and may replace while this process runs, such as a certificate or a key.
public enum RenewableFile {
    /// Identifies one version of a file. It changes when the file's content or its permissions change.
    public struct Stamp: Sendable, Equatable {
        private let device: UInt64
        private let inode: UInt64
        private let byteCount: Int64
        private let modified: Int64
        private let changed: Int64

        /// nil when there is no regular file at the path: it is missing, or it is a pipe, which can be read only once.
        public init?(_ path: String) {
            var status = stat()
            guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
            device = UInt64(status.st_dev)
            inode = UInt64(status.st_ino)
            byteCount = Int64(status.st_size)
            modified = Self.nanoseconds(status.st_mtim)
            changed = Self.nanoseconds(status.st_ctim)
        }

        private static func nanoseconds(_ time: timespec) -> Int64 {
            Int64(time.tv_sec) &* 1_000_000_000 &+ Int64(time.tv_nsec)
        }
    }

    /// Reads the whole file, which may also be a pipe. Throws when it has more than `byteCountMaximum` bytes.
    public static func read(_ path: String, byteCountMaximum: Int) throws(FileError) -> [UInt8] {
        let descriptor = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw FileError(errno: errno, operation: "open", path: path) }
        defer { Glibc.close(descriptor) }
        var bytes: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = Glibc.read(descriptor, &part, part.count)
            if count < 0 && errno == EINTR { continue }
            guard count >= 0 else { throw FileError(errno: errno, operation: "read", path: path) }
            if count == 0 { return bytes }
            bytes += part[..<count]
            guard bytes.count <= byteCountMaximum else {
                throw FileError(.other, operation: "read", path: path, detail: "more than \(byteCountMaximum) bytes")
            }
        }
    }
}
