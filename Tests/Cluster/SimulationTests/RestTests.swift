import FileSystem
import GraphModel
import Simulation
import TestSupport
import Testing

/// A created database rests while it is idle, and is as safe and as available as one that does not.
@Suite struct RestTests {
    static let seeds: ClosedRange<UInt64> = 1...4

    /// Three members that have been written to, and rest.
    private func resting(_ seed: UInt64, _ configure: (inout Schedule) -> Void = { _ in }) throws
        -> (SimulatedCluster, master: Int)
    {
        let (cluster, _) = try founded(seed) { schedule in
            schedule.database = DatabaseID(seed + 1)
            configure(&schedule)
        }
        cluster.advance(milliseconds: 3000)
        cluster.stopClients()
        cluster.advance(milliseconds: 2000)
        try #require(cluster.restingMembers == [1, 2, 3])
        return (cluster, try #require(cluster.mastersByBelief.first))
    }

    @Test(arguments: seeds) func nothingIsSentAtRest(seed: UInt64) throws {
        let (cluster, master) = try resting(seed)
        let count = cluster.databaseFrameCount
        cluster.advance(milliseconds: 60_000)
        #expect(cluster.databaseFrameCount == count)
        #expect(cluster.mastersByBelief == [master] && master == cluster.favourite)
        #expect(cluster.leader == nil, "a master at rest has no lease")
    }

    @Test(arguments: seeds) func theFirstWriteAfterARestIsNotRefused(seed: UInt64) throws {
        let (cluster, master) = try resting(seed)
        let epoch = cluster.promisedEpoch(of: master)
        for member in 1...3 {
            cluster.advance(milliseconds: 30_000)
            let refusalCount = cluster.refusalCount
            #expect(cluster.writeSteadily(at: member, count: 1) < 20_000)
            #expect(cluster.refusalCount == refusalCount)
        }
        #expect(cluster.promisedEpoch(of: master) == epoch && cluster.syncSet(as: master) == [1, 2, 3])
    }

    /// After some of these pauses the old lease still holds at the waking, and ends before the slaves have answered.
    @Test func noWriteIsRefusedAfterAShortRest() throws {
        let (cluster, master) = try resting(1)
        cluster.slowLinks(of: master, milliseconds: 40)
        let refusalCount = cluster.refusalCount
        for pause in stride(from: 600 as UInt64, to: 1800, by: 20) {
            cluster.write(at: master)
            cluster.advance(milliseconds: pause)
            cluster.wake(master)
            cluster.advance(milliseconds: 60)
        }
        #expect(cluster.refusalCount == refusalCount)
    }

    @Test(arguments: seeds, [false, true]) func aMasterThatDiesAtRestGetsASuccessor(seed: UInt64, isBroken: Bool) throws
    {
        let (cluster, master) = try resting(seed) { $0.breaksRestWatch = isBroken }
        cluster.crashForGood(master)
        cluster.advance(milliseconds: 1500)
        #expect((cluster.leader == nil) == isBroken)
    }

    @Test(arguments: seeds) func aSlaveLeavesAndJoinsTheSyncSetWithoutAnyClient(seed: UInt64) throws {
        let (cluster, master) = try resting(seed)
        let slave = master % 3 + 1
        cluster.crashForGood(slave)
        cluster.advance(milliseconds: 7000)
        #expect(cluster.syncSet(as: master).count == 2 && cluster.restingMembers.count == 2)
        cluster.restart(slave)
        cluster.advance(milliseconds: 4000)
        #expect(cluster.syncSet(as: master) == [1, 2, 3] && cluster.restingMembers == [1, 2, 3])
    }

    @Test(arguments: seeds) func theMastershipReturnsToTheFavourite(seed: UInt64) throws {
        let (cluster, master) = try resting(seed)
        cluster.crashForGood(master)
        cluster.advance(milliseconds: 6000)
        try #require(cluster.restingMembers.count == 2)
        cluster.restart(master)
        cluster.advance(milliseconds: 8000)
        #expect(cluster.mastersByBelief == [master] && cluster.restingMembers == [1, 2, 3])
    }

    @Test(arguments: seeds) func aFavouriteThatWasSlowWhenItReturnedGetsItLater(seed: UInt64) throws {
        let (cluster, master) = try resting(seed)
        cluster.crashForGood(master)
        cluster.advance(milliseconds: 6000)
        cluster.slowDisks(of: [master], milliseconds: 700)
        cluster.restart(master)
        for _ in 0..<1000 where cluster.restingMembers != [1, 2, 3] { cluster.advance(milliseconds: 20) }
        try #require(cluster.restingMembers == [1, 2, 3] && cluster.mastersByBelief != [master])
        cluster.slowDisks(of: [master], milliseconds: 0)
        cluster.advance(milliseconds: 10_000)
        #expect(cluster.mastersByBelief == [master])
    }

    /// It reads the register no more, so it would tell a wrong sync set for as long as it rests.
    @Test(arguments: seeds) func aSlaveThatMissesAChangeOfTheRegisterLearnsItBeforeItRests(seed: UInt64) throws {
        let (cluster, master) = try resting(seed)
        let unaware = master % 3 + 1
        cluster.cut([unaware], from: [4, 5, 6])
        cluster.crashForGood(unaware % 3 + 1)
        cluster.advance(milliseconds: 7000)
        try #require(cluster.restingMembers.count == 2)
        #expect(cluster.syncSet(as: unaware).count == 2)
    }

    /// To its master, a database that the others have dropped looks like two members that have failed.
    @Test(arguments: [false, true]) func onlyAMasterThatKnowsTheCatalogGoesOnAlone(knows: Bool) throws {
        let (cluster, master) = try resting(1)
        cluster.setKnowsCatalog(knows, at: master)
        for slave in 1...3 where slave != master { cluster.crashForGood(slave) }
        let count = cluster.committedCount
        cluster.startClients()
        cluster.advance(milliseconds: 15_000)
        #expect((cluster.committedCount > count) == knows)
    }

    /// `MARTLET_SEED` runs one alone, and prints what happened.
    @Test func invariantsHoldInEverySchedule() {
        let environment = processEnvironment()
        let alone = environment["MARTLET_SEED"].flatMap { UInt64($0) }
        let count = max(20, (environment["MARTLET_SCHEDULES"].flatMap { UInt64($0) } ?? 20_000) / 10)
        let limit = RunLimit()
        var runCount = 0
        var restingBeatCount = 0
        for seed in alone.map({ $0...$0 }) ?? 1...count where limit.allowsMore(after: runCount, atLeast: 20) {
            let cluster = SimulatedCluster(.resting(seed))
            cluster.keepsTrace = alone != nil
            let violation = cluster.runAndRest()
            for line in cluster.traceLines { print(line) }
            if let violation { Issue.record("seed \(seed): invariant \(violation); \(cluster.summary)") }
            runCount += 1
            restingBeatCount += cluster.restingBeatCount
        }
        #expect(alone != nil || restingBeatCount > 60 * runCount, "\(restingBeatCount) beats at rest mean nothing")
    }
}
