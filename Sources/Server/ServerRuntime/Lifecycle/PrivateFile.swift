internal import FileSystem
internal import Glibc

/// Files that only their owner may read, from their first byte on.
enum PrivateFile {
    /// Writes such a file in the place of an earlier one. Whoever has that one open does not see it.
    static func write(_ bytes: [UInt8], _ path: String, _ fileSystem: any FileSystem) throws(FileError) {
        let aside = path + ".new"
        // An earlier start may have left it.
        if fileSystem.exists(aside) { try fileSystem.remove(aside) }
        let descriptor = Glibc.open(aside, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw FileError(errno: errno, operation: "create", path: aside) }
        let isWritten = Glibc.write(descriptor, bytes, bytes.count) == bytes.count && fsync(descriptor) == 0
        let code = errno
        Glibc.close(descriptor)
        guard isWritten else { throw FileError(errno: code, operation: "write", path: aside) }
        try fileSystem.rename(aside, to: path)
        try fileSystem.syncDirectory(parentDirectory(path))
    }
}
