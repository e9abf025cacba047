import FileSystem
import GraphModel
import Replication
import Simulation
import Storage
import TestSupport
import Testing

/// Databases are created, moved and dropped, and lose nothing.
@Suite struct AllocationTests {
    static let seeds: ClosedRange<UInt64> = 1...4

    /// Five members, of which these hold a database that is being written.
    private func held(_ seed: UInt64, by primaries: [Int], breaking rules: Set<BrokenRule> = []) throws
        -> SimulatedCluster
    {
        let cluster = SimulatedCluster.scripted(seed: seed, memberCount: 5) { schedule in
            schedule.database = .firstCreated
            schedule.topology = Allocation.Topology(primaryCount: 1, secondaryCount: 0)
            schedule.brokenRules = rules
            schedule.syncTimeout = 4000
        }
        cluster.replaceDatabase(primaries: primaries)
        cluster.advance(milliseconds: 6000)
        try #require(cluster.holders == primaries && cluster.committedCount > 0)
        return cluster
    }

    @Test(arguments: seeds, [([1], [2]), ([1, 2, 3], [2, 3, 4]), ([1, 2], [3, 4, 5]), ([1, 2, 3], [3])])
    func writesGoOnDuringAMove(seed: UInt64, move: (from: [Int], to: [Int])) throws {
        let cluster = try held(seed, by: move.from)
        cluster.allocate(primaries: move.to)
        for _ in 0..<8 {
            let count = cluster.committedCount
            cluster.advance(milliseconds: 700)
            #expect(cluster.committedCount > count)
        }
        #expect(cluster.holders == move.to)
        #expect(cluster.finishWithCatalog() == nil)
    }

    @Test(arguments: seeds) func aPrimaryAndASecondaryChangePlaces(seed: UInt64) throws {
        let cluster = try held(seed, by: [1])
        cluster.allocate(primaries: [1], secondaries: [2])
        cluster.advance(milliseconds: 3000)
        #expect(cluster.holders == [1, 2] && cluster.syncSet(as: 1) == [1])
        cluster.allocate(primaries: [2], secondaries: [1])
        cluster.advance(milliseconds: 4000)
        #expect(cluster.mastersByBelief == [2] && cluster.syncSet(as: 2) == [2])
        #expect(cluster.finishWithCatalog() == nil)
    }

    @Test(arguments: seeds) func aMasterThatAnOperatorHasChosenStays(seed: UInt64) throws {
        let cluster = try held(seed, by: [1, 2, 3])
        cluster.switchOver(from: 1, to: 3)
        cluster.advance(milliseconds: 10_000)
        #expect(cluster.mastersByBelief == [3])
        cluster.allocate(primaries: [1, 2])
        #expect(cluster.finishWithCatalog() == nil)
    }

    /// The news must not get lost when the database is just coming to rest.
    @Test(arguments: Array(stride(from: 0 as UInt64, to: 800, by: 50))) func anIdleSecondaryIsPromoted(pause: UInt64)
        throws
    {
        let cluster = try held(1, by: [1])
        cluster.allocate(primaries: [1], secondaries: [2])
        cluster.advance(milliseconds: 2000)
        cluster.stopClients()
        cluster.advance(milliseconds: pause)
        cluster.allocate(primaries: [1, 2])
        cluster.advance(milliseconds: 5000)
        #expect(cluster.syncSet(as: 1) == [1, 2])
    }

    @Test(arguments: seeds) func aCopyStaysUntilItsReplacementCounts(seed: UInt64) throws {
        let cluster = try held(seed, by: [1, 2, 3])
        cluster.crashForGood(4)
        cluster.allocate(primaries: [2, 3, 4])
        cluster.advance(milliseconds: 20_000)
        #expect(cluster.holders == [1, 2, 3] && cluster.syncSet(as: 2) == [1, 2, 3])
        cluster.restart(4)
        cluster.advance(milliseconds: 5000)
        #expect(cluster.holders == [2, 3, 4])
    }

    @Test(arguments: seeds) func aMemberThatWasAwayDuringAMoveRemovesItsFilesLater(seed: UInt64) throws {
        let cluster = try held(seed, by: [1, 2, 3])
        cluster.crashForGood(1)
        cluster.allocate(primaries: [2, 3, 4])
        cluster.advance(milliseconds: 12_000)
        #expect(cluster.members(as: 2) == [2, 3, 4] && cluster.holders == [1, 2, 3, 4])
        cluster.restart(1)
        #expect(cluster.finishWithCatalog() == nil)
    }

    /// Its only primary has a quorum by itself.
    @Test(arguments: [false, true]) func aHolderThatIsCutOffStopsBeforeADropReturns(isBroken: Bool) throws {
        let cluster = try held(1, by: [1], breaking: isBroken ? [.commitsWithoutCatalog] : [])
        cluster.cut([1], from: [2, 3, 4, 5])
        cluster.replaceDatabase(primaries: [2])
        cluster.advance(milliseconds: 20_000)
        #expect((cluster.violation?.hasPrefix("15:") ?? false) == isBroken)
        if !isBroken { #expect(cluster.finishWithCatalog() == nil) }
    }

    @Test(arguments: seeds) func theEndOfADatabaseIsKeptForAMemberThatIsAway(seed: UInt64) throws {
        let cluster = try held(seed, by: [1, 2, 3])
        cluster.crashForGood(1)
        cluster.replaceDatabase(primaries: [2], destroys: true)
        cluster.advance(milliseconds: 10_000)
        #expect(cluster.unforgottenCount == 1)
        #expect(cluster.finishWithCatalog() == nil)
        #expect(cluster.strayCount(at: 1) == 0)
    }

    /// The only primary that is to stay lacks the last writes, and is cut off from those that have them.
    @Test(arguments: [false, true]) func leavingTheSyncSetAtOnceDoesHarm(isBroken: Bool) throws {
        let cluster = try held(1, by: [1, 2, 3], breaking: isBroken ? [.leavesSyncSet] : [])
        cluster.cut([3], from: [1, 2])
        cluster.write(at: 1)
        cluster.allocate(primaries: [3])
        cluster.advance(milliseconds: 10_000)
        #expect((cluster.finishWithCatalog() != nil) == isBroken)
    }

    @Test func chanceFindsAReconcilerThatRemovesWhatItDoesNotKnow() throws {
        let caught = (1...300).first {
            SimulatedCluster(.placing($0, brokenRules: [.removesUnknownStores])).runWithCatalog() != nil
        }
        let seed = try #require(caught)
        #expect(SimulatedCluster(.placing(seed)).runWithCatalog() == nil)
    }

    /// `MARTLET_SEED` runs one alone, and prints what happened.
    @Test func invariantsHoldInEverySchedule() {
        let environment = processEnvironment()
        let alone = environment["MARTLET_SEED"].flatMap { UInt64($0) }
        let count = max(20, (environment["MARTLET_SCHEDULES"].flatMap { UInt64($0) } ?? 20_000) / 10)
        let limit = RunLimit()
        var (runCount, databaseCount, departureCount, lostEndCount, commitCount) = (0, 0, 0, 0, 0)
        for seed in alone.map({ $0...$0 }) ?? 1...count where limit.allowsMore(after: runCount, atLeast: 20) {
            let cluster = SimulatedCluster(.placing(seed))
            cluster.keepsTrace = alone != nil
            let violation = cluster.runWithCatalog()
            for line in cluster.traceLines { print(line) }
            if let violation { Issue.record("seed \(seed): invariant \(violation); \(cluster.summary)") }
            runCount += 1
            databaseCount += cluster.catalogCounts.databases
            departureCount += cluster.catalogCounts.departures
            lostEndCount += cluster.catalogCounts.lostEnds
            commitCount += cluster.committedCount
        }
        print(
            "\(runCount) schedules: \(databaseCount) databases, \(departureCount) copies given up, \(lostEndCount) lost ends, \(commitCount) commits"
        )
        #expect(alone != nil || lostEndCount > 0)
        #expect(alone != nil || databaseCount > runCount && departureCount > runCount && commitCount > 20 * runCount)
    }
}
