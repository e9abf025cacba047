import Replication
import Simulation
import Testing

/// What an operator decides outlasts processes and masterships.
@Suite struct ModeTests {
    @Test(arguments: 1...5 as ClosedRange<UInt64>) func readOnlyModeOutlastsEveryProcess(seed: UInt64) throws {
        let (cluster, master) = try founded(seed)
        cluster.setReadOnly(true, at: master)
        cluster.advance(milliseconds: 500)
        try #require(cluster.readOnlyConfirmationCount == 1)
        let count = cluster.committedCount
        for machines in [[master], [master % 3 + 1], Array(1...6)] {
            machines.forEach(cluster.crashForGood)
            cluster.advance(milliseconds: 3000)
            machines.forEach(cluster.restart)
            cluster.advance(milliseconds: 4000)
            #expect((1...3).allSatisfy { cluster.obstacle(at: $0) == .readOnly })
        }
        #expect(cluster.committedCount == count)
        cluster.setReadOnly(false, at: try #require(cluster.leader))
        #expect(cluster.finish() == nil && cluster.committedCount > count)
    }

    @Test(arguments: [false, true]) func aSlaveWithoutCoordinatorsLearnsModesFromItsMaster(restarts: Bool) throws {
        let (cluster, master) = try founded(1)
        let slave = master % 3 + 1
        cluster.cut([slave], from: [4, 5, 6])
        if restarts {
            cluster.crashForGood(slave)
            cluster.restart(slave)
        }
        for isOn in [true, false] {
            cluster.setReadOnly(isOn, at: master)
            cluster.holdDrain(of: slave, isOn, at: master)
            cluster.advance(milliseconds: 1000)
            #expect(cluster.obstacle(at: slave) == (isOn ? .readOnly : nil))
            #expect(cluster.isDrained(slave, as: slave) == isOn)
        }
    }

    @Test func aHeldDrainOutlastsARestartWithoutCoordinators() throws {
        let (cluster, drained) = try founded(1)
        cluster.holdDrain(of: drained, true, at: drained)
        cluster.advance(milliseconds: 3000)
        #expect(try #require(cluster.leader) != drained)
        [drained, 4, 5, 6].forEach(cluster.crashForGood)
        cluster.restart(drained)
        #expect(cluster.isDrained(drained, as: drained))
        [4, 5, 6].forEach(cluster.restart)
        cluster.advance(milliseconds: 3000)
        cluster.holdDrain(of: drained, false, at: try #require(cluster.leader))
        cluster.advance(milliseconds: 1000)
        #expect((1...3).allSatisfy { !cluster.isDrained(drained, as: $0) })
    }

    @Test(arguments: [false, true]) func noFailbackUndoesASwitchover(isBroken: Bool) throws {
        let (cluster, _) = try founded(1) {
            $0.priorities = [1]
            $0.brokenRules = isBroken ? [.undoesSwitchover] : []
        }
        cluster.advance(milliseconds: 5000)
        try #require(cluster.leader == 1)
        cluster.switchOver(from: 1, to: 2)
        cluster.advance(milliseconds: 30_000)
        #expect(cluster.leader == (isBroken ? 1 : 2))
    }

    /// The preferred member is away when the chosen one dies, and returns when that is master again.
    @Test func theChoiceEndsWithItsMastership() throws {
        let (cluster, _) = try founded(1, memberCount: 5) { $0.priorities = [2, 1] }
        cluster.advance(milliseconds: 5000)
        cluster.switchOver(from: 1, to: 2)
        cluster.advance(milliseconds: 1000)
        [1, 2].forEach(cluster.crashForGood)
        cluster.restart(2)
        cluster.advance(milliseconds: 10_000)
        try #require(cluster.leader == 2)
        cluster.restart(1)
        cluster.advance(milliseconds: 15_000)
        #expect(cluster.leader == 1)
    }
}
