import FileSystem
import Glibc
import Testing

@Suite struct ThreadTests {
    @Test func aThreadIsAsNiceAsItsMakerSaysAndNobodyElse() {
        let found = Monitor<[Int32]>([])
        let priority: @Sendable () -> Int32 = { getpriority(Int32(PRIO_PROCESS.rawValue), 0) }
        let own = priority()
        for niceness in [0, own + 3] {
            let thread = DedicatedThread(name: "nice", niceness: niceness) {
                let seen = priority()
                found.withLock { $0.append(seen) }
            }
            thread.join()
        }
        #expect(found.withLock { $0 } == [own, min(19, own + 3)])
        #expect(priority() == own)
    }

    /// So many end at once that the C library unmaps their stacks instead of keeping them.
    @Test func threadsThatNobodyJoinsRunToTheirEnd() {
        let count = Monitor(0)
        for burst in 1...20 {
            for _ in 0..<50 { _ = DedicatedThread(name: "test-dropped") { count.change { $0 += 1 } } }
            #expect(count.wait { $0 >= burst * 50 ? $0 : nil } == burst * 50)
        }
    }
}
