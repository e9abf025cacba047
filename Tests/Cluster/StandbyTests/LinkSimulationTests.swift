import FileSystem
import GraphModel
import Standby
import TestSupport
import Testing

@Suite struct LinkSimulationTests {
    /// The simulation checks after each change that a store is a prefix, never goes back, and is not ahead of the users.
    @Test func aStandbyHoldsAPrefixThroughFaultsAndCatchesUp() throws {
        let limit = RunLimit()
        var counts: [String: Int] = [:]
        for seed in 0..<300 where limit.allowsMore(after: seed, atLeast: 6) {
            let simulation = try LinkSimulation(seed: UInt64(seed))
            #expect(throws: Never.self, "seed \(seed)") {
                try simulation.run(seconds: 40)
                simulation.hasFaults = false
                simulation.commitsData = false
                for _ in 0..<60 where !simulation.hasCaughtUp { try simulation.run(seconds: 1) }
            }
            #expect(simulation.hasCaughtUp, "seed \(seed): \(simulation.standby.status)")
            counts.merge(simulation.standby.counts, uniquingKeysWith: +)
        }
        for event in ["crashes", "moves", "pruned", "first copies", "later copies"] {
            #expect(counts[event, default: 0] > 0, "no seed has reached \(event): \(counts)")
        }
    }

    /// It also checks that no entry is applied before its time, or beyond a target, and that no copy ends a pause.
    @Test func aDelayHoldsThroughFaultsAndCommands() throws {
        let limit = RunLimit()
        var counts: [String: Int] = [:]
        for seed in 0..<300 where limit.allowsMore(after: seed, atLeast: 6) {
            let simulation = try LinkSimulation(seed: UInt64(seed), delay: 3000)
            #expect(throws: Never.self, "seed \(seed)") {
                try simulation.run(seconds: 40)
                simulation.hasFaults = false
                simulation.commitsData = false
                simulation.standby.obey(.resume)
                for _ in 0..<60 where !simulation.hasCaughtUp { try simulation.run(seconds: 1) }
            }
            #expect(simulation.hasCaughtUp, "seed \(seed): \(simulation.standby.status)")
            counts.merge(simulation.standby.counts, uniquingKeysWith: +)
        }
        let events = [
            "crashes", "later copies", "applied after the delay", "applied up to a target", "refused commands",
        ]
        for event in events { #expect(counts[event, default: 0] > 0, "no seed has reached \(event): \(counts)") }
    }

    @Test(arguments: [0, 50] as [Milliseconds]) func theCheckNoticesMembersThatIgnoreTheUsers(delay: Milliseconds)
        throws
    {
        let simulation = try LinkSimulation(seed: 1, delay: delay)
        simulation.ignoresUsers = true
        let violation = #expect(throws: Violation.self) { try simulation.run(seconds: 60) }
        #expect(violation?.description.contains("before the users") == true)
    }

    @Test func withoutFaultsEachEntryCrossesOnceAndTheLagIsShort() throws {
        let simulation = try LinkSimulation(seed: 2)
        simulation.hasFaults = false
        try simulation.run(seconds: 20)
        simulation.commitsData = false
        try simulation.run(seconds: 4)
        #expect(simulation.hasCaughtUp)
        // The first copies bring a few. A member may also stall by chance, and what it then has under way is sent again.
        let repeatedCountMaximum =
            simulation.standby.counts["moves", default: 0] * Int(SimulatedStandby.windowByteCount / 64)
        #expect(repeatedCountMaximum < simulation.commitCount / 10)
        #expect(
            (simulation.commitCount * 9 / 10...simulation.commitCount + repeatedCountMaximum).contains(
                simulation.standby.counts["entries sent"] ?? 0))
        #expect(simulation.standby.status.lagTransactions == 0)
        #expect(simulation.standby.status.lag(at: simulation.standby.now) < 300)
        #expect(simulation.standby.status.databases.values.allSatisfy { $0.state == .following && $0.problem == nil })
    }
}
