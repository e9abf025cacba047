import FileSystem
import Glibc
import TestSupport
import Testing

@Suite struct ResourceUsageTests {
    @Test func itSeesWhatThisProcessUses() throws {
        try withTemporaryDirectory { directory in
            let before = ResourceUsage.now(directory: directory)
            let descriptors = (0..<20).map { _ in open("/dev/null", O_RDONLY | O_CLOEXEC) }
            // Written to, so that the memory is really there.
            let memory = [UInt8](repeating: 1, count: 64 << 20)
            let after = ResourceUsage.now(directory: directory)
            for descriptor in descriptors { close(descriptor) }
            withExtendedLifetime(memory) {}

            #expect(after.openFileCount > 20 && after.openFileCount <= after.openFileLimit)
            #expect(after.ownByteCount > 64 << 20 && after.ownByteCount <= after.residentByteCount)
            #expect(after.residentByteCount <= after.virtualByteCount)
            #expect(after.processorSeconds > 0 && after.processorSeconds >= before.processorSeconds)
            let now = Double(wallClockMilliseconds()) / 1000
            #expect(after.startSeconds < now && after.startSeconds > now - 86_400)
            #expect(after.availableMemoryByteCount > 0 && after.availableMemoryByteCount <= after.memoryByteCount)
            #expect(after.availableDiskByteCount > 0 && after.availableDiskByteCount <= after.diskByteCount)
        }
    }

    @Test func aDirectoryThatIsNotThereHasNoDisk() {
        #expect(ResourceUsage.now(directory: "/nowhere/at/all").diskByteCount == 0)
    }
}
