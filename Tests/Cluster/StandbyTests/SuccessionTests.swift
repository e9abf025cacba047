import Coordination
import FileSystem
import GraphModel
import Standby
import TestSupport
import Testing

/// A cluster that has stepped down, while operators at different members finish the switch and undo it.
@Suite struct SuccessionTests {
    private static let successor = StandbyID(7)
    private static let give = StandbyGroup.Request.side(.give(to: successor))
    private static let undo = StandbyGroup.Request.side(.undo)

    private static func steppedDown(seed: Int) throws -> GroupSimulation {
        let simulation = try GroupSimulation(seed: UInt64(seed))
        simulation.hasFaults = false
        try simulation.run(seconds: 5)
        simulation.commitsData = false
        try simulation.stepDown(for: Succession(to: successor, at: [GroupSimulation.primary]))
        return simulation
    }

    private static func succeeds(_ request: StandbyGroup.Request, at member: GroupSimulation.Member) -> Bool {
        if case .success? = member.group.outcome(of: request) { true } else { false }
    }

    @Test func itGivesWayOrIsPromotedAndNeverBoth() throws {
        let limit = RunLimit()
        var outcomes: Set<Bool> = []
        for seed in 0..<300 where limit.allowsMore(after: seed, atLeast: 6) {
            let simulation = try Self.steppedDown(seed: seed)
            var random = SeededGenerator(seed: UInt64(seed))
            var (hasGivenWay, isUndone) = (false, false)
            simulation.hasFaults = true
            for second in 0..<40 where simulation.members.contains(where: { !$0.isPromoted }) {
                if second == 15 { simulation.hasFaults = false }
                let requests = seed % 2 == 0 ? [Self.give, Self.undo] : [Self.undo, Self.give]
                for (request, member) in zip(requests, simulation.running.shuffled(using: &random)) {
                    try member.group.request(request, member.standby.status)
                }
                try simulation.run(seconds: 1) {
                    hasGivenWay = hasGivenWay || simulation.members.contains { Self.succeeds(Self.give, at: $0) }
                    isUndone = isUndone || simulation.members.contains { Self.succeeds(Self.undo, at: $0) }
                    return false
                }
            }
            #expect(hasGivenWay != isUndone, "seed \(seed)")
            #expect(simulation.members.allSatisfy { $0.isPromoted == isUndone }, "seed \(seed)")
            outcomes.insert(isUndone)
        }
        #expect(outcomes.count == 2)
    }

    /// The simulation founds the databases at the promotion, and checks that their registers were empty, and stay as they are.
    @Test func aLeaderThatStandsStillDuringAnUndoEmptiesNoRegisterThatIsInUse() throws {
        let limit = RunLimit()
        for seed in 0..<300 where limit.allowsMore(after: seed, atLeast: 8) {
            let simulation = try Self.steppedDown(seed: seed)
            try simulation.run(seconds: 3)
            let leader = try #require(simulation.leader)
            try leader.group.request(Self.undo, leader.standby.status)
            let moment = simulation.now + Milliseconds(UInt64(50 + seed * 75 % 700))
            try simulation.run(seconds: 2) { simulation.now >= moment }
            leader.isFrozen = true
            let others = simulation.members.filter { $0 !== leader }
            try? others[0].group.request(Self.undo, others[0].standby.status)
            try simulation.run(seconds: 20) { others.allSatisfy(\.isPromoted) }
            leader.isFrozen = false
            try simulation.run(seconds: 3)
            #expect(simulation.members.allSatisfy { $0.isPromoted }, "seed \(seed)")
        }
    }

    @Test func onlyAnEarlierTimelineOfTheSameStoreIsSuperseded() {
        let news = Supersession(of: StoreID(1), by: Timeline(2), at: ["a:1"])
        let positions = (1...3).map {
            LogPosition(epoch: Timeline($0).baseEpoch.next, transactionID: .zero, checksum: 0)
        }
        #expect(positions.map { news.concerns(StoreID(1), at: $0) } == [true, false, false])
        #expect(!news.concerns(StoreID(2), at: positions[0]))
    }

    @Test func aFormerPrimaryIsNotToldToFollowNobody() {
        var profile = SourceProfile()
        profile.storeID = StoreID(1)
        let applied = LogPosition(epoch: Timeline(1).baseEpoch.next, transactionID: TransactionID(5), checksum: 0)
        let steps = [[], ["a:1"]].map {
            FencingStep(meeting: profile, by: Timeline(1), of: StoreID(1), at: applied, addresses: $0)
        }
        #expect(steps == [.wait, .tell(Supersession(of: StoreID(1), by: Timeline(1), at: ["a:1"]))])
        #expect(!Supersession(of: StoreID(1), by: Timeline(1), at: []).concerns(StoreID(1), at: .zero))
    }

    @Test func readOnlyModeOutlastsAStepDown() {
        var modes = ClusterModes()
        modes.apply(.stepDown)
        #expect(!modes.hasSteppedDown)
        for change in [.readOnly(true), .stepDown, .readOnly(false)] as [ClusterModes.Change] { modes.apply(change) }
        #expect(modes.isReadOnly && modes.hasSteppedDown)
    }

    @Test func theSettingCountsAgainOnceItIsChanged() {
        var record = StandbyRecord(id: StandbyID(1))
        #expect(record.addresses(configured: ["old:1"]) == ["old:1"])
        record.succession = Succession(to: Self.successor, at: ["new:1"])
        record.supersededAddresses = ["old:1"]
        #expect(record.addresses(configured: []) == ["new:1"])
        #expect(record.addresses(configured: ["old:1"]) == ["new:1"])
        #expect(record.addresses(configured: ["newer:1"]) == ["newer:1"])
    }
}
