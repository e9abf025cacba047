import GraphModel
import Simulation
import Testing

/// A new full-text index gets the newest analyzers that every member has, and all agree on which.
@Suite struct ClusterAnalyzerTests {
    @Test(arguments: 1...3 as ClosedRange<UInt64>) func theIndexRaisesTheVersionOfTheCluster(seed: UInt64) throws {
        let (cluster, master) = try founded(seed)
        let slave = master % 3 + 1
        #expect(cluster.createFullTextIndex(analyzer: "german", at: slave) == nil)
        #expect(cluster.clusterVersion(as: master) == 6)
        cluster.loseDisk(slave)
        cluster.advance(milliseconds: 100)
        cluster.restart(slave)
        cluster.advance(milliseconds: 4000)
        for member in 1...3 { #expect(cluster.analyzerVersion(ofIndex: "german", at: member) == .two) }
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>) func oneOlderMemberHoldsNewIndexesBack(seed: UInt64) throws {
        let (cluster, master) = try founded(seed) { schedule in
            schedule.oldVersionCount = 1
            schedule.oldVersion = 5
        }
        #expect(cluster.createFullTextIndex(analyzer: "german", at: master % 3 + 1) == nil)
        let refusal = try #require(cluster.createFullTextIndex(analyzer: "czech", at: master))
        #expect(refusal.message.contains("Set ha.protocol_version=6"))
        #expect(cluster.clusterVersion(as: master) == 5)
        for member in 1...3 { #expect(cluster.analyzerVersion(ofIndex: "german", at: member) == .one) }
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>)
    func aMemberThatHasNotReadTheRegisterAssumesAnOlderOne(seed: UInt64) throws {
        let (cluster, master) = try founded(seed) { schedule in
            schedule.oldVersionCount = 3
            schedule.oldVersion = 5
        }
        #expect(cluster.createFullTextIndex(analyzer: "french", at: master) == nil)
        let slave = master % 3 + 1
        let coordinators = [4, 5, 6]
        cluster.cut([slave], from: coordinators)
        cluster.crashForGood(slave)
        cluster.advance(milliseconds: 100)
        cluster.restart(slave)
        cluster.advance(milliseconds: 1000)
        try #require(cluster.isFollowing(slave) && cluster.members(as: slave).isEmpty)
        #expect(cluster.createFullTextIndex(analyzer: "german", at: slave) == nil)
        #expect(cluster.analyzerVersion(ofIndex: "german", at: master) == .one)
        cluster.mend([slave], with: coordinators)
        #expect(cluster.finish() == nil)
    }
}
