import GraphModel
import Replication
import Simulation
import Testing

/// Only a founding on empty stores takes members without `ha.protocol_version` beyond the default.
@Suite struct FoundingVersionTests {
    private let newest = UInt16(ReplicationMessage.protocolVersion)

    @Test(arguments: 1...3 as ClosedRange<UInt64>)
    func aNewClusterHasTheNewestVersionAndKeepsIt(seed: UInt64) throws {
        let (cluster, master) = try founded(seed) { $0.leavesVersionUnset = true }
        #expect(cluster.clusterVersion(as: master) == newest)
        for member in 1...3 {
            if member == 2 { cluster.loseDisk(member) } else { cluster.crashForGood(member) }
            cluster.advance(milliseconds: 100)
            cluster.restart(member)
            cluster.advance(milliseconds: 4000)
            #expect(cluster.clusterVersion(as: member) == newest)
            #expect(cluster.commonVersion(as: member) == newest)
        }
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>, [1, 3])
    func neitherAnUpgradeNorALostDiskRaisesIt(seed: UInt64, oldCount: Int) throws {
        let (cluster, _) = try founded(seed) { schedule in
            schedule.leavesVersionUnset = true
            schedule.oldVersionCount = oldCount
            schedule.oldVersion = Schedule.defaultVersion
        }
        for member in 1...3 {
            #expect(cluster.clusterVersion(as: member) == 2)
            cluster.loseDisk(member)
            cluster.advance(milliseconds: 100)
            cluster.restart(member)
            cluster.advance(milliseconds: 4000)
        }
        for member in 1...3 {
            #expect(cluster.clusterVersion(as: member) == 2)
            #expect(cluster.commonVersion(as: member) == Schedule.defaultVersion)
        }
        #expect(cluster.finish() == nil)
    }

    @Test func aVersionThatIsSetIsReachedOnlyWhenItIsNeeded() throws {
        let (cluster, master) = try founded(1)
        #expect(cluster.clusterVersion(as: master) == 2)
        #expect(cluster.commonVersion(as: master) == newest)
    }
}
