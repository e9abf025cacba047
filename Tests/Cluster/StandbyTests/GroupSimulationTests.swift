import Coordination
import FileSystem
import GraphModel
import Standby
import TestSupport
import Testing

/// Each run checks that every member holds a prefix, is not ahead of the users, and tells its lag.
@Suite struct GroupSimulationTests {
    private static let never = Instant(nanoseconds: .max)

    private static func settled(seed: UInt64 = 1) throws -> GroupSimulation {
        let simulation = try GroupSimulation(seed: seed)
        simulation.hasFaults = false
        try simulation.run(seconds: 8)
        return simulation
    }

    @Test func allMembersCatchUpAfterCrashesAndPartitions() throws {
        let limit = RunLimit()
        var leaderChangeCount = 0
        for seed in 0..<300 where limit.allowsMore(after: seed, atLeast: 3) {
            let simulation = try GroupSimulation(seed: UInt64(seed))
            #expect(throws: Never.self, "seed \(seed)") {
                try simulation.run(seconds: 40)
                simulation.hasFaults = false
                simulation.commitsData = false
                try simulation.run(seconds: 60) { simulation.running.count == 3 && simulation.hasCaughtUp }
            }
            #expect(simulation.running.count == 3 && simulation.hasCaughtUp, "seed \(seed)")
            leaderChangeCount += simulation.leaderChangeCount - 1
        }
        #expect(leaderChangeCount > 0)
    }

    @Test func entriesCrossTheDistanceOnce() throws {
        let simulation = try Self.settled()
        try simulation.run(seconds: 20)
        #expect(simulation.leaderChangeCount == 1)
        #expect(simulation.count(of: "entries sent") <= simulation.commitCount)
        #expect(simulation.count(of: "entries passed on") > simulation.commitCount)
    }

    @Test func aLeaderThatDiesIsReplacedWithinSeconds() throws {
        let simulation = try Self.settled()
        let former = try #require(simulation.leader)
        try simulation.crash(former, until: Self.never)
        try simulation.run(seconds: 5) { simulation.leader !== former }
        #expect(simulation.leader !== former)
        simulation.commitsData = false
        try simulation.run(seconds: 5) { simulation.hasCaughtUp }
        #expect(simulation.hasCaughtUp)
    }

    @Test func aLeaderWhoseDiskHangsIsReplaced() throws {
        let simulation = try Self.settled()
        try #require(simulation.leader).hasHungDisk = true
        try simulation.run(seconds: 5)
        simulation.commitsData = false
        try simulation.run(seconds: 20) { simulation.hasCaughtUp }
        #expect(simulation.hasCaughtUp)
        #expect(simulation.leaderChangeCount == 2)
    }

    @Test func aLeaderWithoutAWayToThePrimaryPassesItsPlaceOn() throws {
        let simulation = try Self.settled()
        try #require(simulation.leader).cuts[GroupSimulation.primary] = Self.never
        try simulation.run(seconds: 5)
        simulation.commitsData = false
        try simulation.run(seconds: 35) { simulation.hasCaughtUp }
        #expect(simulation.hasCaughtUp)
        #expect(simulation.leaderChangeCount == 2)
    }

    @Test func aMemberThatDoesNotReachTheLeaderFollowsAnotherOne() throws {
        let simulation = try Self.settled()
        let leader = try #require(simulation.leader)
        try #require(simulation.members.first { $0 !== leader }).cuts[leader.address] = Self.never
        try simulation.run(seconds: 10)
        simulation.commitsData = false
        try simulation.run(seconds: 5) { simulation.hasCaughtUp }
        #expect(simulation.hasCaughtUp)
        #expect(simulation.leaderChangeCount == 1)
    }

    @Test func withoutTheCoordinatorsItGoesOnAndIsNotPromoted() throws {
        let simulation = try Self.settled()
        for member in simulation.members { member.cuts[GroupSimulation.coordinators] = Self.never }
        try simulation.run(seconds: 5)
        let member = simulation.members[0]
        try member.group.request(.side(.promote), member.standby.status)
        try simulation.run(seconds: 5)
        let mayTakeEffect = member.group.withdraw(.side(.promote))
        #expect(!mayTakeEffect)
        simulation.commitsData = false
        try simulation.run(seconds: 5) { simulation.hasCaughtUp }
        #expect(simulation.hasCaughtUp)
    }

    /// The members are unequally far when it begins, and in every other run the leader dies during it.
    @Test func aPromotionLosesNothingThatARunningMemberHas() throws {
        let limit = RunLimit()
        for seed in 0..<300 where limit.allowsMore(after: seed, atLeast: 4) {
            let simulation = try Self.settled(seed: UInt64(seed))
            let leader = try #require(simulation.leader)
            let others = simulation.members.filter { $0 !== leader }
            let behind = others[seed / 2 % 2]
            for other in simulation.members { behind.cuts[other.address] = simulation.now + 600 }
            try simulation.run(seconds: 1) { behind.cuts.values.allSatisfy { simulation.now >= $0 } }
            try others[0].group.request(.side(.promote), others[0].standby.status)
            try simulation.run(seconds: 2) { others[0].group.outcome(of: .side(.promote)) != nil }
            if seed % 2 == 1 { try simulation.crash(leader, until: Self.never) }
            let survivors = simulation.running
            try simulation.run(seconds: 15) { survivors.allSatisfy(\.isPromoted) }

            #expect(survivors.allSatisfy { $0.isPromoted && $0.positions == behind.positions }, "seed \(seed)")
            #expect(simulation.founders == survivors.map(\.id), "seed \(seed)")
        }
    }
}
