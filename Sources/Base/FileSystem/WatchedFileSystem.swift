internal import Synchronization

/// A file system whose operations a ``DiskMonitor`` sees.
///
/// A full disk does not fail the small files that a process must write to go on. They get room from a ``Ballast``, and wait
/// for it after that.
package struct WatchedFileSystem: MeasurableFileSystem {
    private static let retryNanoseconds: UInt64 = 100_000_000

    private let base: any FileSystem
    fileprivate let monitor: DiskMonitor
    private let ballast: Ballast
    private let isVital: @Sendable (_ path: String) -> Bool

    /// - Parameter isVital: whether a file is one of those.
    package init(
        _ base: any FileSystem, _ monitor: DiskMonitor, _ ballast: Ballast,
        isVital: @escaping @Sendable (_ path: String) -> Bool
    ) {
        self.base = base
        self.monitor = monitor
        self.ballast = ballast
        self.isVital = isVital
    }

    /// Runs an operation that needs room, and that may be repeated.
    fileprivate func taking<Result>(
        _ name: StaticString, _ path: String, byteCount: Int = 0, _ work: () throws(FileError) -> Result
    ) throws(FileError) -> Result {
        do throws(FileError) { return try monitor.watching(name, path, byteCount: byteCount, work) } catch {
            guard error.kind == .noSpace, isVital(path) else { throw error }
        }
        return try monitor.watching(name, path, lacksSpace: true) { () throws(FileError) in
            while true {
                if !ballast.givePiece() { pauseThread(nanoseconds: Self.retryNanoseconds) }
                do throws(FileError) { return try work() } catch {
                    guard error.kind == .noSpace, ballast.isWorthWaiting else { throw error }
                }
            }
        }
    }

    package func open(_ path: String, _ mode: OpenMode) throws(FileError) -> any File {
        WatchedFile(try taking("open", path) { () throws(FileError) in try base.open(path, mode) }, in: self)
    }

    package func rename(_ source: String, to target: String) throws(FileError) {
        try taking("rename", source) { () throws(FileError) in try base.rename(source, to: target) }
    }

    package func syncDirectory(_ path: String) throws(FileError) {
        try monitor.watching("sync", path) { () throws(FileError) in try base.syncDirectory(path) }
    }

    package func volumes(of directory: String) -> [VolumeSpace] {
        (base as? any MeasurableFileSystem)?.volumes(of: directory) ?? []
    }

    // These are rare, or may take long on a sound disk. Where they hang, the others do too.
    package func exists(_ path: String) -> Bool { base.exists(path) }
    package func list(_ directory: String) throws(FileError) -> [String] { try base.list(directory) }
    package func createDirectory(_ path: String) throws(FileError) { try base.createDirectory(path) }
    package func isMountPoint(_ path: String) -> Bool { base.isMountPoint(path) }
    package func remove(_ path: String) throws(FileError) { try base.remove(path) }
    package func link(_ existing: String, as name: String) throws(FileError) { try base.link(existing, as: name) }
    package func map(_ path: String) throws(FileError) -> MappedFile { try base.map(path) }
    package func lock(_ path: String) throws(FileError) -> any FileLock { try base.lock(path) }
}

private final class WatchedFile: File {
    private let base: any File
    private let fileSystem: WatchedFileSystem
    private let unsyncedByteCount: Atomic<Int> = Atomic(0)
    let path: String

    init(_ base: any File, in fileSystem: WatchedFileSystem) {
        self.base = base
        self.fileSystem = fileSystem
        path = base.path
    }

    func read(at offset: UInt64, into buffer: UnsafeMutableRawBufferPointer) throws(FileError) -> Int {
        try fileSystem.monitor.watching("read", path, byteCount: buffer.count) { () throws(FileError) in
            try base.read(at: offset, into: buffer)
        }
    }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileError) {
        unsyncedByteCount.wrappingAdd(bytes.count, ordering: .relaxed)
        try fileSystem.taking("write", path, byteCount: bytes.count) { () throws(FileError) in
            try base.write(bytes, at: offset)
        }
    }

    func sync() throws(FileError) {
        let byteCount = unsyncedByteCount.exchange(0, ordering: .relaxed)
        try fileSystem.monitor.watching("sync", path, byteCount: byteCount, base.sync)
    }

    func preallocate(to byteCount: UInt64) throws(FileError) {
        try fileSystem.taking("extend", path) { () throws(FileError) in try base.preallocate(to: byteCount) }
    }

    func beginSync(from offset: UInt64, byteCount: UInt64) { base.beginSync(from: offset, byteCount: byteCount) }
    func releaseCache() { base.releaseCache() }
    func byteCount() throws(FileError) -> UInt64 { try base.byteCount() }
    func truncate(to byteCount: UInt64) throws(FileError) { try base.truncate(to: byteCount) }
    func close() { base.close() }
}
