import FileSystem
import Glibc
import Testing

@Suite struct ChildProcessTests {
    /// Starts a shell's command; its output goes to a file of its own.
    private func start(_ command: String) throws -> (process: ChildProcess, outputPath: String) {
        let path = "/tmp/martlet-child.\(getpid()).\(monotonicNanoseconds())"
        return (try ChildProcess.start("/bin/sh", ["-c", command], outputPath: path, detached: false), path)
    }

    /// Looks again until it holds, for 10 s at most.
    private func holdsSoon(_ condition: () -> Bool) -> Bool {
        let deadline = monotonicNanoseconds() + 10_000_000_000
        while !condition() {
            if monotonicNanoseconds() > deadline { return false }
            pauseThread(nanoseconds: 5_000_000)
        }
        return true
    }

    @Test func anEndedProcessThatNobodyBuriesDoesNotRun() throws {
        // The shell's child ends once another program, which asks for no child, has taken the shell's place.
        let child = "while ! grep -q sleep /proc/$$/comm; do sleep 0.01; done"
        let (parent, output) = try start("(\(child)) & echo $!; exec sleep 60")
        defer {
            parent.kill9()
            _ = holdsSoon { !parent.isRunning }
            try? POSIXFileSystem().remove(output)
        }
        var id: Int32?
        let isNamed = holdsSoon {
            let text = String(decoding: (try? POSIXFileSystem().readAll(output)) ?? [], as: UTF8.self)
            if text.hasSuffix("\n") { id = Int32(text.dropLast()) }
            return id != nil
        }
        #expect(isNamed)
        let process = ChildProcess(processID: try #require(id))
        #expect(holdsSoon { !process.isRunning })
        #expect(kill(process.processID, 0) == 0, "it was buried, and this test shows nothing")
        #expect(parent.isRunning)
    }

    @Test func aLaterProcessWithTheSameIDIsAnother() throws {
        let (process, output) = try start("exec sleep 60")
        defer { try? POSIXFileSystem().remove(output) }
        let startTime = try #require(process.startTime)
        #expect(ChildProcess(processID: process.processID, startTime: startTime).isRunning)
        let earlier = ChildProcess(processID: process.processID, startTime: startTime - 1)
        #expect(!earlier.isRunning)
        earlier.terminate()
        earlier.kill9()
        #expect(process.isRunning)
        process.terminate()
        #expect(holdsSoon { !process.isRunning })
    }

    /// Whoever starts it may have signals blocked, as threads of a pool do.
    @Test func aProgramStartsWithItsSignalsAsTheyAre() throws {
        var (all, before) = (sigset_t(), sigset_t())
        sigfillset(&all)
        pthread_sigmask(SIG_BLOCK, &all, &before)
        defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
        let process = try ChildProcess.start("/bin/sleep", ["60"], outputPath: "/dev/null", detached: false)
        process.terminate()
        let hasEnded = holdsSoon { !process.isRunning }
        process.kill9()
        #expect(hasEnded)
    }

    @Test(arguments: [0, -1, .min] as [Int32]) func groupsOfProcessesAreNoProcess(_ id: Int32) {
        #expect(!ChildProcess(processID: id).isRunning)
    }

    @Test func aProcessIsKnownByTheFileItWasStartedWith() throws {
        let process = try ChildProcess.start("/bin/sleep", ["60"], outputPath: "/dev/null", detached: false)
        // The kernel tells of the arguments a moment after the start.
        #expect(holdsSoon { process.wasStarted(with: "/bin/sleep") })
        #expect(!process.wasStarted(with: #filePath))
        #expect(!process.wasStarted(with: "/nowhere"))
        process.kill9()
        #expect(holdsSoon { !process.isRunning })
    }
}
