import GraphModel
import Simulation
import Standby
import Storage
import TestSupport
import Testing

/// A standby of the simulator's cluster, whose members run the real protocol through all the faults of its random schedules.
@Suite struct SimulatedPrimaryTests {
    private final class Run {
        private static let tick: Milliseconds = 25

        let cluster: SimulatedCluster
        let standby: SimulatedStandby
        private var random: SeededGenerator
        private var incarnations: [Int: Int] = [:]

        init(_ schedule: Schedule) {
            cluster = SimulatedCluster(schedule)
            standby = SimulatedStandby(of: [.default], memberCount: schedule.memberCount, seed: schedule.seed)
            standby.windowByteCount = 64 << 10
            random = SeededGenerator(seed: schedule.seed)
            standby.check = { [cluster] _, position in
                guard cluster.hasMadeReadable(position) else {
                    throw Violation(description: "the standby serves \(position), which no member has made readable")
                }
            }
        }

        /// Returns what went wrong.
        func run() -> String? {
            var failure: String?
            cluster.observe(every: Self.tick) { [unowned self] in
                do { if failure == nil { try step(hasFaults: true) } } catch { failure = "\(error)" }
            }
            if let violation = cluster.run() ?? failure { return violation }
            let last = cluster.sourceViews.compactMap { $0.store?.applied }.max { $0.transactionID < $1.transactionID }
            do {
                for _ in 0..<2400 where standby.stores[.default]?.applied != last { try step(hasFaults: false) }
            } catch { return "\(error)" }
            return standby.stores[.default]?.applied == last ? nil : "it has not caught up: \(standby.status)"
        }

        private func step(hasFaults: Bool) throws {
            standby.now = standby.now + Self.tick
            if hasFaults, Int.random(in: 0..<300, using: &random) == 0 { try standby.crash() }
            for (index, view) in cluster.sourceViews.enumerated() {
                let isCut = hasFaults && Int.random(in: 0..<200, using: &random) == 0
                if incarnations.updateValue(view.incarnation, forKey: index) != view.incarnation || !view.isUp || isCut
                {
                    try standby.disconnect(from: index)
                }
                guard view.isUp, !view.isPaused else { continue }
                var site = ModelMember(view.store.map { [.default: $0] } ?? [:])
                site.now = standby.now
                if !view.isInTouch { site.databases[.default]?.age = nil }
                try standby.step(member: index, site)
            }
            try standby.step()
        }
    }

    @Test func aStandbyHoldsAPrefixOfWhatIsCommittedAndCatchesUp() {
        let limit = RunLimit()
        var counts: [String: Int] = [:]
        for seed: UInt64 in 1...5000 where limit.allowsMore(after: Int(seed), atLeast: 30) {
            let schedule = Schedule.random(seed)
            // Such a commit may be lost after a standby has got it.
            if schedule.commitMode == .optimistic { continue }
            let run = Run(schedule)
            if let failure = run.run() {
                Issue.record("seed \(seed): \(failure); \(run.cluster.summary)")
                return
            }
            counts.merge(run.standby.counts.merging(["runs": 1], uniquingKeysWith: +), uniquingKeysWith: +)
        }
        print("standbys: \(counts.sorted { $0.key < $1.key })")
        for event in ["crashes", "moves", "entries sent"] {
            #expect(counts[event, default: 0] > 0, "no seed has reached \(event)")
        }
    }
}
