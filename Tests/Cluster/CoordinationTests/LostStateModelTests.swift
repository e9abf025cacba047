import Coordination
import FileSystem
import GraphModel
import TestSupport
import Testing

/// Coordinators whose messages get lost, late, doubled and mixed up, which crash, and which lose their state files, as long
/// as a majority keeps its own. At most one leads a term, and what was committed is never replaced by something else.
@Suite struct LostStateModelTests {
    private final class World {
        var generator: SeededGenerator
        let names: [String]
        let breaksRule: Bool
        var now = Instant(nanoseconds: 1_000_000_000)
        var cores: [String: RaftCore] = [:]
        var disks: [String: RaftHardState] = [:]
        var messages: [(at: Instant, message: RaftMessage, from: String, to: String)] = []
        var leaders: [UInt64: String] = [:]
        var committed: [UInt64: ClusterRegister] = [:]
        var violation: String?
        var lossCount = 0
        private var requests: UInt64 = 0

        /// The group that was committed last. An operator changes it if there are spare coordinators.
        private var group: [String]
        private var wish: GroupChange?
        var changeCount = 0
        /// What the disks are writing, if anything. A crash loses it.
        private var writes: [String: RaftHardState] = [:]

        init(_ seed: UInt64, count: Int, spareCount: Int = 0, breaksRule: Bool) {
            generator = SeededGenerator(seed: seed)
            names = (1...count + spareCount).map { "c\($0)" }
            group = Array(names[..<count])
            if spareCount > 0 { wish = .add(names[count]) }
            self.breaksRule = breaksRule
            for name in names where below(3) > 0 { start(name) }
        }

        func below(_ limit: UInt64) -> UInt64 { UInt64.random(in: 0..<limit, using: &generator) }

        func start(_ name: String) {
            let hard = disks[name] ?? (breaksRule ? RaftHardState() : RaftHardState(newcomer: generator.next()))
            disks[name] = hard
            writes[name] = nil
            cores[name] = RaftCore(
                address: name, coordinators: group, hardState: hard, seed: generator.next(), now: now)
        }

        func step(_ name: String, _ event: RaftCore.Event) {
            var actions: [RaftCore.Action] = []
            cores[name]?.step(event, now: now, into: &actions)
            for action in actions {
                switch action {
                case .persist(let hard): writes[name] = hard
                case .send(let message, let target):
                    var writer = ByteWriter()
                    message.encode(into: &writer)
                    var reader = ByteReader(writer.bytes)
                    if (try? RaftMessage(&reader)) != message { violation = "\(message) is read as something else" }
                    // Now and then a message is very late: from a world that is gone.
                    for _ in 0..<[0, 1, 1, 1, 1, 1, 1, 2][Int(below(8))] {
                        messages.append(
                            (now + Milliseconds(below(20) == 0 ? below(1500) : 1 + below(15)), message, name, target))
                    }
                case .committed(let register):
                    if let known = committed[register.revision], known != register {
                        violation = "revision \(register.revision) was \(known) and is \(register)"
                    }
                    committed[register.revision] = register
                    if let voters = cores[name]?.voters, voters != group {
                        (group, changeCount) = (voters, changeCount + 1)
                    }
                case .reply, .note: break
                }
            }
            guard let core = cores[name], core.isLeader else { return }
            if let other = leaders[core.term], other != name {
                violation = "\(other) and \(name) lead term \(core.term)"
            }
            leaders[core.term] = name
        }

        private func syncByChance(_ name: String) {
            guard cores[name] != nil, let hard = writes[name], below(4) > 0 else { return }
            writes[name] = nil
            disks[name] = hard
            step(name, .persisted(hard, after: 10))
        }

        private func mayLose(_ name: String) -> Bool {
            let groups = [group] + cores.values.filter(\.isLeader).map(\.voters)
            return groups.allSatisfy { $0.count { $0 != name && disks[$0]?.nonce == 0 } > $0.count / 2 }
        }

        func run(stepCount: Int = 2000) {
            for _ in 0..<stepCount {
                now = now + 5
                for name in names { step(name, .tick) }
                for name in names { syncByChance(name) }
                let due = messages.filter { $0.at <= now }
                messages.removeAll { $0.at <= now }
                for (_, message, source, target) in due { step(target, .received(message, from: source)) }
                let name = names[Int(below(UInt64(names.count)))]
                switch below(60) {
                // A change takes several steps, which would rarely all be made between two faults.
                case let fault where wish != nil && [0, 4, 5].contains(fault) && below(6) > 0: break
                case 0: cores[name] = nil
                case 1, 2, 3: if cores[name] == nil { start(name) }
                case 4, 5:
                    guard mayLose(name) else { break }
                    lossCount += 1
                    disks[name] = nil
                    start(name)
                case 6...20:
                    guard let leader = names.first(where: { cores[$0]?.isLeader ?? false }), let core = cores[leader]
                    else { break }
                    requests += 1
                    var register = core.newest
                    register.epoch = Epoch(requests)
                    step(
                        leader,
                        .request(
                            .init(id: requests, operation: .compareAndSet(expected: core.newest.revision, register)),
                            from: "m"))
                case 21 where wish != nil: wish = group.contains(name) && below(3) == 0 ? .remove(name) : .add(name)
                case 22...30:
                    guard let wish else { break }
                    for name in names { step(name, .request(.init(id: 1, operation: .change(wish)), from: "m")) }
                default: break
                }
                if violation != nil { return }
            }
        }
    }

    @Test(arguments: [3, 4, 5])
    func lostStatesLoseNoDecision(count: Int) {
        var decisions = 0, losses = 0
        var worldCount = 0
        let limit = RunLimit()
        for seed in 1...480 as ClosedRange<UInt64> where limit.allowsMore(after: worldCount, atLeast: 60) {
            worldCount += 1
            let world = World(seed, count: count, breaksRule: false)
            world.run()
            if let violation = world.violation { Issue.record("\(count) coordinators, seed \(seed): \(violation)") }
            decisions += world.committed.count
            losses += world.lossCount
        }
        let least = worldCount == 480 ? (decisions: 3000, losses: 300) : (decisions: 250, losses: 25)
        #expect(
            decisions > least.decisions && losses > least.losses,
            "\(decisions) decisions and \(losses) losses are too few to mean anything"
        )
    }

    @Test(arguments: [1, 3, 4])
    func changesOfTheGroupLoseNoDecision(count: Int) {
        var changes = 0
        var worldCount = 0
        let limit = RunLimit()
        for seed in 1...100 as ClosedRange<UInt64> where limit.allowsMore(after: worldCount, atLeast: 10) {
            worldCount += 1
            let world = World(seed, count: count, spareCount: 2, breaksRule: false)
            world.run(stepCount: 10_000)
            if let violation = world.violation { Issue.record("\(count) coordinators, seed \(seed): \(violation)") }
            changes += world.changeCount
        }
        #expect(changes > (worldCount == 100 ? 200 : 15), "\(changes) changes are too few to mean anything")
    }

    /// The same worlds notice coordinators that count without their state.
    @Test func countingWithoutAStateDoesHarm() {
        let harmed = (1...300 as ClosedRange<UInt64>).count { seed in
            let world = World(seed, count: 3, breaksRule: true)
            world.run()
            return world.violation != nil
        }
        #expect(harmed > 0)
    }
}
