import Replication
import Simulation
import Testing

/// One member stays sick, and its clients go on elsewhere.
@Suite struct SickMemberTests {
    private static let pauseLimit: UInt64 = 10_000

    /// Three members host the coordinators. A pair has them apart, which stands for the witness.
    private func cluster(
        _ seed: UInt64, memberCount: Int = 3, breaking rule: BrokenRule? = nil,
        _ configure: (inout Schedule) -> Void = { _ in }
    ) throws -> (SimulatedCluster, master: Int, slave: Int) {
        let (cluster, master) = try founded(seed, memberCount: memberCount, clientCount: 6) {
            $0.embeddedCoordinatorCount = memberCount
            $0.arbiterCount = 3 - memberCount
            $0.syncTimeout = Schedule.defaultSyncTimeout
            $0.locksCounter = seed.isMultiple(of: 2)
            $0.retriesRequests = true
            $0.brokenRules = rule.map { [$0] } ?? []
            configure(&$0)
        }
        return (cluster, master, master % memberCount + 1)
    }

    @Test(arguments: Sickness.allCases, [true, false]) func everyClientWritesAgain(sickness: Sickness, isMaster: Bool)
        throws
    {
        for (seed, memberCount) in [(1, 3), (2, 3), (3, 2), (4, 2)] as [(UInt64, Int)] {
            let (cluster, master, slave) = try cluster(seed, memberCount: memberCount)
            let pause = cluster.longestPause(under: sickness, of: isMaster ? master : slave)
            #expect(pause <= Self.pauseLimit, "seed \(seed), \(memberCount) members")
            #expect(cluster.finish() == nil, "seed \(seed), \(memberCount) members")
        }
    }

    @Test(arguments: [
        (BrokenRule.waitsForOwnDisk, Sickness.hungDisk, false, 3), (.keepsSlowPartner, .hungDisk, false, 2),
        (.keepsSlowPartner, .hungDisk, true, 2), (.keepsFullMaster, .fullDisk, true, 3),
    ])
    func clientsNoticeABrokenRule(rule: BrokenRule, sickness: Sickness, isMaster: Bool, memberCount: Int) throws {
        let (cluster, master, slave) = try cluster(2, memberCount: memberCount, breaking: rule)
        #expect(cluster.longestPause(under: sickness, of: isMaster ? master : slave) > Self.pauseLimit)
    }

    /// One client writes at that slave, and the others elsewhere. All lock the same node.
    @Test(arguments: [false, true]) func aSlaveHoldsNoLockWhileItWaitsForItsDisk(isBroken: Bool) throws {
        let syncMilliseconds: UInt64 = 800
        let (cluster, _, slave) = try cluster(2, breaking: isBroken ? .waitsForOwnDisk : nil)
        cluster.slowDisks(of: [slave], milliseconds: syncMilliseconds)
        cluster.keepClientsAway(from: [slave])
        var (count, gap, longestGap) = (cluster.lockedIncrementCount, 0 as UInt64, 0 as UInt64)
        for _ in 0..<20_000 {
            if !cluster.isWriteUnderWay { cluster.beginWrite(at: slave) }
            cluster.advance(milliseconds: 2)
            gap = exchange(&count, with: cluster.lockedIncrementCount) == cluster.lockedIncrementCount ? gap + 2 : 0
            longestGap = max(longestGap, gap)
        }
        #expect((longestGap >= syncMilliseconds) == isBroken, "no increment for \(longestGap) ms")
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>) func aMasterThatIsSlowInBurstsHandsOver(seed: UInt64) throws {
        let (cluster, master, _) = try cluster(seed)
        _ = cluster.longestPause(under: .burstyDisk, of: master, milliseconds: 6000)
        #expect(cluster.leader != nil && cluster.leader != master)
    }

    @Test(arguments: [2, 3]) func equalBurstsChangeNothing(memberCount: Int) throws {
        let (cluster, master, _) = try cluster(1, memberCount: memberCount)
        let epoch = cluster.promisedEpoch(of: master)
        for elapsed in stride(from: 0, to: 60_000 as UInt64, by: 100) {
            cluster.stallInBursts(Array(1...memberCount), at: elapsed)
            cluster.advance(milliseconds: 100)
            try #require(cluster.syncSet(as: master).count == memberCount, "after \(elapsed) ms")
        }
        #expect(cluster.promisedEpoch(of: master) == epoch)
    }

    @Test(arguments: [true, false], [true, false]) func aPairThatMustStayTogetherDoes(isMaster: Bool, byZones: Bool)
        throws
    {
        let (cluster, master, slave) = try cluster(1, memberCount: 2) {
            if byZones { $0.zones = ["a", "b"] } else { $0.syncSetMinimum = 2 }
        }
        _ = cluster.longestPause(under: .slowDisk, of: isMaster ? master : slave)
        #expect(cluster.syncSet(as: master).count == 2 && cluster.syncSet(as: slave).count == 2)
        #expect(cluster.finish() == nil)
    }

    @Test func aCommitThatIsKnownIsASuccess() throws {
        let (cluster, _, slave) = try cluster(1)
        cluster.stopClients()
        cluster.write(at: slave)
        cluster.advance(milliseconds: 500)
        let (applied, committed) = (cluster.applied(at: slave), cluster.committedCount)
        cluster.slowDisks(of: [slave], milliseconds: 15_000)
        for _ in 0..<10 where !cluster.isWriteUnderWay { cluster.beginWrite(at: slave) }
        cluster.advance(milliseconds: 3000)
        #expect(cluster.committedCount == committed + 1 && cluster.applied(at: slave) == applied)
        #expect(cluster.obstacle(at: slave) == .ownDiskSlow && cluster.violation == nil)
    }

    @Test(arguments: [true, false]) func aBookmarkDoesNotWaitLongAtAMemberThatIsCutOff(isMaster: Bool) throws {
        let (cluster, master, slave) = try cluster(1)
        let member = isMaster ? master : slave
        cluster.cut([member], from: (1...3).filter { $0 != member })
        #expect(cluster.wait(forBookmark: cluster.applied(at: member) + 1000, at: member) < 8000)
    }

    @Test(arguments: [true, false]) func fullDisksRefuseDataUntilThereIsRoom(includesMaster: Bool) throws {
        let (cluster, master, _) = try cluster(1)
        let full = (1...3).filter { includesMaster || $0 != master }
        cluster.setDisks(of: full, full: true)
        cluster.advance(milliseconds: 1000)
        let created = cluster.createdCount
        cluster.advance(milliseconds: 5000)
        #expect(cluster.createdCount == created && (1...3).allSatisfy { cluster.obstacle(at: $0) == .disksFull })
        cluster.setDisks(of: full, full: false)
        cluster.advance(milliseconds: 1000)
        #expect(cluster.createdCount > created && cluster.finish() == nil)
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>) func ofThreeDrainsAtOnceOneIsRefused(seed: UInt64) throws {
        let (cluster, _, _) = try cluster(seed)
        let drained = cluster.drainAtOnce([1, 2, 3])
        let leader = try #require(cluster.leader)
        #expect(drained.count == 2 && !drained.contains(leader))
    }
}
