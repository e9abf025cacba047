import Simulation
import Testing

/// Slaves that a quorum does not need get entries in turns.
@Suite struct SpareSlaveTests {
    /// One client has written for a while. The slaves come with their syncs for its last 200 commits, the most first.
    private func steady(_ seed: UInt64, memberCount: Int, syncMilliseconds: UInt64 = 0) throws -> (
        SimulatedCluster, master: Int, slaves: [(member: Int, syncCount: UInt64)]
    ) {
        let (cluster, master) = try founded(seed, memberCount: memberCount, clientCount: 1)
        cluster.stopClients()
        cluster.useConstantDelays()
        if syncMilliseconds > 0 { cluster.slowDisks(of: 1...memberCount, milliseconds: syncMilliseconds) }
        cluster.advance(milliseconds: 1000)
        _ = cluster.writeSteadily(at: master, count: 400)
        let slaves = (1...memberCount).filter { $0 != master }
        let before = slaves.map(cluster.logSyncCount)
        _ = cluster.writeSteadily(at: master, count: 200)
        let counts = zip(slaves, before).map { (member: $0, syncCount: cluster.logSyncCount(at: $0) - $1) }
        return (cluster, master, counts.sorted { $0.syncCount > $1.syncCount })
    }

    @Test(arguments: [3, 5]) func onlyAQuorumSyncsForEachCommit(memberCount: Int) throws {
        let (cluster, master, slaves) = try steady(1, memberCount: memberCount)
        let neededCount = memberCount / 2
        #expect(slaves.reduce(0) { $0 + $1.syncCount } < neededCount * (200 + 10), "\(slaves)")
        cluster.advance(milliseconds: 30)
        for slave in slaves { #expect(cluster.applied(at: slave.member) == cluster.applied(at: master)) }
        #expect(cluster.finish() == nil)
    }

    @Test func disksOfAFewMillisecondsStillHaveASpareSlave() throws {
        let (cluster, _, slaves) = try steady(1, memberCount: 3, syncMilliseconds: 2)
        #expect(slaves[0].syncCount + slaves[1].syncCount < 200 + 40, "\(slaves)")
        #expect(cluster.finish() == nil)
    }

    @Test func withSlowDisksAllSlavesGetEachCommit() throws {
        let (cluster, _, slaves) = try steady(1, memberCount: 3, syncMilliseconds: 8)
        #expect(slaves[1].syncCount > 190, "\(slaves)")
        #expect(cluster.finish() == nil)
    }

    @Test func aSlaveWhoseClientsBringBookmarksIsNotSpare() throws {
        let (cluster, master, slaves) = try steady(1, memberCount: 3)
        let spare = slaves[1].member
        #expect(cluster.applied(at: spare) < cluster.applied(at: master))
        #expect(cluster.awaitBookmark(cluster.applied(at: master), at: spare) < 1000)

        func syncCounts(at members: [Int]) -> [UInt64] {
            let before = members.map(cluster.logSyncCount)
            _ = cluster.writeSteadily(at: master, count: 200)
            return zip(members, before).map { cluster.logSyncCount(at: $0) - $1 }
        }
        #expect(syncCounts(at: [spare])[0] > 190)
        // The two are equally quick, so either may be spare once the clients are gone.
        cluster.advance(milliseconds: 1000)
        #expect(syncCounts(at: slaves.map(\.member)).reduce(0, +) < 200 + 10)
        #expect(cluster.finish() == nil)
    }

    /// The spare slave takes over when the answer is overdue, and not at its next turn.
    @Test(arguments: 1...3 as ClosedRange<UInt64>) func losingTheQuickSlaveDelaysOneCommit(seed: UInt64) throws {
        let (cluster, master, slaves) = try steady(seed, memberCount: 3)
        cluster.cut([slaves[0].member], from: [master])
        #expect(cluster.writeSteadily(at: master, count: 2) < 4000)
        #expect(cluster.writeSteadily(at: master, count: 50) < 1000)
        #expect(cluster.finish() == nil)
    }
}
