import FileSystem
import Glibc
import TestSupport
import Testing

@Suite struct POSIXFileSystemTests {
    @Test func errorWhileReadingADirectoryIsNotItsEnd() throws {
        let directory = try TemporaryDirectory()
        let stream = try #require(opendir(directory.path))
        defer { closedir(stream) }
        // What is read from now on is no directory.
        let other = Glibc.open("/dev/null", O_RDONLY)
        #expect(dup2(other, dirfd(stream)) >= 0)
        close(other)
        #expect { try POSIXFileSystem.names(in: stream, directory.path) } throws: {
            ($0 as? FileError)?.operation == "list"
        }
    }

    @Test func onlyWhatIsCertainlyMissingDoesNotExist() throws {
        let directory = try TemporaryDirectory()
        let fileSystem = POSIXFileSystem()
        let file = try fileSystem.open(directory.path + "/file", .createEmpty)
        file.close()
        #expect(!fileSystem.exists(directory.path + "/other"))
        #expect(!fileSystem.exists(directory.path + "/file/below"))
        #expect(fileSystem.exists(directory.path + "/file"))
        // A link to itself: nobody can say what is there.
        #expect(symlink("loop", directory.path + "/loop") == 0)
        #expect(fileSystem.exists(directory.path + "/loop"))
    }

    @Test func mountPointsAreKnown() throws {
        let directory = try TemporaryDirectory()
        let fileSystem = POSIXFileSystem()
        #expect(fileSystem.isMountPoint("/proc"))
        #expect(fileSystem.isMountPoint("/proc/../proc/"))
        #expect(!fileSystem.isMountPoint(directory.path))
        #expect(!fileSystem.isMountPoint(directory.path + "/missing"))
    }

    /// Behind the end of a file that became shorter there is nothing to read: touching it ends the process, as a sector
    /// that the disk cannot read does.
    @Test func mappedPartThatCannotBeReadIsFoundWithoutTouchingIt() throws {
        let directory = try TemporaryDirectory()
        let fileSystem = POSIXFileSystem()
        let file = try fileSystem.open(directory.path + "/file", .createEmpty)
        let byteCount = 9 << 20
        try file.write([UInt8](repeating: 7, count: byteCount), at: 0)
        let mapped = try fileSystem.map(directory.path + "/file")
        #expect(mapped.isReadable(0..<byteCount))
        #expect(mapped.isReadable(5..<5))
        try file.truncate(to: 6 << 20)
        #expect(!mapped.isReadable(0..<byteCount))
        #expect(!mapped.isReadable(byteCount - 1..<byteCount))
        #expect(mapped.isReadable(3..<6 << 20))
        // What older kernels need.
        for (range, isReadable) in [(0..<byteCount, false), (byteCount - 1..<byteCount, false), (3..<6 << 20, true)] {
            #expect(canReadEachPage(UnsafeRawBufferPointer(rebasing: mapped.bytes[range])) == isReadable)
        }
    }
}
