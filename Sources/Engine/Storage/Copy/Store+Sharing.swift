package import FileSystem
package import GraphModel

extension Store {
    /// Whether a file with this name holds data of a store. The lock file and half-written files do not.
    package static func isContent(_ name: String) -> Bool {
        name == Manifest.fileName || LogFile.isLogName(name) || Manifest.isSegmentName(name)
    }

    /// Creates a second store with the content of an existing one, which no process may have open. The directory
    /// `target` must be empty or not exist.
    ///
    /// Files that never change are shared by hard links, or copied where the disk has no links, so this is cheap. The
    /// last log files are always copied, because a store appends to them. The manifest is written last, so that an
    /// unfinished copy does not count as a store.
    package static func share(
        _ source: String, as target: String, fileSystem: any FileSystem
    ) throws(GraphError) {
        let bytes = try translatingErrors(of: fileSystem.readAll(source + "/" + Manifest.fileName))
        let manifest = try Manifest(decoding: bytes, path: source + "/" + Manifest.fileName)
        do throws(FileError) {
            try fileSystem.createDirectory(target)
            let logs = try fileSystem.list(source).filter(LogFile.isLogName)
            // After a crash the last log file can lack its header. Opening then removes it, and the file before becomes
            // the last. So the last two are copied.
            let own = logs.suffix(2)
            for name in manifest.allSegments.map(\.name) + logs.dropLast(own.count) {
                do throws(FileError) {
                    try fileSystem.link(source + "/" + name, as: target + "/" + name)
                } catch {
                    if [.notFound, .noSpace, .io, .exists, .crashed].contains(error.kind) { throw error }
                    try fileSystem.copy(source + "/" + name, to: target + "/" + name)
                }
            }
            for name in own { try fileSystem.copy(source + "/" + name, to: target + "/" + name) }
            try fileSystem.syncDirectory(target)
            try fileSystem.replace(target + "/" + Manifest.fileName, with: bytes)
        } catch {
            throw GraphError(error)
        }
    }
}
