import FileSystem
import Synchronization
import TestSupport

/// A `CrashableFileSystem` whose directories can be listed and renamed. Their names are durable at once.
final class DirectoryDisk: FileSystem {
    private struct Directories {
        /// The name on the disk below, by path. It stays when the directory is renamed.
        var names: [String: String] = [:]
        var count = 0
    }

    private let disk: CrashableFileSystem
    private let directories: Mutex<Directories>

    convenience init() { self.init(CrashableFileSystem(), Directories()) }

    private init(_ disk: CrashableFileSystem, _ directories: Directories) {
        self.disk = disk
        self.directories = Mutex(directories)
    }

    func crashClone(using random: inout SeededGenerator) -> DirectoryDisk {
        DirectoryDisk(disk.crashClone(using: &random), directories.withLock { $0 })
    }

    func restartProcess() { disk.restartProcess() }

    private func name(ofDirectory path: String) -> String? { directories.withLock { $0.names[path] } }

    private func name(ofFile path: String) -> String {
        "\(name(ofDirectory: parentDirectory(path)) ?? "missing")/\(lastPathComponent(of: path))"
    }

    func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File {
        try disk.open(name(ofFile: path), mode)
    }
    func map(_ path: String) throws(FileError) -> MappedFile { try disk.map(name(ofFile: path)) }
    func lock(_ path: String) throws(FileError) -> any FileLock { try disk.lock(name(ofFile: path)) }
    func exists(_ path: String) -> Bool { name(ofDirectory: path) != nil || disk.exists(name(ofFile: path)) }
    func syncDirectory(_ path: String) throws(FileError) { try disk.syncDirectory(name(ofDirectory: path) ?? path) }

    func link(_ existing: String, as path: String) throws(FileError) {
        try disk.link(name(ofFile: existing), as: name(ofFile: path))
    }

    func list(_ directory: String) throws(FileError) -> [String] {
        let inner = directories.withLock { $0.names.keys.filter { parentDirectory($0) == directory } }
        return (try disk.list(name(ofDirectory: directory) ?? directory) + inner.map(lastPathComponent)).sorted()
    }

    func createDirectory(_ path: String) throws(FileError) {
        if name(ofDirectory: path) != nil { return }
        if path.contains("/") { try createDirectory(parentDirectory(path)) }
        directories.withLock { directories in
            directories.count += 1
            directories.names[path] = "d\(directories.count)"
        }
    }

    /// A directory that is renamed has no others in it.
    func rename(_ source: String, to target: String) throws(FileError) {
        guard let name = name(ofDirectory: source) else {
            return try disk.rename(name(ofFile: source), to: name(ofFile: target))
        }
        precondition(!exists(target), "\(source) would replace \(target)")
        directories.withLock { directories in
            directories.names[source] = nil
            directories.names[target] = name
        }
    }

    func remove(_ path: String) throws(FileError) {
        if directories.withLock({ $0.names.removeValue(forKey: path) }) == nil { try disk.remove(name(ofFile: path)) }
    }
}
