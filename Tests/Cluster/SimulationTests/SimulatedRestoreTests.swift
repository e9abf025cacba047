import Replication
import Simulation
import Testing

/// A backup is restored into one of three members that each host a coordinator. The other two are empty.
@Suite struct SimulatedRestoreTests {
    private static let seeds: ClosedRange<UInt64> = 1...12

    /// All three run, but the restored member has not opened its store.
    private func restoredSlowly(_ seed: UInt64, breaking rules: Set<BrokenRule> = []) throws -> (
        SimulatedCluster, restored: Int, empty: [Int]
    ) {
        let (cluster, _) = try founded(seed) {
            $0.embeddedCoordinatorCount = 3
            $0.arbiterCount = 0
            $0.brokenRules = rules
        }
        cluster.stopClients()
        cluster.advance(milliseconds: 1000)
        try #require(cluster.committedCount > 0)
        let restored = Int(seed % 3) + 1
        let empty = [1, 2, 3].filter { $0 != restored }
        cluster.restore(into: restored)
        cluster.setNetworkDelay(milliseconds: 1 + seed * 3)
        empty.forEach(cluster.restart)
        cluster.startSlowly(restored)
        return (cluster, restored, empty)
    }

    @Test(arguments: seeds) func theOthersWaitForAStoreThatOpensSlowly(seed: UInt64) throws {
        let (cluster, restored, empty) = try restoredSlowly(seed)
        cluster.advance(milliseconds: 10_000)
        #expect(cluster.leader == nil)
        for member in empty { #expect(cluster.awaitedFounders(as: member) == [UInt32(restored)]) }
        try cluster.finishOpening(restored)
        cluster.startClients()
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: seeds) func theyWaitForAMemberThatHasDiedSince(seed: UInt64) throws {
        let (cluster, restored, empty) = try restoredSlowly(seed)
        cluster.advance(milliseconds: 100 + seed * 40)
        cluster.crashForGood(restored)
        // What they know of it outlives them.
        cluster.advance(milliseconds: seed * 50)
        empty.forEach(cluster.crashForGood)
        empty.forEach(cluster.restart)
        cluster.advance(milliseconds: 10_000)
        #expect(cluster.leader == nil)
        cluster.restart(restored)
        cluster.startClients()
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: seeds) func foundingWithoutAHostIsCaught(seed: UInt64) throws {
        let (cluster, _, _) = try restoredSlowly(seed, breaking: [.foundsWithoutHosts])
        cluster.advance(milliseconds: 10_000)
        #expect(cluster.violation != nil)
    }

    @Test(arguments: [false, true]) func anOperatorGoesOnWithoutALostHost(hasAnnouncedItself: Bool) throws {
        let cluster = SimulatedCluster.scripted(seed: 1, memberCount: 3) {
            $0.embeddedCoordinatorCount = 3
            $0.arbiterCount = 0
        }
        cluster.startSlowly(1)
        cluster.startSlowly(2)
        cluster.advance(milliseconds: 2000)
        if hasAnnouncedItself { try cluster.finishOpening(1) }
        cluster.advance(milliseconds: 1000)
        cluster.crashForGood(1)
        try cluster.finishOpening(2)
        cluster.advance(milliseconds: 5000)
        #expect(cluster.leader == nil)
        #expect(cluster.awaitedFounders(as: 3) == [1])
        cluster.takeOver(at: 3)
        cluster.advance(milliseconds: 3000)
        #expect(cluster.leader == 2)
        cluster.restart(1)
        #expect(cluster.finish() == nil)
    }
}
