import Replication
import Simulation
import Testing

/// Two machines with one `ha.server_id`: somebody copied a configuration.
@Suite struct NamesakeTests {
    private static let seeds = 1...8 as ClosedRange<UInt64>

    @Test(arguments: seeds)
    func theSecondProcessWithAnIDIsRefusedWhileTheFirstIsAtWork(seed: UInt64) throws {
        let (cluster, master) = try founded(seed)
        let member = master % 3 + 1
        _ = cluster.startNamesake(of: member)
        cluster.advance(milliseconds: 3000)
        #expect(
            cluster.refusals.contains { $0.contains("member \(member) is at work at member\(member):6001 already") })
        #expect(cluster.isFollowing(member))
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: seeds)
    func aMemberWhosePlaceWasTakenIsTold(seed: UInt64) throws {
        let (cluster, master) = try founded(seed)
        let member = master % 3 + 1
        // The new machine reaches the coordinators and the others, but not the member whose id it has.
        let namesake = cluster.startNamesake(of: member)
        cluster.cut([member], from: [namesake])
        cluster.advance(milliseconds: 4000)
        #expect(cluster.refusals.contains { $0.contains("has taken the place of member \(member)") })
        #expect(cluster.finish() == nil)
    }

    @Test(arguments: seeds)
    func whatWasAcknowledgedUnderACopiedIDIsNotLost(seed: UInt64) throws {
        #expect(try Self.writeUnderTwoDisks(seed) == nil)
    }

    @Test func oneIDForTwoDisksDoesHarmWhereNobodyLooks() throws {
        let violations = try Self.seeds.compactMap { try Self.writeUnderTwoDisks($0, brokenRules: [.admitsNamesakes]) }
        #expect(!violations.isEmpty)
    }

    /// A new machine takes the place of a member that is away. It and the master acknowledge writes; then the old disk
    /// comes back with the third member, while those two are gone. Returns the violated invariant.
    private static func writeUnderTwoDisks(_ seed: UInt64, brokenRules: Set<BrokenRule> = []) throws -> String? {
        let (cluster, master) = try founded(seed, clientCount: 6) { $0.brokenRules = brokenRules }
        let (member, third) = (master % 3 + 1, (master + 1) % 3 + 1)
        cluster.crashForGood(member)
        let namesake = cluster.startNamesake(of: member)
        cluster.advance(milliseconds: 4000)
        cluster.crashForGood(third)
        let before = cluster.committedCount
        cluster.advance(milliseconds: 300)
        #expect(cluster.committedCount > before, "seed \(seed)")
        cluster.crashForGood(master)
        cluster.removeNamesake(namesake)
        cluster.restart(member)
        cluster.restart(third)
        cluster.advance(milliseconds: 6000)
        return cluster.finish()
    }
}
