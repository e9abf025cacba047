import FileSystem
import Glibc
import Martlet
import Testing

@Suite struct ManyThreadsTests {
    /// How often the calling thread has gone to sleep.
    private static func sleepCount() -> Int {
        var usage = rusage()
        // 1 is RUSAGE_THREAD, which Glibc does not offer to Swift.
        getrusage(1, &usage)
        return usage.ru_nvcsw
    }

    /// A mutex that hands itself to the thread that has waited longest makes each thread sleep in each query.
    @Test func readersDoNotSleepInTurns() throws {
        try withDatabase { db in
            try db.query("CREATE (:Person {name: 'Ada'})")
            let total = Monitor((queries: 0, sleeps: 0))
            let end = monotonicNanoseconds() + 1_500_000_000
            let threads = (0..<48).map { number in
                DedicatedThread(name: "reader-\(number)") {
                    var count = 0
                    while monotonicNanoseconds() < end || count < 200 {
                        guard (try? db.query("MATCH (p:Person) RETURN p.name")) != nil else { return }
                        count += 1
                    }
                    let found = (count, Self.sleepCount())
                    total.withLock { $0 = ($0.queries + found.0, $0.sleeps + found.1) }
                }
            }
            for thread in threads { thread.join() }
            let (queries, sleeps) = total.withLock { $0 }
            #expect(queries >= 48 * 200 && sleeps * 10 < queries)
        }
    }
}
