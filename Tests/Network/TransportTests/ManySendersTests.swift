import FileSystem
import GraphModel
import Testing
import Transport

/// Each awake database has a thread that sends.
@Suite struct ManySendersTests {
    private static func sleepCountOfThisThread() -> Int {
        let status = String(
            decoding: (try? POSIXFileSystem().readProcFile("/proc/thread-self/status")) ?? [], as: UTF8.self)
        let line = status.split(separator: "\n").first { $0.hasPrefix("voluntary_ctxt_switches") }
        return line.flatMap { Int($0.filter(\.isNumber)) } ?? .max / 1000
    }

    /// In a convoy each frame costs a sleep, and the event loop stands in the same line for each frame that it reads.
    @Test func sendersDoNotSleepInTurns() async throws {
        let (sender, receiver) = (try await startNetwork(), try await startNetwork())
        let (threadCount, frameCount) = (64, 2000)
        let sleepCounts = Monitor<[Int]>([])
        let waitingCount = Monitor(threadCount)
        for _ in 0..<threadCount {
            _ = DedicatedThread(name: "sender") {
                waitingCount.change { $0 -= 1 }
                _ = waitingCount.wait { $0 == 0 ? true : nil }
                for _ in 0..<frameCount { sender.network.send([1], to: receiver.address) }
                let count = Self.sleepCountOfThisThread()
                sleepCounts.withLock { $0.append(count) }
            }
        }
        while sleepCounts.withLock({ $0.count }) < threadCount { try await Task.sleep(for: .milliseconds(10)) }
        #expect(sleepCounts.withLock { $0.reduce(0, +) } < threadCount * frameCount / 4)
        await sender.network.close()
        await receiver.network.close()
    }
}
