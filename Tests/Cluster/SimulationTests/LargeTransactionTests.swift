import Simulation
import TestSupport
import Testing

/// Chunks, work on other threads, lock batches and commits in doubt.
@Suite struct LargeTransactionTests {
    /// With so low a threshold, about half of all transactions are large.
    @Test(arguments: [60, 150, 1 << 20])
    func invariantsHoldUnderFaults(bulkByteCount: Int) {
        let limit = RunLimit()
        for seed in 1...2000 where limit.allowsMore(after: seed, atLeast: 40) {
            var schedule = Schedule.random(UInt64(seed + 10_000 * bulkByteCount))
            schedule.bulkByteCount = bulkByteCount
            schedule.offloadMilliseconds = seed % 4 == 0 ? 30 : 2
            schedule.locksCounter = seed % 3 == 0 && schedule.oldVersionCount == 0
            let cluster = SimulatedCluster(schedule)
            let violation = cluster.run() ?? (schedule.locksCounter ? cluster.leftoverLocks() : nil)
            #expect(violation == nil, "seed \(seed): \(cluster.summary)")
        }
    }

    private func cluster(seed: UInt64, _ configure: (inout Schedule) -> Void) throws -> (SimulatedCluster, master: Int)
    {
        let cluster = SimulatedCluster.scripted(seed: seed, memberCount: 3, configure)
        cluster.advance(milliseconds: 6000)
        return (cluster, try #require(cluster.leader))
    }

    /// The entry travels for 12 s, and each step on another thread takes up to 8 s. The lease is 1 s.
    @Test(arguments: [0, 1], [true, false])
    func theMasterStaysOnlyIfMembersUseChunks(distance: Int, usesChunks: Bool) throws {
        let (cluster, master) = try cluster(seed: 3) {
            $0.bulkByteCount = usesChunks ? 32 << 10 : nil
            ($0.bandwidth, $0.offloadMilliseconds) = (500_000, 8000)
        }
        let epoch = cluster.promisedEpoch(of: master)
        let isCommitted = cluster.writeLargeValue(at: (master - 1 + distance) % 3 + 1, byteCount: 3_000_000)
        let isUndisturbed = cluster.promisedEpoch(of: master) == epoch && cluster.unknownOutcomeCount == 0
        #expect((isCommitted && isUndisturbed) == usesChunks)
    }

    /// The entry has 92 chunks. One for each round trip would take a minute.
    @Test func theWindowOpensOnLinksThatHaveBecomeSlow() throws {
        let (cluster, master) = try cluster(seed: 1) { _ in }
        try #require(cluster.writeLargeValue(at: master, byteCount: 1_000_000))
        for member in 1...3 { cluster.slowLinks(of: member, milliseconds: 300) }
        cluster.advance(milliseconds: 3000)
        let start = cluster.now
        #expect(cluster.writeLargeValue(at: master, byteCount: 6_000_000))
        #expect(cluster.now - start < 15_000_000_000)
    }

    @Test(arguments: [true, false])
    func aSlaveLearnsTheOutcomeOnlyOfTaggedCommits(usesTags: Bool) throws {
        var (unknownCount, committedCount) = (0, 0)
        for seed in 1...24 as ClosedRange<UInt64> {
            let (cluster, master) = try cluster(seed: seed) { $0.bulkByteCount = usesTags ? 1 << 20 : nil }
            cluster.stopClients()
            cluster.advance(milliseconds: 200)
            let before = cluster.committedCount
            cluster.setNetworkDelay(milliseconds: 5)
            cluster.beginWrite(at: master % 3 + 1)
            cluster.advance(milliseconds: seed % 8)
            cluster.crashForGood(master)
            cluster.advance(milliseconds: 6000)
            unknownCount += cluster.unknownOutcomeCount
            committedCount += cluster.committedCount - before
            cluster.startClients()
            #expect(cluster.finish() == nil)
        }
        #expect(usesTags ? unknownCount == 0 && (1..<24).contains(committedCount) : unknownCount > 0)
    }

    /// Without its coordinators the slave cannot take the master's announcement. Only the cluster's version tells it of tags.
    @Test(arguments: [true, false])
    func aSlaveThatHasJustStartedTagsItsCommits(hasNewestVersion: Bool) throws {
        var unknownCount = 0
        for seed in 1...16 as ClosedRange<UInt64> {
            let (cluster, master) = try cluster(seed: seed) { schedule in
                schedule.bulkByteCount = 1 << 20
                schedule.leavesVersionUnset = hasNewestVersion
            }
            try #require((cluster.clusterVersion(as: master) >= 5) == hasNewestVersion)
            let slave = master % 3 + 1
            let coordinators = [4, 5, 6]
            cluster.stopClients()
            cluster.advance(milliseconds: 200)
            cluster.crashForGood(slave)
            cluster.cut([slave], from: coordinators)
            cluster.restart(slave)
            for _ in 0..<2000 where !cluster.isFollowing(slave) { cluster.advance(milliseconds: 1) }
            try #require(cluster.isFollowing(slave))

            cluster.setNetworkDelay(milliseconds: 5)
            cluster.beginWrite(at: slave)
            cluster.advance(milliseconds: seed)
            cluster.crashForGood(master)
            cluster.mend([slave], with: coordinators)
            cluster.advance(milliseconds: 6000)
            unknownCount += cluster.unknownOutcomeCount
            cluster.startClients()
            #expect(cluster.finish() == nil)
        }
        #expect((unknownCount == 0) == hasNewestVersion, "\(unknownCount) outcomes are unknown")
    }

    /// As in a rolling restart: the master hands over, and never sees the commit of the member that was restarted before it.
    @Test(arguments: [true, false])
    func aCommitThatASwitchoverOvertakesIsToldWhy(hasNewestVersion: Bool) throws {
        let (cluster, master) = try cluster(seed: 1) { $0.leavesVersionUnset = hasNewestVersion }
        let slave = master % 3 + 1
        cluster.stopClients()
        cluster.advance(milliseconds: 200)
        cluster.crashForGood(slave)
        cluster.cut([slave], from: [4, 5, 6])
        cluster.restart(slave)
        for _ in 0..<2000 where !cluster.isFollowing(slave) { cluster.advance(milliseconds: 1) }

        cluster.mute([slave], towards: [master])
        let write = try cluster.beginLargeWrite(at: slave, byteCount: 1, toCounter: true)
        cluster.switchOver(from: master, to: slave % 3 + 1)
        cluster.advance(milliseconds: 3000)
        let error = try #require(write.error)
        #expect(error.code == (hasNewestVersion ? .masterChanged : .outcomeUnknown))
        #expect(error.message.contains(hasNewestVersion ? "nothing was applied" : "replaced before it answered"))
    }
}
