import GraphModel
import Standby
import TestSupport

/// Runs the commands that change sides, with the real `PlannedSwitch`. The world goes on while a command waits.
final class RegionOperator: SwitchClock {
    private struct Side: SwitchSide {
        let region: Int
        let user: RegionOperator

        func members() throws(GraphError) -> [SwitchMember] { try user.members(of: region) }

        func ask(_ member: SwitchMember, to request: SwitchRequest) throws(GraphError) {
            user.beforeRequest(request)
            try user.call(member.address, "\(request)") { server, done throws(GraphError) in
                try server.carryOut(request, done: done)
            }
        }

        func endReadOnlyMode() throws(GraphError) -> [String] {
            guard let master = try members().first(where: \.isMaster) else { throw GraphError(.noMaster, "no master") }
            try user.call(master.address, "read-only --undo") { server, done throws(GraphError) in
                guard let member = server as? RegionMember else { throw GraphError(.invalidRequest, "it is a standby") }
                member.endReadOnlyMode(done: done)
            }
            return []
        }

        func untilPrimary() throws(GraphError) {
            let deadline = user.now + 30_000
            while user.now < deadline {
                if (try? user.seed(of: region) as? RegionMember)?.seesAllMasters == true { return }
                user.pause(for: 50)
            }
            throw GraphError(.unavailable, "the promotion is recorded, but there is no master yet")
        }
    }

    /// After so many commands that have failed the faults end, and after twice as many the run does.
    private static let tryCountMaximum = 5

    let world: RegionWorld
    /// The region that takes writes, as the commands have said.
    private(set) var primary = 0
    /// When the command that runs is killed.
    var killedAt: Instant?
    /// Is called before each request of a switch.
    var beforeRequest: (SwitchRequest) -> Void = { _ in }
    /// Where the commands run, which matters while the regions are cut from each other. nil reaches both.
    var location: RegionMachine?
    /// What a killed command believes to have waited. It fails in each step, and so comes to an end.
    private var skippedTime: UInt64 = 0

    init(_ world: RegionWorld) { self.world = world }

    // MARK: Requests

    private var isKilled: Bool { world.violation != nil || killedAt.map { world.now >= $0 } ?? false }

    var now: Instant { world.now + Milliseconds(skippedTime) }

    func pause(for time: Milliseconds) {
        if isKilled { skippedTime += 1000 } else { world.advance(time) { isKilled } }
    }

    /// The way of a request, or of its answer.
    private func travel() throws(GraphError) {
        pause(for: world.draw(upTo: 10))
        if isKilled { throw GraphError(.network, "the command is killed") }
    }

    private func reach(_ address: String) -> RegionMachine? {
        guard let machine = world.machine(at: address) else { return nil }
        guard let location, location.region != machine.region else { return machine }
        return world.connects(location, machine) ? machine : nil
    }

    private func seed(of region: Int) throws(GraphError) -> any RegionServer {
        try travel()
        guard let server = world.regions[region].compactMap({ reach($0.address)?.answering }).first else {
            throw GraphError(.network, "no member answers")
        }
        return server
    }

    /// The members answer at different moments. One that has just started is given a while to learn of the others.
    private func members(of region: Int) throws(GraphError) -> [SwitchMember] {
        let deadline = now + 3000
        var seed = try seed(of: region)
        while seed.listed.isEmpty, now < deadline {
            pause(for: 50)
            seed = try self.seed(of: region)
        }
        if seed.listed.isEmpty { return [seed.view] }
        return try seed.listed.map { address throws(GraphError) in
            try travel()
            return reach(address)?.answering?.view ?? SwitchMember(name: address, address: address)
        }
    }

    private func call(
        _ address: String, _ what: String,
        _ work: @escaping (any RegionServer, @escaping (GraphError?) -> Void) throws(GraphError) -> Void
    ) throws(GraphError) {
        try travel()
        guard let process = reach(address)?.process else { throw GraphError(.network, "nobody listens") }
        var answer: GraphError??
        process.run {
            guard let server = process.server else { return }
            do throws(GraphError) { try work(server) { answer = $0 } } catch { answer = error }
        }
        world.advance(what.contains("promote") ? 60_000 : 20_000) { answer != nil || process.hasEnded || isKilled }
        let error = answer ?? GraphError(.network, "it has not answered")
        let line = "OPERATOR \(address): \(what.prefix { $0 != "(" }): \(error?.message ?? "done")"
        if world.trace.last?.hasSuffix(line) != true { world.note(line) }
        if let error { throw error }
        try travel()
    }

    // MARK: Commands

    /// `promote --switch`, once. Returns whether it has succeeded.
    func runSwitch(undoes: Bool = false) async -> Bool {
        world.note("OPERATOR \(undoes ? "undoes the switch" : "switches") to region \(1 - primary)")
        defer { killedAt = nil }
        let change = PlannedSwitch(
            to: Side(region: 1 - primary, user: self), from: Side(region: primary, user: self), self
        ) { [world] in world.note("OPERATOR \($0)") }
        do throws(GraphError) {
            if undoes { try await change.undo() } else { try await change.finish(reachingStandbyAt: nil) }
        } catch {
            world.note("OPERATOR fails: \(error.message)")
            world.count(isKilled ? "killed commands" : "failed commands")
            return false
        }
        world.count(undoes ? "undone switches" : "switches")
        if !undoes { primary = 1 - primary }
        return true
    }

    /// Begins a switch, may interrupt it, and then finishes or undoes it.
    func switchSides() async {
        location = world.happens(oneIn: 2) ? world.regions[primary][0] : nil
        defer { location = nil }
        if !world.happens(oneIn: 3) { aimFaults() }
        defer { beforeRequest = { _ in } }
        await insist(on: "a switch can be neither finished nor undone") { count in
            if count < 2, world.happens(oneIn: 4) { killedAt = world.now + world.draw(upTo: 2500) }
            if count == 1, world.happens(oneIn: 4), isReadyForDisaster {
                world.count("disasters in a switch")
                await surviveDisaster(losesPower: true, outage: world.draw(upTo: 5000))
                return true
            }
            let undoes = count >= Self.tryCountMaximum ? count % 2 == 0 : count > 0 && world.happens(oneIn: 2)
            return await runSwitch(undoes: undoes)
        }
    }

    /// The steps of a switch are short, so faults that come by chance would seldom meet them.
    private func aimFaults() {
        let checkCount = world.regions[primary].count
        var remainingCount = checkCount + Int(world.random.below(UInt64(checkCount + 5)))
        beforeRequest = { [unowned self] _ in
            remainingCount -= 1
            guard remainingCount == 0 else { return }
            for _ in 0...world.random.below(3) {
                let fault = world.random.pick(RegionFault.allCases)
                let machine = world.random.pick(world.machines)
                world.after(world.draw(upTo: 80)) { [world] in world.inject(fault, at: machine) }
            }
            if world.happens(oneIn: 2) { killedAt = world.now + world.draw(upTo: 200) }
        }
    }

    /// The primary loses power, or only its link. The standby is promoted, and after a while the former primary is back.
    func surviveDisaster(losesPower: Bool, outage: Milliseconds) async {
        let standby = Side(region: 1 - primary, user: self)
        let lost = world.regions[primary]
        location = nil
        killedAt = nil
        beforeRequest = { _ in }
        world.note("DISASTER in region \(primary)")
        world.isSevered = true
        for machine in lost where losesPower {
            machine.isLost = true
            machine.losePower()
        }
        await insist(on: "the standby cannot be promoted") { _ in
            // As the manual has it, the operator waits until the primary is known to be silent.
            world.advance(2500)
            guard let members = try? standby.members() else { return false }
            let asked = members.first { $0.following?.isLeader == true } ?? members.first { $0.following != nil }
            let isPromoted = members.contains { $0.answers && $0.following == nil }
            if !isPromoted {
                guard let asked, (try? standby.ask(asked, to: .promote(.disaster))) != nil else { return false }
            }
            return (try? standby.untilPrimary()) != nil
        }
        primary = 1 - primary
        world.count("disasters")
        world.advance(outage)
        world.note("the disaster ends")
        world.isSevered = false
        for machine in lost {
            machine.isLost = false
            world.after(world.draw(upTo: 1000)) { machine.start() }
        }
    }

    private func insist(on failure: String, _ attempt: (_ count: Int) async -> Bool) async {
        let wasCalm = world.isCalm
        defer { world.isCalm = wasCalm }
        for count in 0..<(2 * Self.tryCountMaximum) where world.violation == nil {
            if count == Self.tryCountMaximum {
                world.becomeCalm()
                world.advance(world.shape.outage)
            }
            if await attempt(count) { return }
            world.advance(world.draw(upTo: 2000))
        }
        world.report(failure)
    }

    /// Whether each member of the other region is a standby that could be promoted.
    var hasStandby: Bool {
        world.regions[1 - primary].allSatisfy { machine in
            let stores = Set((try? machine.layout.databasesWithStores(machine.disk)) ?? [])
            return machine.record?.isPromoted == false && stores.isSuperset(of: [.default, .system])
        }
    }

    /// A standby that has never heard of the present timeline would begin it a second time.
    var isReadyForDisaster: Bool {
        let standbys = world.regions[1 - primary].compactMap { $0.answering as? RegionStandby }
        let known = standbys.map { standby in
            let ofStore = standby.store(of: .default).map { Timeline(of: $0.applied) }
            return max(ofStore ?? .first, standby.status.succession?.timeline ?? .first)
        }
        return hasStandby && known.min() == world.history.lastTimeline
    }

    /// Changes sides a few times, and checks the end.
    func runSchedule() async {
        world.advance(4000)
        for _ in 0..<(2 + world.random.below(3)) {
            if !world.advance(20_000, untilEvery: 250, { hasStandby }) { break }
            world.advance(world.draw(upTo: 5000))
            if world.happens(oneIn: 3), isReadyForDisaster {
                await surviveDisaster(losesPower: world.happens(oneIn: 2), outage: world.draw(upTo: 5000))
            } else {
                await switchSides()
            }
        }
        world.finish(withPrimary: primary)
    }
}
