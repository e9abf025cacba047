import FileSystem
import ServerRuntime
import Testing

@Suite struct ResourceWarningsTests {
    private func usage(openFiles: UInt64 = 10, memoryLeft: UInt64 = 50, diskLeft: UInt64 = 50) -> ResourceUsage {
        var usage = ResourceUsage()
        (usage.openFileCount, usage.openFileLimit) = (openFiles, 100)
        (usage.availableMemoryByteCount, usage.memoryByteCount) = (memoryLeft, 100)
        (usage.availableDiskByteCount, usage.diskByteCount) = (diskLeft, 100)
        return usage
    }

    @Test func eachShortageIsToldOnce() {
        var warnings = ResourceWarnings()
        #expect(warnings.lines(for: usage()) == [])
        let first = warnings.lines(for: usage(openFiles: 90, diskLeft: 4))
        #expect(first.map(\.level) == [.warning, .warning])
        #expect(first.first?.text.hasPrefix("90 of 100 files and connections are open") == true)
        #expect(first.last?.text.hasPrefix("the disk of the store has 0 MiB left") == true)
        // A little better is no news, nor is what was told.
        #expect(warnings.lines(for: usage(openFiles: 75, diskLeft: 8)) == [])
        #expect(warnings.lines(for: usage(openFiles: 90, diskLeft: 4)) == [])
        let last = warnings.lines(for: usage(memoryLeft: 2))
        #expect(last.map(\.level) == [.info, .warning, .info])
        #expect(last.first?.text == "files and connections: enough is free again")
    }

    @Test func whatIsNotKnownIsNotShort() {
        var warnings = ResourceWarnings()
        #expect(warnings.lines(for: ResourceUsage()) == [])
    }
}
