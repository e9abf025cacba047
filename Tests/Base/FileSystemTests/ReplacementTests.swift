import FileSystem
import TestSupport
import Testing

@Suite struct ReplacementTests {
    /// Killed between the steps of a replacement, a process that starts again may act on what it reads: a vote, a
    /// manifest. The machine must not forget that when its power fails next.
    @Test func whatWasReadToBeReliedOnSurvivesAPowerFailure() throws {
        for operation in 0..<4 {
            for fault in [CrashableFileSystem.Fault.crash, .ioError] {
                for seed in 0..<8 as Range<UInt64> {
                    let disk = CrashableFileSystem()
                    try disk.replace("state/vote", with: [1])
                    disk.inject(fault, at: disk.operationCount + operation)
                    do { try disk.replace("state/vote", with: [2]) } catch {}
                    disk.restartProcess()
                    let read = try disk.readDurable("state/vote")
                    var generator = SeededGenerator(seed: seed)
                    let after = disk.crashClone(using: &generator)
                    #expect(try after.readAll("state/vote") == read, "\(fault) at operation \(operation), seed \(seed)")
                }
            }
        }
    }
}
