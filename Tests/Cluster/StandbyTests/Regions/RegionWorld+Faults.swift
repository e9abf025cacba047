import Coordination
import GraphModel
import Replication
import Simulation
import Storage
import TestSupport

enum RegionFault: CaseIterable {
    /// A machine loses power, and what it has not synced.
    case crash
    case kill
    /// All machines of one region crash at once.
    case powerFailure
    /// The machines of both regions are cut into two groups.
    case partition
    /// The regions are cut from each other.
    case linkFailure
    case pause
    case badNetwork
    /// The master of a database hands over.
    case switchover
    /// Logs are pruned, so that who is behind needs a copy.
    case checkpoint
}

extension RegionWorld.Shape {
    static func random(_ seed: UInt64) -> Self {
        var random = SeededGenerator(seed: seed ^ 0x4E61_0A55)
        var shape = Self(seed: seed)
        shape.memberCounts = (0..<2).map { _ in random.pick([3, 3, 3, 3, 4, 1]) }
        shape.hasDistinctIDs = random.below(2) == 0
        shape.distance = random.pick([1, 50, 150])
        shape.faults = RegionFault.allCases.filter { _ in random.below(3) > 0 }
        shape.faultInterval = Milliseconds(800 + random.below(4000))
        shape.outage = random.pick([500, 4000, 4000, 12_000])
        return shape
    }
}

extension RegionWorld {
    func beginFaults() {
        if shape.faults.isEmpty { return }
        after(draw(upTo: shape.faultInterval * 2)) { [unowned self] in
            if !isCalm { inject(random.pick(shape.faults), at: random.pick(machines)) }
            beginFaults()
        }
    }

    func inject(_ fault: RegionFault, at machine: RegionMachine) {
        let outage = draw(upTo: shape.outage)
        switch fault {
        case .crash, .kill:
            if fault == .crash { machine.losePower() } else { machine.kill() }
            after(outage) { machine.start() }
        case .powerFailure:
            for victim in regions[machine.region] {
                victim.losePower()
                after(draw(upTo: outage)) { victim.start() }
            }
        case .partition: cut(machines.filter { _ in happens(oneIn: 2) }, for: outage)
        case .linkFailure: cut(regions[0], for: outage)
        case .pause: machine.process?.pause(for: outage)
        case .badNetwork:
            note("the network is bad for \(outage)")
            network.lossPercent = random.below(20)
            network.duplicatePercent = random.below(20)
            network.delayMaximumMicroseconds = 500 + random.below(30_000)
            after(outage) { [unowned self] in network.heal() }
        case .switchover:
            guard let member = machine.answering as? RegionMember else { return }
            let engine = random.pick([member.home] + member.others).engine
            member.process.run {
                engine?.wake(now: member.process.now)
                engine?.handOver(to: nil, now: member.process.now)
            }
        case .checkpoint:
            guard let source = machine.answering?.asSource else { return }
            note("\(machine.name) writes checkpoints")
            machine.process?.attempt {
                for id in source.databases.keys.sorted() { try source.databases[id]?.store.checkpoint() }
            }
        }
    }

    /// Cuts these machines from all others.
    func cut(_ group: [RegionMachine], for time: Milliseconds) {
        note("\(group.map(\.name)) are cut off for \(time)")
        let inside = group.map(\.index)
        let outside = machines.map(\.index).filter { !inside.contains($0) }
        let pairs = inside.flatMap { one in outside.flatMap { [(one, $0), ($0, one)] } }
        for (source, target) in pairs { network.block(source, target) }
        after(time) { [unowned self] in for (source, target) in pairs { network.unblock(source, target) } }
    }

    /// No new fault comes, and all that are there end, but for a disaster.
    func becomeCalm() {
        if exchange(&isCalm, with: true) { return }
        note("faults end")
        network.heal()
        for machine in machines { machine.start() }
    }
}
