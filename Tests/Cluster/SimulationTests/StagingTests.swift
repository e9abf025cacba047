import GraphModel
import Simulation
import TestSupport
import Testing

/// Large commits that are prepared and sent to the slaves before they are ordered.
@Suite struct StagingTests {
    private func schedule(seed: Int, byteCount: Int) -> Schedule {
        var schedule = Schedule.random(UInt64(seed + 7_000 * byteCount))
        schedule.bulkByteCount = byteCount
        schedule.preparedByteCount = byteCount
        schedule.offloadMilliseconds = seed % 4 == 0 ? 30 : 2
        schedule.locksCounter = seed % 3 == 0 && schedule.oldVersionCount == 0
        return schedule
    }

    @Test func aBranchKeepsItsWritesThoughItsDirectoryCannotBeListed() {
        let cluster = SimulatedCluster(schedule(seed: 1882, byteCount: 120))
        #expect(cluster.run() == nil)
    }

    @Test(arguments: [60, 120])
    func invariantsHoldUnderFaults(byteCount: Int) {
        let limit = RunLimit()
        var splicedCount = 0
        for seed in 1...2000 where limit.allowsMore(after: seed, atLeast: 30) {
            let schedule = schedule(seed: seed, byteCount: byteCount)
            let cluster = SimulatedCluster(schedule)
            let violation = cluster.run() ?? (schedule.locksCounter ? cluster.leftoverLocks() : nil)
            #expect(violation == nil, "seed \(seed): \(cluster.summary)")
            splicedCount += cluster.splicedCounts.reduce(0, +)
        }
        #expect(splicedCount > 100)
    }

    /// It takes four seconds to reach both slaves.
    private static let byteCount = 1_000_000

    private func cluster(prepares: Bool = true) throws -> (SimulatedCluster, master: Int, slaves: [Int]) {
        let cluster = SimulatedCluster.scripted(seed: 3, memberCount: 3) {
            $0.bulkByteCount = 16 << 10
            $0.preparedByteCount = prepares ? 64 << 10 : .max
            $0.bandwidth = 500_000
            $0.offloadMilliseconds = 100
        }
        cluster.advance(milliseconds: 6000)
        let master = try #require(cluster.leader)
        return (cluster, master, [1, 2, 3].filter { $0 != master })
    }

    /// Stops when one slave has the draft, and the commit is not ordered yet.
    private func awaitDraft(at slave: Int, in cluster: SimulatedCluster) throws {
        for _ in 0..<20_000 where !cluster.hasStagedDraft(slave) { cluster.advance(milliseconds: 1) }
        try #require(cluster.hasStagedDraft(slave))
    }

    @Test(arguments: [true, false], [true, false])
    func smallCommitsGoOnOnlyBesideAStagedOne(prepares: Bool, isAtMaster: Bool) throws {
        let (cluster, master, slaves) = try cluster(prepares: prepares)
        let write = try cluster.beginLargeWrite(at: isAtMaster ? master : slaves[0], byteCount: Self.byteCount)
        let pause = cluster.awaitEnd(of: write)
        #expect(write.isCommitted)
        #expect(prepares ? pause < 1000 : pause > 2000)
        cluster.advance(milliseconds: 1000)
        #expect(cluster.splicedCounts == (prepares ? [1, 1, 1] : [0, 0, 0]))
        #expect(cluster.violation == nil && cluster.unknownOutcomeCount == 0)
    }

    @Test func slavesDropTheDraftOfACommitThatLosesAConflict() throws {
        let (cluster, master, slaves) = try cluster()
        let write = try cluster.beginLargeWrite(at: master, byteCount: Self.byteCount, toCounter: true)
        try awaitDraft(at: slaves[0], in: cluster)
        cluster.awaitEnd(of: write)
        cluster.advance(milliseconds: 500)
        #expect(write.errorCode == .conflict)
        #expect(!slaves.contains(where: cluster.hasStagedDraft))
        #expect(cluster.finish() == nil)
    }

    @Test func aSlaveThatHasLostTheDraftGetsTheWholeEntry() throws {
        let (cluster, master, slaves) = try cluster()
        let write = try cluster.beginLargeWrite(at: master, byteCount: Self.byteCount)
        try awaitDraft(at: slaves[0], in: cluster)
        cluster.crashForGood(slaves[0])
        cluster.restart(slaves[0])
        cluster.awaitEnd(of: write)
        let committed = cluster.applied(at: master)
        cluster.advance(milliseconds: 10_000)
        #expect(write.isCommitted && cluster.applied(at: slaves[0]) >= committed)
        #expect(cluster.splicedCounts[slaves[0] - 1] == 0 && cluster.violation == nil)
    }

    @Test func aSilentSlaveDoesNotHoldTheCommitUp() throws {
        let (cluster, master, slaves) = try cluster()
        cluster.cut([slaves[0]], from: [master])
        let start = cluster.now
        #expect(cluster.writeLargeValue(at: master, byteCount: Self.byteCount))
        #expect(cluster.now - start < 4_000_000_000)
    }

    @Test func aSwitchoverEndsThePreparationWithACertainOutcome() throws {
        let (cluster, master, slaves) = try cluster()
        let writes = try (0..<2).map { _ in try cluster.beginLargeWrite(at: master, byteCount: Self.byteCount) }
        cluster.advance(milliseconds: 500)
        cluster.switchOver(from: master, to: slaves[0])
        cluster.advance(milliseconds: 3000)
        #expect(cluster.leader == slaves[0] && writes.map(\.errorCode) == [.masterChanged, .masterChanged])
        #expect(cluster.finish() == nil)
    }
}
