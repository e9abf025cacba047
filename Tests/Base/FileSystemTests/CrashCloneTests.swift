import FileSystem
import TestSupport
import Testing

@Suite struct CrashCloneTests {
    /// Does what another thread might do while the first number is drawn.
    private struct InterruptingGenerator: RandomNumberGenerator {
        var work: (() -> Void)?
        var numbers = SeededGenerator(seed: 1)

        mutating func next() -> UInt64 {
            work.take()?()
            return numbers.next()
        }
    }

    /// A server's background work goes on while a test takes the clone.
    @Test func aCloneShowsOneMoment() throws {
        let disk = CrashableFileSystem()
        try disk.replace("old/users", with: [1])
        let original = try disk.open("old/users", .readWrite)
        _ = try disk.open("other/unsynced", .createEmpty)
        var generator = InterruptingGenerator()
        generator.work = {
            #expect(throws: Never.self) {
                try disk.replace("new/users", with: [1])
                try original.truncate(to: 0)
                try original.sync()
            }
        }
        let clone = disk.crashClone(using: &generator)
        #expect(disk.exists("new/users"))
        #expect(try clone.exists("new/users") || clone.readAll("old/users") == [1])
    }
}
