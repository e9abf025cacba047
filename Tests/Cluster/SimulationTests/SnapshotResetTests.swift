import Replication
import Simulation
import TestSupport
import Testing

/// A machine is put back to a snapshot of its disk.
@Suite struct SnapshotResetTests {
    /// The master commits with one slave, which then freezes. The other slave is all that the reset master finds.
    ///
    /// - Parameter isWitnessed: whether that one has heard the master after the snapshot was taken.
    private func resetTheMaster(_ seed: UInt64, isWitnessed: Bool, _ rules: Set<BrokenRule> = []) throws -> String? {
        let (cluster, master) = try founded(seed) {
            $0.syncTimeout = Schedule.defaultSyncTimeout
            $0.brokenRules = rules
        }
        let (ahead, behind) = (master % 3 + 1, (master + 1) % 3 + 1)
        cluster.stopClients()
        cluster.advance(milliseconds: 2000)
        cluster.write(at: master)
        let snapshot = cluster.snapshot(of: master)
        if isWitnessed {
            cluster.write(at: master)
            cluster.advance(milliseconds: 700)
        }
        cluster.cut([behind], from: [master, ahead])
        for _ in 0..<5 { cluster.write(at: master) }
        cluster.freeze(ahead)
        cluster.reset(master, to: snapshot)
        cluster.mend([behind], with: [master, ahead])
        cluster.advance(milliseconds: 5000)
        return cluster.finish()
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>) func aMemberThatKnowsBetterKeepsItFromVoting(seed: UInt64) throws {
        #expect(try resetTheMaster(seed, isWitnessed: true) == nil)
        #expect(try resetTheMaster(seed, isWitnessed: true, [.votesFromSnapshot])?.hasPrefix("2:") == true)
    }

    /// The limit that the manual states.
    @Test func whatNoReachableMemberKnowsIsLost() throws {
        #expect(try resetTheMaster(1, isWitnessed: false)?.hasPrefix("2:") == true)
    }

    /// The register still names it, and its files do not know that it has ruled that epoch.
    @Test(arguments: [false, true]) func aMastershipIsNotBegunTwice(isBroken: Bool) throws {
        let (cluster, master) = try founded(1) { $0.brokenRules = isBroken ? [.votesFromSnapshot] : [] }
        let successor = master % 3 + 1
        cluster.stopClients()
        cluster.advance(milliseconds: 2000)
        let snapshot = cluster.snapshot(of: successor)
        cluster.switchOver(from: master, to: successor)
        cluster.advance(milliseconds: 1000)
        for _ in 0..<5 { cluster.write(at: successor) }
        cluster.reset(successor, to: snapshot)
        cluster.startClients()
        cluster.advance(milliseconds: 3000)
        #expect((cluster.finish() != nil) == isBroken)
    }

    /// Two members are reset and wiped in any order, under load and without waiting for each other. The third keeps its memory.
    /// The cluster may be left without a master, but elects none that lacks an acknowledged write.
    @Test(arguments: 1...20 as ClosedRange<UInt64>) func resetsWithoutAPauseLoseNothingSilently(seed: UInt64) throws {
        let (cluster, _) = try founded(seed) { $0.retriesRequests = true }
        var random = SeededGenerator(seed: seed)
        let spared = Int(random.below(3)) + 1
        let victims = (1...3).filter { $0 != spared }
        for _ in 0..<4 {
            let snapshots = victims.map(cluster.snapshot)
            cluster.advance(milliseconds: 1000)
            for _ in 0..<3 {
                let place = Int(random.below(2))
                if random.below(3) == 0 {
                    cluster.loseDisk(victims[place])
                    cluster.restart(victims[place])
                } else {
                    cluster.reset(victims[place], to: snapshots[place])
                }
                cluster.advance(milliseconds: random.below(1500))
            }
        }
        cluster.advance(milliseconds: 3000)
        #expect(cluster.violation == nil)
    }
}
