import Replication
import Simulation
import Testing

/// The simulator is worth what it catches: members that break one rule on purpose must be found out.
@Suite struct BrokenRuleTests {
    /// So many seeds are tried with each rule.
    private static let seeds: ClosedRange<UInt64> = 1...1000
    /// Too rare for chance, or harmless once faults end: scripts and `LivenessTests` bring about what these do harm in.
    private static let scripted: Set<BrokenRule> = [
        .forgetsFencing, .proposesUnsafeSyncSet, .ignoresJointQuorum, .admitsNamesakes, .ignoresZones,
        .electsInFixedTime, .keepsSlowMaster, .rulesWithoutQuorum, .failsBackBlindly, .sendsCommitsOnce,
        .waitsForEveryMember, .ordersDuringHandover, .keepsFarMaster, .forwardsUnheard, .hidesStalls, .undoesSwitchover,
        .votesFromSnapshot, .waitsForOwnDisk, .keepsSlowPartner, .keepsFullMaster,
        .leavesWinnerUntold, .winsAgainWithoutQuorum, .commitsWithoutCatalog, .leavesSyncSet, .foundsWithoutCatalog,
        .copiesWithoutCatalog, .ignoresIdentity, .removesUnknownStores, .takesIDFromCatalog, .foundsWithoutHosts,
        .waitsForOwnDisk, .keepsSlowPartner, .keepsFullMaster, .votesFromSnapshot,
    ]
    static let rules = BrokenRule.allCases.filter { !scripted.contains($0) }

    @Test(arguments: BrokenRuleTests.rules)
    func brokenRuleIsCaught(rule: BrokenRule) throws {
        let caught = Self.seeds.first { SimulatedCluster(.provoking(rule, seed: $0)).run() != nil }
        let seed = try #require(caught, "\(rule.rawValue) goes unnoticed with seeds \(Self.seeds)")
        print("\(rule.rawValue): caught by seed \(seed)")
        // The same schedule without the broken rule is fine: it is the rule that was caught.
        var sound = Schedule.provoking(rule, seed: seed)
        sound.brokenRules = []
        #expect(SimulatedCluster(sound).run() == nil, "seed \(seed) fails without \(rule.rawValue) too")
    }

    /// The identity that a member's new files get goes into the register, which fences too: that is left out as well.
    @Test func aVoteThatWasForgottenDoesHarmWithoutFencing() throws {
        let violations = try (1...20 as ClosedRange<UInt64>).compactMap { seed in
            try ScriptTests.forgetVote(seed, brokenRules: [.forgetsFencing, .admitsNamesakes])
        }
        #expect(!violations.isEmpty)
    }

    @Test(arguments: [false, true]) func anEntryAfterTheSuccessorIsNamedDoesHarm(isBroken: Bool) throws {
        let isHarmful = try (1...20).contains { try hideTheSuccessor(seed: $0, isBroken: isBroken) != nil }
        #expect(isHarmful == isBroken)
    }

    /// The successor is named, and neither it nor the coordinators can tell the other two. Graphs are compared all the time.
    private func hideTheSuccessor(seed: UInt64, isBroken: Bool) throws -> String? {
        let (cluster, master) = try founded(seed) {
            $0.brokenRules = isBroken ? [.ordersDuringHandover] : []
            $0.comparisonInterval = 20
        }
        let (successor, arbiters) = (master % 3 + 1, [4, 5, 6])
        let others = [1, 2, 3].filter { $0 != successor }
        cluster.slowDisks(of: arbiters, milliseconds: 100)
        cluster.switchOver(from: master, to: successor)
        cluster.advance(milliseconds: 50)
        cluster.mute(arbiters + [successor], towards: others)
        cluster.mute(others, towards: [successor])
        cluster.advance(milliseconds: 800)
        return cluster.finish()
    }

    @Test func aNarrowerSyncSetThatIsNotSafeDoesHarm() throws {
        let violations = try (1...5 as ClosedRange<UInt64>).compactMap { seed in
            try ScriptTests.narrow(seed, brokenRules: [.proposesUnsafeSyncSet])
        }
        #expect(!violations.isEmpty)
    }

    @Test func aSyncSetThatIsOnlyProposedDoesHarmWhereItDoesNotCount() throws {
        let violations = try (1...5 as ClosedRange<UInt64>).compactMap { seed in
            try ScriptTests.widenUnheard(seed, brokenRules: [.ignoresJointQuorum])
        }
        #expect(!violations.isEmpty)
    }
}
