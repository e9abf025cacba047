package import FileSystem

/// The machine's file system, but new log files lie in a directory of their own. The store has a symbolic link to each, so
/// tools find the log without a setting, and a store directory that is renamed takes its log along.
package struct SeparateLogFileSystem: MeasurableFileSystem {
    private let disk = POSIXFileSystem()
    private let logDirectory: String

    /// - Parameter logDirectory: must exist, because it may be on a disk that is not mounted.
    package init(logDirectory: String) throws(FileError) { self.logDirectory = try disk.resolve(logDirectory) }

    package func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File {
        let name = lastPathComponent(of: path)
        if mode == .createEmpty, LogFile.isLogName(name), !exists(path) {
            // A store and its copy may have logs of the same name.
            let target = "\(logDirectory)/\(name).\(String(UInt64.random(in: .min ... .max), radix: 16))"
            try disk.open(target, .createEmpty).close()
            try disk.syncDirectory(logDirectory)
            try disk.createSymbolicLink(path, to: target)
        }
        return try disk.open(path, mode)
    }

    package func remove(_ path: String) throws(FileError) {
        guard LogFile.isLogName(lastPathComponent(of: path)), let target = try? disk.resolve(path),
            parentDirectory(target) == logDirectory, !LogFile.isLogName(lastPathComponent(of: target))
        else { return try disk.remove(path) }
        // A crash may leave a file without a link, but never a link without its file.
        try disk.remove(path)
        try disk.syncDirectory(parentDirectory(path))
        try disk.remove(target)
    }

    package func volumes(of directory: String) -> [VolumeSpace] {
        disk.volumes(of: directory) + disk.volumes(of: logDirectory)
    }

    package func exists(_ path: String) -> Bool { disk.exists(path) }
    package func list(_ directory: String) throws(FileError) -> [String] { try disk.list(directory) }
    package func createDirectory(_ path: String) throws(FileError) { try disk.createDirectory(path) }
    package func isMountPoint(_ path: String) -> Bool { disk.isMountPoint(path) }
    package func rename(_ source: String, to target: String) throws(FileError) { try disk.rename(source, to: target) }
    package func link(_ existing: String, as name: String) throws(FileError) { try disk.link(existing, as: name) }
    package func syncDirectory(_ path: String) throws(FileError) { try disk.syncDirectory(path) }
    package func map(_ path: String) throws(FileError) -> MappedFile { try disk.map(path) }
    package func lock(_ path: String) throws(FileError) -> any FileLock { try disk.lock(path) }
}
