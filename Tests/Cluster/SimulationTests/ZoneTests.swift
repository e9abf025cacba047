import GraphModel
import Replication
import Simulation
import Testing

@Suite struct ZoneTests {
    static func cluster(_ seed: UInt64, zones: String, _ configure: (inout Schedule) -> Void = { _ in })
        -> SimulatedCluster
    {
        let cluster = SimulatedCluster.scripted(seed: seed, memberCount: zones.count) {
            ($0.zones, $0.priorities) = (zones.map(String.init), [1])
            configure(&$0)
        }
        cluster.advance(milliseconds: 7000 + seed * 7919 % 1000)
        return cluster
    }

    /// Each zone has one of the coordinators 6 to 8.
    @Test(arguments: 1...30 as ClosedRange<UInt64>) func anyZoneCanBeLostWithItsDisks(seed: UInt64) throws {
        let cluster = Self.cluster(seed, zones: "aabbc")
        try #require(cluster.leader == 1 && cluster.syncSet(as: 1).count == 5)
        let lost = [[1, 2, 6], [3, 4, 7], [5, 8]][Int(seed % 3)]
        // Every other time nobody is told that the processes are gone.
        if seed % 2 == 0 { cluster.cut(lost, from: (1...8).filter { !lost.contains($0) }) }
        lost.forEach(cluster.loseDisk)
        cluster.advance(milliseconds: 3000)
        let (master, before) = (try #require(cluster.leader), cluster.committedCount)
        cluster.write(at: master)
        #expect(cluster.committedCount > before)
        #expect(cluster.finish() == nil)
    }

    /// A majority stands in one zone, which is cut off before it is lost. An operator goes on with the others.
    @Test(arguments: 1...4 as ClosedRange<UInt64>, [false, true]) func aMajorityInOneZoneDoesNotCommit(
        seed: UInt64, isBroken: Bool
    ) throws {
        let cluster = Self.cluster(seed, zones: "aaabc") {
            ($0.brokenRules, $0.clientCount) = (isBroken ? [.ignoresZones] : [], 8)
        }
        try #require(cluster.leader == 1)
        cluster.cut([1, 2, 3], from: [4, 5])
        cluster.advance(milliseconds: 1500)
        [1, 2, 3].forEach(cluster.loseDisk)
        cluster.takeOver(at: 4)
        cluster.advance(milliseconds: 4000)
        let violation = cluster.finish()
        #expect((violation != nil) == isBroken, "\(violation ?? "")")
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>) func thePreferredMemberReturnsOnceItIsStable(seed: UInt64) throws {
        let cluster = Self.cluster(seed, zones: "abc")
        cluster.crashForGood(1)
        cluster.advance(milliseconds: 3000)
        let epoch = cluster.promisedEpoch(of: 2)
        for _ in 0..<4 {
            cluster.restart(1)
            cluster.advance(milliseconds: 1500)
            cluster.crashForGood(1)
            cluster.advance(milliseconds: 500)
        }
        #expect(cluster.promisedEpoch(of: 2) == epoch)
        cluster.restart(1)
        cluster.advance(milliseconds: 10_000)
        #expect(cluster.leader == 1 && cluster.promisedEpoch(of: 2) == epoch + 1)
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: 1...40 as ClosedRange<UInt64>) func invariantsHoldUnderAllFaults(seed: UInt64) {
        var schedule = Schedule(seed: seed)
        (schedule.memberCount, schedule.zones, schedule.priorities) = (5, ["a", "b", "c", "a", "b"], [2, 1])
        #expect(SimulatedCluster(schedule).run() == nil)
    }

    /// A capital is a member that is away.
    @Test(arguments: [
        ("aabbc", 5, nil), ("aaabc", 5, "3 of the 5 members"), ("aabbc", 3, "2 of the 3 coordinators"),
        ("aabb", 0, "need two zones"), ("aab", 3, "zone b would stop writes"), ("aaBbc", 5, "zone a would stop writes"),
    ])
    func statusWarnsOfAZoneThatWritesNeed(zones: String, coordinatorCount: Int, cause: String?) {
        var placement = Placement()
        placement.needsTwoZones = true
        for (id, zone) in zip(UInt32(0)..., zones) {
            var profile = MemberProfile()
            (profile.zone, profile.coordinator) = (zone.lowercased(), "\(id)")
            placement.profiles[MemberID(id)] = profile
        }
        let risk = placement.risk(
            syncSet: Array(placement.profiles.keys), coordinators: (0..<coordinatorCount).map { "\($0)" },
            silent: Set(zip(UInt32(0)..., zones).filter(\.1.isUppercase).map { MemberID($0.0) }))
        #expect(cause.map { risk?.contains($0) == true } ?? (risk == nil))
    }
}
