import GraphModel
import Simulation
import TestSupport
import Testing

/// No member takes commits by users that are older than the limit, and a member that hears any other does not come to that.
@Suite struct RevocationTests {
    static let seeds: ClosedRange<UInt64> = 1...4

    private func revoking(_ seed: UInt64, memberCount: Int = 3, isOfEarlierRelease: Bool = false) throws
        -> (cluster: SimulatedCluster, master: Int, slaves: [Int])
    {
        let (cluster, master) = try founded(seed, memberCount: memberCount) { schedule in
            schedule.usersAgeMaximum = 3000
            schedule.dropsAccountFrames = isOfEarlierRelease
        }
        try #require(cluster.membersWithCurrentUsers.count == memberCount)
        return (cluster, master, (1...memberCount).filter { $0 != master })
    }

    @Test func theBoundHoldsInEverySchedule() {
        let limit = RunLimit()
        var total = (dropped: 0, stale: 0, borrowed: 0)
        for seed: UInt64 in 1...20_000 where limit.allowsMore(after: Int(seed), atLeast: 150) {
            let cluster = SimulatedCluster(.revoking(seed))
            if let violation = cluster.run() {
                Issue.record("seed \(seed): invariant \(violation); \(cluster.summary)")
                return
            }
            let counts = cluster.revocationCounts
            total = (total.dropped + counts.dropped, total.stale + counts.stale, total.borrowed + counts.borrowed)
        }
        print("revocations: \(total)")
        #expect(total.dropped > 100 && total.stale > 100 && total.borrowed > 10)
    }

    enum Fault: CaseIterable {
        case cut, masterIsMute, slaveIsMute
    }

    @Test(arguments: seeds, Fault.allCases) func oneBrokenLinkCostsNothing(seed: UInt64, fault: Fault) throws {
        let (cluster, master, slaves) = try revoking(seed)
        if fault != .slaveIsMute { cluster.mute([master], towards: [slaves[0]]) }
        if fault != .masterIsMute { cluster.mute([slaves[0]], towards: [master]) }
        let before = cluster.revocationCounts
        cluster.advance(milliseconds: 20_000)
        let after = cluster.revocationCounts
        #expect(after.dropped > before.dropped && after.stale == before.stale)
        #expect(cluster.finish() == nil)
    }

    /// They go on hearing each other, and a deposed master still sends heartbeats.
    @Test(arguments: seeds) func aMasterAndItsSlaveInAMinorityTakeNoCommits(seed: UInt64) throws {
        let (cluster, master, slaves) = try revoking(seed, memberCount: 5)
        let majority = Array(slaves.dropFirst())
        cluster.cut([master, slaves[0]], from: majority + [6, 7, 8])
        cluster.advance(milliseconds: 8000)
        #expect(cluster.membersWithCurrentUsers == majority)
        cluster.mend([master, slaves[0]], with: majority + [6, 7, 8])
        cluster.advance(milliseconds: 1000)
        #expect(cluster.membersWithCurrentUsers.count == 5)
        #expect(cluster.finish() == nil)
    }

    /// Under an earlier release, slaves go by heartbeats. That also shows that the invariant can fail.
    @Test func heartbeatsAloneKeepCommitsGoingButProveNothing() throws {
        var violations: [String] = []
        for seed: UInt64 in 1...12 {
            let (cluster, master, slaves) = try revoking(seed, memberCount: 5, isOfEarlierRelease: true)
            cluster.cut([master, slaves[0]], from: slaves.dropFirst() + [6, 7, 8])
            cluster.advance(milliseconds: 8000)
            if let violation = cluster.violation { violations.append(violation) }
        }
        #expect(!violations.isEmpty && violations.allSatisfy { $0.hasPrefix("18:") })
    }
}
