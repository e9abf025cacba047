package import FileSystem
package import QueryEngine

extension SpillDirectory {
    package static func inMemory(
        _ disk: CrashableFileSystem = CrashableFileSystem(), limit: Int = .max, forcedByteCount: Int? = nil
    ) throws -> SpillDirectory {
        try disk.createDirectory("spill")
        return SpillDirectory("spill", fileSystem: disk, byteCountMaximum: limit, forcedByteCount: forcedByteCount)
    }
}
