import FileSystem
import Glibc
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct ChoreTests {
    private static let hour: UInt64 = 3_600_000_000_000

    private static func crew(_ name: String = "test-chore", _ configure: (inout ChoreCrew.Limits) -> Void = { _ in })
        -> ChoreCrew
    {
        var limits = ChoreCrew.Limits()
        configure(&limits)
        return ChoreCrew(name: name, intervalNanoseconds: 1_000_000, limits: limits)
    }

    private static func threadCount(named name: String) throws -> Int {
        let files = POSIXFileSystem()
        return try files.list("/proc/self/task").count { task in
            guard let file = fopen("/proc/self/task/\(task)/comm", "r") else { return false }
            defer { fclose(file) }
            var line = [UInt8](repeating: 0, count: 32)
            let count = fread(&line, 1, line.count, file)
            return line[..<count].elementsEqual((name + "\n").utf8)
        }
    }

    /// Returns once the crew has made so many more rounds.
    private static func awaitRounds(_ count: Int, of crew: ChoreCrew) throws {
        let looks = Monitor(0)
        let probe = Chore(crew)
        probe.start {
            looks.withLock { $0 += 1 }
            return false
        } _: {
            hour
        }
        defer { probe.stop() }
        try waitUntil("the crew has made \(count) rounds") { looks.withLock { $0 > count } }
    }

    @Test func idleChoresShareOneThreadWhichEndsWithTheLast() throws {
        let crew = Self.crew("test-idle")
        let chores = (0..<500).map { _ in Chore(crew) }
        for chore in chores { chore.start(when: { false }, { Self.hour }) }
        try Self.awaitRounds(2, of: crew)
        #expect(try Self.threadCount(named: "test-idle") == 1)

        for chore in chores { chore.stop() }
        try waitUntil("the watcher has ended") { try Self.threadCount(named: "test-idle") == 0 }
        // A later chore gets a new one.
        try Self.awaitRounds(1, of: crew)
    }

    @Test func aChoreRestsForThePauseThatItReturns() throws {
        let crew = Self.crew()
        let runCount = Monitor(0)
        let chore = Chore(crew)
        chore.start(when: { true }) {
            runCount.withLock { count in
                count += 1
                return count < 3 ? Chore.nextRound : Self.hour
            }
        }
        defer { chore.stop() }
        try waitUntil("it has run three times") { runCount.withLock { $0 >= 3 } }
        try Self.awaitRounds(5, of: crew)
        #expect(runCount.withLock { $0 } == 3)
    }

    @Test func aDozingChoreIsNotAskedUntilItIsWoken() throws {
        let crew = Self.crew()
        let lookCount = Monitor(0)
        let chore = Chore(crew)
        chore.start {
            chore.doze(nanoseconds: Self.hour)
            lookCount.withLock { $0 += 1 }
            return false
        } _: {
            Self.hour
        }
        defer { chore.stop() }
        for count in 1...3 {
            try waitUntil("it is asked") { lookCount.withLock { $0 >= count } }
            try Self.awaitRounds(5, of: crew)
            #expect(lookCount.withLock { $0 } == count)
            chore.wake()
        }
    }

    @Test func busyChoresTakeTurns() throws {
        let crew = Self.crew { $0.runningCountMaximum = 1 }
        let order = Monitor<[Int]>([])
        let chores = (0..<3).map { _ in Chore(crew) }
        for (index, chore) in chores.enumerated() {
            chore.start(when: { true }) {
                order.withLock { order in
                    // Only once all of them have been found due.
                    if Set(order).count == chores.count || !order.contains(index) { order.append(index) }
                }
                return 0
            }
        }
        try waitUntil("each has run often") { order.withLock { $0.count > 30 } }
        for chore in chores { chore.stop() }
        let turns = order.withLock { Array($0[3..<30]) }
        for start in 0...(turns.count - 3) { #expect(Set(turns[start..<start + 3]).count == 3, "\(turns)") }
    }

    /// None of the chores ends by itself.
    @Test(arguments: [(recentNanoseconds: hour, runningCount: 2), (recentNanoseconds: 1, runningCount: 5)])
    func longRunsMakeRoomUpToTheLimit(recentNanoseconds: UInt64, runningCount: Int) throws {
        let crew = Self.crew { limits in
            limits.runningCountMaximum = 5
            limits.recentCountMaximum = 2
            limits.recentNanoseconds = recentNanoseconds
        }
        let startedCount = Monitor(0)
        let chores = (0..<8).map { _ in Chore(crew) }
        for chore in chores {
            chore.start(when: { true }) {
                startedCount.withLock { $0 += 1 }
                chore.pause(nanoseconds: Self.hour)
                return Self.hour
            }
        }
        defer { for chore in chores { chore.stop() } }
        try waitUntil("the admitted ones run") { startedCount.withLock { $0 >= runningCount } }
        try Self.awaitRounds(5, of: crew)
        #expect(startedCount.withLock { $0 } == runningCount)
    }

    @Test func stoppingWaitsForTheWorkAndEndsItsPause() throws {
        let crew = Self.crew()
        let events = Monitor<[String]>([])
        let chore = Chore(crew)
        chore.start(when: { true }) {
            events.withLock { $0.append("begins") }
            chore.pause(nanoseconds: Self.hour)
            events.withLock { $0.append("ends") }
            return 0
        }
        try waitUntil("it runs") { events.withLock { !$0.isEmpty } }
        chore.stop()
        #expect(events.withLock { $0 } == ["begins", "ends"])
        try Self.awaitRounds(5, of: crew)
        #expect(events.withLock { $0 } == ["begins", "ends"])
    }

    @Test func aStartedThreadDoesNotInheritALowPriority() throws {
        @Sendable func niceness() -> Int32 { getpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0) }
        let starter = ThreadStarter.shared
        let found = Monitor<Int32?>(nil)
        let requester = DedicatedThread(name: "test-low", niceness: 19) {
            starter.start(name: "test-normal", { found.change { $0 = niceness() } }, otherwise: {})
        }
        requester.join()
        #expect(found.wait { $0 } == niceness())
    }
}
