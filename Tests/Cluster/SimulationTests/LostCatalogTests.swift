import GraphModel
import Replication
import Simulation
import Storage
import Testing

/// A take-over cuts the end off the catalog. The database that was there must neither be deleted nor served as another one.
@Suite struct LostCatalogTests {
    /// Member 3 has taken over, and has never heard of a database that members 1 and 2 have written. Those are down.
    private func afterTakeOver(_ seed: UInt64, breaking rule: BrokenRule?, losesRegisters: Bool) throws
        -> SimulatedCluster
    {
        let cluster = SimulatedCluster.scripted(seed: seed, memberCount: 3) { schedule in
            schedule.database = .firstCreated
            schedule.topology = Allocation.Topology(primaryCount: 1, secondaryCount: 0)
            schedule.brokenRules = rule.map { [$0] } ?? []
        }
        cluster.advance(milliseconds: 4000)
        cluster.crashForGood(3)
        cluster.replaceDatabase(primaries: [1, 2])
        cluster.advance(milliseconds: 3000)
        let count = cluster.committedCount
        cluster.advance(milliseconds: 2000)
        try #require(cluster.holders == [1, 2] && cluster.committedCount > count)
        cluster.loseCatalogEnd(survivor: 3)
        if losesRegisters { cluster.loseRegisters() }
        cluster.replaceDatabase(primaries: [3], destroys: true)
        return cluster
    }

    /// The number of the invariant that is violated.
    private func finish(_ cluster: SimulatedCluster) -> String? {
        for member in 1...3 { cluster.holdCatalogBack(false, at: member) }
        return cluster.finishWithCatalog().map { String($0.prefix { $0 != ":" }) }
    }

    /// Lets a member run on its old catalog for a while.
    private func restartWithOldCatalog(_ member: Int, in cluster: SimulatedCluster) {
        cluster.holdCatalogBack(true, at: member)
        cluster.restart(member)
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>, [false, true])
    func itsStoresAreKeptForTheOperator(seed: UInt64, losesRegisters: Bool) throws {
        let cluster = try afterTakeOver(seed, breaking: nil, losesRegisters: losesRegisters)
        cluster.restart(3)
        cluster.advance(milliseconds: 5000)
        #expect(cluster.finishWithCatalog() == nil)
        cluster.advance(milliseconds: 2000)
        #expect([1, 2, 3].map(cluster.strayCount) == [1, 1, 0])
    }

    @Test func theyAreKeptWhenTheNextDatabaseOfTheirIDIsDestroyed() throws {
        let cluster = try afterTakeOver(1, breaking: nil, losesRegisters: true)
        cluster.restart(3)
        cluster.advance(milliseconds: 5000)
        cluster.replaceDatabase(primaries: [3], destroys: true)
        cluster.advance(milliseconds: 5000)
        #expect(cluster.finishWithCatalog() == nil)
        #expect([1, 2].map(cluster.strayCount) == [1, 1])
    }

    @Test(
        arguments: [(.removesUnknownStores, false, "17"), (.ignoresIdentity, true, "15")]
            as [(BrokenRule, Bool, String)])
    func aReconcilerThatGoesByIDsDoesHarm(rule: BrokenRule, losesRegisters: Bool, invariant: String) throws {
        let cluster = try afterTakeOver(1, breaking: rule, losesRegisters: losesRegisters)
        cluster.restart(3)
        cluster.advance(milliseconds: 5000)
        #expect(finish(cluster) == invariant)
    }

    @Test(arguments: [false, true]) func aNewDatabaseDoesNotJoinTheRegisterOfALostOne(isBroken: Bool) throws {
        let cluster = try afterTakeOver(1, breaking: isBroken ? .takesIDFromCatalog : nil, losesRegisters: false)
        for member in [1, 2] { restartWithOldCatalog(member, in: cluster) }
        cluster.restart(3)
        cluster.advance(milliseconds: 10_000)
        #expect((finish(cluster) != nil) == isBroken)
    }

    @Test(arguments: [false, true]) func anOldCatalogFoundsNothing(isBroken: Bool) throws {
        let cluster = try afterTakeOver(1, breaking: isBroken ? .foundsWithoutCatalog : nil, losesRegisters: true)
        for member in [1, 2] { restartWithOldCatalog(member, in: cluster) }
        cluster.advance(milliseconds: 5000)
        cluster.restart(3)
        cluster.advance(milliseconds: 10_000)
        #expect((finish(cluster) != nil) == isBroken)
    }

    @Test(arguments: [false, true]) func anOldCatalogCopiesNothing(isBroken: Bool) throws {
        let cluster = try afterTakeOver(1, breaking: isBroken ? .copiesWithoutCatalog : nil, losesRegisters: true)
        cluster.restart(3)
        cluster.advance(milliseconds: 5000)
        cluster.loseStores(at: 2)
        restartWithOldCatalog(2, in: cluster)
        cluster.advance(milliseconds: 5000)
        #expect((finish(cluster) != nil) == isBroken)
    }
}
