import GraphModel
import Simulation
import Synchronization
import Testing

@Suite struct SwitchoverTests {
    /// Transactions run again by themselves only after `.masterChanged`.
    @Test func requestsThatReachTheFormerMasterCanBeRetried() throws {
        let codes = Mutex(Set<String>())
        for seed in 1...20 as ClosedRange<UInt64> {
            let cluster = SimulatedCluster.scripted(seed: seed, memberCount: 3) { _ in }
            cluster.advance(milliseconds: 6000)
            let master = try #require(cluster.leader)
            cluster.setNetworkDelay(milliseconds: 10)
            cluster.switchOver(from: master, to: master % 3 + 1)
            for _ in 0..<200 {
                cluster.requestIDsAndLock(at: (master + 1) % 3 + 1) { error in
                    _ = codes.withLock { $0.insert(error.code == .masterChanged ? "retry" : error.message) }
                }
                cluster.advance(milliseconds: 1)
            }
        }
        #expect(codes.withLock { $0 } == ["retry"])
    }
}
