import FileSystem
import GraphModel
import Standby
import TestSupport
import Testing

/// Two real clusters. `MARTLET_SEED` is the first seed, and `MARTLET_TRACE` prints what has happened in a run that fails.
@Suite struct RegionTests {
    @Test func twoClustersChangeSidesThroughFaults() async throws {
        let limit = RunLimit()
        let first = processEnvironment()["MARTLET_SEED"].flatMap { UInt64($0) } ?? 1
        var counts: [String: Int] = [:]
        for seed in first..<first + 1000 where limit.allowsMore(after: Int(seed - first), atLeast: 4) {
            let world = try RegionWorld(.random(seed))
            await RegionOperator(world).runSchedule()
            world.expectNoViolation()
            counts.merge(world.counts.merging(["runs": 1], uniquingKeysWith: +), uniquingKeysWith: +)
            counts["writes", default: 0] += world.history.acknowledged.count
        }
        print("regions: \(counts.sorted { $0.key < $1.key })")
        for event in ["switches", "undone switches", "disasters", "fencings", "stores set aside"] where first == 1 {
            #expect(counts[event, default: 0] > 0, "no seed has reached \(event)")
        }
    }
}

extension RegionWorld {
    func expectNoViolation(sourceLocation: SourceLocation = #_sourceLocation) {
        guard let violation else { return }
        if processEnvironment()["MARTLET_TRACE"] != nil { for line in trace { print("\(shape.seed)| \(line)") } }
        Issue.record("seed \(shape.seed): \(violation)", sourceLocation: sourceLocation)
    }
}
