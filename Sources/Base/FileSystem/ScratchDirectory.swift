internal import Glibc

/// A new directory that only this user can read.
package struct ScratchDirectory {
    package let path: String

    /// Creates it in `TMPDIR`, with a name that begins with `purpose`.
    package init(for purpose: String) throws(FileError) {
        let parent = processEnvironment()["TMPDIR"] ?? "/tmp"
        path = "\(parent)/martlet-\(purpose)." + String(UInt64.random(in: .min ... .max), radix: 36)
        guard mkdir(path, 0o700) == 0 else { throw FileError(errno: errno, operation: "create directory", path: path) }
    }

    /// Removes as much as it can.
    package func remove() { try? POSIXFileSystem().removeTree(path) }
}

extension POSIXFileSystem {
    /// Removes a file, or a directory with all that is in it. It follows no symbolic link. Does nothing when the path is
    /// missing.
    package func removeTree(_ path: String) throws(FileError) {
        var info = stat()
        guard lstat(path, &info) == 0 else { return }
        if info.st_mode & S_IFMT == S_IFDIR { for name in try list(path) { try removeTree(path + "/" + name) } }
        try remove(path)
    }
}
