import Replication
import Simulation
import Testing

/// What members say stops their writes.
@Suite struct HealthTests {
    private func obstacles(_ cluster: SimulatedCluster) -> [WriteObstacle?] { (1...3).map(cluster.obstacle) }

    @Test func outagesCatchAMasterThatHidesItsStall() throws {
        func violation(_ seed: UInt64, _ rules: Set<BrokenRule>) throws -> String? {
            try founded(seed) { $0.brokenRules = rules }.0.endureOutage()
        }
        let seed = try #require(try (1...100).first { try violation($0, [.hidesStalls]) != nil })
        #expect(try violation(seed, []) == nil, "seed \(seed)")
    }

    @Test(arguments: [true, false]) func everyMemberNamesTheDisksThatHang(includesMaster: Bool) throws {
        let (cluster, master) = try founded(1)
        #expect(obstacles(cluster) == [nil, nil, nil])
        cluster.slowDisks(of: (1...3).filter { includesMaster || $0 != master }, milliseconds: 6000)
        cluster.advance(milliseconds: 4500)
        #expect(obstacles(cluster).allSatisfy { $0 == (includesMaster ? .slowMasterDisk : .slowSlaves) })
        cluster.slowDisks(of: 1...3, milliseconds: 0)
        cluster.advance(milliseconds: 4000)
        #expect(obstacles(cluster) == [nil, nil, nil])
    }

    @Test func aMajorityInOneZoneSaysThatItLacksASecond() throws {
        let cluster = ZoneTests.cluster(1, zones: "aab")
        try #require(cluster.leader == 1)
        cluster.crashForGood(3)
        cluster.advance(milliseconds: 1500)
        #expect([1, 2].map(cluster.obstacle) == [.noSecondZone, .noSecondZone])
    }

    @Test(arguments: [false, true]) func aSlaveThatTheMasterDoesNotHearRefusesWrites(isBroken: Bool) throws {
        let (cluster, master) = try founded(1, clientCount: 1) { $0.brokenRules = isBroken ? [.forwardsUnheard] : [] }
        let slave = master % 3 + 1
        cluster.stopClients()
        cluster.write(at: slave)
        cluster.mute([slave], towards: [master])
        cluster.advance(milliseconds: 2000)
        #expect(cluster.obstacle(at: slave) == .unheard && cluster.obstacle(at: master) == nil)
        for _ in 0..<10 where !cluster.isWriteUnderWay { cluster.beginWrite(at: slave) }
        cluster.advance(milliseconds: 6000)
        #expect((cluster.unknownOutcomeCount > 0) == isBroken)
    }

    /// Its log is never level with the master's, and never more than a sync or two behind.
    @Test(arguments: [(300, nil), (60_000, .farBehind)] as [(UInt64, WriteObstacle?)])
    func onlyOldCommitsMakeASlaveFarBehind(syncTime: UInt64, obstacle: WriteObstacle?) throws {
        let (cluster, master) = try founded(1, clientCount: 6)
        let slave = master % 3 + 1
        cluster.keepClientsAway(from: [slave])
        cluster.slowDisks(of: [slave], milliseconds: syncTime)
        cluster.advance(milliseconds: 12_000)
        #expect(cluster.obstacle(at: slave) == obstacle)
    }
}
