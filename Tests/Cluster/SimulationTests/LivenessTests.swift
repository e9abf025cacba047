import Replication
import Simulation
import Testing

/// The cluster goes on while a fault lasts. Each test also runs with its rule broken, as in release 0.3.0.
@Suite struct LivenessTests {
    /// Each member hosts a coordinator, as it does by default.
    private func cluster(
        _ seed: UInt64, breaking rule: BrokenRule?, _ configure: (inout Schedule) -> Void = { _ in }
    ) throws -> (SimulatedCluster, master: Int) {
        try founded(seed) {
            $0.embeddedCoordinatorCount = 3
            $0.arbiterCount = 0
            $0.syncTimeout = Schedule.defaultSyncTimeout
            $0.brokenRules = rule.map { [$0] } ?? []
            configure(&$0)
        }
    }

    /// The milliseconds until a condition holds; nil if it does not within half a minute.
    private func time(in cluster: SimulatedCluster, until holds: () -> Bool) -> UInt64? {
        stride(from: 50, through: 30_000, by: 50).first { _ in
            cluster.advance(milliseconds: 50)
            return holds()
        }
    }

    private func timeOfFailover(_ cluster: SimulatedCluster, from master: Int) -> UInt64? {
        cluster.crashForGood(master)
        cluster.advance(milliseconds: 1000)
        let before = cluster.committedCount
        return time(in: cluster) { cluster.leader != nil && cluster.committedCount > before }.map { $0 + 1000 }
    }

    @Test(arguments: [
        (BrokenRule.electsInFixedTime, StandingFault.death), (.keepsSlowMaster, .slowMinority),
        (.rulesWithoutQuorum, .brokenLinks), (.sendsCommitsOnce, .resets), (.keepsFarMaster, .slowLinks),
    ])
    func standingFaultsCatchABrokenRule(rule: BrokenRule, fault: StandingFault) throws {
        let caught = try (1...200).first { try cluster($0, breaking: rule).0.endure(fault) != nil }
        let seed = try #require(caught)
        #expect(try cluster(seed, breaking: nil).0.endure(fault) == nil, "seed \(seed)")
    }

    @Test(arguments: [(UInt64(100), UInt64(5000)), (300, 10_000)])
    func slowDisksElectAMaster(syncTime: UInt64, limit: UInt64) throws {
        for seed in 1...30 as ClosedRange<UInt64> {
            let (cluster, master) = try cluster(seed, breaking: nil)
            cluster.slowDisks(of: 1...3, milliseconds: syncTime)
            cluster.advance(milliseconds: 2000)
            #expect(timeOfFailover(cluster, from: master) ?? .max < limit, "seed \(seed)")
        }
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func aQuickCandidateWaitsForAVoterThatItNeeds(seed: UInt64) throws {
        let (cluster, master) = try cluster(seed, breaking: nil)
        cluster.slowDisks(of: [master % 3 + 1], milliseconds: 1000)
        #expect(timeOfFailover(cluster, from: master) != nil)
    }

    @Test(arguments: [3000, 8000] as [UInt64], 1...10 as ClosedRange<UInt64>)
    func aMasterWithASlowDiskIsReplacedAndNotFailedBackTo(syncTime: UInt64, seed: UInt64) throws {
        let (cluster, _) = try cluster(seed, breaking: nil) { $0.priorities = [1] }
        _ = try #require(time(in: cluster) { cluster.leader == 1 })
        cluster.slowDisks(of: [1], milliseconds: syncTime)
        #expect(time(in: cluster) { cluster.leader ?? 1 != 1 } ?? .max < 6000)
        #expect(time(in: cluster) { cluster.leader == 1 } == nil)
        cluster.slowDisks(of: [1], milliseconds: 0)
        #expect(time(in: cluster) { cluster.leader == 1 } != nil)
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: [300, 700] as [UInt64], 1...5 as ClosedRange<UInt64>)
    func aMasterWithSlowLinksIsReplacedAndNotFailedBackTo(delay: UInt64, seed: UInt64) throws {
        let (cluster, _) = try cluster(seed, breaking: nil) { $0.priorities = [1] }
        _ = try #require(time(in: cluster) { cluster.leader == 1 })
        cluster.slowLinks(of: 1, milliseconds: delay)
        #expect(time(in: cluster) { cluster.leader ?? 1 != 1 } ?? .max < 10_000)
        #expect(time(in: cluster) { cluster.leader == 1 } == nil)
        cluster.slowLinks(of: 1, milliseconds: 0)
        #expect(time(in: cluster) { cluster.leader == 1 } != nil)
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>) func membersElectThroughACoordinatorThatFollows(seed: UInt64) throws
    {
        let (cluster, master) = try founded(seed)
        cluster.cut([1, 2, 3], from: [try #require(cluster.leadingCoordinator)])
        #expect(timeOfFailover(cluster, from: master) ?? .max < 5000)
    }

    /// The logs are equal, so the higher id wins every election.
    @Test(arguments: [false, true]) func aWinnerThatReachesNoCoordinatorIsTold(isBroken: Bool) throws {
        let slowest = try (1...10 as ClosedRange<UInt64>).map { seed in
            let (cluster, master) = try founded(seed) { $0.brokenRules = isBroken ? [.leavesWinnerUntold] : [] }
            let winner = master == 3 ? 2 : 3
            cluster.stopClients()
            cluster.advance(milliseconds: 500)
            cluster.cut([winner], from: [4, 5, 6])
            cluster.crashForGood(master)
            return time(in: cluster) { cluster.leader == winner } ?? .max
        }.max()
        #expect((slowest ?? .max > 5000) == isBroken, "\(slowest ?? 0) ms")
    }

    /// Of six members three elect and four commit. Members 5 and 6 each reach two others.
    @Test(arguments: [false, true]) func membersWithoutAQuorumDoNotWinInTurns(isBroken: Bool) throws {
        let slowest = try (1...3 as ClosedRange<UInt64>).map { seed in
            let (cluster, master) = try founded(seed, memberCount: 6) {
                $0.syncTimeout = Schedule.defaultSyncTimeout
                $0.brokenRules = isBroken ? [.winsAgainWithoutQuorum] : []
            }
            cluster.stopClients()
            if master != 5 { cluster.switchOver(from: master, to: 5) }
            _ = try #require(time(in: cluster) { cluster.leader == 5 })
            cluster.advance(milliseconds: 500)
            cluster.cut([5], from: [1, 2, 6])
            cluster.cut([6], from: [1, 4])
            return time(in: cluster) { cluster.leader ?? 5 < 5 } ?? .max
        }.max()
        #expect((slowest ?? .max > 10_000) == isBroken, "\(slowest ?? 0) ms")
    }

    /// The other two commit its first entry long before its own disk has that.
    @Test func aNewMasterAnswersNoReaderBeforeItHasAppliedItsEpoch() throws {
        let (cluster, master) = try founded(1)
        let successor = master % 3 + 1
        cluster.stopClients()
        cluster.advance(milliseconds: 500)
        let before = cluster.applied(at: successor)
        cluster.slowDisks(of: [successor], milliseconds: 300)
        cluster.switchOver(from: master, to: successor)
        _ = try #require(time(in: cluster) { cluster.leader == successor })
        #expect(cluster.applied(at: successor) > before)
    }

    @Test func equallySlowLinksKeepTheirMaster() throws {
        let (cluster, master) = try cluster(1, breaking: nil)
        let epoch = cluster.promisedEpoch(of: master)
        for member in 1...3 { cluster.slowLinks(of: member, milliseconds: 300) }
        cluster.advance(milliseconds: 60_000)
        #expect(cluster.leader == master && cluster.promisedEpoch(of: master) == epoch)
    }

    @Test(arguments: [300, 2000] as [UInt64]) func equallySlowDisksKeepTheirMaster(syncTime: UInt64) throws {
        let (cluster, master) = try cluster(1, breaking: nil)
        let epoch = cluster.promisedEpoch(of: master)
        cluster.slowDisks(of: 1...3, milliseconds: syncTime)
        cluster.advance(milliseconds: 180_000)
        #expect(cluster.leader == master && cluster.promisedEpoch(of: master) == epoch)
    }

    /// Of five members, the preferred one reaches only the master.
    @Test(arguments: [false, true]) func failbackNeedsAMemberThatReachesAQuorum(isBroken: Bool) throws {
        let (cluster, _) = try founded(1, memberCount: 5) {
            $0.priorities = [2, 1]
            $0.brokenRules = isBroken ? [.failsBackBlindly] : []
        }
        cluster.cut([1], from: [3, 4, 5])
        cluster.crashForGood(1)
        _ = try #require(time(in: cluster) { cluster.leader == 2 })
        let epoch = cluster.promisedEpoch(of: 2)
        cluster.restart(1)
        cluster.advance(milliseconds: 30_000)
        #expect((cluster.promisedEpoch(of: 2) > epoch) == isBroken)
        #expect(cluster.finish() == nil)
    }

    /// The preferred member dies whenever it has become master.
    @Test func failbacksThatDoNotLastBecomeRarer() throws {
        let (cluster, _) = try cluster(1, breaking: nil) { $0.priorities = [2, 1] }
        let waits = try (0..<4).map { _ in
            let wait = try #require(time(in: cluster) { cluster.leader == 1 })
            cluster.crashForGood(1)
            _ = try #require(time(in: cluster) { cluster.leader == 2 })
            cluster.restart(1)
            return wait
        }
        #expect(waits[3] > waits[2] * 3 / 2 && waits[2] > waits[1] * 3 / 2, "\(waits)")
    }

    /// A read replica is busy with a large entry, and a slave waits for a master that it no longer reaches.
    @Test(arguments: [false, true]) func aBusyReplicaStopsNoTimeLimitOfOthers(isBroken: Bool) throws {
        let (cluster, master) = try founded(1, memberCount: 4, clientCount: 1) {
            $0.slaveOnlyCount = 1
            $0.brokenRules = isBroken ? [.waitsForEveryMember] : []
        }
        let slave = master % 3 + 1
        cluster.stopClients()
        cluster.write(at: slave)
        cluster.slowDisks(of: [4], milliseconds: 200_000)
        try #require(cluster.writeLargeValue(at: master, byteCount: 3_000_000))
        cluster.cut([slave], from: [master])
        cluster.beginWrite(at: slave)
        try #require(cluster.isWriteUnderWay)
        let wait = try #require(
            time(in: cluster) { !cluster.isWriteUnderWay }, "a disk that hangs is not busy for ever")
        #expect((wait > 6000) == isBroken, "\(wait)")
    }
}
